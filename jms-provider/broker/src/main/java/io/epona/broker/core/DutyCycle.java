package io.epona.broker.core;

import io.epona.broker.destination.delivery.BacklogIndexUpdater;
import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MessageDeadlineTimer;
import io.epona.broker.destination.delivery.MessageNumberSequence;
import io.epona.broker.destination.delivery.QueueOverflowEvictor;
import io.epona.broker.destination.flow.FlowControl;
import io.epona.broker.message.MessageAges;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.outbound.GroupCommitDelay;
import io.epona.broker.session.outbound.ResponsesAwaitingDurability;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.broker.storage.reserve.ReservePause;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.Journal;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The work that ends each iteration of the event loop, in its required order: flush effects to the journal, confirm
 * what is durable, dispatch messages, release backpressure and do some maintenance. Event loop only.
 */
final class DutyCycle {
    /**
     * With at most this many pending confirmations and nothing to deliver, the event loop may flush the journal itself.
     */
    private static final int FEW_WAITING = 2;

    /** How long effects that no client waits for, such as acknowledgements, may stay unflushed. */
    private static final int LAZY_FLUSH_DELAY_MS = 5;

    /** The maximum number of producers expired in one duty cycle. */
    private static final int FORGET_LIMIT = 1_000;

    private final BrokerEventLoop loop;
    private final Journal journal;
    private final JournalEffectWriter effects;
    private final MessageNumberSequence numbers;
    private final MessageAges ages;
    private final LongSupplier nanoTime;
    private final DuplicateSendDetector duplicateDetector;
    private final ResponsesAwaitingDurability awaitingDurability;
    private final DeliveryScheduler deliveries;
    private final FlowControl flow;
    private final BacklogIndexUpdater backlogIndexer;
    private final MessageDeadlineTimer dueMessages;
    private final QueueOverflowEvictor overflow;
    private final QueueMemoryControl queueMemory;
    private final JournalMaintenance maintenance;
    private final GroupCommitDelay groupCommit;
    /** Expiry, dispatch and eviction remove messages, which is journaled. */
    private final ReservePause pause;

    private Runnable beforeFlush = () -> {};
    private boolean isWriteScheduled;
    private long flushedPosition;

    /** Whether lazy effects are unflushed, and since when. */
    private boolean isDeferring;

    private long deferredNs;

    DutyCycle(
            BrokerEventLoop loop,
            JournalEffectWriter effects,
            MessageNumberSequence numbers,
            MessageAges ages,
            DuplicateSendDetector duplicateDetector,
            ResponsesAwaitingDurability awaitingDurability,
            DeliveryScheduler deliveries,
            FlowControl flow,
            Journal journal,
            BacklogIndexUpdater backlogIndexer,
            MessageDeadlineTimer dueMessages,
            QueueOverflowEvictor overflow,
            QueueMemoryControl queueMemory,
            JournalMaintenance maintenance) {
        this.loop = loop;
        this.journal = journal;
        this.effects = effects;
        this.numbers = numbers;
        this.ages = ages;
        this.nanoTime = loop::nanoTime;
        this.duplicateDetector = duplicateDetector;
        this.awaitingDurability = awaitingDurability;
        this.deliveries = deliveries;
        this.flow = flow;
        this.backlogIndexer = backlogIndexer;
        this.dueMessages = dueMessages;
        this.overflow = overflow;
        this.queueMemory = queueMemory;
        this.maintenance = maintenance;
        this.pause = effects.newPause(loop::requestCycle);
        this.groupCommit = new GroupCommitDelay(awaitingDurability, loop);
    }

    /** Sets a task whose records are the last of each flush. */
    void beforeEachFlush(Runnable task) {
        beforeFlush = task;
    }

    JournalMaintenance maintenance() {
        return maintenance;
    }

    void run() {
        beginCycle();
        if (pause.isPaused()) {
            runPaused();
            return;
        }
        pause.beginTurn();
        updateQueues();
        boolean isBusy = confirmAndDispatch();
        boolean isFlushDelayed = flushUnlessDelayed(isBusy);
        respondToFlush();
        forgetProducers();
        pause.endTurn();
        maintain();
        if (!isFlushDelayed) {
            // Dispatch may have removed expired messages, and compaction may have copied some.
            flush();
        }
        dueMessages.arm();
    }

    private void beginCycle() {
        effects.requireNoGroup();
        numbers.endCycle();
        ages.sample(numbers.last(), nanoTime);
    }

    /** Takes account of the messages that have arrived, and of those that are due or have expired. */
    private void updateQueues() {
        if (!journal.isFull()) {
            numbers.advanceWatermark();
        }
        // Index before expiry and before each dispatch: a new last value replaces the old one even if it leaves the
        // queue at once.
        backlogIndexer.run();
        dueMessages.release();
    }

    /** Serves what is already durable. Returns whether the event loop is too busy to wait for the disk itself. */
    private boolean confirmAndDispatch() {
        long waitingCount = awaitingDurability.count();
        // Confirm before dispatching: deliveries keep the event loop busy, and often the sender's socket too.
        confirm();
        if (deliveries.hasManyScheduled()) {
            loop.flush();
        }
        if (awaitingDurability.count() > FEW_WAITING && !areEffectsLazy()) {
            // Let the disk work during the dispatch.
            flush();
        }
        long deliveredBefore = deliveries.deliveredCount();
        boolean hasEarlyResponse = awaitingDurability.takeEarlyResponse();
        backlogIndexer.run();
        return deliveries.dispatch()
                || hasEarlyResponse
                || deliveries.deliveredCount() != deliveredBefore
                || waitingCount > FEW_WAITING;
    }

    /** Flushes the new effects, on this thread if it is not busy. Returns true if they wait for later ones. */
    private boolean flushUnlessDelayed(boolean isBusy) {
        if (mayDelayFlush(isBusy)) {
            return true;
        } else if (isBusy) {
            flush();
        } else if (journal.flushInline(beginFlush())) {
            deliveries.onDurable();
        }
        return false;
    }

    /** Serves what has become durable meanwhile, and then evicts messages and releases backpressure. */
    private void respondToFlush() {
        confirm();
        if (backlogIndexer.run() | deliveries.dispatch() | overflow.run() | flow.release()) {
            loop.requestCycle();
        }
    }

    private void maintain() {
        queueMemory.run();
        maintenance.step();
    }

    /** Leaves the queues alone until compaction has made room on a full disk. */
    private void runPaused() {
        confirm();
        maintain();
        flush();
    }

    private void confirm() {
        if (awaitingDurability.release(journal.durablePosition())) {
            groupCommit.onResponded();
        }
    }

    /** Whether the flush may be delayed, so that the pending effects share an fsync with later ones. */
    private boolean mayDelayFlush(boolean isBusy) {
        if (areEffectsLazy()) {
            if (!isDeferring) {
                isDeferring = true;
                deferredNs = loop.nanoTime();
            }
            if (!isWriteScheduled) {
                scheduleLazyFlush(LAZY_FLUSH_DELAY_MS);
            }
            return true;
        }
        if (!isBusy && effects.isAnyUrgent() && groupCommit.shouldDelay()) {
            // The event loop reads the sockets before it runs this task.
            loop.schedule(0, () -> {});
            return true;
        }
        return false;
    }

    /**
     * Whether there are unflushed effects, and nobody waits for them. In a cluster that also holds while responses wait
     * for earlier batches: a flush would cost a round of Raft, behind which the next send would queue.
     */
    private boolean areEffectsLazy() {
        return effects.areAllDeferrable()
                && (journal.isReplicated()
                        ? awaitingDurability.areAllBefore(flushedPosition)
                        : awaitingDurability.count() == 0);
    }

    private void scheduleLazyFlush(long delayMs) {
        isWriteScheduled = true;
        long scheduledAtPosition = flushedPosition;
        loop.schedule(delayMs, () -> {
            isWriteScheduled = false;
            long leftMs = LAZY_FLUSH_DELAY_MS - TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - deferredNs);
            if (isDeferring && flushedPosition != scheduledAtPosition && leftMs > 0) {
                // Another flush has written the effects that set this timer. Newer ones are waiting, and get the rest
                // of their own delay.
                scheduleLazyFlush(leftMs);
            } else {
                flush();
            }
        });
    }

    private void flush() {
        journal.flush(beginFlush());
    }

    private DurabilityLevel beginFlush() {
        effects.requireNoGroup();
        beforeFlush.run();
        isDeferring = false;
        flushedPosition = journal.appendPosition();
        return effects.takeRequiredLevel();
    }

    /** Expires the sequences of producers whose clients were lost too long ago to resume. */
    private void forgetProducers() {
        if (!duplicateDetector.forgetAbandoned(loop.nanoTime(), effects, FORGET_LIMIT)) {
            loop.requestCycle();
        }
    }
}
