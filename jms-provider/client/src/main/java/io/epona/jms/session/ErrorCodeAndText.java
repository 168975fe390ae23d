package io.epona.jms.session;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;

/** The code and text of an error. Each call that encounters it throws a new exception, with its own stack trace. */
public record ErrorCodeAndText(ErrorCode code, String text) {
    public JMSException toException() {
        return JmsExceptionFactory.of(code, text);
    }
}
