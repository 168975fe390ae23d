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
 * One subscription that begins in the past. It reads the log in tasks of the loop so short that nobody notices, and gets nothing
 * by itself meanwhile. When a task comes to the end of what has been appended, nothing can come before the next task: from
 * then on the subscription gets what comes.
 */
final class Latecomer implements Throttle.Waiter {
    /** How much of the log a task reads. */
    private static final int TASK_LENGTH = 288 * 1024;

    /** The same while others are at work, who need processors for more than what the broker does for them... */
    private static final int SHORT_TASK_LENGTH = 72 * 1024;

    /** ...and get them after each such task... */
    private static final long BREATHER_MS = 4;

    /** ...unless they add so much to the log that its end would not come nearer: it reads this many times as much. */
    private static final int CATCH_UP_FACTOR = 2;

    /** What it makes up for at once: it may have waited long for its client. */
    private static final int MAX_ARREARS = 4 * 1024 * 1024;

    /** Others are at work if they have added something to the log within this time. */
    private static final long OTHERS_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long DISK_PAUSE_MS = 1;

    /** How long to leave a disk alone that had no room. */
    private static final long ROOM_PAUSE_MS = 1_000;

    private final Latecomers owner;
    private final MessageQueue queue;
    private final Terms terms;
    /** What it gets once it has caught up. */
    private final Admission admission;

    private final MessageRewriter rewriter = new MessageRewriter();
    private final List<Runnable> lookers = new ArrayList<>(1);
    /** Whether its messages keep their numbers, by which they are as old as they are: not where a limit by age would evict them. */
    private final boolean keepsNumbers;

    private final boolean isReferring;

    private HistoryReader past;
    private long pastEnd;
    /** Up to where the log went at the end of the last task: it may add to the log itself. */
    private long logEnd;
    /** When others were last seen to have added something. */
    private long othersNs;
    /** How much it has yet to read without a pause. */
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

    /** A catch-up that was begun with new numbers goes on with new ones. */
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

    /** A long history must not take the heap that producers need, and a consumer that keeps up is fed in any case. */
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
        // One that makes copies leaves the disk to others instead.
        boolean isPausing = isReferring && arrears == 0 && owner.loop().nanoTime() - othersNs < OTHERS_NS;
        taskLength = isPausing ? SHORT_TASK_LENGTH : TASK_LENGTH;
        owner.loop().schedule(isPausing ? BREATHER_MS : 0, this::run);
    }

    /** Up to this number the messages of the subscription are of the past, and do not say so themselves. */
    long pastEnd() {
        return pastEnd;
    }

    /** From now on the subscription gets messages as they come. */
    void catchUp() {
        pastEnd = isReferring ? owner.state().publisher().lastNumber() : 0;
        terms.topic().admit(queue, admission);
        end();
    }

    private void end() {
        past.close();
        owner.end(queue);
        // Its subscription still asks where the past ended.
        past = null;
        feed();
    }

    private void feed() {
        List<Runnable> fed = List.copyOf(lookers);
        lookers.clear();
        fed.forEach(Runnable::run);
    }

    /** What a durable subscription gets in one task is one group of records with how far it is then. */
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
            // Also if the log is damaged behind what was copied, or nothing was: the pin has moved on.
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
     * A subscription that ends with the broker needs no copies: it refers to messages where they are. Those of the oldest segment
     * are copied nevertheless, as reclaim may have passed them already and be about to drop it.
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
