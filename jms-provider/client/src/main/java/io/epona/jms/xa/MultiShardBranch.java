package io.epona.jms.xa;

import io.epona.jms.errors.Backpressure;
import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.jms.session.OutgoingFrame;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.BranchResolution;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.ResolutionStep;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Completes a branch that has ended on several shards. Holds one session's lock at a time; methods block like those of
 * {@link SessionXaBranches}.
 *
 * <p>Without a transaction manager's log, the lowest shard is the <em>coordinator</em>: {@link #prepare} and
 * {@link #commit} make it a cross-shard transaction, which the shards resolve by themselves if this client stops at any
 * point.
 */
public final class MultiShardBranch {
    private final BranchXid xid;
    private final int shards;
    private final SortedMap<Integer, SessionXaBranches> sessions;

    /**
     * @param sessions for each shard, a session that takes part in the branch there or, if none does any more, any
     *     other
     */
    public MultiShardBranch(BranchXid xid, SortedMap<Integer, SessionXaBranches> sessions) {
        this.xid = xid;
        this.shards = ShardSets.of(sessions.keySet());
        this.sessions = sessions;
    }

    /**
     * Prepares a cross-shard transaction. The coordinator is prepared first, so a shard that queries it can rely on an
     * unknown transaction being over. The others are prepared in parallel.
     *
     * @throws XAException with a rollback code after any failure, because nobody else can commit it
     */
    public void prepare() throws XAException {
        prepareOn(sessions.headMap(sessions.firstKey() + 1));
        prepareOn(others());
        if (sessions.size() > 2) {
            // The repetition needs no fsync. It tells each shard that all are prepared, so that it holds the keys.
            prepareOn(others());
        }
    }

    private SortedMap<Integer, SessionXaBranches> others() {
        return sessions.tailMap(sessions.firstKey() + 1);
    }

    private void prepareOn(SortedMap<Integer, SessionXaBranches> some) throws XAException {
        Map<Integer, ClientXaBranchCompleter> completers = completers(some, shards);
        int current = some.firstKey();
        try {
            for (int shard : some.keySet()) {
                current = shard;
                some.get(shard).requests().awaitEarlierCommits();
                completers.get(shard).beginPrepare();
            }
            for (int shard : some.keySet()) {
                current = shard;
                completers.get(shard).run(BranchVerb.PREPARE);
            }
        } catch (JMSException | XAException e) {
            completers.values().forEach(ClientXaBranchCompleter::cancel);
            markIfUncounted(e);
            rollBack(shards);
            boolean isRollback = e instanceof XAException failure && failure.errorCode >= XAException.XA_RBBASE;
            XAException failure = XaResponse.failure(
                    isRollback ? ((XAException) e).errorCode : XAException.XA_RBCOMMFAIL,
                    e.getMessage() + " shard=" + current);
            failure.initCause(e);
            throw failure;
        }
    }

    /**
     * Keeps the rollback after a failed prepare from counting as a failed delivery if a shard has not responded, or is
     * under backpressure.
     */
    private void markIfUncounted(Exception failure) {
        if (!(failure instanceof XAException) || Backpressure.hasFailedWork()) {
            markUncounted();
        }
    }

    private void markUncounted() {
        sessions.values().forEach(each -> each.requests().markUncounted(xid));
    }

    private Map<Integer, ClientXaBranchCompleter> completers(Map<Integer, SessionXaBranches> some, int preparedOn) {
        Map<Integer, ClientXaBranchCompleter> completers = new TreeMap<>();
        some.forEach((shard, session) -> completers.put(shard, session.completer(xid, preparedOn)));
        return completers;
    }

    /**
     * Commits a prepared cross-shard transaction. It has committed once the coordinator has; an unreachable other shard
     * follows later.
     *
     * @param areOthersAwaited whether to wait for the other shards although they hold the keys
     * @throws JMSException if it is undecided, and the call may be repeated
     * @throws XAException with a rollback code, or {@link XAException#XA_HEURHAZ} if the coordinator has forgotten the
     *     outcome
     */
    public void commit(boolean areOthersAwaited) throws JMSException, XAException {
        SessionXaBranches coordinator = sessions.get(sessions.firstKey());
        XaResponse decision = coordinator.requests().commitAcrossShards(xid, shards);
        if (decision.isSuccess() || decision.code() == XAException.XA_HEURCOM) {
            commitOthers(coordinator, areOthersAwaited);
            forget(true);
        } else if (decision.isRolledBack()) {
            markUncounted();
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

    /**
     * Commits on the shards other than the coordinator. Once all have committed, it tells the coordinator, which then
     * need no longer keep the outcome for them.
     */
    private void commitOthers(SessionXaBranches coordinator, boolean isAwaited) {
        BranchResolution done = new BranchResolution(ResolutionStep.DONE, sessions.firstKey(), shards, xid);
        AtomicInteger remaining = new AtomicInteger(others().size());
        for (SessionXaBranches other : others().values()) {
            other.requests().commitInBackground(xid, shards, () -> {
                if (remaining.decrementAndGet() == 0) {
                    coordinator.writer().write(new OutgoingFrame(BranchResolution.MAX_LENGTH, done::encode));
                }
            });
        }
        if (isAwaited) {
            others().values().forEach(SessionXaBranches::awaitCommitsWhileLinked);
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
     * Prepares for a transaction manager, on all shards in parallel.
     *
     * @return the set of shards that have work to commit
     */
    public int prepareForManager() throws JMSException, XAException {
        Map<Integer, ClientXaBranchCompleter> completers = completers(sessions, 0);
        int prepared = 0;
        try {
            // A backup recognises a partly prepared branch by its open parts, so all shards must have theirs first.
            for (ClientXaBranchCompleter each : completers.values()) {
                each.awaitParts();
            }
            for (ClientXaBranchCompleter each : completers.values()) {
                each.beginPrepare();
            }
            for (int shard : sessions.keySet()) {
                int vote = sessions.get(shard).complete(BranchVerb.PREPARE, xid, completers.get(shard));
                prepared |= vote == XAResource.XA_OK ? ShardSets.of(shard) : 0;
            }
        } catch (JMSException e) {
            markIfUncounted(e);
            throw e;
        } catch (XAException e) {
            markIfUncounted(e);
            // After these codes a transaction manager need not call rollback.
            if (e.errorCode >= XAException.XA_RBBASE || e.errorCode == XAException.XAER_NOTA) {
                rollBack();
            }
            throw e;
        } finally {
            completers.values().forEach(ClientXaBranchCompleter::cancel);
        }
        return prepared;
    }

    /** Passes a decision on to all shards, even if some fail, and reports their results as one. */
    public void decide(BranchVerb verb) throws XAException {
        merge(verb == BranchVerb.COMMIT || verb == BranchVerb.OPERATOR_COMMIT, decideOnEach(shards, verb))
                .check();
    }

    /**
     * Passes a transaction manager's commit on. A commit on a shard from which the branch has consumed, a
     * <em>source</em>, releases groups to the next consumer, whose sends must not overtake those of this branch. So all
     * sends are published first, and the sources are left to a retry if that fails.
     *
     * @param sinks the set of shards to which the branch has sent
     * @param sources the set of shards where it has consumed
     */
    public void commitForManager(int sinks, int sources) throws XAException {
        int both = shards & sinks & sources;
        // The last shard to publish needs no separate step for that.
        int last = Integer.lowestOneBit(both);
        int others = shards & sources & ~last;
        List<XaResponse> responses = commitBefore(shards & ~sources, shards & sources);
        commitSends(both & ~last);
        responses.addAll(commitBefore(last, others));
        responses.addAll(decideOnEach(others, BranchVerb.COMMIT));
        merge(true, responses).check();
    }

    /**
     * Like {@link #commitForManager}, for a branch that may be on any shard. It asks the shards whether the branch has
     * sent or consumed there. A shard that does not list the branch may have either kind of work, so it commits between
     * the two kinds. It may also have none, so its failure does not delay the others.
     */
    public void commitRecovered() throws XAException {
        int sinks = 0;
        int sources = 0;
        for (int shard : sessions.keySet()) {
            Optional<XaBranchInfo> listed = findOn(shard);
            if (listed.isPresent()) {
                sources |= listed.get().consumed() > 0 ? ShardSets.of(shard) : 0;
                sinks |= listed.get().consumed() == 0 || listed.get().sent() > 0 ? ShardSets.of(shard) : 0;
            }
        }
        List<XaResponse> responses = commitBefore(sinks & ~sources, shards & ~sinks | sources);
        commitSends(sinks & sources);
        responses.addAll(decideOnEach(shards & ~sinks & ~sources, BranchVerb.COMMIT));
        responses.addAll(decideOnEach(sources, BranchVerb.COMMIT));
        merge(true, responses).check();
    }

    /** Whether one of these shards shows that the transaction manager has begun to commit the branch. */
    public boolean isCommittingOn(List<Integer> some) {
        return some.stream().flatMap(shard -> findOn(shard).stream()).anyMatch(XaBranchInfo::isCommitting);
    }

    /** Commits on a set of shards, and throws if one of them stays prepared while others must wait for it. */
    private List<XaResponse> commitBefore(int set, int waiting) throws XAException {
        List<XaResponse> responses = decideOnEach(set, BranchVerb.COMMIT);
        if (waiting != 0) {
            for (XaResponse response : responses) {
                requireOver(response);
            }
        }
        return responses;
    }

    private void commitSends(int set) throws XAException {
        for (int shard : ShardSets.list(set)) {
            try {
                requireOver(sessions.get(shard).requests().commitSends(xid));
            } catch (JMSException e) {
                throw XaResponse.failure(XAException.XAER_RMFAIL, e.getMessage());
            }
        }
    }

    private static void requireOver(XaResponse response) throws XAException {
        if (!ClientXaBranchCompleter.isOver(response.code())) {
            // After any other code, the manager may forget a branch that is prepared on the remaining shards.
            throw XaResponse.failure(XAException.XAER_RMFAIL, response.text());
        }
    }

    private List<XaResponse> decideOnEach(int set, BranchVerb verb) {
        List<XaResponse> responses = new ArrayList<>();
        ShardSets.list(set).forEach(shard -> responses.add(decideOn(shard, verb)));
        return responses;
    }

    private XaResponse decideOn(int shard, BranchVerb verb) {
        try {
            return new XaResponse(sessions.get(shard).complete(verb, xid), "");
        } catch (XAException e) {
            return new XaResponse(e.errorCode, e.getMessage());
        } catch (JMSException e) {
            return new XaResponse(XAException.XAER_RMFAIL, e.getMessage());
        }
    }

    private Optional<XaBranchInfo> findOn(int shard) {
        try {
            return sessions.get(shard).requests().list(false).stream()
                    .filter(branch -> branch.xid().equals(xid))
                    .findFirst();
        } catch (JMSException e) {
            // The decision for that shard reports the failure.
            return Optional.empty();
        }
    }

    /**
     * Merges the shards' responses into one. Shards that do not know the branch are ignored, since they had no work in
     * it or have completed it earlier.
     */
    private XaResponse merge(boolean isCommit, List<XaResponse> responses) {
        List<XaResponse> known = responses.stream()
                .filter(response -> response.code() != XAException.XAER_NOTA)
                .toList();
        Predicate<XaResponse> isCommitted =
                response -> response.code() == XAException.XA_HEURCOM || isCommit && response.isSuccess();
        Predicate<XaResponse> isRolledBack = response -> response.isRolledBack() || !isCommit && response.isSuccess();
        // No other failure may hide the one that makes the manager retry.
        Optional<XaResponse> failure = known.stream()
                .filter(response -> response.code() == XAException.XAER_RMFAIL)
                .findFirst()
                .or(() -> known.stream()
                        .filter(isCommitted.or(isRolledBack).negate())
                        .findFirst());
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
