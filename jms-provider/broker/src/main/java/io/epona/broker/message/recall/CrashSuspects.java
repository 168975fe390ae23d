package io.epona.broker.message.recall;

import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Delivers the messages of a queue that have met {@linkplain CrashCounts several crashes} in such a way that the next
 * crash shows the culprit. Event loop only.
 *
 * <ol>
 *   <li>A consumer gets a <em>suspect</em> only when its application asks for a message, and likewise the rest of that
 *       batch. The broker thus knows which messages the application has received.
 *   <li>An <em>isolated</em> message also begins a batch, and needs the {@link IsolationTurn} of the client's process.
 *       Until both are possible it is <em>set aside</em>, and later messages pass it.
 * </ol>
 */
public final class CrashSuspects {
    /** An application that settles only complete batches gets further messages this long after an isolated one. */
    private static final long ALONE_MS = 5_000;
    /** A message waits this long for its isolation, and twice as long after each further crash. */
    private static final long FIRST_WAIT_MS = 10_000;

    private static final int MAX_DOUBLINGS = 5;
    /** The messages that are set aside return after this time at the latest, since a new consumer may take them. */
    private static final long ASIDE_MS = 1_000;

    private final CrashCounts counts = new CrashCounts();
    private final List<TrackedConsumer> deferred = new ArrayList<>();
    private final LongArrayList aside = new LongArrayList();
    private long asideUntilMs;
    private boolean isReturnDue;
    /** Since when messages have been waiting for the next isolation; 0 if none has. */
    private long waitingSinceMs;

    private long maxWaitMs;

    /** The decision about a consumer's next message. */
    public enum Admission {
        DELIVER,
        /** The consumer accepts no message until that may have changed. */
        WAIT,
        /** The caller delays the message until {@link #asideUntilMs}. */
        SET_ASIDE
    }

    public CrashCounts counts() {
        return counts;
    }

    /** @param newMaxWaitMs the longest time for which a message may wait for its isolation */
    public void onCrash(long newMaxWaitMs) {
        maxWaitMs = newMaxWaitMs;
        waitingSinceMs = 0;
    }

    /** @param mayReorder whether later messages may pass this one */
    public Admission admit(TrackedConsumer consumer, long number, boolean mayReorder, long nowMs) {
        IsolationTurn turn = consumer.isolationTurn();
        if (turn.holder() == consumer && turn.isYoungerThan(ALONE_MS, nowMs)) {
            return defer(consumer);
        }
        boolean mayWait = counts.needsIsolation(number) && mayWait(number, nowMs);
        if (mayWait && turn.isTaken(nowMs)) {
            return postpone(consumer, number, mayReorder, nowMs);
        } else if (!isSingle(consumer, number)) {
            return Admission.DELIVER;
        } else if (!consumer.demand().hasDemand()) {
            consumer.demand().allow(0);
            return Admission.WAIT;
        } else if (mayWait && consumer.inFlightCount() > 0) {
            consumer.watchBatchUpTo(consumer.lastDeliveryId());
            return postpone(consumer, number, mayReorder, nowMs);
        } else if (mayWait && !turn.isGranted()) {
            turn.request(nowMs, this::retryDeferred);
            return defer(consumer);
        }
        return Admission.DELIVER;
    }

    private boolean isSingle(TrackedConsumer consumer, long number) {
        return consumer.demand().isRecallable() && (counts.isSuspect(number) || consumer.isBatchWatched());
    }

    /** The wait is limited, since a batch may need this very message to become complete. */
    private boolean mayWait(long number, long nowMs) {
        long limitMs = Math.min(maxWaitMs, FIRST_WAIT_MS << Math.min(counts.sinceIsolation(number), MAX_DOUBLINGS));
        return (waitingSinceMs == 0 ? 0 : Math.abs(nowMs - waitingSinceMs)) < limitMs;
    }

    private Admission postpone(TrackedConsumer consumer, long number, boolean mayReorder, long nowMs) {
        waitingSinceMs = waitingSinceMs == 0 ? nowMs : waitingSinceMs;
        if (!mayReorder) {
            return defer(consumer);
        }
        if (asideUntilMs <= nowMs || asideUntilMs > nowMs + ASIDE_MS) {
            asideUntilMs = nowMs + ASIDE_MS;
            aside.clear();
        }
        aside.addLong(number);
        return Admission.SET_ASIDE;
    }

    private Admission defer(TrackedConsumer consumer) {
        consumer.setDeferred(true);
        deferred.add(consumer);
        return Admission.WAIT;
    }

    public long asideUntilMs() {
        return asideUntilMs;
    }

    /** Called just before a run that begins with this message. Returns whether the run must have no other. */
    public boolean beforeDelivery(TrackedConsumer consumer, long number, long nowMs) {
        boolean isSingle = isSingle(consumer, number);
        if (isSingle) {
            consumer.demand().allow(1);
        }
        if (counts.isSuspect(number)) {
            consumer.watchBatchUpTo(consumer.lastDeliveryId() + 1);
        } else if (!consumer.isBatchWatched()) {
            // A resumed consumer uses the ids of lost deliveries again.
            consumer.watchBatchUpTo(0);
        }
        if (counts.needsIsolation(number) && consumer.isolationTurn().holder() == null) {
            consumer.isolationTurn().begin(consumer, nowMs);
            waitingSinceMs = 0;
        }
        return isSingle || counts.isSuspect(number);
    }

    /** Called when deliveries of a watched batch have been settled or requeued. */
    public void onSettled(TrackedConsumer consumer) {
        consumer.isolationTurn().onSettled();
        isReturnDue |= !consumer.isBatchWatched() && consumer.isolationTurn().holder() == null;
        retryDeferred();
    }

    /** Names the messages that are set aside if a batch has ended, so that one of them can begin the next. */
    public void takeReturning(LongConsumer onMessage) {
        if (isReturnDue) {
            isReturnDue = false;
            aside.forEachLong(onMessage);
            aside.clear();
        }
    }

    public boolean hasDeferred() {
        return !deferred.isEmpty();
    }

    /** Enqueues the deferred consumers for another dispatch. */
    public void retryDeferred() {
        for (int i = 0; i < deferred.size(); i++) {
            TrackedConsumer consumer = deferred.get(i);
            consumer.setDeferred(false);
            consumer.enqueue();
        }
        deferred.clear();
    }
}
