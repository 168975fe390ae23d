package io.epona.jms.destination;

import jakarta.jms.JMSException;
import jakarta.jms.TemporaryQueue;

/**
 * A temporary queue, which exists until it is deleted or the connection that created it closes. Other connections,
 * which get it as a message's reply-to, can only send to it. Immutable and thread-safe.
 */
public final class EponaTemporaryQueue extends EponaQueue implements TemporaryQueue {
    private static final long serialVersionUID = 1L;

    private final transient TemporaryOwner owner;

    /**
     * Creates a reference to a temporary queue.
     *
     * @param owner the connection that created it; null if another connection did
     */
    public EponaTemporaryQueue(String name, TemporaryOwner owner) {
        super(name);
        this.owner = owner;
    }

    /**
     * Deletes the queue and its messages. Blocks until the broker has done so.
     *
     * @throws JMSException if it has consumers, or another connection created it
     */
    @Override
    public void delete() throws JMSException {
        delete(owner);
    }

    @Override
    public boolean isDeleted() {
        return owner != null && !owner.isAlive(this);
    }
}
