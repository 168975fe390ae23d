package io.epona.broker.transaction;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.agent.ViolationException;
import io.epona.broker.delivery.LockedMessages;
import io.epona.broker.delivery.Removal;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Intake;
import io.epona.broker.destination.Requester;
import io.epona.broker.destination.Target;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.BranchEffects;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.BranchVerb;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import javax.transaction.xa.XAException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends branches: prepares them, and does or undoes what they hold. Everything may be asked again, since an answer may have
 * been lost: outcomes are remembered. What an answer says is true once the last effect is durable.
 */
public final class BranchCompletion {
    private static final Logger LOGGER = LoggerFactory.getLogger(BranchCompletion.class);

    private final TransactionSpace space;
    private final Removal removal;
    private final Returns returns;
    private final Branches branches;
    private final BranchStore store;
    private final BranchEffects effects;
    private final Destinations destinations;

    public BranchCompletion(
            Branches branches, TransactionSpace space, Destinations destinations, Removal removal, Returns returns) {
        this.destinations = destinations;
        this.branches = branches;
        this.space = space;
        this.removal = removal;
        this.returns = returns;
        this.store = branches.store();
        this.effects = new BranchEffects(space.stores().effects());
    }

    /** @param parts how many parts the client knows that the branch has */
    public BranchAnswer complete(BranchVerb verb, BranchXid xid, long parts) {
        Branch branch = store.find(xid);
        return switch (verb) {
            case PREPARE -> branch == null ? preparedBefore(xid) : prepare(branch, parts);
            case COMMIT -> branch == null ? committedBefore(xid) : commit(branch);
            case COMMIT_ONE_PHASE -> branch == null ? committedBefore(xid) : commitOnePhase(branch, parts);
            case ROLLBACK -> branch == null ? rolledBackBefore(xid) : rollBack(branch);
            case FORGET -> forget(xid);
            case DEAD_LETTER -> branch == null ? rolledBackBefore(xid) : deadLetter(branch);
            case OPERATOR_COMMIT -> branch == null ? decidedBefore(xid, true) : operatorCommit(branch);
            case OPERATOR_ROLLBACK -> branch == null ? decidedBefore(xid, false) : operatorRollBack(branch);
            default -> throw new ViolationException(ErrorCode.MALFORMED_FRAME, "no such verb: verb=" + verb);
        };
    }

    /** Whether a branch may still be prepared, but for a destination that it has sent to and that takes nothing in now. */
    public boolean shouldWait(BranchVerb verb, BranchXid xid) {
        Branch branch = store.find(xid);
        boolean isToBePrepared = verb == BranchVerb.PREPARE || verb == BranchVerb.COMMIT_ONE_PHASE;
        if (!isToBePrepared || branch == null || !branch.is(Branch.State.ACTIVE)) {
            return false;
        }
        Intake closed = branch.work().obstacle();
        return closed != null && !closed.isRefusing();
    }

    private BranchAnswer preparedBefore(BranchXid xid) {
        BranchOutcomes.Entry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return BranchAnswer.UNKNOWN;
        } else if (outcome.isReadOnly()) {
            return BranchAnswer.READ_ONLY;
        } else if (outcome.outcome() == BranchOutcome.COMMITTED) {
            return BranchAnswer.protocol("branch is committed: xid=" + xid);
        }
        return outcome.isHeuristic() ? heuristic(outcome) : rolledBack(xid);
    }

    private BranchAnswer committedBefore(BranchXid xid) {
        BranchOutcomes.Entry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return BranchAnswer.UNKNOWN;
        } else if (outcome.isHeuristic()) {
            return heuristic(outcome);
        }
        return outcome.outcome() == BranchOutcome.COMMITTED ? BranchAnswer.OK : rolledBack(xid);
    }

    private BranchAnswer rolledBackBefore(BranchXid xid) {
        BranchOutcomes.Entry outcome = store.outcomes().find(xid);
        if (outcome == null || outcome.outcome() == BranchOutcome.COMMITTED) {
            return BranchAnswer.UNKNOWN;
        }
        return outcome.isHeuristic() ? heuristic(outcome) : BranchAnswer.OK;
    }

    /** An operator asks again, or has come too late: all is well if the branch ended as it was to end. */
    private BranchAnswer decidedBefore(BranchXid xid, boolean isCommitWanted) {
        BranchOutcomes.Entry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return BranchAnswer.UNKNOWN;
        } else if (outcome.isCommitted() == isCommitWanted) {
            return BranchAnswer.OK;
        }
        return BranchAnswer.protocol("branch has ended otherwise: xid=" + xid + " outcome=" + outcome.outcome());
    }

    private static BranchAnswer heuristic(BranchOutcomes.Entry outcome) {
        return new BranchAnswer(
                outcome.isCommitted() ? XAException.XA_HEURCOM : XAException.XA_HEURRB,
                "decided by an operator: completedMs=" + outcome.completedMs());
    }

    private static BranchAnswer rolledBack(BranchXid xid) {
        return BranchAnswer.rolledBack(ErrorCode.TRANSACTION_ROLLED_BACK, "transaction was rolled back: xid=" + xid);
    }

    private BranchAnswer prepare(Branch branch, long parts) {
        if (branch.is(Branch.State.PREPARED)) {
            return BranchAnswer.OK;
        }
        BranchAnswer obstacle = obstacle(branch, parts);
        if (obstacle != null) {
            return obstacle;
        } else if (branch.work().isEmpty()) {
            end(branch, BranchOutcome.COMMITTED, true);
            return BranchAnswer.READ_ONLY;
        } else if (space.throttle().isDiskFull() && branch.work().sentCount() > 0 || !hasRoom(branch)) {
            branches.rollBack(branch, XAException.XA_RBOTHER, space.throttle().describeFullDisk());
            return endRolledBack(branch);
        }
        branch.prepare(space.publisher().takeNumber(), store.nowMs());
        store.recordPrepared(branch, space.stores().effects());
        store.tellPrepared(branch);
        return BranchAnswer.OK;
    }

    /** Whether what it has sent and is in memory can be written now, however short segments are. */
    private boolean hasRoom(Branch branch) {
        return space.throttle().hasRoomFor(branch.work().memoryLength());
    }

    /** Why a branch cannot end well now, null if it can. */
    private BranchAnswer obstacle(Branch branch, long parts) {
        if (branch.is(Branch.State.ROLLED_BACK)) {
            return endRolledBack(branch);
        } else if (branch.isWorkedOn()) {
            return BranchAnswer.protocol("a session works on the branch: xid=" + branch.xid());
        } else if (branch.partCount() < parts) {
            String counts = "expected=" + parts + " received=" + branch.partCount();
            return new BranchAnswer(XAException.XA_RETRY, "parts of the branch are missing: " + counts);
        } else if (branch.work().goneTarget() != null) {
            String gone = branch.work().goneTarget().describe();
            branches.rollBack(branch, XAException.XA_RBROLLBACK, "destination of a send is gone: " + gone);
            return endRolledBack(branch);
        }
        Intake closed = branch.work().obstacle();
        if (closed != null) {
            branches.rollBack(branch, XAException.XA_RBOTHER, closed.describe());
            return endRolledBack(branch);
        }
        return null;
    }

    private BranchAnswer endRolledBack(Branch branch) {
        end(branch, BranchOutcome.ROLLED_BACK, false);
        return BranchAnswer.rolledBack(branch);
    }

    /** The answer says it all; the outcome is kept in case that it is lost. */
    private void end(Branch branch, BranchOutcome outcome, boolean isReadOnly) {
        store.remove(branch);
        store.outcomes().putVolatile(branch.xid(), outcome, isReadOnly, store.nowMs());
    }

    private BranchAnswer commitOnePhase(Branch branch, long parts) {
        if (branch.is(Branch.State.PREPARED)) {
            return BranchAnswer.protocol("branch is prepared: xid=" + branch.xid());
        }
        BranchAnswer obstacle = obstacle(branch, parts);
        if (obstacle != null) {
            return obstacle;
        } else if (branch.work().isEmpty()) {
            end(branch, BranchOutcome.COMMITTED, true);
            return BranchAnswer.OK;
        } else if (!hasRoom(branch)) {
            branches.rollBack(branch, XAException.XA_RBOTHER, space.throttle().describeFullDisk());
            return endRolledBack(branch);
        }
        apply(branch, BranchOutcome.COMMITTED);
        return BranchAnswer.OK;
    }

    private BranchAnswer commit(Branch branch) {
        if (branch.is(Branch.State.ROLLED_BACK)) {
            return endRolledBack(branch);
        } else if (!branch.is(Branch.State.PREPARED)) {
            return BranchAnswer.protocol("branch is not prepared: xid=" + branch.xid());
        } else if (!hasRoom(branch)) {
            // It stays prepared, and its transaction manager asks again.
            return new BranchAnswer(XAException.XAER_RMFAIL, space.throttle().describeFullDisk());
        }
        apply(branch, BranchOutcome.COMMITTED);
        return BranchAnswer.OK;
    }

    /** Its messages become visible, and what it consumed is removed, in one group with the outcome. */
    private void apply(Branch branch, BranchOutcome outcome) {
        // A destination that is made now, since it was deleted by force, is a group of its own.
        Queue<Target> targets = new ArrayDeque<>();
        branch.work().forEachSent((message, send) -> targets.add(route(message, send)));
        List<LargeCommit> larges = branch.work().larges().stream()
                .map(large -> new LargeCommit(space, large.transaction(), large.sender()))
                .toList();
        branch.work()
                .forEachSent((message, send) ->
                        space.publisher().publish(targets.remove(), message, send.sender(), null, false));
        larges.forEach(LargeCommit::run);
        branch.work().larges().clear();
        branch.work().consumed().forEach(this::remove);
        branch.work().clear();
        complete(branch, outcome);
    }

    private void remove(MessageQueue queue, LockedMessages messages) {
        LongArrayList removed = new LongArrayList();
        messages.forEach((chunk, index) -> removal.remove(queue, chunk, index, removed));
        space.stores().effects().messagesRemoved(queue.number(), removed, false);
    }

    /** Where a message goes; nowhere if its destination has been deleted by force since it was accepted. */
    private Target route(StoredMessage message, BranchWork.Send send) {
        Target target = send.target();
        try {
            return target == null || target.isGone()
                    ? space.publisher().route(message, null, Requester.BROKER)
                    : target;
        } catch (RefusedException e) {
            space.publisher().logRefusal("prepared transaction", e);
            return Target.NOWHERE;
        }
    }

    private void complete(Branch branch, BranchOutcome outcome) {
        long nowMs = store.nowMs();
        effects.completed(branch.xid(), outcome, nowMs);
        store.remove(branch);
        store.outcomes()
                .put(branch.xid(), outcome, nowMs, space.stores().effects().lastPosition());
    }

    private BranchAnswer rollBack(Branch branch) {
        if (branch.isWorkedOn()) {
            return BranchAnswer.protocol("a session works on the branch: xid=" + branch.xid());
        }
        undo(branch, BranchOutcome.ROLLED_BACK);
        return BranchAnswer.OK;
    }

    /**
     * Undoes what a branch did. The messages that a prepared one had consumed are handed out when its rollback is durable.
     *
     * <p>Otherwise: 1. A client gets one of them. 2. The broker crashes, and the branch is prepared again, with the message.
     * 3. The client returns and says that it holds the message, which a branch of its own seems to confirm. 4. The branch is
     * rolled back once more, and the message goes to another client, too.
     */
    private void undo(Branch branch, BranchOutcome outcome) {
        List<MessageQueue> queues = List.copyOf(branch.work().consumed().keySet());
        branch.work().undo(returns);
        if (branch.is(Branch.State.PREPARED)) {
            complete(branch, outcome);
            long position = space.stores().effects().lastPosition();
            queues.forEach(queue -> queue.withhold(0, position));
        } else {
            end(branch, outcome, false);
        }
    }

    /** Nobody knows how its transaction ended: what it has sent goes to where messages are given up. */
    private BranchAnswer deadLetter(Branch branch) {
        if (!branch.is(Branch.State.PREPARED) || !branch.work().consumed().isEmpty()) {
            return BranchAnswer.protocol("branch is not prepared, or has consumed messages: xid=" + branch.xid());
        } else if (!hasRoom(branch)) {
            return new BranchAnswer(XAException.XAER_RMFAIL, space.throttle().describeFullDisk());
        } else if (!new UndecidedWork(space, destinations).deadLetter(branch)) {
            return BranchAnswer.protocol("a destination of the branch has no dead-letter queue: xid=" + branch.xid());
        }
        LOGGER.warn("messages of an undecided transaction are dead-lettered: xid={}", branch.xid());
        complete(branch, BranchOutcome.ROLLED_BACK);
        return BranchAnswer.OK;
    }

    private BranchAnswer forget(BranchXid xid) {
        if (store.outcomes().find(xid) == null) {
            return store.find(xid) == null
                    ? BranchAnswer.UNKNOWN
                    : BranchAnswer.protocol("branch has not ended: xid=" + xid);
        }
        store.outcomes().remove(xid);
        effects.forgotten(xid);
        return BranchAnswer.OK;
    }

    private BranchAnswer operatorCommit(Branch branch) {
        if (!branch.is(Branch.State.PREPARED)) {
            return BranchAnswer.protocol("branch is not prepared: xid=" + branch.xid());
        } else if (!hasRoom(branch)) {
            return BranchAnswer.protocol(space.throttle().describeFullDisk());
        }
        LOGGER.warn(
                "operator commits: xid={} clientId={}",
                branch.xid(),
                branch.origin().clientId());
        apply(branch, BranchOutcome.HEURISTICALLY_COMMITTED);
        return BranchAnswer.OK;
    }

    private BranchAnswer operatorRollBack(Branch branch) {
        LOGGER.warn(
                "operator rolls back: xid={} state={} clientId={}",
                branch.xid(),
                branch.state(),
                branch.origin().clientId());
        if (branch.is(Branch.State.PREPARED)) {
            undo(branch, BranchOutcome.HEURISTICALLY_ROLLED_BACK);
        } else if (branch.is(Branch.State.ACTIVE)) {
            branches.rollBack(branch, XAException.XA_RBROLLBACK, "rolled back by an operator");
        }
        return BranchAnswer.OK;
    }
}
