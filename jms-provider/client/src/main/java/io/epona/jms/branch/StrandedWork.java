package io.epona.jms.branch;

import io.epona.jms.errors.JmsErrors;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;

/**
 * Keeps an application from going on without the transaction that it believes to be in. A transaction manager ends a branch
 * whose time is over on a thread of its own, while the application may be in the middle of its work; what that sends and
 * receives from then on would take effect at once, by itself. So it is refused until the session's next branch, or until it
 * is known that this one was committed after all. Guarded by the session's lock.
 */
final class StrandedWork {
    private Thread starter;
    private boolean isOfListener;
    /** The branch that was ended; null if the session may work. */
    private BranchXid xid;

    /**
     * The calling thread has started a branch.
     *
     * @param inListener whether it is a message listener of the session, so that the branch is no affair of the next call
     * @return whether the session could not work until now
     */
    boolean onStarted(boolean inListener) {
        starter = Thread.currentThread();
        isOfListener = inListener;
        return free();
    }

    /** The calling thread has ended the branch, for good. */
    void onEnded(BranchXid ended) {
        if (Thread.currentThread() != starter) {
            xid = ended;
        }
        starter = null;
    }

    /** Returns whether the session could not work until now. */
    boolean onCommitted(BranchXid committed) {
        return committed.equals(xid) && free();
    }

    /** Whatever a listener began is over when it returns. */
    void onListenerReturned() {
        if (isOfListener) {
            free();
        }
    }

    /** Returns whether the session could not work until now. */
    boolean free() {
        boolean wasStranded = xid != null;
        xid = null;
        return wasStranded;
    }

    boolean isStranded() {
        return xid != null;
    }

    /** @throws jakarta.jms.TransactionRolledBackException if the session may not work */
    void check() throws JMSException {
        if (xid != null) {
            throw JmsErrors.of(
                    ErrorCode.TRANSACTION_ROLLED_BACK,
                    "transaction was ended while the session worked on it, as when its time is over: xid=" + xid);
        }
    }
}
