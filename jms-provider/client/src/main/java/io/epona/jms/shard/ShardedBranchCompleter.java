package io.epona.jms.shard;

import io.epona.jms.link.ClientSession;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.xa.BranchPlacements;
import io.epona.jms.xa.MultiShardBranch;
import io.epona.jms.xa.SessionXaBranches;
import io.epona.jms.xa.XaResponse;
import io.epona.protocol.BranchXid;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchVerb;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/**
 * Prepares or completes an XA branch on the shards where it has work or, if this process does not know them, on all.
 * Holds no lock; blocks like {@link SessionXaBranches#complete}.
 */
final class ShardedBranchCompleter {
    private final SessionShards shards;
    private final SharedClientResources resources;

    ShardedBranchCompleter(SessionShards shards, SharedClientResources resources) {
        this.shards = shards;
        this.resources = resources;
    }

    int complete(BranchVerb verb, BranchXid xid) throws JMSException, XAException {
        BranchPlacements.Placement placement = resources.placements().find(xid);
        if (placement == null) {
            return completeUnknown(verb, xid);
        }
        if (verb == BranchVerb.ROLLBACK && !placement.isAssociated()) {
            placement.seal();
        }
        if (verb == BranchVerb.ROLLBACK) {
            markIfUncounted(placement);
        }
        try {
            int result = complete(verb, placement);
            placement.seal();
            if (verb != BranchVerb.PREPARE || result == XAResource.XA_RDONLY) {
                resources
                        .placements()
                        .remove(
                                placement,
                                verb == BranchVerb.PREPARE
                                        || verb == BranchVerb.COMMIT
                                        || verb == BranchVerb.COMMIT_ONE_PHASE);
            }
            return result;
        } catch (XAException e) {
            if (e.errorCode > XAException.XA_RETRY || e.errorCode == XAException.XAER_NOTA) {
                resources.placements().remove(placement, e.errorCode == XAException.XA_HEURCOM);
            }
            throw e;
        }
    }

    /**
     * Keeps a branch's rollback from counting as a failed delivery under backpressure, or if a shard that the branch
     * needs is or was unreachable.
     */
    void markIfUncounted(BranchPlacements.Placement placement) {
        if (shards.lock().isWorkBlocked()) {
            placement.markUncounted();
        } else if (shards.count() == 1) {
            return;
        }
        List<Integer> members = ShardSets.list(placement.shards());
        if (placement.isUncounted() || members.stream().anyMatch(shards::isUnreachable)) {
            placement.markUncounted();
            members.forEach(shard -> resources.participants(shard).markUncounted(placement.xid()));
        }
    }

    private int completeUnknown(BranchVerb verb, BranchXid xid) throws JMSException, XAException {
        if (shards.count() == 1) {
            return shards.first().branches().complete(verb, xid);
        } else if (verb == BranchVerb.PREPARE) {
            throw XaResponse.failure(
                    XAException.XAER_NOTA,
                    "only a process that takes part in a branch can prepare it on shards: xid=" + xid);
        }
        int all = ShardSets.of(shards.all().stream().map(ClientSession::shard).toList());
        MultiShardBranch branch = new MultiShardBranch(xid, sessionsOn(all, xid, true));
        if (verb == BranchVerb.COMMIT) {
            branch.commitRecovered();
        } else if (isRollback(verb) && branch.isCommittingOn(reachable(all))) {
            rejectRollback(verb, xid, branch);
        } else {
            // Turn a one-phase commit into a two-phase one. The first would commit each shard's work separately; the
            // second can only confirm a branch that is prepared or has committed.
            branch.decide(verb == BranchVerb.COMMIT_ONE_PHASE ? BranchVerb.COMMIT : verb);
        }
        return XAResource.XA_OK;
    }

    private static boolean isRollback(BranchVerb verb) {
        return verb == BranchVerb.ROLLBACK || verb == BranchVerb.OPERATOR_ROLLBACK;
    }

    /**
     * The shards of a set that are connected, once each has been tried. Waiting for the others would delay a rollback
     * on the connected ones.
     */
    private List<Integer> reachable(int set) {
        shards.awaitFirstAttempts(set);
        return ShardSets.list(set).stream().filter(shards::isConnected).toList();
    }

    /**
     * Rejects the rollback of a branch whose commit has begun, because it would redeliver messages whose results are
     * published. For a transaction manager it also finishes the commit, since one that has lost its log or forgotten
     * the branch would repeat the rollback forever.
     */
    private static void rejectRollback(BranchVerb verb, BranchXid xid, MultiShardBranch branch) throws XAException {
        if (verb == BranchVerb.OPERATOR_ROLLBACK) {
            throw XaResponse.failure(
                    XAException.XAER_PROTO,
                    "its transaction manager has begun to commit the branch, so commit it: xid=" + xid);
        }
        branch.commitRecovered();
        throw XaResponse.failure(XAException.XA_HEURCOM, "branch was committed: xid=" + xid);
    }

    private int complete(BranchVerb verb, BranchPlacements.Placement placement) throws JMSException, XAException {
        BranchXid xid = placement.xid();
        if (shards.map() == null && placement.shards() == ShardSets.of(0) && placement.rollbackReason() == null) {
            return shards.first().branches().complete(verb, xid);
        }
        boolean isFirstPhase = verb == BranchVerb.PREPARE || verb == BranchVerb.COMMIT_ONE_PHASE;
        if (isFirstPhase && !placement.isAssociated() && placement.rollbackReason() == null) {
            announcePrepare(placement);
            for (int shard : ShardSets.list(placement.unused())) {
                leaveUnused(placement, shard);
            }
        }
        SortedMap<Integer, SessionXaBranches> sessions =
                sessionsOn(placement.shards(), xid, !isFirstPhase && !placement.isPreparedAcrossShards());
        MultiShardBranch branch = new MultiShardBranch(xid, sessions);
        if (placement.isPreparedAcrossShards()) {
            return continueCommit(verb, placement, sessions);
        } else if (placement.isCommitRequested() && sessions.isEmpty()) {
            // The shard was removed without a response, and may have committed.
            XaResponse.hazard(xid).check();
        } else if (placement.isAssociated() && isFirstPhase) {
            throw XaResponse.failure(
                    XAException.XAER_PROTO, "a session is still associated with the branch: xid=" + xid);
        } else if (isFirstPhase) {
            checkCommittable(placement, sessions, branch);
        } else if (verb == BranchVerb.ROLLBACK) {
            placement.markRollbackOnly("branch was rolled back");
        }
        if (sessions.isEmpty()) {
            return verb == BranchVerb.PREPARE ? XAResource.XA_RDONLY : XAResource.XA_OK;
        } else if (sessions.size() == 1) {
            if (verb == BranchVerb.COMMIT_ONE_PHASE) {
                placement.onCommitRequested();
            }
            return sessions.get(sessions.firstKey()).complete(verb, xid);
        } else if (verb == BranchVerb.PREPARE) {
            placement.retain(branch.prepareForManager());
            return placement.shards() == 0 ? XAResource.XA_RDONLY : XAResource.XA_OK;
        } else if (verb == BranchVerb.COMMIT_ONE_PHASE) {
            branch.prepare();
            placement.onPreparedAcrossShards();
            branch.commit(true);
        } else if (verb == BranchVerb.COMMIT && !placement.isOpen()) {
            branch.commitForManager(placement.sinks(), placement.sources());
        } else if (verb == BranchVerb.OPERATOR_ROLLBACK
                && branch.isCommittingOn(reachable(ShardSets.of(sessions.keySet())))) {
            rejectRollback(verb, xid, branch);
        } else {
            branch.decide(verb);
        }
        return XAResource.XA_OK;
    }

    /**
     * Announces the coming prepare to the sessions on the shards from which the branch has consumed, since such a shard
     * may get the prepare itself only after another has responded.
     */
    private void announcePrepare(BranchPlacements.Placement placement) {
        if (Integer.bitCount(placement.shards()) > 1) {
            for (int shard : ShardSets.list(placement.shards() & placement.sources())) {
                resources
                        .participants(shard)
                        .of(placement.xid())
                        .forEach(each -> each.announcePrepare(placement.xid()));
            }
        }
    }

    /**
     * Completes the branch as read-only on a shard where it has no work. A drain does not wait for that, so the shard
     * may be gone.
     */
    private void leaveUnused(BranchPlacements.Placement placement, int shard) throws JMSException {
        SessionXaBranches session =
                sessionsOn(ShardSets.of(shard), placement.xid(), false).get(shard);
        try {
            if (session != null && session.complete(BranchVerb.PREPARE, placement.xid()) != XAResource.XA_RDONLY) {
                placement.markRollbackOnly("branch has unexpected work on a shard: shard=" + shard);
                return;
            }
        } catch (JMSException | XAException e) {
            if (shards.contains(shard)) {
                placement.markRollbackOnly(e.getMessage() + " shard=" + shard);
                return;
            }
        }
        placement.retain(~ShardSets.of(shard));
    }

    /**
     * Rolls the branch back and throws if it is rollback-only or may be incomplete. A shard on which no session takes
     * part any more may lack some of its work.
     */
    private void checkCommittable(
            BranchPlacements.Placement placement,
            SortedMap<Integer, SessionXaBranches> sessions,
            MultiShardBranch branch)
            throws XAException {
        boolean isIncomplete = sessions.size() != Integer.bitCount(placement.shards())
                || sessions.size() > 1
                        && sessions.keySet().stream()
                                .anyMatch(shard -> resources
                                        .participants(shard)
                                        .of(placement.xid())
                                        .isEmpty());
        if (isIncomplete || placement.rollbackReason() != null) {
            markIfUncounted(placement);
            branch.rollBack();
            XaResponse.rolledBack(
                            XAException.XA_RBROLLBACK,
                            isIncomplete
                                    ? "work on a shard is lost: xid=" + placement.xid()
                                    : placement.rollbackReason())
                    .check();
        }
    }

    /**
     * Repeats a cross-shard commit whose outcome is unknown. The commit may have reached the coordinator, so this is
     * done even if the caller asks for a rollback.
     */
    private int continueCommit(
            BranchVerb verb, BranchPlacements.Placement placement, SortedMap<Integer, SessionXaBranches> sessions)
            throws JMSException, XAException {
        if (sessions.size() != Integer.bitCount(placement.shards())) {
            // A shard is removed only after its transactions have been resolved.
            new MultiShardBranch(placement.xid(), sessions).forget(false);
            XaResponse.hazard(placement.xid()).check();
        }
        new MultiShardBranch(placement.xid(), sessions).commit(true);
        if (verb == BranchVerb.ROLLBACK) {
            throw XaResponse.failure(XAException.XA_HEURCOM, "branch was committed: xid=" + placement.xid());
        }
        return XAResource.XA_OK;
    }

    /**
     * Selects a session on each shard of a set through which to complete a branch. Removed shards are left out.
     *
     * @param isDecision whether it is for a manager's decision, which must not depend on the connections that did the
     *     work
     */
    private SortedMap<Integer, SessionXaBranches> sessionsOn(int set, BranchXid xid, boolean isDecision)
            throws JMSException {
        SortedMap<Integer, SessionXaBranches> sessions = new TreeMap<>();
        for (int shard : ShardSets.list(set)) {
            List<SessionXaBranches> participants = resources.participants(shard).of(xid);
            boolean needsOwn = participants.isEmpty() || isDecision && !shards.isClosing();
            ClientSession own = needsOwn ? shards.on(shard) : shards.find(shard);
            if (own != null && (needsOwn || participants.contains(own.branches()))) {
                sessions.put(shard, own.branches());
            } else if (!participants.isEmpty()) {
                sessions.put(shard, participants.get(0));
            }
        }
        return sessions;
    }
}
