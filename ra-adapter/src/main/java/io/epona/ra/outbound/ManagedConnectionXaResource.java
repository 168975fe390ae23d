package io.epona.ra.outbound;

import io.epona.protocol.BranchXid;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The XA resource of a managed connection. It stays the same object when the physical connection is replaced, because
 * servers cache it, and lets pinned connections join its branch. Thread-safe: a transaction manager ends a branch that
 * has timed out on its own thread.
 */
final class ManagedConnectionXaResource implements XAResource {
    private final Supplier<PhysicalConnection> connector;
    /** Connections that have joined a branch; pinned until the transaction completes, since they hold its work. */
    private final Map<PhysicalConnection, PhysicalConnection.Pin> joined = new HashMap<>();

    /** That of the first physical connection, so that {@link #isSameRM} does not change with a replacement. */
    private final XAResource first;

    private volatile PhysicalConnection own;
    /** The branch between {@link #start} and {@link #end}, else null. */
    private BranchXid active;

    private volatile int timeoutSeconds;

    /** Opens the first physical connection. */
    ManagedConnectionXaResource(Supplier<PhysicalConnection> connector) {
        this.connector = connector;
        this.own = connector.get();
        this.first = own.resource();
    }

    PhysicalConnection own() {
        return own;
    }

    /**
     * Returns the physical connection for a new user. Opens another if the current one is retired, or still pinned.
     *
     * @throws JMSRuntimeException if connecting fails
     */
    synchronized PhysicalConnection checkOut() {
        if (!own.checkOut()) {
            PhysicalConnection former = own;
            own = connector.get();
            former.detach();
        }
        return own;
    }

    /** Forgets the last transaction; returns false if its branch was never ended. */
    synchronized boolean reset() {
        timeoutSeconds = 0;
        joined.values().forEach(PhysicalConnection.Pin::release);
        joined.clear();
        return active == null;
    }

    /** Whether a branch belongs to the transaction that this resource is enlisted in. */
    synchronized boolean isInTransactionOf(BranchXid branch) {
        return active != null
                && (active == branch
                        || Arrays.equals(active.getGlobalTransactionId(), branch.getGlobalTransactionId()));
    }

    /** Joins a pinned connection to this resource's transaction, if any. Fails if it is in a different one. */
    synchronized void join(PhysicalConnection pinned) throws JMSException {
        BranchXid other = pinned.branch();
        if (other != null) {
            if (!isInTransactionOf(other)) {
                throw new IllegalStateException("session has consumers or temporary destinations in another transaction"
                        + " that is still open: xid=" + other + " remedy=\"use a new connection and session\"");
            }
        } else if (active != null) {
            joined.computeIfAbsent(pinned, connection -> connection.pin(this, null));
            try {
                pinned.start(active, TMJOIN);
            } catch (XAException e) {
                throw JmsExceptionTranslator.withCause(
                        "session could not join the transaction: cause=" + e.getMessage(), null, e);
            }
        }
    }

    @Override
    public synchronized void start(Xid xid, int flags) throws XAException {
        if (flags == TMJOIN && BranchXid.of(xid).equals(active)) {
            // The application has enlisted XASession.getXAResource() itself, after the server.
            return;
        }
        try {
            checkOut().resource().setTransactionTimeout(timeoutSeconds);
            own.start(xid, flags);
        } catch (JMSRuntimeException e) {
            XAException failure = new XAException(e.getMessage());
            failure.errorCode = XAException.XAER_RMFAIL;
            failure.initCause(e);
            throw failure;
        }
        active = own.branch();
    }

    /** Joined connections are not suspended but ended: they join again when they are next used. */
    @Override
    public synchronized void end(Xid xid, int flags) throws XAException {
        XAException failure = null;
        if (BranchXid.of(xid).equals(active)) {
            for (PhysicalConnection connection : joined.keySet()) {
                try {
                    if (active.equals(connection.branch())) {
                        connection.end(xid, flags == TMFAIL ? TMFAIL : TMSUCCESS);
                    }
                } catch (XAException e) {
                    failure = e;
                }
            }
            active = null;
        }
        own.end(xid, failure == null ? flags : TMFAIL);
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return own.resource().prepare(xid);
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        own.resource().commit(xid, isOnePhase);
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        own.resource().rollback(xid);
    }

    @Override
    public void forget(Xid xid) throws XAException {
        own.resource().forget(xid);
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return own.resource().recover(flags);
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return ResourceManagerComparison.isSame(first, other);
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return own.isRetired() ? timeoutSeconds : own.resource().getTransactionTimeout();
    }

    @Override
    public synchronized boolean setTransactionTimeout(int seconds) throws XAException {
        boolean isSet = own.resource().setTransactionTimeout(seconds);
        timeoutSeconds = seconds;
        return isSet;
    }
}
