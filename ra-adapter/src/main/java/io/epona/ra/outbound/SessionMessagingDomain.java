package io.epona.ra.outbound;

import jakarta.jms.IllegalStateException;

/** The messaging domain of a connection or session: a queue session rejects topic methods, and vice versa. */
public enum SessionMessagingDomain {
    ANY,
    QUEUES,
    TOPICS;

    /** @throws IllegalStateException if this is the domain in which the method is not allowed */
    void rejectIf(SessionMessagingDomain forbidden, String method) throws IllegalStateException {
        if (this == forbidden) {
            throw new IllegalStateException("method is not for this connection: method=" + method + " kind=" + this);
        }
    }
}
