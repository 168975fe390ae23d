package io.epona.jms.xa;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.OutgoingFrame;
import io.epona.jms.session.RequestsAwaitingResponse;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.ResolutionStep;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Predicate;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Completes a branch that has ended on several shards. Holds one session's lock at a time; methods block like those of {@link SessionXaBranches}.
 *
 * <p>Without a transaction manager's log, the lowest shard is the <em>coordinator</em>: {@link #prepare} and {@link #commit} make it a
 * cross-shard transaction, which the shards resolve by themselves if this client stops at any point.
 */
public final class MultiShardBranch {
    private final BranchXid xid;
    private final int shards;
    private final SortedMap<Integer, SessionXaBranches> sessions;

    /** @param sessions for each shard, a session that takes part in the branch there or, if none does any more, any other */
    public MultiShardBranch(BranchXid xid, SortedMap<Integer, SessionXaBranches> sessions) {
        this.xid = xid;
        this.shards = ShardSets.of(sessions.keySet());
        this.sessions = sessions;
    }

    /**
     * Prepares a cross-shard transaction. The coordinator is prepared first, so a shard that queries it can rely on an
     * unknown transaction being over.
     *
     * @throws XAException with a rollback code after any failure, because nobody else can commit it
     */
    public void prepare() throws XAException {
        for (Map.Entry<Integer, SessionXaBranches> each : sessions.entrySet()) {
            try {
                each.getValue().completer(xid, shards).run(BranchVerb.PREPARE);
            } catch (JMSException | XAException e) {
                rollBack(shards);
                boolean isRollback = e instanceof XAException failure && failure.errorCode >= XAException.XA_RBBASE;
                XAException failure = XaResponse.failure(
                        isRollback ? ((XAException) e).errorCode : XAException.XA_RBCOMMFAIL,
                        e.getMessage() + " shard=" + each.getKey());
                failure.initCause(e);
                throw failure;
            }
        }
    }

    /**
     * Commits a prepared cross-shard transaction. It has committed once the coordinator has; an unreachable other shard follows later.
     *
     * @throws JMSException if it is undecided, and the call may be repeated
     * @throws XAException with a rollback code, or {@link XAException#XA_HEURHAZ} if the coordinator has forgotten the outcome
     */
    public void commit() throws JMSException, XAException {
        SessionXaBranches coordinator = sessions.get(sessions.firstKey());
        XaResponse decision = coordinator.requests().request(BranchVerb.COMMIT, xid, 0, shards);
        if (decision.isSuccess() || decision.code() == XAException.XA_HEURCOM) {
            commitOthers(coordinator);
            forget(true);
        } else if (decision.isRolledBack()) {
            rollBack(shards);
            XaResponse.rolledBack(
                            XAException.XA_RBTIMEOUT, "cross-shard transaction was not committed in time: xid=" + xid)
                    .check();
        } else if (decision.isUnknownBranch()) {
            forget(false);
            XaResponse.hazard(xid).check();
        } else {
            throw JmsExceptionFactory.of(
                    ErrorCode.OUTCOME_UNKNOWN, "cross-shard transaction is undecided: " + decision.text());
        }
    }

    private void commitOthers(SessionXaBranches coordinator) {
        Map<SessionXaBranches, RequestsAwaitingResponse.Request> commits = new LinkedHashMap<>();
        for (SessionXaBranches other : sessions.tailMap(sessions.firstKey() + 1).values()) {
            commits.put(other, other.requests().decide(BranchVerb.COMMIT, xid, shards));
        }
        commits.forEach(SessionXaBranches::awaitWhileLinked);
        if (commits.keySet().stream().noneMatch(other -> other.requests().isUncommitted(xid))) {
            BranchResolution done = new BranchResolution(ResolutionStep.DONE, sessions.firstKey(), shards, xid);
            coordinator.writer().write(new OutgoingFrame(BranchResolution.MAX_LENGTH, done::encode));
        }
    }

    /** Releases the sessions from a cross-shard transaction, and leaves the rest to the shards. */
    public void forget(boolean isCommitted) {
        sessions.values().forEach(each -> each.completer(xid, shards).forget(isCommitted));
    }

    /** Rolls back a branch that nobody may commit, without waiting for unreachable shards. */
    public void rollBack() {
        rollBack(0);
    }

    private void rollBack(int preparedOn) {
        sessions.values().forEach(each -> each.completer(xid, preparedOn).rollBackInBackground());
    }

    /**
     * Prepares for a transaction manager.
     *
     * @return the set of shards that have work to commit
     */
    public int prepareForManager() throws JMSException, XAException {
        int prepared = 0;
        try {
            for (Map.Entry<Integer, SessionXaBranches> each : sessions.entrySet()) {
                prepared |= each.getValue().complete(BranchVerb.PREPARE, xid) == XAResource.XA_OK
                        ? ShardSets.of(each.getKey())
                        : 0;
            }
        } catch (XAException e) {
            // After these codes a transaction manager need not call rollback.
            if (e.errorCode >= XAException.XA_RBBASE || e.errorCode == XAException.XAER_NOTA) {
                rollBack();
            }
            throw e;
        }
        return prepared;
    }

    /** Passes a decision on to all shards, even if some fail, and reports their results as one. */
    public void decide(BranchVerb verb) throws XAException {
        List<XaResponse> responses = new ArrayList<>();
        for (SessionXaBranches each : sessions.values()) {
            try {
                responses.add(new XaResponse(each.complete(verb, xid), ""));
            } catch (XAException e) {
                responses.add(new XaResponse(e.errorCode, e.getMessage()));
            } catch (JMSException e) {
                responses.add(new XaResponse(XAException.XAER_RMFAIL, e.getMessage()));
            }
        }
        merge(verb == BranchVerb.COMMIT || verb == BranchVerb.OPERATOR_COMMIT, responses)
                .check();
    }

    /** A shard that does not know the branch had no work in it, or has completed it earlier. */
    private XaResponse merge(boolean isCommit, List<XaResponse> responses) {
        List<XaResponse> known = responses.stream()
                .filter(response -> response.code() != XAException.XAER_NOTA)
                .toList();
        Predicate<XaResponse> isCommitted =
                response -> response.code() == XAException.XA_HEURCOM || isCommit && response.isSuccess();
        Predicate<XaResponse> isRolledBack = response -> response.isRolledBack() || !isCommit && response.isSuccess();
        Optional<XaResponse> failure =
                known.stream().filter(isCommitted.or(isRolledBack).negate()).findFirst();
        if (failure.isEmpty()
                && known.stream().anyMatch(isCommitted)
                && known.stream().anyMatch(isRolledBack)) {
            return new XaResponse(
                    XAException.XA_HEURMIX,
                    "branch has committed on some shards and rolled back on others: xid=" + xid);
        }
        return failure.or(() ->
                        known.stream().filter(response -> !response.isSuccess()).findFirst())
                .orElse(known.isEmpty() ? responses.get(0) : XaResponse.OK);
    }
}
