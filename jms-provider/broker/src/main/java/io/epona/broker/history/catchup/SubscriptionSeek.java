package io.epona.broker.history.catchup;

import io.epona.broker.destination.backlog.BacklogIndexRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.MessageRemover;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueIterator;
import io.epona.broker.message.queue.QueueObserverView;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.JournalFailedException;
import io.epona.journal.job.JobRetry;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * One seek of a durable subscription: merges the topic's history into the subscription's backlog, in short tasks.
 *
 * <p>A restored message keeps its number. It therefore regains its original order, a message that is still queued is
 * recognised, and every step can be repeated after a crash. Nothing is removed while history is read. Only if nothing
 * was restored does the seek go forwards, and skip the messages before its start position. The subscription accepts new
 * messages throughout, but delivers nothing until the seek ends.
 */
final class SubscriptionSeek {
    private static final int SKIP_LIMIT = 1_000;
    private static final long DISK_PAUSE_MS = 1;

    /** The longest that a caller waits for the seek to end, because requests time out. */
    private static final long WAIT_MS = 5_000;

    private final BrokerEventLoop loop;
    private final ProducerThrottle throttle;
    private final HistoryMessageInserter inserter;
    private final JournalEffectWriter effects;
    private final SubscriptionProgressStore progress;
    private final EpochClock clock;
    private final QueuedMessageReader queued;
    private final MessageRemover removal;
    private final DeliveryStatistics statistics;
    private final BacklogIndexRegistry backlogs;
    private final JobRetry retry;
    private final Runnable onEnd;
    private final MessageQueue queue;
    private final MessageHistoryReader reader;
    private final EncodedMessageCopier copier = new EncodedMessageCopier();
    private final List<Runnable> waiters = new ArrayList<>(1);
    private BrokerEventLoop.Timer waitTimer;
    private final QueueScanBudget budget = new QueueScanBudget();
    private int skipPriority = MessageQueue.PRIORITIES - 1;
    private long skipNumber;
    private boolean isRead;
    private boolean isQueued;
    private boolean isOver;
    private String gap;

    /** The pause before the next task if this one has met a read error, otherwise 0. */
    private long retryDelayMs;

    SubscriptionSeek(
            MessageQueue queue,
            MessageHistoryReader reader,
            BrokerEventLoop loop,
            ProducerThrottle throttle,
            HistoryMessageInserter inserter,
            JournalEffectWriter effects,
            SubscriptionProgressStore progress,
            EpochClock clock,
            QueuedMessageReader queued,
            MessageRemover removal,
            DeliveryStatistics statistics,
            BacklogIndexRegistry backlogs,
            JobRetry retry,
            Runnable onEnd) {
        this.loop = loop;
        this.throttle = throttle;
        this.inserter = inserter;
        this.effects = effects;
        this.progress = progress;
        this.clock = clock;
        this.queued = queued;
        this.removal = removal;
        this.statistics = statistics;
        this.backlogs = backlogs;
        this.retry = retry;
        this.onEnd = onEnd;
        this.queue = queue;
        this.reader = reader;
        reader.keepPinned();
        queue.awaitedHolders().setSuspended(true);
        loop.schedule(0, this::run);
    }

    /** Runs a task when the seek has ended, or after a few seconds. */
    void whenDone(Runnable task) {
        if (waiters.isEmpty()) {
            waitTimer = loop.schedule(WAIT_MS, this::releaseWaiters);
        }
        waiters.add(task);
    }

    /** The reason for a gap in the history, or null. */
    String gap() {
        return gap;
    }

    private void run() {
        if (isOver) {
            return;
        } else if (queue.isDiscarded()) {
            end();
            return;
        } else if (throttle.isDiskBusy()) {
            loop.schedule(DISK_PAUSE_MS, this::run);
            return;
        }
        if (!isRead) {
            effects.deferrable(true).run(this::read);
        } else if (skipSome()) {
            end();
            return;
        } else if (budget.isAwaitingRead()) {
            queued.park(this::run);
            return;
        }
        if (retryDelayMs > 0) {
            loop.schedule(retryDelayMs, this::run);
            retryDelayMs = 0;
        } else {
            reader.continueWith(this::run);
        }
    }

    /** The restored messages of one task and its progress are one record group. */
    private void read() {
        try (RecordGroup group = effects.openGroup()) {
            try {
                long before = reader.number();
                reader.refill();
                merge();
                isRead |= reader.isAtEnd();
                if (reader.number() != before) {
                    retry.onSuccess();
                }
            } catch (JournalFailedException e) {
                if (e.isReadError()) {
                    reader.reopen();
                    retryDelayMs = retry.onFailure(e);
                } else {
                    onGap(e.getMessage());
                    isRead = !reader.skipGap();
                }
            }
            progress.record(SubscriptionCatchUpProgress.MERGED, queue, reader.number());
            group.end();
        }
    }

    private void merge() {
        while (!isRead && reader.next(Long.MAX_VALUE)) {
            isQueued = false;
            queue.entries().visit(reader.number(), reader.priority(), (_, _) -> isQueued = true);
            if (!isQueued) {
                restoreMessage();
            }
        }
    }

    private void restoreMessage() {
        progress.clear(SubscriptionCatchUpProgress.SKIP_TO, queue);
        if (!effects.reserve().admit(DiskUse.MESSAGES, 1, reader.message().length())) {
            // Waiting for room would keep consumers from draining the backlog, which may be what fills the disk.
            onGap(effects.reserve().describeFullDisk());
            isRead = true;
        } else if (!throttle.heap().tryCharge(HeapBudget.Use.STORAGE, ObjectSizeEstimates.ENTRY)) {
            onGap(throttle.heap()
                    .reject(ErrorCode.RESOURCES_EXHAUSTED, ObjectSizeEstimates.ENTRY)
                    .getMessage());
            isRead = true;
        } else {
            // The index for limits and last values sees only what is appended, so it is rebuilt at the end.
            QueueObserverView.release(queue);
            long dueMs = reader.dueMs(clock.time());
            inserter.addCopy(queue, copier.replayToOriginal(reader.message(), dueMs), reader.number());
        }
    }

    /** The missing messages may have been consumed, so the seek counts as going backwards. */
    private void onGap(String reason) {
        gap = reason;
        SubscriptionProgressStore.logLoss(queue, reason);
        progress.clear(SubscriptionCatchUpProgress.SKIP_TO, queue);
    }

    /** @return whether all messages that are to be skipped have been removed */
    private boolean skipSome() {
        long last = progress.get(SubscriptionCatchUpProgress.SKIP_TO, queue);
        QueueIterator iterator = new QueueIterator(queue, last, skipPriority, skipNumber);
        budget.refill(1);
        List<QueueEntryChunk> chunks = new ArrayList<>();
        IntArrayList indexes = new IntArrayList();
        while (chunks.size() < SKIP_LIMIT && iterator.next(budget)) {
            if (iterator.chunk().dueMs(iterator.index()) == 0) {
                chunks.add(iterator.chunk());
                indexes.addInt(iterator.index());
            }
        }
        skipPriority = iterator.priority();
        skipNumber = iterator.number();
        LongArrayList removed = new LongArrayList();
        for (int i = 0; i < chunks.size(); i++) {
            statistics.trace().onLeft(queue, chunks.get(i).number(indexes.getInt(i)), "removed");
            removal.remove(queue, chunks.get(i), indexes.getInt(i), removed);
        }
        statistics.onTaken(queue, chunks.size());
        effects.messagesRemoved(queue.number(), removed);
        return iterator.isAtEnd();
    }

    /** Ends the seek at its current position. */
    void end() {
        isOver = true;
        reader.close();
        retry.onSuccess();
        onEnd.run();
        progress.clear(SubscriptionCatchUpProgress.SKIP_TO, queue);
        progress.clear(SubscriptionCatchUpProgress.MERGED, queue);
        if (!queue.isDiscarded()) {
            // Deliver only once the end is durable. After a crash the seek would resume, and restore consumed messages.
            queue.withhold(0, effects.lastPosition());
            backlogs.index(queue);
            queue.awaitedHolders().setSuspended(false);
        }
        releaseWaiters();
    }

    private void releaseWaiters() {
        if (waitTimer != null) {
            waitTimer.cancel();
        }
        List<Runnable> released = List.copyOf(waiters);
        waiters.clear();
        released.forEach(Runnable::run);
    }
}
