package io.epona.jms.facade;

import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.XaCoordinator;
import io.epona.jms.xa.XaBranchInfo;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.BranchEnd;
import io.epona.protocol.wire.BranchStart;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.lang.ref.Reference;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/**
 * The XAResource of a session. It outlives the session: a branch that the session took part in can be completed here
 * even after the session is closed. Any thread.
 */
final class EponaXAResource implements XAResource {
    private static final Xid[] NONE = new Xid[0];
    private static final int SCAN_FLAGS = TMSTARTRSCAN | TMENDRSCAN;
    private static final long DEFAULT_TIMEOUT_MS = TimeUnit.MINUTES.toMillis(5);

    private final JmsSessionState state;
    private final ShardedConnection connection;
    private final XaCoordinator branches;
    /** 0 for the broker's default. */
    private volatile int timeoutSeconds;
    /** The broker's default; 0 until it has been queried. */
    private volatile int defaultSeconds;

    private volatile boolean isScanning;

    private EponaXAResource(JmsSessionState state) {
        this.state = state;
        this.connection = state.connectionLink();
        this.branches = state.xa();
    }

    /** Creates the resource and registers it with the session. */
    static EponaXAResource of(JmsSessionState state) {
        EponaXAResource resource = new EponaXAResource(state);
        state.xa().setResource(resource);
        return resource;
    }

    /** A request to the broker. */
    private interface Call<T> {
        T call() throws JMSException, XAException;
    }

    private <T> T call(Call<T> call) throws XAException {
        try {
            return call.call();
        } catch (JMSException e) {
            throw failure(XAException.XAER_RMFAIL, e.getMessage(), e);
        } catch (Throwable e) {
            state.protocolSession().lock().scope().failIfUnchecked(e);
            throw e;
        } finally {
            // A deferred close completes once this resource is unreachable, which must not happen during a call.
            Reference.reachabilityFence(this);
        }
    }

    private static XAException failure(int code, String text, Exception cause) {
        XAException failure = new XAException(text);
        failure.errorCode = code;
        failure.initCause(cause);
        return failure;
    }

    private static XAException invalid(String text) {
        return failure(XAException.XAER_INVAL, text, null);
    }

    private static BranchXid own(Xid xid) throws XAException {
        try {
            return BranchXid.of(xid);
        } catch (IllegalArgumentException e) {
            throw failure(XAException.XAER_INVAL, e.getMessage(), e);
        }
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        BranchStart kind = switch (flags) {
            case TMNOFLAGS -> BranchStart.BEGIN;
            case TMJOIN -> BranchStart.JOIN;
            case TMRESUME -> BranchStart.RESUME;
            default -> throw invalid("invalid XA flags: method=start flags=" + flags);
        };
        BranchXid branch = own(xid);
        call(() -> {
            state.checkOpen();
            if (kind == BranchStart.BEGIN) {
                // The last branch may have been completed through another resource.
                state.receivedIds().clear();
            }
            branches.start(
                    branch,
                    kind,
                    TimeUnit.SECONDS.toMillis(timeoutSeconds),
                    state.dispatcher().isCurrent());
            return null;
        });
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        BranchEnd kind = switch (flags) {
            case TMSUCCESS -> BranchEnd.SUCCESS;
            case TMSUSPEND -> BranchEnd.SUSPEND;
            case TMFAIL -> BranchEnd.FAIL;
            default -> throw invalid("invalid XA flags: method=end flags=" + flags);
        };
        BranchXid branch = own(xid);
        call(() -> {
            branches.end(branch, kind);
            return null;
        });
    }

    private int complete(BranchVerb verb, Xid xid) throws XAException {
        BranchXid branch = own(xid);
        return call(() -> {
            try {
                return branches.complete(verb, branch);
            } catch (JMSException e) {
                // The request may have been executed, and may still be when the connection resumes.
                String label = ErrorCode.OUTCOME_UNKNOWN.label();
                String text = label.equals(e.getErrorCode())
                        ? e.getMessage()
                        : label + " outcome is unknown: " + e.getMessage();
                throw failure(XAException.XAER_RMFAIL, text, e);
            }
        });
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return complete(BranchVerb.PREPARE, xid);
    }

    @Override
    public void commit(Xid xid, boolean isOnePhase) throws XAException {
        complete(isOnePhase ? BranchVerb.COMMIT_ONE_PHASE : BranchVerb.COMMIT, xid);
        state.receivedIds().clear();
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        complete(BranchVerb.ROLLBACK, xid);
        state.receivedIds().clear();
    }

    @Override
    public void forget(Xid xid) throws XAException {
        complete(BranchVerb.FORGET, xid);
    }

    /** Returns all Xids at the start of a scan, and none in later calls. */
    @Override
    public Xid[] recover(int flags) throws XAException {
        boolean isStart = (flags & TMSTARTRSCAN) != 0;
        if ((flags & ~SCAN_FLAGS) != 0) {
            throw invalid("invalid XA flags: method=recover flags=" + flags);
        } else if (!isStart && !isScanning) {
            throw failure(XAException.XAER_PROTO, "no scan has been started: method=recover flags=" + flags, null);
        }
        isScanning = (flags & TMENDRSCAN) == 0;
        if (!isStart) {
            return NONE;
        }
        return call(() ->
                branches.list(false).stream().map(XaBranchInfo::xid).distinct().toArray(Xid[]::new));
    }

    @Override
    public boolean isSameRM(XAResource other) {
        return other instanceof EponaXAResource own && connection.canShareBranches(own.connection);
    }

    /**
     * The timeout of branches started from now on. If none was set, it is the broker's default, which is queried once.
     * A broker that requires authentication discloses it only to administrators; other users get the built-in default.
     */
    @Override
    public int getTransactionTimeout() throws XAException {
        int seconds = timeoutSeconds;
        if (seconds == 0 && defaultSeconds == 0) {
            long askedMs = call(() -> {
                state.checkOpen();
                return branches.queryDefaultTimeoutMs();
            });
            long knownMs = askedMs == 0 ? DEFAULT_TIMEOUT_MS : askedMs;
            defaultSeconds = (int) Math.min(Integer.MAX_VALUE, (knownMs + 999) / 1000);
        }
        return seconds == 0 ? defaultSeconds : seconds;
    }

    /** Applies to branches started from now on; 0 selects the broker's default. */
    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        if (seconds < 0) {
            throw invalid("timeout is negative: seconds=" + seconds);
        }
        timeoutSeconds = seconds;
        return true;
    }
}
