package io.epona.ra.recovery;

import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.loop.SharedDaemonThreadFactory;
import io.epona.ra.config.ConnectionParameters;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * Repeats the commits and rollbacks that could not reach the broker, on a recovery connection, until the broker
 * responds.
 *
 * <p>GlassFish, Payara and TomEE scan for in-doubt branches only when they start, so a long outage would leave messages
 * locked until then. The transaction manager still gets the failure, and may repeat the call as well: a decision never
 * changes. The decisions are kept in memory only, since the server's next start recovers from its own log.
 *
 * <p>Thread-safe. A thread runs only while decisions are pending.
 */
public final class XaDecisionRetrier {
    private static final AsyncLogger LOG = AsyncLogger.of(XaDecisionRetrier.class);
    private static final long RETRY_INTERVAL_MS = 1_000;
    private static final int PENDING_LIMIT = 10_000;

    private final XaRecoveryConnections connections;
    private final XaRollbackDeferrer rollbacks = new XaRollbackDeferrer();
    private final Set<Decision> pending = new LinkedHashSet<>();
    private boolean isRunning;
    private volatile boolean isClosed;

    private record Decision(ConnectionParameters account, BranchXid xid, boolean isCommit) {}

    public XaDecisionRetrier(XaRecoveryConnections connections) {
        this.connections = connections;
    }

    /** Wraps the client's XA resource of a connection with these parameters, also in a {@link XaRollbackDeferrer}. */
    public XAResource watch(XAResource resource, ConnectionParameters parameters) {
        return rollbacks.wrap(withRetries(resource, parameters.withClientId(null)));
    }

    private XAResource withRetries(XAResource resource, ConnectionParameters account) {
        return new MdbXaResource(resource) {
            /**
             * A branch whose vote did not arrive cannot commit. It may be prepared, but not every server rolls it back.
             */
            @Override
            public int prepare(Xid xid) throws XAException {
                if (isPending(new Decision(account, BranchXid.of(xid), false))) {
                    // A repeated prepare must not get a vote that the pending rollback would break.
                    throw new XAException(XAException.XA_RBCOMMFAIL);
                }
                try {
                    return super.prepare(xid);
                } catch (XAException e) {
                    throw retryIfUnreachable(e, account, xid, false);
                }
            }

            /**
             * A failed one-phase commit is not repeated: the application has been told that it failed, and may resend.
             */
            @Override
            public void commit(Xid xid, boolean isOnePhase) throws XAException {
                try {
                    super.commit(xid, isOnePhase);
                } catch (XAException e) {
                    throw isOnePhase ? e : retryIfUnreachable(e, account, xid, true);
                }
            }

            @Override
            public void rollback(Xid xid) throws XAException {
                try {
                    super.rollback(xid);
                } catch (XAException e) {
                    throw retryIfUnreachable(e, account, xid, false);
                }
            }
        };
    }

    private XAException retryIfUnreachable(
            XAException failure, ConnectionParameters account, Xid xid, boolean isCommit) {
        if (isTransient(failure)) {
            add(new Decision(account, BranchXid.of(xid), isCommit));
        }
        return failure;
    }

    private static boolean isTransient(XAException failure) {
        return failure.errorCode == XAException.XAER_RMFAIL || failure.errorCode == XAException.XA_RETRY;
    }

    private synchronized void add(Decision decision) {
        if (isClosed || pending.size() == PENDING_LIMIT) {
            LOG.warn("XA branch is left to the server's recovery: xid={}", decision.xid());
            return;
        }
        pending.add(decision);
        if (!isRunning) {
            SharedDaemonThreadFactory.newThread(this::run, "epona-xa-retry").start();
            isRunning = true;
        }
    }

    private void run() {
        for (List<Decision> due = awaitRound(); !due.isEmpty(); due = awaitRound()) {
            Set<ConnectionParameters> unreachable = new HashSet<>();
            for (Decision decision : due) {
                try {
                    if (!unreachable.contains(decision.account()) && deliver(decision)) {
                        remove(decision);
                    }
                } catch (RuntimeException e) {
                    LOG.debug("XA decisions wait for the broker: cause={}", e.getMessage());
                    unreachable.add(decision.account());
                }
            }
        }
    }

    /** Returns the pending decisions after a pause, or none if the thread is to exit. */
    private synchronized List<Decision> awaitRound() {
        try {
            if (!pending.isEmpty()) {
                wait(RETRY_INTERVAL_MS);
            }
            isRunning = !pending.isEmpty();
        } catch (InterruptedException e) {
            isRunning = false;
        }
        return isRunning ? List.copyOf(pending) : List.of();
    }

    /**
     * Returns whether the broker's response is final. A heuristic outcome stays at the broker for the server to find.
     */
    private boolean deliver(Decision decision) {
        XAResource resource;
        // A stopping adapter closes this object and then the connections, so none is opened after that.
        synchronized (connections) {
            if (isClosed) {
                return true;
            }
            resource = connections.resource(decision.account());
        }
        try {
            if (decision.isCommit()) {
                resource.commit(decision.xid(), false);
            } else {
                resource.rollback(decision.xid());
            }
            LOG.info("XA branch completed after an outage: xid={} committed={}", decision.xid(), decision.isCommit());
        } catch (XAException e) {
            if (isTransient(e)) {
                return false;
            } else if (e.errorCode != XAException.XAER_NOTA) {
                LOG.warn("repeated XA decision was rejected: xid={} cause={}", decision.xid(), e.getMessage());
            }
        }
        return true;
    }

    private synchronized boolean isPending(Decision decision) {
        return pending.contains(decision);
    }

    private synchronized void remove(Decision decision) {
        pending.remove(decision);
    }

    /** Drops the pending decisions. Does not block. */
    public synchronized void close() {
        isClosed = true;
        pending.clear();
        notifyAll();
    }
}
