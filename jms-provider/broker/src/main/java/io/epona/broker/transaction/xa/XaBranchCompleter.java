package io.epona.broker.transaction.xa;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.delivery.XaLockedMessages;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransactionCommitter;
import io.epona.logging.AsyncLogger;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import javax.transaction.xa.XAException;

/**
 * Prepares, commits and rolls back XA branches. The table in {@link XaVerb} says which action is legal in which state.
 * Event loop only.
 */
public final class XaBranchCompleter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(XaBranchCompleter.class);

    private final XaBranchAssociations branches;
    private final JournalEffectWriter effects;
    private final SentMessageRouter router;
    private final LargeTransactionCommitter largeCommitter;
    private final XaBranchDeadLetterSender deadLetters;
    private final XaBranchAccessReader access;
    private final MessageRemover removal;
    private final RedeliveryHandler redelivery;
    private final XaBranchStore store;
    private final Consumer<XaBranch> onCompleted;

    /** @param onCompleted called when a branch is completed with a journaled outcome */
    public XaBranchCompleter(
            XaBranchAssociations branches,
            JournalEffectWriter effects,
            SentMessageRouter router,
            LargeTransactionCommitter largeCommitter,
            XaBranchDeadLetterSender deadLetters,
            XaBranchAccessReader access,
            MessageRemover removal,
            RedeliveryHandler redelivery,
            Consumer<XaBranch> onCompleted) {
        this.onCompleted = onCompleted;
        this.branches = branches;
        this.effects = effects;
        this.router = router;
        this.largeCommitter = largeCommitter;
        this.deadLetters = deadLetters;
        this.access = access;
        this.removal = removal;
        this.redelivery = redelivery;
        this.store = branches.store();
    }

    XaBranchAccess accessOf(XaBranch branch) {
        return access.of(branch);
    }

    /** Requires that {@link #checkPreconditions} has passed. */
    XaBranchResult prepare(XaBranch branch) {
        if (branch.work().isEmpty()) {
            end(branch, BranchOutcome.COMMITTED, true);
            return XaBranchResult.READ_ONLY;
        }
        return recordPrepare(branch, number -> branch.prepare(number, store.nowMs()));
    }

    /** @param transition makes the branch prepared under a number, if the disk has room for it */
    XaBranchResult recordPrepare(XaBranch branch, LongConsumer transition) {
        if (effects.reserve().isDiskFull() && branch.work().hasLarge()
                || !admit(DiskUse.PREPARE, branch, branch.work().memoryLength())) {
            return rejectBlocked(
                    branch, XAException.XA_RBOTHER, effects.reserve().describeFullDisk());
        }
        transition.accept(router.numbers().take());
        try (RecordGroup group = effects.openGroup()) {
            branches.windows().spend(branch);
            store.recordPrepared(branch, effects);
            group.end();
        }
        store.notifyPrepared(branch);
        return XaBranchResult.OK;
    }

    /** Whether the disk has room to publish the branch's in-memory sends. */
    boolean admitCommit(XaBranch branch) {
        DiskUse use = branch.isPrepared() ? DiskUse.PREPARED_SENDS : DiskUse.ACCEPTED_SENDS;
        return admit(use, branch, branch.work().memoryLength());
    }

    private boolean admit(DiskUse use, XaBranch branch, long length) {
        XaBranchWork work = branch.work();
        return effects.reserve().admit(use, work.memoryCount(), length, work.maxFanOut(router.lookup()));
    }

    /** The response if the branch cannot be prepared or committed now, otherwise null. */
    XaBranchResult checkPreconditions(XaBranch branch, long parts) {
        if (branch.hasAssociatedSession()) {
            return XaBranchResult.protocol("a session is still associated with the branch: xid=" + branch.xid());
        } else if (branch.partCount() < parts) {
            String counts = "expected=" + parts + " received=" + branch.partCount();
            return new XaBranchResult(XAException.XA_RETRY, "parts of the branch are missing: " + counts);
        } else if (branch.work().deletedTarget() != null) {
            String gone = branch.work().deletedTarget().describe();
            return reject(branch, XAException.XA_RBROLLBACK, "destination of a send was deleted: " + gone);
        }
        DestinationSendGate closed = branch.work().closedGate();
        return closed == null ? null : rejectBlocked(branch, XAException.XA_RBOTHER, closed.describe());
    }

    /**
     * Rejects a branch under backpressure. By the code, the client knows that its rollbacks elsewhere are uncounted
     * too.
     */
    XaBranchResult rejectBlocked(XaBranch branch, int code, String reason) {
        branch.work().markUncounted();
        return reject(branch, code, reason);
    }

    /** Rolls back and completes a branch that cannot be prepared or committed. */
    XaBranchResult reject(XaBranch branch, int code, String reason) {
        branches.rollBack(branch, code, reason);
        return endRolledBack(branch);
    }

    XaBranchResult endRolledBack(XaBranch branch) {
        end(branch, BranchOutcome.ROLLED_BACK, false);
        return XaBranchResult.rolledBack(branch);
    }

    /** Completes a branch without a journal record. The outcome is kept in memory in case the response is lost. */
    private void end(XaBranch branch, BranchOutcome outcome, boolean isReadOnly) {
        store.remove(branch);
        store.outcomes().putVolatile(branch, outcome, isReadOnly, store.nowMs());
    }

    /** Requires that {@link #checkPreconditions} has passed. */
    XaBranchResult commitOnePhase(XaBranch branch) {
        if (branch.work().isEmpty()) {
            end(branch, BranchOutcome.COMMITTED, true);
            return XaBranchResult.OK;
        } else if (!admitCommit(branch)) {
            return rejectBlocked(
                    branch, XAException.XA_RBOTHER, effects.reserve().describeFullDisk());
        }
        apply(branch, BranchOutcome.COMMITTED);
        return XaBranchResult.OK;
    }

    /** The branch stays prepared, and the transaction manager retries. */
    XaBranchResult retryOnFullDisk() {
        return new XaBranchResult(XAException.XAER_RMFAIL, effects.reserve().describeFullDisk());
    }

    XaBranchResult commit(XaBranch branch) {
        if (!admitCommit(branch)) {
            return retryOnFullDisk();
        }
        apply(branch, BranchOutcome.COMMITTED);
        return XaBranchResult.OK;
    }

    /**
     * Publishes the sends of a branch that its transaction manager has decided to commit. The branch stays prepared,
     * and so blocks the groups that it has consumed from until the client has committed it everywhere else. Its new
     * records replace the old ones, as in a compaction.
     */
    XaBranchResult commitSends(XaBranch branch) {
        if (branch.work().sentCount() == 0) {
            return XaBranchResult.OK;
        } else if (!admit(DiskUse.PREPARED_SENDS, branch, branch.recordedLength())) {
            // The whole commit takes less room, and may be what frees the disk.
            return commit(branch);
        }
        branch.markCommitting();
        publish(branch, () -> store.recordPrepared(branch, effects));
        return XaBranchResult.OK;
    }

    void apply(XaBranch branch, BranchOutcome outcome) {
        apply(branch, () -> store.recordOutcome(branch.xid(), outcome, effects));
    }

    /** Publishes the sends and removes the consumed messages, in one record group with the outcome. */
    void apply(XaBranch branch, Runnable recordOutcome) {
        publish(branch, () -> {
            branch.work().consumed().forEach(this::remove);
            branch.work().clear();
            complete(branch, recordOutcome);
        });
    }

    /** See {@link LargeTransactionCommitter#preload}. */
    DestinationSendGate preload(XaBranch branch, boolean isCopied) {
        for (XaBranchWork.SpilledSends spilled : branch.work().spilledSends()) {
            DestinationSendGate gate = largeCommitter.preload(spilled.transaction(), isCopied);
            if (gate != null) {
                return gate;
            }
        }
        return null;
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
        complete(branch, () -> store.recordOutcome(branch.xid(), outcome, effects));
    }

    private void complete(XaBranch branch, Runnable recordOutcome) {
        try (RecordGroup group = effects.openGroup()) {
            if (!branch.isPrepared()) {
                branches.windows().spend(branch);
            }
            recordOutcome.run();
            group.end();
        }
        store.remove(branch);
        onCompleted.accept(branch);
    }

    XaBranchResult rollBack(XaBranch branch) {
        if (branch.isActive() && branch.hasAssociatedSession()) {
            // Sessions have their own sockets, so this can overtake an end. That end then requeues its deliveries.
            reject(branch, XAException.XA_RBROLLBACK, "rolled back before a session had ended its part");
        } else {
            undo(branch, () -> store.recordOutcome(branch.xid(), BranchOutcome.ROLLED_BACK, effects));
        }
        return resultOfRollback(branch);
    }

    /**
     * A client does not roll back a branch that is committing, unless it could not see that. Other brokers may then
     * have discarded sends already, so the consumed messages must be redelivered all the same.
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
    private void undo(XaBranch branch, Runnable recordOutcome) {
        List<MessageQueue> queues = List.copyOf(branch.work().consumed().keySet());
        branch.work().undo(redelivery);
        if (branch.isPrepared()) {
            complete(branch, recordOutcome);
            long position = effects.lastPosition();
            queues.forEach(queue -> queue.withhold(0, position));
        } else {
            end(branch, BranchOutcome.ROLLED_BACK, false);
        }
    }

    /** Dead-letters the sends of a branch whose outcome nobody knows. */
    XaBranchResult deadLetter(XaBranch branch) {
        XaBranchWork work = branch.work();
        DiskUse use = work.hasLarge() ? DiskUse.ACCEPTED_SENDS : DiskUse.PREPARED_SENDS;
        if (!work.consumed().isEmpty()) {
            return XaVerb.DEAD_LETTER.rejection(branch.xid());
        } else if (!effects.reserve().admit(use, work.sentCount(), work.memoryLength() + work.spilledLength())) {
            // Unlike a commit, this copies the journaled sends too.
            return retryOnFullDisk();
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

    XaBranchResult operatorCommit(XaBranch branch) {
        if (!admitCommit(branch)) {
            return XaBranchResult.protocol(effects.reserve().describeFullDisk());
        }
        LOGGER.warn(
                "heuristic commit by operator: xid={} clientId={}",
                branch.xid(),
                branch.origin().clientId());
        apply(branch, heuristicRecorder(branch, BranchOutcome.HEURISTICALLY_COMMITTED));
        return XaBranchResult.OK;
    }

    XaBranchResult operatorRollBack(XaBranch branch) {
        logOperatorRollback(branch, XaBranch.XaBranchState.PREPARED);
        undo(branch, heuristicRecorder(branch, BranchOutcome.HEURISTICALLY_ROLLED_BACK));
        return resultOfRollback(branch);
    }

    /** Must be called while the branch still has its work. */
    private Runnable heuristicRecorder(XaBranch branch, BranchOutcome outcome) {
        XaBranchAccess kept = access.of(branch);
        return () -> store.recordHeuristic(branch.xid(), outcome, kept, effects);
    }

    XaBranchResult operatorAbort(XaBranch branch) {
        logOperatorRollback(branch, branch.state());
        if (branch.isActive()) {
            branches.rollBack(branch, XAException.XA_RBROLLBACK, "rolled back by an operator");
        }
        return XaBranchResult.OK;
    }

    private static void logOperatorRollback(XaBranch branch, XaBranch.XaBranchState state) {
        LOGGER.warn(
                "rollback by operator: xid={} state={} clientId={}",
                branch.xid(),
                state,
                branch.origin().clientId());
    }
}
