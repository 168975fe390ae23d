package io.epona.jms.facade;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;

/**
 * The JMS messaging domain through whose interfaces an object was created. Queue-only objects reject topic methods, and
 * vice versa.
 */
public enum MessagingDomain {
    ANY,
    QUEUES,
    TOPICS;

    /** @throws jakarta.jms.IllegalStateException if this is the domain in which the method is not allowed */
    void rejectIf(MessagingDomain refused, String method) throws JMSException {
        if (this == refused) {
            throw JmsExceptionFactory.of(
                    ErrorCode.ILLEGAL_STATE,
                    "method not allowed in this messaging domain: method=" + method + " domain=" + this);
        }
    }
}
