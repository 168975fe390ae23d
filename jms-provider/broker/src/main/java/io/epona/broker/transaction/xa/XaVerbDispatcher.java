package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchVerb;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;

/**
 * Finds the branch that a request means, and takes the action from the table in {@link XaVerb}. A response is valid
 * once the last effect is durable. Event loop only.
 */
public final class XaVerbDispatcher {
    private final XaBranchStore store;
    private final EarlyXaStarts earlyStarts;
    private final XaBranchCompleter completer;
    private final CrossShardCompleter crossShard;
    private final CompletedXaBranches completed;
    private final ShardMembership membership;
    private final CrossShardKeyHolds holds;

    public XaVerbDispatcher(
            XaBranchAssociations branches,
            XaBranchCompleter completer,
            JournalEffectWriter effects,
            ShardMembership membership,
            CrossShardKeyHolds holds) {
        this.store = branches.store();
        this.earlyStarts = branches.earlyStarts();
        this.completer = completer;
        this.crossShard = new CrossShardCompleter(completer, store, effects, holds);
        this.completed = new CompletedXaBranches(store, effects);
        this.membership = membership;
        this.holds = holds;
    }

    /** Whose an open branch or a heuristic outcome is; null if there is neither. */
    public XaBranchAccess accessOf(BranchXid xid) {
        XaBranch branch = store.find(xid);
        if (branch != null) {
            return completer.accessOf(branch);
        }
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().heuristic().get(xid);
        return outcome == null ? null : XaBranchAccess.parse(outcome.access());
    }

    public XaBranchResult complete(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        XaBranchResult mismatch = checkIdentity(request, branch);
        if (mismatch != null) {
            return mismatch;
        }
        if (branch != null && request.isUncounted() && request.verb() == BranchVerb.ROLLBACK) {
            branch.work().markUncounted();
        }
        XaVerb verb = XaVerb.of(request, branch);
        if (verb != XaVerb.COMMIT_SENDS && isForOtherShards(request)) {
            return XaBranchResult.protocol("broker is not a shard of this transaction: xid=" + request.xid());
        }
        return branch == null ? completed.respond(verb, request.xid(), request.parts()) : act(verb, branch, request);
    }

    /**
     * Null if this broker's branch or outcome with the Xid is the one that the request means; otherwise the response.
     */
    private XaBranchResult checkIdentity(XaCompleteRequest request, XaBranch branch) {
        if (branch == null && membership.isMissing()) {
            // The branch may be prepared on another shard. After XAER_NOTA, its transaction manager would forget it.
            return new XaBranchResult(
                    XAException.XAER_RMFAIL, ErrorCode.WRONG_SHARD.label() + " " + membership.missingReason());
        } else if (request.firstPart() != null) {
            return earlyStarts.checkPresent(request, branch);
        } else if (request.isFirstPhase() && branch != null && branch.isEarlyAndActive()) {
            // Only the client that started the branch knows whether all its parts have arrived.
            return completer.reject(branch, XAException.XA_RBCOMMFAIL, "branch was started early by another client");
        }
        return null;
    }

    private boolean isForOtherShards(XaCompleteRequest request) {
        return request.isCrossShard()
                && (membership.map() == null || !ShardSets.contains(request.shards(), membership.shard()));
    }

    private XaBranchResult act(XaVerb verb, XaBranch branch, XaCompleteRequest request) {
        return switch (verb.actionFor(branch.roleOn(membership.shard()), branch.state())) {
            case VOTE -> firstPhase(branch, request, XaBranchCompleter::prepare);
            case ONE_PHASE -> firstPhase(branch, request, XaBranchCompleter::commitOnePhase);
            case APPLY -> completer.commit(branch);
            case PUBLISH -> completer.commitSends(branch);
            case UNDO -> completer.rollBack(branch);
            case REPORT_ABORT -> completer.endRolledBack(branch);
            case DIVERT -> completer.deadLetter(branch);
            case FORCE_APPLY -> completer.operatorCommit(branch);
            case FORCE_UNDO -> completer.operatorRollBack(branch);
            case ABORT -> completer.operatorAbort(branch);
            case CONFIRM -> XaBranchResult.OK;
            case REJECT -> verb.rejection(branch.xid());
            case SHARD_VOTE -> crossShard.prepare(branch, request);
            case DECIDE -> crossShard.decide(branch);
            case FOLLOW -> crossShard.follow(branch);
            case DEFER -> CrossShardCompleter.defer(branch);
        };
    }

    private XaBranchResult firstPhase(
            XaBranch branch,
            XaCompleteRequest request,
            BiFunction<XaBranchCompleter, XaBranch, XaBranchResult> action) {
        XaBranchResult rejection = completer.checkPreconditions(branch, request.parts());
        if (rejection != null) {
            return rejection;
        }
        DestinationSendGate held = holds.gateFor(branch);
        return held == null
                ? action.apply(completer, branch)
                : completer.rejectBlocked(branch, XAException.XA_RBTRANSIENT, held.describe());
    }

    /** Whether the request has overtaken a part of a branch that was started early. */
    public boolean shouldWaitForParts(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        return request.isFirstPhase()
                && branch != null
                && branch.isEarlyAndActive()
                && branch.firstPart().equals(request.firstPart())
                && branch.partCount() < request.parts();
    }

    /** Whether preparing the branch must wait for a destination that is paused or full. */
    public boolean shouldWaitForDestination(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        if (!request.isFirstPhase() || branch == null || !branch.isActive()) {
            return false;
        }
        return branch.work().waitsForDestination();
    }

    /**
     * The gate of an earlier cross-shard transaction that the request must wait for, or null. A cross-shard transaction
     * waits at its commit, because its prepares could wait for each other. Any other waits in its first phase, while it
     * can still roll back. A large branch then waits until its sends are loaded.
     */
    public DestinationSendGate gateFor(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        if (branch == null) {
            return null;
        }
        boolean isOrdered = branch.isCrossShard()
                ? request.verb() == BranchVerb.COMMIT
                : request.isFirstPhase() && !request.isCrossShard() && branch.isActive();
        DestinationSendGate held = isOrdered ? holds.gateFor(branch) : null;
        return held != null || branch.work().spilledSends().isEmpty() ? held : preload(request, branch);
    }

    private DestinationSendGate preload(XaCompleteRequest request, XaBranch branch) {
        return switch (XaVerb.of(request, branch).actionFor(branch.roleOn(membership.shard()), branch.state())) {
            case ONE_PHASE, APPLY, PUBLISH, FORCE_APPLY, DECIDE, FOLLOW -> completer.preload(branch, false);
            case DIVERT -> completer.preload(branch, true);
            default -> null;
        };
    }

    /** Called after a request to prepare a cross-shard transaction: see {@link CrossShardKeyHolds#onPrepare}. */
    public void holdKeys(BranchXid xid, BooleanSupplier isClientConnected) {
        XaBranch branch = store.find(xid);
        if (branch != null) {
            holds.onPrepare(branch, isClientConnected);
        }
    }
}
