package io.epona.jms.session;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;

/** The code and text of an error. Each call that encounters it throws a new exception, with its own stack trace. */
public record ErrorCodeAndText(ErrorCode code, String text) {
    /** The error of a connection whose own code has thrown. */
    public static ErrorCodeAndText ofEscaped(Throwable cause) {
        return new ErrorCodeAndText(ErrorCode.CLIENT_FAILED, "connection failed inside the client: cause=" + cause);
    }

    public JMSException toException() {
        return JmsExceptionFactory.of(code, text);
    }
}
