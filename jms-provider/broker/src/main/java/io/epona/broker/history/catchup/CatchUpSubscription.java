package io.epona.broker.history.catchup;

import io.epona.broker.destination.SubscriptionFilter;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.history.search.MessageHistoryReader;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.EncodedMessageCopier;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.job.JobRetry;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * A subscription that is catching up on its topic's history. It reads the journal in short event loop tasks, and
 * receives no live messages meanwhile. When a task reaches the append position, no message can arrive before the next
 * task, so the subscription switches to live messages without a gap.
 */
final class CatchUpSubscription implements ProducerThrottle.Waiter {

    private static final long DISK_PAUSE_MS = 1;

    /** The retry delay when the disk or heap has no room. */
    private static final long ROOM_PAUSE_MS = 1_000;

    private final BrokerEventLoop loop;
    private final ProducerThrottle throttle;
    private final HistoryMessageInserter inserter;
    private final JournalEffectWriter effects;
    private final SubscriptionProgressStore progress;
    private final EpochClock clock;
    private final Journal journal;
    private final JobRetry retry;
    private final Runnable onEnd;
    private final MessageQueue queue;
    private final Topic topic;
    /** The filter that applies once the subscription has caught up. */
    private final SubscriptionFilter filter;

    private final EncodedMessageCopier copier = new EncodedMessageCopier();
    private final List<Runnable> waiters = new ArrayList<>(1);
    /** Whether messages keep their numbers, and thus their age. They do not where an age limit would evict them. */
    private final boolean keepsNumbers;

    private final boolean isReferring;

    private MessageHistoryReader history;
    private long historyEnd;

    private int count;
    /** Whether history was lost since the last message. The next one then reports that to the subscriber. */
    private boolean isAfterGap;
    /** The progress to journal. It stays before a gap until that is reported, so that a restart finds the gap again. */
    private long resumeAfter;

    /** @param onEnd called when the subscription has caught up or was deleted */
    CatchUpSubscription(
            MessageQueue queue,
            Topic topic,
            boolean hasAgeLimit,
            MessageHistoryReader history,
            BrokerEventLoop loop,
            ProducerThrottle throttle,
            HistoryMessageInserter inserter,
            JournalEffectWriter effects,
            SubscriptionProgressStore progress,
            EpochClock clock,
            Journal journal,
            Runnable onEnd) {
        this.loop = loop;
        this.throttle = throttle;
        this.inserter = inserter;
        this.effects = effects;
        this.progress = progress;
        this.clock = clock;
        this.journal = journal;
        this.retry = journal.jobs().newRetry("subscription catch-up");
        this.onEnd = onEnd;
        this.queue = queue;
        this.topic = topic;
        this.history = history;
        this.resumeAfter = history.number();
        history.keepPinned();
        this.filter = topic.withhold(queue);
        this.keepsNumbers = !hasAgeLimit && !hasLaterMessage(queue, history.number());
        this.isReferring = keepsNumbers && !queue.isDurable();
        this.historyEnd = isReferring ? Long.MAX_VALUE : 0;
    }

    /**
     * Whether the queue has a message with a higher number. The catch-up has then given its copies new numbers, and
     * must continue to do so.
     */
    private static boolean hasLaterMessage(MessageQueue queue, long number) {
        boolean[] isAny = {false};
        queue.entries().forEachChunk(chunk -> isAny[0] |= chunk.size() > 0 && chunk.lastNumber() > number);
        return isAny[0];
    }

    /** Notes that the reader starts beyond the journaled progress, because the history in between was dropped. */
    void startAfterGap(long journaled) {
        isAfterGap = true;
        resumeAfter = journaled;
    }

    void schedule() {
        loop.schedule(0, this::run);
    }

    @Override
    public void grantCredit() {
        schedule();
    }

    void afterProgress(Runnable task) {
        waiters.add(task);
    }

    private void run() {
        if (history == null) {
            return;
        }
        if (queue.isDiscarded()) {
            end();
        } else if (queue.isDurable() && throttle.isDiskBusy()) {
            loop.schedule(DISK_PAUSE_MS, this::run);
        } else if (!effects.reserve().admit(DiskUse.MESSAGES, 2, JournalReadBudget.STEP_LENGTH) || !tryChargeHeap()) {
            loop.schedule(ROOM_PAUSE_MS, this::run);
        } else if (!throttle.mustWait(this)) {
            proceed();
        }
    }

    /** A long history must not take the heap that producers need, but a consumer that keeps up is always served. */
    private boolean tryChargeHeap() {
        HeapBudget heap = throttle.heap();
        return (queue.messageCount() == 0 || !heap.isNear())
                && heap.tryChargeBatch(HeapBudget.Use.DRAINING, JournalReadBudget.STEP_LENGTH);
    }

    private void proceed() {
        boolean isCaughtUp;
        try {
            long before = history.number();
            boolean reachesEnd = history.extend();
            history.refill();
            effects.deferrable(true).run(this::copySome);
            isCaughtUp = reachesEnd && history.isAtEnd();
            if (history.number() != before) {
                retry.onSuccess();
            }
        } catch (JournalFailedException e) {
            if (e.isReadError()) {
                history.reopen();
                loop.schedule(retry.onFailure(e), this::run);
                notifyWaitersOfProgress();
                return;
            }
            SubscriptionProgressStore.logLoss(queue, e.getMessage());
            isAfterGap = true;
            isCaughtUp = !e.isDamage() && !history.skipGap();
        }
        if (isCaughtUp) {
            switchToLive();
        } else {
            history.continueWith(this::run);
            notifyWaitersOfProgress();
        }
    }

    private void notifyWaitersOfProgress() {
        if (count > 0) {
            notifyWaiters();
        }
    }

    /** Messages up to this number come from history, and are not marked as such in storage. */
    long historyEnd() {
        return historyEnd;
    }

    /** Switches the subscription to live messages. */
    void switchToLive() {
        historyEnd = isReferring ? inserter.lastNumber() : 0;
        topic.admit(queue, filter);
        end();
    }

    private void end() {
        history.close();
        retry.onSuccess();
        onEnd.run();
        progress.clear(SubscriptionCatchUpProgress.CAUGHT_UP, queue);
        // Release the reader: this object stays reachable, because the subscription still queries the history's end.
        history = null;
        notifyWaiters();
    }

    private void notifyWaiters() {
        List<Runnable> fed = List.copyOf(waiters);
        waiters.clear();
        fed.forEach(Runnable::run);
    }

    /** For a durable subscription, the copies of one task and its progress are one record group. */
    private void copySome() {
        count = 0;
        if (!queue.isDurable()) {
            copyAll();
            return;
        }
        try (RecordGroup group = effects.openGroup()) {
            try {
                copyAll();
            } finally {
                // Journal the progress even if nothing was copied or a corrupt record ended the copying, because the
                // reader's pin on the log has advanced.
                progress.record(SubscriptionCatchUpProgress.CAUGHT_UP, queue, resumeAfter);
                group.end();
            }
        }
    }

    private void copyAll() {
        while (history.next(Long.MAX_VALUE)) {
            store(history.message(), history.dueMs(clock.time()));
            isAfterGap = false;
            resumeAfter = history.number();
            count++;
        }
        if (!isAfterGap) {
            resumeAfter = history.number();
        }
    }

    /**
     * A non-durable subscription refers to messages in place instead of copying them. Those in the oldest segment are
     * still copied, because compaction may have passed them and be about to drop the segment.
     */
    private void store(StoredMessage found, long dueMs) {
        if (isReferring && !isAfterGap && history.position() >= journal.oldestEndPosition()) {
            inserter.addByReference(queue, found, history.number(), history.position(), dueMs);
        } else {
            long number = keepsNumbers ? history.number() : inserter.takeNumber();
            StoredMessage copy =
                    isAfterGap ? copier.replayAfterGap(found, dueMs) : copier.replayToOriginal(found, dueMs);
            inserter.addCopy(queue, copy, number);
        }
    }
}
