package io.epona.broker.past;

import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.Throttle;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.destination.Admission;
import io.epona.broker.destination.Terms;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRewriter;
import io.epona.journal.JournalFailedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A subscription that is catching up on its topic's history. It reads the journal in short event loop tasks, and
 * receives no live messages meanwhile. When a task reaches the append position, no message can arrive before the next
 * task, so the subscription switches to live messages without a gap.
 */
final class Latecomer implements Throttle.Waiter {
    /** How many journal bytes a task reads. */
    private static final int TASK_LENGTH = 288 * 1024;

    /** The smaller amount while other clients are active, which also need CPU outside the broker. */
    private static final int SHORT_TASK_LENGTH = 72 * 1024;

    /** The pause after each task while other clients are active. */
    private static final long BREATHER_MS = 4;

    /** The reader pauses only after reading this multiple of what others appended, so that it still catches up. */
    private static final int CATCH_UP_FACTOR = 2;

    /** Caps the arrears, because the subscription may have waited long for its client. */
    private static final int MAX_ARREARS = 4 * 1024 * 1024;

    /** Other clients count as active if they have appended to the journal within this time. */
    private static final long OTHERS_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long DISK_PAUSE_MS = 1;

    /** The retry delay when the disk or heap has no room. */
    private static final long ROOM_PAUSE_MS = 1_000;

    private final Latecomers owner;
    private final MessageQueue queue;
    private final Terms terms;
    /** The filter that applies once the subscription has caught up. */
    private final Admission admission;

    private final MessageRewriter rewriter = new MessageRewriter();
    private final List<Runnable> lookers = new ArrayList<>(1);
    /** Whether messages keep their numbers, and thus their age. They do not where an age limit would evict them. */
    private final boolean keepsNumbers;

    private final boolean isReferring;

    private HistoryReader past;
    private long pastEnd;
    /** The append position at the end of the last task, which may itself have appended. */
    private long logEnd;
    /** When appends by other clients were last seen. */
    private long othersNs;
    /** How many bytes must still be read without a pause. */
    private long arrears;

    private int taskLength = TASK_LENGTH;
    private int count;

    Latecomer(Latecomers owner, MessageQueue queue, Terms terms, HistoryReader past) {
        this.owner = owner;
        this.othersNs = owner.loop().nanoTime() - OTHERS_NS;
        this.queue = queue;
        this.terms = terms;
        this.past = past;
        past.keepPinned();
        this.admission = terms.topic().withhold(queue);
        this.keepsNumbers = !owner.state().destinations().targets().limitsAge(terms.topic())
                && !hasLaterMessage(queue, past.number());
        this.isReferring = keepsNumbers && !queue.isDurable();
        this.pastEnd = isReferring ? Long.MAX_VALUE : 0;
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

    void whenFed(Runnable task) {
        lookers.add(task);
    }

    private void run() {
        if (past == null) {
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
        heedOthers();
        boolean isCaughtUp;
        try {
            boolean reachesEnd = past.extend(TASK_LENGTH);
            past.refill(taskLength);
            owner.state().effects().patient(true).run(this::copySome);
            isCaughtUp = reachesEnd && past.isAtEnd();
        } catch (JournalFailedException e) {
            Latecomers.logLoss(queue, e.getMessage());
            isCaughtUp = !e.isDamage() && !past.skipGap();
        }
        if (isCaughtUp) {
            catchUp();
        } else {
            if (count > 0) {
                feed();
            }
            goOn();
        }
    }

    private void heedOthers() {
        long added = owner.log().journal().appendPosition() - logEnd;
        if (added > 0) {
            othersNs = owner.loop().nanoTime();
            arrears = Math.min(MAX_ARREARS, arrears + CATCH_UP_FACTOR * added);
        }
    }

    private void goOn() {
        logEnd = owner.log().journal().appendPosition();
        arrears = Math.max(0, arrears - taskLength);
        // A subscription that copies messages yields to disk load instead.
        boolean isPausing = isReferring && arrears == 0 && owner.loop().nanoTime() - othersNs < OTHERS_NS;
        taskLength = isPausing ? SHORT_TASK_LENGTH : TASK_LENGTH;
        owner.loop().schedule(isPausing ? BREATHER_MS : 0, this::run);
    }

    /** Messages up to this number come from history, and are not marked as such in storage. */
    long pastEnd() {
        return pastEnd;
    }

    /** Switches the subscription to live messages. */
    void catchUp() {
        pastEnd = isReferring ? owner.state().publisher().lastNumber() : 0;
        terms.topic().admit(queue, admission);
        end();
    }

    private void end() {
        past.close();
        owner.end(queue);
        // Release the reader: this object stays reachable, because the subscription still queries the history's end.
        past = null;
        feed();
    }

    private void feed() {
        List<Runnable> fed = List.copyOf(lookers);
        lookers.clear();
        fed.forEach(Runnable::run);
    }

    /** For a durable subscription, the copies of one task and its progress are one record group. */
    private void copySome() {
        EffectWriter effects = owner.state().effects();
        count = 0;
        if (!queue.isDurable()) {
            copyAll();
            return;
        }
        try {
            effects.joinNext(this::copyAll);
        } finally {
            // Also if nothing was copied, or the journal is corrupt after the copies: the pin has advanced.
            owner.note(Progress.CAUGHT_UP, queue, past.number());
        }
    }

    private void copyAll() {
        while (past.next(Long.MAX_VALUE)) {
            store(past.message(), past.dueMs(owner.nowMs()));
            count++;
        }
    }

    /**
     * A non-durable subscription refers to messages in place instead of copying them. Those in the oldest segment are
     * still copied, because compaction may have passed them and be about to drop the segment.
     */
    private void store(StoredMessage found, long dueMs) {
        Publisher publisher = owner.state().publisher();
        if (isReferring && past.place() >= owner.log().journal().oldestEndPosition()) {
            publisher.refer(queue, found, past.number(), past.place(), dueMs);
        } else {
            long number = keepsNumbers ? past.number() : publisher.takeNumber();
            publisher.storeAgain(queue, rewriter.thereAgain(found, dueMs), number);
        }
    }
}
