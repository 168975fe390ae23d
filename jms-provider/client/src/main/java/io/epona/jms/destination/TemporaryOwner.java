package io.epona.jms.destination;

import jakarta.jms.JMSException;

/** The connection that created a temporary destination. Not for use by applications. */
public interface TemporaryOwner {
    /** Blocks until the broker has deleted it. */
    void delete(EponaDestination temporary) throws JMSException;

    /** Whether the destination was created and has not been deleted. */
    boolean isAlive(EponaDestination temporary);
}
