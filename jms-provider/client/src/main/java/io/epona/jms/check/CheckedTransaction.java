package io.epona.jms.check;

import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;

/**
 * Prepared messages that wait for the outcome of the application's own transaction. If the application neither commits
 * nor rolls back, for example because the database's outcome is unknown, the broker requests a check later.
 * Thread-safe.
 */
public final class CheckedTransaction {
    private final CheckedTransactions owner;
    /** Null if nothing was sent. */
    private final BranchXid xid;

    private final String id;

    CheckedTransaction(CheckedTransactions owner, BranchXid xid, String id) {
        this.owner = owner;
        this.xid = xid;
        this.id = id;
    }

    /** The id of the application's transaction. */
    public String id() {
        return id;
    }

    /**
     * Call after the application's transaction has committed: releases the messages for delivery. Returns when that is
     * durable.
     *
     * @throws JMSException with the code EPONA-4003 if the outcome is unknown; if the transaction is undecided, the
     *     broker requests a check later
     */
    public void commit() throws JMSException {
        decide(BranchVerb.COMMIT);
    }

    /**
     * Call after the application's transaction has rolled back: drops the messages.
     *
     * @throws JMSException as for {@link #commit}, or with the code EPONA-5003 if they have been committed
     */
    public void rollBack() throws JMSException {
        decide(BranchVerb.ROLLBACK);
    }

    private void decide(BranchVerb verb) throws JMSException {
        if (xid != null) {
            owner.decide(verb, xid);
        }
    }
}
