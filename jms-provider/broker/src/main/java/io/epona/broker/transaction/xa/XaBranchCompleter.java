package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.delivery.XaLockedMessages;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.ProtocolViolationException;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransactionCommitter;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardSets;
import io.epona.protocol.wire.BranchVerb;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import javax.transaction.xa.XAException;

/**
 * Prepares, commits and rolls back XA branches. Outcomes are remembered, so every request can be retried if its
 * response was lost; one that is forgotten is reported as unknown. A response is valid once the last effect is durable.
 */
public final class XaBranchCompleter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(XaBranchCompleter.class);

    private final XaBranchAssociations branches;
    private final JournalEffectWriter effects;
    private final SentMessageRouter router;
    private final LargeTransactionCommitter largeCommitter;
    private final XaBranchDeadLetterSender deadLetters;
    private final ProducerThrottle throttle;
    private final MessageRemover removal;
    private final RedeliveryHandler redelivery;
    private final XaBranchStore store;
    private final ShardMembership membership;
    private final CrossShardKeyHolds holds;

    public XaBranchCompleter(
            XaBranchAssociations branches,
            JournalEffectWriter effects,
            SentMessageRouter router,
            LargeTransactionCommitter largeCommitter,
            XaBranchDeadLetterSender deadLetters,
            ProducerThrottle throttle,
            MessageRemover removal,
            RedeliveryHandler redelivery,
            ShardMembership membership,
            CrossShardKeyHolds holds) {
        this.holds = holds;
        this.membership = membership;
        this.branches = branches;
        this.effects = effects;
        this.router = router;
        this.largeCommitter = largeCommitter;
        this.deadLetters = deadLetters;
        this.throttle = throttle;
        this.removal = removal;
        this.redelivery = redelivery;
        this.store = branches.store();
    }

    public XaBranchResult complete(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        if (branch == null && membership.isMissing()) {
            // The branch may be prepared on another shard. After XAER_NOTA, its transaction manager would forget it.
            return new XaBranchResult(
                    XAException.XAER_RMFAIL, ErrorCode.WRONG_SHARD.label() + " " + ShardMembership.MISSING);
        } else if (request.firstPart() != null) {
            XaBranchResult absent = branches.earlyStarts().checkPresent(request, branch);
            if (absent != null) {
                return absent;
            }
        } else if (request.isFirstPhase() && isEarlyAndActive(branch)) {
            // Only the client that started the branch knows whether all its parts have arrived.
            return reject(branch, XAException.XA_RBCOMMFAIL, "branch was started early by another client");
        }
        if (branch != null && request.isUncounted() && request.verb() == BranchVerb.ROLLBACK) {
            branch.work().markUncounted();
        } else if (branch != null && request.isSendsOnly() && request.verb() == BranchVerb.COMMIT) {
            return commitSends(branch);
        }
        return complete(request.verb(), request.xid(), request.parts(), request.shards());
    }

    private static boolean isEarlyAndActive(XaBranch branch) {
        return branch != null && branch.firstPart() != null && branch.is(XaBranch.XaBranchState.ACTIVE);
    }

    XaBranchResult complete(BranchVerb verb, BranchXid xid, long parts, int shards) {
        XaBranch branch = store.find(xid);
        if (shards != 0 && (membership.map() == null || !ShardSets.contains(shards, membership.shard()))) {
            return XaBranchResult.protocol("broker is not a shard of this transaction: xid=" + xid);
        } else if (branch != null && branch.shards() != shards && isDecidedElsewhere(verb, branch)) {
            return new XaBranchResult(XAException.XAER_RMFAIL, "cross-shard transaction is being resolved: xid=" + xid);
        }
        return switch (verb) {
            case PREPARE -> branch == null ? preparedBefore(xid) : prepare(branch, parts, shards);
            case COMMIT -> branch == null ? committedBefore(xid, false) : commit(branch);
            case COMMIT_ONE_PHASE -> branch == null ? committedBefore(xid, parts > 0) : commitOnePhase(branch, parts);
            case ROLLBACK -> branch == null ? rolledBackBefore(xid) : rollBack(branch);
            case FORGET -> forget(xid);
            case DEAD_LETTER -> branch == null ? rolledBackBefore(xid) : deadLetter(branch);
            case OPERATOR_COMMIT -> branch == null ? decidedBefore(xid, true) : operatorCommit(branch);
            case OPERATOR_ROLLBACK -> branch == null ? decidedBefore(xid, false) : operatorRollBack(branch);
            default -> throw new ProtocolViolationException(ErrorCode.MALFORMED_FRAME, "unknown XA verb: verb=" + verb);
        };
    }

    /** A transaction manager sees a cross-shard transaction as a one-phase commit, and can at most roll it back on its coordinator. */
    private boolean isDecidedElsewhere(BranchVerb verb, XaBranch branch) {
        return branch.shards() != 0
                && (verb == BranchVerb.COMMIT || verb == BranchVerb.ROLLBACK && !isCoordinator(branch));
    }

    boolean isCoordinator(XaBranch branch) {
        return branch.shards() != 0 && ShardSets.lowest(branch.shards()) == membership.shard();
    }

    /** Whether the request has overtaken a part of a branch that was started early. */
    public boolean shouldWaitForParts(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        return request.isFirstPhase()
                && isEarlyAndActive(branch)
                && branch.firstPart().equals(request.firstPart())
                && branch.partCount() < request.parts();
    }

    /** Whether preparing the branch must wait for a destination that is paused or full. */
    public boolean shouldWaitForDestination(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        if (!request.isFirstPhase() || branch == null || !branch.is(XaBranch.XaBranchState.ACTIVE)) {
            return false;
        }
        return branch.work().waitsForDestination();
    }

    /**
     * The gate of an earlier cross-shard transaction that the request must wait for, or null. A cross-shard transaction waits at
     * its commit, because its prepares could wait for each other. Any other waits in its first phase, while it can still roll back.
     */
    public DestinationSendGate keyGate(XaCompleteRequest request) {
        XaBranch branch = store.find(request.xid());
        if (branch == null) {
            return null;
        }
        boolean isOrdered = branch.shards() == 0
                ? request.isFirstPhase() && request.shards() == 0 && branch.is(XaBranch.XaBranchState.ACTIVE)
                : request.verb() == BranchVerb.COMMIT;
        return isOrdered ? holds.gateFor(branch) : null;
    }

    /** Called after a request to prepare a cross-shard transaction: see {@link CrossShardKeyHolds#onPrepare}. */
    public void holdKeys(BranchXid xid, BooleanSupplier isClientConnected) {
        XaBranch branch = store.find(xid);
        if (branch != null) {
            holds.onPrepare(branch, isClientConnected);
        }
    }

    private XaBranchResult preparedBefore(BranchXid xid) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.NO_OUTCOME;
        } else if (outcome.isReadOnly()) {
            return XaBranchResult.READ_ONLY;
        } else if (outcome.outcome() == BranchOutcome.COMMITTED) {
            return XaBranchResult.protocol("branch is committed: xid=" + xid);
        }
        return outcome.isHeuristic() ? heuristic(outcome) : rolledBack(xid);
    }

    /**
     * @param hasUnpreparedWork whether the client has parts of the branch. Clients before version 16 then report
     *     XAER_NOTA as a rollback
     */
    private XaBranchResult committedBefore(BranchXid xid, boolean hasUnpreparedWork) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return hasUnpreparedWork ? XaBranchResult.HAZARD : XaBranchResult.NO_OUTCOME;
        } else if (outcome.isHeuristic()) {
            return heuristic(outcome);
        }
        return outcome.outcome() == BranchOutcome.COMMITTED ? XaBranchResult.OK : rolledBack(xid);
    }

    private XaBranchResult rolledBackBefore(BranchXid xid) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.NO_OUTCOME;
        } else if (outcome.outcome() == BranchOutcome.COMMITTED) {
            return new XaBranchResult(XAException.XAER_NOTA, "branch is committed: xid=" + xid);
        }
        return outcome.isHeuristic() ? heuristic(outcome) : XaBranchResult.OK;
    }

    /** Answers an operator's repeated or late request, which succeeds if the branch ended as requested. */
    private XaBranchResult decidedBefore(BranchXid xid, boolean isCommitWanted) {
        XaOutcomeTable.XaOutcomeEntry outcome = store.outcomes().find(xid);
        if (outcome == null) {
            return XaBranchResult.UNKNOWN;
        } else if (outcome.isCommitted() == isCommitWanted) {
            return XaBranchResult.OK;
        }
        return XaBranchResult.protocol(
                "branch completed with a different outcome: xid=" + xid + " outcome=" + outcome.outcome());
    }

    private static XaBranchResult heuristic(XaOutcomeTable.XaOutcomeEntry outcome) {
        return new XaBranchResult(
                outcome.isCommitted() ? XAException.XA_HEURCOM : XAException.XA_HEURRB,
                "decided by an operator: completedMs=" + outcome.completedMs());
    }

    private static XaBranchResult rolledBack(BranchXid xid) {
        return XaBranchResult.rolledBack(ErrorCode.TRANSACTION_ROLLED_BACK, "transaction was rolled back: xid=" + xid);
    }

    private XaBranchResult prepare(XaBranch branch, long parts, int shards) {
        if (branch.is(XaBranch.XaBranchState.PREPARED)) {
            return XaBranchResult.OK;
        }
        XaBranchResult rejection = checkPreconditions(branch, parts, shards);
        if (rejection != null) {
            return rejection;
        } else if (branch.work().isEmpty() && shards == 0) {
            end(branch, BranchOutcome.COMMITTED, true);
            return XaBranchResult.READ_ONLY;
        } else if (throttle.isDiskFull() && branch.work().sentCount() > 0 || !hasRoom(branch)) {
            return rejectBlocked(branch, XAException.XA_RBOTHER, throttle.describeFullDisk());
        }
        branch.prepare(router.numbers().take(), store.nowMs(), shards);
        try (RecordGroup group = effects.openGroup()) {
            branches.windows().spend(branch);
            store.recordPrepared(branch, effects);
            group.end();
        }
        store.notifyPrepared(branch);
        return XaBranchResult.OK;
    }

    /** Whether the branch's in-memory sends can be journaled now, however small the segments are. */
    private boolean hasRoom(XaBranch branch) {
        long length = branch.work().memoryLength();
        return branch.is(XaBranch.XaBranchState.PREPARED)
                ? effects.reserve().hasRoomForPreparedSends(length)
                : throttle.hasRoomFor(length);
    }

    /** The response if the branch cannot be prepared or committed now, otherwise null. */
    private XaBranchResult checkPreconditions(XaBranch branch, long parts, int shards) {
        if (branch.is(XaBranch.XaBranchState.ROLLED_BACK)) {
            return endRolledBack(branch);
        } else if (branch.hasAssociatedSession()) {
            return XaBranchResult.protocol("a session is still associated with the branch: xid=" + branch.xid());
        } else if (branch.partCount() < parts) {
            String counts = "expected=" + parts + " received=" + branch.partCount();
            return new XaBranchResult(XAException.XA_RETRY, "parts of the branch are missing: " + counts);
        } else if (branch.work().deletedTarget() != null) {
            String gone = branch.work().deletedTarget().describe();
            return reject(branch, XAException.XA_RBROLLBACK, "destination of a send was deleted: " + gone);
        }
        DestinationSendGate closed = branch.work().closedGate();
        if (closed != null) {
            return rejectBlocked(branch, XAException.XA_RBOTHER, closed.describe());
        }
        DestinationSendGate held = shards == 0 ? holds.gateFor(branch) : null;
        if (held != null) {
            return rejectBlocked(branch, XAException.XA_RBTRANSIENT, held.describe());
        }
        return null;
    }

    /** Rejects a branch under backpressure. By the code, the client knows that its rollbacks elsewhere are uncounted too. */
    private XaBranchResult rejectBlocked(XaBranch branch, int code, String reason) {
        branch.work().markUncounted();
        return reject(branch, code, reason);
    }

    /** Rolls back and completes a branch that cannot be prepared or committed. */
    private XaBranchResult reject(XaBranch branch, int code, String reason) {
        branches.rollBack(branch, code, reason);
        return endRolledBack(branch);
    }

    private XaBranchResult endRolledBack(XaBranch branch) {
        end(branch, BranchOutcome.ROLLED_BACK, false);
        return XaBranchResult.rolledBack(branch);
    }

    /** Completes a branch without a journal record. The outcome is kept in memory in case the response is lost. */
    private void end(XaBranch branch, BranchOutcome outcome, boolean isReadOnly) {
        store.remove(branch);
        store.outcomes().putVolatile(branch, outcome, isReadOnly, store.nowMs());
    }

    private XaBranchResult commitOnePhase(XaBranch branch, long parts) {
        if (branch.is(XaBranch.XaBranchState.PREPARED)) {
            return XaBranchResult.protocol("branch is prepared: xid=" + branch.xid());
        }
        XaBranchResult rejection = checkPreconditions(branch, parts, 0);
        if (rejection != null) {
            return rejection;
        } else if (branch.work().isEmpty()) {
            end(branch, BranchOutcome.COMMITTED, true);
            return XaBranchResult.OK;
        } else if (!hasRoom(branch)) {
            return rejectBlocked(branch, XAException.XA_RBOTHER, throttle.describeFullDisk());
        }
        apply(branch, BranchOutcome.COMMITTED);
        return XaBranchResult.OK;
    }

    private XaBranchResult commit(XaBranch branch) {
        if (branch.is(XaBranch.XaBranchState.ROLLED_BACK)) {
            return endRolledBack(branch);
        } else if (!branch.is(XaBranch.XaBranchState.PREPARED)) {
            return XaBranchResult.protocol("branch is not prepared: xid=" + branch.xid());
        } else if (!hasRoom(branch)) {
            // The branch stays prepared, and the transaction manager retries.
            return new XaBranchResult(XAException.XAER_RMFAIL, throttle.describeFullDisk());
        }
        DestinationSendGate held = branch.shards() == 0 ? null : holds.gateFor(branch);
        if (held != null && isCoordinator(branch)) {
            branch.work().markUncounted();
            undo(branch, BranchOutcome.ROLLED_BACK);
            return XaBranchResult.rolledBack(ErrorCode.TRANSACTION_ROLLED_BACK, held.describe());
        } else if (held != null) {
            // The coordinator repeats its decision.
            return new XaBranchResult(XAException.XAER_RMFAIL, held.describe());
        }
        apply(branch, BranchOutcome.COMMITTED);
        return XaBranchResult.OK;
    }

    /**
     * Publishes the sends of a branch that its transaction manager has decided to commit. The branch stays prepared, and so blocks the
     * groups that it has consumed from until the other shards have its sends too. Its new records replace the old ones, as in a compaction.
     */
    private XaBranchResult commitSends(XaBranch branch) {
        if (!branch.is(XaBranch.XaBranchState.PREPARED) || branch.shards() != 0) {
            return XaBranchResult.protocol("branch is not prepared by a transaction manager: xid=" + branch.xid());
        } else if (branch.work().sentCount() == 0) {
            return XaBranchResult.OK;
        } else if (!effects.reserve().hasRoomForPreparedSends(branch.recordedLength())) {
            // The whole commit takes less room, and may be what frees the disk.
            return commit(branch);
        }
        branch.markCommitting();
        publish(branch, () -> store.recordPrepared(branch, effects));
        return XaBranchResult.OK;
    }

    /** Publishes the sends and removes the consumed messages, in one record group with the outcome. */
    private void apply(XaBranch branch, BranchOutcome outcome) {
        publish(branch, () -> {
            branch.work().consumed().forEach(this::remove);
            branch.work().clear();
            complete(branch, outcome);
        });
    }

    /** @param rest writes the other records of the group */
    private void publish(XaBranch branch, Runnable rest) {
        // Route first: recreating a force-deleted destination writes a record group of its own.
        List<SendDestination> targets = new ArrayList<>();
        branch.work().forEachSent((message, send) -> targets.add(route(message, send)));
        List<Runnable> larges = branch.work().spilledSends().stream()
                .map(spilled -> largeCommitter.prepare(spilled.transaction(), spilled.sender()))
                .toList();
        long firstNumber = router.numbers().last() + 1;
        try (RecordGroup group = effects.openGroup()) {
            branch.work().publish(router, targets);
            larges.forEach(Runnable::run);
            branch.work().spilledSends().clear();
            branch.work().clearSends();
            rest.run();
            group.end();
        }
        router.appender().withholdUnjournaled(firstNumber, targets);
    }

    private void remove(MessageQueue queue, XaLockedMessages messages) {
        LongArrayList removed = new LongArrayList();
        messages.forEach((chunk, index) -> removal.removeInGroup(queue, chunk, index, removed));
        effects.messagesRemoved(queue.number(), removed);
    }

    /** Resolves a message's target. The message is dropped if a force-deleted destination cannot be resolved again. */
    private SendDestination route(StoredMessage message, XaBranchWork.XaBranchSend send) {
        SendDestination destination = send.sendDestination();
        try {
            return destination == null || destination.isDeleted()
                    ? router.lookup().resolve(message)
                    : destination;
        } catch (RequestRejectedException e) {
            router.logRejection("prepared transaction", e);
            return SendDestination.NOWHERE;
        }
    }

    private void complete(XaBranch branch, BranchOutcome outcome) {
        try (RecordGroup group = effects.openGroup()) {
            if (!branch.is(XaBranch.XaBranchState.PREPARED)) {
                branches.windows().spend(branch);
            }
            boolean isPinned = outcome == BranchOutcome.COMMITTED && isCoordinator(branch);
            store.recordOutcome(branch.xid(), outcome, isPinned ? branch.shards() : 0, effects);
            group.end();
        }
        store.remove(branch);
        holds.release(branch);
    }

    private XaBranchResult rollBack(XaBranch branch) {
        if (branch.is(XaBranch.XaBranchState.ACTIVE) && branch.hasAssociatedSession()) {
            // Sessions have their own sockets, so this can overtake an end. That end then requeues its deliveries.
            reject(branch, XAException.XA_RBROLLBACK, "rolled back before a session had ended its part");
        } else {
            undo(branch, BranchOutcome.ROLLED_BACK);
        }
        return resultOfRollback(branch);
    }

    /**
     * A client that routes does not roll back a branch that is committing, unless it could not see that. Other shards may then have
     * discarded sends already, so the consumed messages must be redelivered all the same.
     */
    private static XaBranchResult resultOfRollback(XaBranch branch) {
        if (!branch.isCommitting()) {
            return XaBranchResult.OK;
        }
        LOGGER.warn("branch is rolled back although its sends are published: xid={}", branch.xid());
        return new XaBranchResult(
                XAException.XA_HEURMIX,
                "consumed messages are redelivered, but a commit had published the sends: xid=" + branch.xid());
    }

    /**
     * Rolls a branch back. The messages that a prepared branch consumed are redelivered only once the rollback is
     * durable.
     *
     * <p>Otherwise: 1. A client receives one of them. 2. The broker crashes, and recovers the branch as prepared, with
     * the message. 3. The client resumes and claims the message, which one of its own branches seems to confirm. 4. The
     * branch is rolled back again, and the message also goes to another client.
     */
    private void undo(XaBranch branch, BranchOutcome outcome) {
        List<MessageQueue> queues = List.copyOf(branch.work().consumed().keySet());
        branch.work().undo(redelivery);
        if (branch.is(XaBranch.XaBranchState.PREPARED)) {
            complete(branch, outcome);
            long position = effects.lastPosition();
            queues.forEach(queue -> queue.withhold(0, position));
        } else {
            end(branch, outcome, false);
        }
    }

    /** Dead-letters the sends of a branch whose outcome nobody knows. */
    private XaBranchResult deadLetter(XaBranch branch) {
        if (!branch.is(XaBranch.XaBranchState.PREPARED)
                || !branch.work().consumed().isEmpty()) {
            return XaBranchResult.protocol("branch is not prepared, or has consumed messages: xid=" + branch.xid());
        } else if (!hasRoom(branch)) {
            return new XaBranchResult(XAException.XAER_RMFAIL, throttle.describeFullDisk());
        }
        Runnable sending = deadLetters.prepare(branch);
        if (sending == null) {
            return XaBranchResult.protocol("a destination of the branch has no dead-letter queue: xid=" + branch.xid());
        }
        LOGGER.warn("messages of an undecided transaction are dead-lettered: xid={}", branch.xid());
        try (RecordGroup group = effects.openGroup()) {
            sending.run();
            complete(branch, BranchOutcome.ROLLED_BACK);
            group.end();
        }
        return XaBranchResult.OK;
    }

    private XaBranchResult forget(BranchXid xid) {
        if (store.find(xid) != null) {
            return XaBranchResult.protocol("branch is not completed: xid=" + xid);
        } else if (store.outcomes().find(xid) == null) {
            return XaBranchResult.UNKNOWN;
        } else if (store.outcomes().find(xid).shards() == 0) {
            store.forgetOutcome(xid, effects);
        }
        return XaBranchResult.OK;
    }

    private XaBranchResult operatorCommit(XaBranch branch) {
        if (!branch.is(XaBranch.XaBranchState.PREPARED)) {
            return XaBranchResult.protocol("branch is not prepared: xid=" + branch.xid());
        } else if (!hasRoom(branch)) {
            return XaBranchResult.protocol(throttle.describeFullDisk());
        }
        LOGGER.warn(
                "heuristic commit by operator: xid={} clientId={}",
                branch.xid(),
                branch.origin().clientId());
        apply(branch, BranchOutcome.HEURISTICALLY_COMMITTED);
        return XaBranchResult.OK;
    }

    private XaBranchResult operatorRollBack(XaBranch branch) {
        LOGGER.warn(
                "rollback by operator: xid={} state={} clientId={}",
                branch.xid(),
                branch.state(),
                branch.origin().clientId());
        if (branch.is(XaBranch.XaBranchState.PREPARED)) {
            undo(branch, BranchOutcome.HEURISTICALLY_ROLLED_BACK);
        } else if (branch.is(XaBranch.XaBranchState.ACTIVE)) {
            branches.rollBack(branch, XAException.XA_RBROLLBACK, "rolled back by an operator");
        }
        return resultOfRollback(branch);
    }
}
