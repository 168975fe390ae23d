package io.epona.ra.outbound;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.TransactionRolledBackException;
import jakarta.resource.spi.ConnectionRequestInfo;
import jakarta.transaction.Status;
import java.util.Objects;
import javax.transaction.xa.XAResource;

/**
 * Binds an application's session to a pooled connection in the calling thread's transaction (lazy enlistment).
 *
 * <p>Every server enlists a connection when it is allocated; what it does with a handle that outlives the transaction
 * differs. So a session that is used in another transaction, or after its own, releases its lease and allocates again.
 * It then works on the new connection, unless it has pinned one: that one joins the new lease's branch. Thread-safe.
 */
final class PooledSessionBinding {
    private final PooledConnectionSource source;
    private final ConnectionRequestInfo request;
    private final JmsExceptionTranslator.Action closeSession;
    private Lease lease;
    private EponaManagedConnection connection;
    private PhysicalConnection physical;
    private PhysicalConnection.Pin pin;
    /** The key of the transaction in which the lease was taken, or null. */
    private Object transaction;

    private boolean wasEnlisted;
    private boolean isStarted;
    private volatile boolean isClosed;

    PooledSessionBinding(
            PooledConnectionSource source, ConnectionRequestInfo request, JmsExceptionTranslator.Action closeSession) {
        this.source = source;
        this.request = request;
        this.closeSession = closeSession;
    }

    /**
     * Takes the first lease. May block on the pool.
     *
     * @param required the connection that owns the application's temporary destinations, or null
     */
    synchronized void open(PhysicalConnection required) throws JMSException {
        pin = required == null ? null : source.pin(required, this);
        boolean isOpen = false;
        try {
            bind(source.transactionKey());
            isOpen = true;
        } finally {
            if (!isOpen) {
                close();
            }
        }
    }

    void checkOpen() throws IllegalStateException {
        if (isClosed) {
            throw new IllegalStateException("session is closed");
        }
    }

    /** The connection to use, enlisted in the calling thread's transaction if there is one. May block on the pool. */
    synchronized PhysicalConnection current() throws JMSException {
        checkOpen();
        Object key = source.transactionKey();
        boolean isSameTransaction = Objects.equals(key, transaction);
        if (isSameTransaction && isLeaseIntact()) {
            return physical;
        }
        boolean mustEnlist = key != null && isSameTransaction && wasEnlisted;
        if (isRolledBack()) {
            throw rolledBack();
        }
        lease.release();
        bind(key);
        if (!wasEnlisted && (mustEnlist || isRolledBack())) {
            // Work on this lease would take effect at once, outside the transaction that the caller believes to be in.
            lease.release();
            wasEnlisted = true;
            throw rolledBack();
        }
        return physical;
    }

    /** False if the server has taken or moved the lease, or has ended the branch. */
    private boolean isLeaseIntact() {
        if (connection == null || lease.connection() != connection) {
            return false;
        }
        BranchXid branch = physical.branch();
        return branch == null ? !wasEnlisted : connection.xaResource().isInTransactionOf(branch);
    }

    private void bind(Object key) throws JMSException {
        lease = allocate();
        lease.onClose(closeSession);
        try {
            connection = lease.connection();
            if (connection == null) {
                throw JmsExceptionFactory.of(
                        ErrorCode.CLOSED, "the server closed the pooled connection during allocation");
            }
            ManagedConnectionXaResource xaResource = connection.xaResource();
            physical = pin == null ? xaResource.own() : pin.connection();
            xaResource.join(physical);
            if (key == null) {
                JmsExceptionTranslator.run(physical.context()::forgetEndedBranch);
            }
        } catch (JMSException e) {
            lease.release();
            throw e;
        }
        transaction = key;
        wasEnlisted = physical.branch() != null;
        if (wasEnlisted) {
            Lease taken = lease;
            source.guardAgainstLeak(() -> releaseUnlessPinned(taken));
        }
    }

    /** The session's next use would release the lease anyway. */
    private synchronized void releaseUnlessPinned(Lease taken) {
        if (pin == null) {
            taken.release();
        }
    }

    private Lease allocate() throws JMSException {
        if (pin == null) {
            return source.allocate(request);
        }
        pin.connection().setReturningUser(Thread.currentThread());
        try {
            return source.allocate(request);
        } finally {
            pin.connection().setReturningUser(null);
        }
    }

    private boolean isRolledBack() {
        int status = source.transactionStatus();
        return status == Status.STATUS_MARKED_ROLLBACK
                || status == Status.STATUS_ROLLING_BACK
                || status == Status.STATUS_ROLLEDBACK;
    }

    private static JMSException rolledBack() {
        return JmsExceptionFactory.of(
                ErrorCode.TRANSACTION_ROLLED_BACK,
                "session cannot join the transaction, which has timed out, is marked for rollback or has ended");
    }

    /** As {@link #current}, and the session stays on that connection until it is closed. */
    synchronized PhysicalConnection pinned() throws JMSException {
        current();
        if (pin == null) {
            pin = source.pin(physical, this);
            startIfWanted();
        }
        return physical;
    }

    /** Starts delivery to the session's consumers, present and future. */
    synchronized void start() throws JMSException {
        isStarted = true;
        startIfWanted();
    }

    private void startIfWanted() throws JMSException {
        if (isStarted && pin != null) {
            JmsExceptionTranslator.run(pin.connection().context()::start);
        }
    }

    /** The resource that the server enlists for this session. */
    synchronized XAResource resource() throws JMSException {
        current();
        return connection.xaResource();
    }

    boolean isInTransaction() throws JMSException {
        checkOpen();
        return source.transactionStatus() != Status.STATUS_NO_TRANSACTION;
    }

    /** As {@link #isInTransaction}, but false if the server does not enlist the session. May block on the pool. */
    synchronized boolean isEnlisted() throws JMSException {
        if (!isInTransaction()) {
            return false;
        }
        try {
            current();
            return wasEnlisted;
        } catch (TransactionRolledBackException e) {
            // The transaction still governs the session, and rejects its work.
            return true;
        }
    }

    /** Returns whether the session was open. */
    synchronized boolean close() {
        if (isClosed) {
            return false;
        }
        isClosed = true;
        if (pin != null) {
            pin.release();
        }
        if (lease != null) {
            lease.release();
        }
        return true;
    }
}
