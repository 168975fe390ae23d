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
 * Prepares, commits and rolls back XA branches. Outcomes are remembered, so every request can be retried if its
 * response was lost. A response is valid once the last effect is durable.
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

    /** @param parts how many parts the branch has according to the client */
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
            default -> throw new ViolationException(ErrorCode.MALFORMED_FRAME, "unknown XA verb: verb=" + verb);
        };
    }

    /** Whether preparing the branch must wait for a destination that is paused or full. */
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

    /** Answers an operator's repeated or late request, which succeeds if the branch ended as requested. */
    private BranchAnswer decidedBefore(BranchXid xid, boolean isCommitWanted) {
        BranchOutcomes.Entry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return BranchAnswer.UNKNOWN;
        } else if (outcome.isCommitted() == isCommitWanted) {
            return BranchAnswer.OK;
        }
        return BranchAnswer.protocol("branch completed with a different outcome: xid=" + xid + " outcome=" + outcome.outcome());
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

    /** Whether the branch's in-memory sends can be journaled now, however small the segments are. */
    private boolean hasRoom(Branch branch) {
        return space.throttle().hasRoomFor(branch.work().memoryLength());
    }

    /** The response if the branch cannot be prepared or committed now, otherwise null. */
    private BranchAnswer obstacle(Branch branch, long parts) {
        if (branch.is(Branch.State.ROLLED_BACK)) {
            return endRolledBack(branch);
        } else if (branch.isWorkedOn()) {
            return BranchAnswer.protocol("a session is still associated with the branch: xid=" + branch.xid());
        } else if (branch.partCount() < parts) {
            String counts = "expected=" + parts + " received=" + branch.partCount();
            return new BranchAnswer(XAException.XA_RETRY, "parts of the branch are missing: " + counts);
        } else if (branch.work().goneTarget() != null) {
            String gone = branch.work().goneTarget().describe();
            branches.rollBack(branch, XAException.XA_RBROLLBACK, "destination of a send was deleted: " + gone);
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

    /** Completes a branch without a journal record. The outcome is kept in memory in case the response is lost. */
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
            // The branch stays prepared, and the transaction manager retries.
            return new BranchAnswer(XAException.XAER_RMFAIL, space.throttle().describeFullDisk());
        }
        apply(branch, BranchOutcome.COMMITTED);
        return BranchAnswer.OK;
    }

    /** Publishes the sends and removes the consumed messages, in one record group with the outcome. */
    private void apply(Branch branch, BranchOutcome outcome) {
        // Route first: recreating a force-deleted destination writes a record group of its own.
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

    /** Resolves a message's target. The message is dropped if a force-deleted destination cannot be resolved again. */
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
            return BranchAnswer.protocol("a session is still associated with the branch: xid=" + branch.xid());
        }
        undo(branch, BranchOutcome.ROLLED_BACK);
        return BranchAnswer.OK;
    }

    /**
     * Rolls a branch back. The messages that a prepared branch consumed are redelivered only once the rollback is
     * durable.
     *
     * <p>Otherwise: 1. A client receives one of them. 2. The broker crashes, and recovers the branch as prepared, with
     * the message. 3. The client resumes and claims the message, which one of its own branches seems to confirm. 4. The
     * branch is rolled back again, and the message also goes to another client.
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

    /** Dead-letters the sends of a branch whose outcome nobody knows. */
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
                    : BranchAnswer.protocol("branch is not completed: xid=" + xid);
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
                "heuristic commit by operator: xid={} clientId={}",
                branch.xid(),
                branch.origin().clientId());
        apply(branch, BranchOutcome.HEURISTICALLY_COMMITTED);
        return BranchAnswer.OK;
    }

    private BranchAnswer operatorRollBack(Branch branch) {
        LOGGER.warn(
                "rollback by operator: xid={} state={} clientId={}",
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
