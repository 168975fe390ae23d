package io.epona.jms;

import jakarta.jms.XAJMSContext;

/** A context that tells a pool whether it is still of use. */
public interface PoolableXAContext extends XAJMSContext {
    /**
     * Whether the connection has failed for good or is closed; not during an outage that it still bridges. Known as soon as a
     * call has failed for that, which may be before an exception listener hears of it. Does not ask the broker.
     */
    boolean hasFailed();

    /**
     * Allows work outside a transaction again after the transaction manager has ended a branch on its own thread, as on a timeout.
     * Until then the context rejects sends and receives. For a pool that hands the context to its next user.
     */
    default void forgetEndedBranch() {
        // An implementation that never rejects such work has nothing to forget.
    }
}
