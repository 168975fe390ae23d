package io.epona.broker.catchup;

import io.epona.broker.delivery.SentMessageRouter;
import io.epona.broker.destination.SubscriptionDefinition;
import io.epona.broker.destination.SubscriptionFilter;
import io.epona.broker.flow.ProducerThrottle;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.runtime.HeapBudget;
import io.epona.broker.store.EncodedMessageCopier;
import io.epona.broker.store.JournalEffectWriter;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.journal.JournalFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A subscription that is catching up on its topic's history. It reads the journal in short event loop tasks, and
 * receives no live messages meanwhile. When a task reaches the append position, no message can arrive before the next
 * task, so the subscription switches to live messages without a gap.
 */
final class CatchUpSubscription implements ProducerThrottle.Waiter {
    /** How many journal bytes a task reads. */
    private static final int TASK_LENGTH = 288 * 1024;

    /** The smaller amount while other clients are active, which also need CPU outside the broker. */
    private static final int SHORT_TASK_LENGTH = 72 * 1024;

    /** The pause after each task while other clients are active. */
    private static final long YIELD_PAUSE_MS = 4;

    /** The reader pauses only after reading this multiple of what others appended, so that it still catches up. */
    private static final int CATCH_UP_FACTOR = 2;

    /** Caps the arrears, because the subscription may have waited long for its client. */
    private static final int MAX_ARREARS = 4 * 1024 * 1024;

    /** Other clients count as active if they have appended to the journal within this time. */
    private static final long OTHERS_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long DISK_PAUSE_MS = 1;

    /** The retry delay when the disk or heap has no room. */
    private static final long ROOM_PAUSE_MS = 1_000;

    private final SubscriptionCatchUpCoordinator owner;
    private final MessageQueue queue;
    private final SubscriptionDefinition terms;
    /** The filter that applies once the subscription has caught up. */
    private final SubscriptionFilter admission;

    private final EncodedMessageCopier rewriter = new EncodedMessageCopier();
    private final List<Runnable> waiters = new ArrayList<>(1);
    /** Whether messages keep their numbers, and thus their age. They do not where an age limit would evict them. */
    private final boolean keepsNumbers;

    private final boolean isReferring;

    private MessageHistoryReader history;
    private long historyEnd;
    /** The append position at the end of the last task, which may itself have appended. */
    private long logEnd;
    /** When appends by other clients were last seen. */
    private long othersNs;
    /** How many bytes must still be read without a pause. */
    private long arrears;

    private int taskLength = TASK_LENGTH;
    private int count;

    CatchUpSubscription(
            SubscriptionCatchUpCoordinator owner,
            MessageQueue queue,
            SubscriptionDefinition terms,
            MessageHistoryReader history) {
        this.owner = owner;
        this.othersNs = owner.loop().nanoTime() - OTHERS_NS;
        this.queue = queue;
        this.terms = terms;
        this.history = history;
        history.keepPinned();
        this.admission = terms.topic().withhold(queue);
        this.keepsNumbers = !owner.state().destinations().targets().limitsAge(terms.topic())
                && !hasLaterMessage(queue, history.number());
        this.isReferring = keepsNumbers && !queue.isDurable();
        this.historyEnd = isReferring ? Long.MAX_VALUE : 0;
        this.logEnd = owner.log().journal().appendPosition();
    }

    /** A catch-up that started with new message numbers continues with new ones. */
    private static boolean hasLaterMessage(MessageQueue queue, long number) {
        boolean[] isAny = {false};
        queue.forEachChunk(chunk -> isAny[0] |= chunk.size() > 0 && chunk.number(chunk.size() - 1) > number);
        return isAny[0];
    }

    void schedule() {
        owner.loop().schedule(0, this::run);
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
        } else if (queue.isDurable() && owner.throttle().isDiskBusy()) {
            owner.loop().schedule(DISK_PAUSE_MS, this::run);
        } else if (owner.throttle().isDiskFull() || !owner.throttle().hasRoomFor(2 * TASK_LENGTH) || !tryChargeHeap()) {
            owner.loop().schedule(ROOM_PAUSE_MS, this::run);
        } else if (!owner.throttle().mustWait(this)) {
            proceed();
        }
    }

    /** A long history must not take the heap that producers need, but a consumer that keeps up is always served. */
    private boolean tryChargeHeap() {
        HeapBudget heap = owner.throttle().heap();
        return (queue.messageCount() == 0 || !heap.isNear())
                && heap.tryChargeBatch(HeapBudget.Use.DRAINING, TASK_LENGTH);
    }

    private void proceed() {
        trackOtherAppends();
        boolean isCaughtUp;
        try {
            boolean reachesEnd = history.extend(TASK_LENGTH);
            history.refill(taskLength);
            owner.state().effects().deferrable(true).run(this::copySome);
            isCaughtUp = reachesEnd && history.isAtEnd();
        } catch (JournalFailedException e) {
            SubscriptionCatchUpCoordinator.logLoss(queue, e.getMessage());
            isCaughtUp = !e.isDamage() && !history.skipGap();
        }
        if (isCaughtUp) {
            switchToLive();
        } else {
            if (count > 0) {
                notifyWaiters();
            }
            scheduleNext();
        }
    }

    private void trackOtherAppends() {
        long added = owner.log().journal().appendPosition() - logEnd;
        if (added > 0) {
            othersNs = owner.loop().nanoTime();
            arrears = Math.min(MAX_ARREARS, arrears + CATCH_UP_FACTOR * added);
        }
    }

    private void scheduleNext() {
        logEnd = owner.log().journal().appendPosition();
        arrears = Math.max(0, arrears - taskLength);
        // A subscription that copies messages yields to disk load instead.
        boolean isPausing = isReferring && arrears == 0 && owner.loop().nanoTime() - othersNs < OTHERS_NS;
        taskLength = isPausing ? SHORT_TASK_LENGTH : TASK_LENGTH;
        owner.loop().schedule(isPausing ? YIELD_PAUSE_MS : 0, this::run);
    }

    /** Messages up to this number come from history, and are not marked as such in storage. */
    long historyEnd() {
        return historyEnd;
    }

    /** Switches the subscription to live messages. */
    void switchToLive() {
        historyEnd = isReferring ? owner.state().publisher().lastNumber() : 0;
        terms.topic().admit(queue, admission);
        end();
    }

    private void end() {
        history.close();
        owner.end(queue);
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
        JournalEffectWriter effects = owner.state().effects();
        count = 0;
        if (!queue.isDurable()) {
            copyAll();
            return;
        }
        try {
            effects.joinNext(this::copyAll);
        } finally {
            // Also if nothing was copied, or the journal is corrupt after the copies: the pin has advanced.
            owner.recordProgress(SubscriptionCatchUpProgress.CAUGHT_UP, queue, history.number());
        }
    }

    private void copyAll() {
        while (history.next(Long.MAX_VALUE)) {
            store(history.message(), history.dueMs(owner.nowMs()));
            count++;
        }
    }

    /**
     * A non-durable subscription refers to messages in place instead of copying them. Those in the oldest segment are
     * still copied, because compaction may have passed them and be about to drop the segment.
     */
    private void store(StoredMessage found, long dueMs) {
        SentMessageRouter publisher = owner.state().publisher();
        if (isReferring && history.position() >= owner.log().journal().oldestEndPosition()) {
            publisher.addByReference(queue, found, history.number(), history.position(), dueMs);
        } else {
            long number = keepsNumbers ? history.number() : publisher.takeNumber();
            publisher.storeFromHistory(queue, rewriter.replayToOriginal(found, dueMs), number);
        }
    }
}
