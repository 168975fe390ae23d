package io.epona.jms.xa;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;

/**
 * Keeps an application from working outside the transaction that it believes it is in. A transaction manager ends a
 * timed-out branch on its own thread, possibly while the application is still working; later sends and receives would
 * then be auto-committed. They are rejected instead, until the session starts its next branch or this branch turns out
 * to have committed. Guarded by the session lock.
 */
public final class EndedXaBranchGuard {
    private Thread starter;
    private boolean isOfListener;
    /** The branch that another thread ended; null if work is allowed. */
    private BranchXid xid;

    /**
     * Records that the calling thread has started a branch.
     *
     * @param inListener whether the caller is a message listener of the session, so that the branch does not affect the
     *     next invocation
     * @return whether work was blocked until now
     */
    public boolean onStarted(boolean inListener) {
        starter = Thread.currentThread();
        isOfListener = inListener;
        return unblock();
    }

    /** Records that the calling thread has ended, not suspended, the branch. */
    public void onEnded(BranchXid ended) {
        if (Thread.currentThread() != starter) {
            xid = ended;
        }
        starter = null;
    }

    /** Returns whether this unblocked the session. */
    public boolean onCommitted(BranchXid committed) {
        return committed.equals(xid) && unblock();
    }

    /** A branch that a listener started stops blocking work when the listener returns. */
    public void onListenerReturned() {
        if (isOfListener) {
            unblock();
        }
    }

    /** Allows work again; returns whether it was blocked. */
    public boolean unblock() {
        boolean wasStranded = xid != null;
        xid = null;
        return wasStranded;
    }

    public boolean isBlocked() {
        return xid != null;
    }

    /** @throws jakarta.jms.TransactionRolledBackException if work is blocked */
    public void check() throws JMSException {
        if (xid != null) {
            throw JmsExceptionFactory.of(
                    ErrorCode.TRANSACTION_ROLLED_BACK,
                    "transaction was ended by another thread, probably on a timeout: xid=" + xid);
        }
    }
}
