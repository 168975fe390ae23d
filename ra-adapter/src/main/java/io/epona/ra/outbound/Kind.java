package io.epona.ra.outbound;

import jakarta.jms.IllegalStateException;

/** Which destinations a connection is for: one that was made as a queue's or a topic's refuses the other. */
public enum Kind {
    ANY,
    QUEUES,
    TOPICS;

    /** @throws IllegalStateException if the method is not for this kind */
    void refuse(Kind refused, String method) throws IllegalStateException {
        if (this == refused) {
            throw new IllegalStateException("method is not for this connection: method=" + method + " kind=" + this);
        }
    }
}
