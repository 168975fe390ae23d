package io.epona.jms;

import jakarta.jms.XAJMSContext;

/** An XA context that lets a pool check whether it is still usable. */
public interface PoolableXAContext extends XAJMSContext {
    /**
     * Whether the connection has failed permanently or is closed; false while it is reconnecting. It is true as soon as
     * a call has failed for that reason, which may be before the exception listener is notified. Does not contact the
     * broker.
     */
    boolean hasFailed();

    /**
     * Allows work outside a transaction again after the transaction manager has ended a branch on its own thread, as on
     * a timeout. Until then the context rejects sends and receives. For a pool that hands the context to its next user.
     */
    default void forgetEndedBranch() {
        // An implementation that never rejects such work has nothing to forget.
    }
}
