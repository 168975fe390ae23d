package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.recall.TrackedConsumer;
import io.epona.broker.storage.handover.IncomingHandover;
import io.epona.protocol.shard.HoldResolution;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * The hold of one queue on a move's target, and the <em>lag</em> that it has caused: the time that its consumers have
 * lost. Event loop only.
 */
final class QueueHold {
    /** A consumer that is busy for nine tenths of its time makes up for a lag in ten times as long. */
    private static final int CATCH_UP_FACTOR = 10;

    /** Covers the sends that have waited during the pause, and are still in transit at the release. */
    static final long MIN_CATCH_UP_MS = 1_000;

    private static final long MAX_CATCH_UP_MS = 60_000;

    /** For how long a response applies. The target asks again several times meanwhile. */
    private static final long RESPONSE_MS = 2_000;

    private static final RemainingKeys UNREPORTED = new RemainingKeys(RemainingKeys.ALL, false, 0);

    /** The sources' responses about an overdue hold. While each has one that applies, they replace the report. */
    private final Map<Integer, Response> responses = new HashMap<>();

    private RemainingKeys reported = UNREPORTED;
    private boolean followsResponses;
    private long requeueCount;

    /** Whether the present consumers may pass messages that are left on a source. */
    private boolean isConceded;

    private boolean isWithdrawn;
    private Set<Long> keys = RemainingKeys.ALL;

    /** The held groups that one consumer may receive, because it has all of their messages on the source. */
    private Map<Long, QueueConsumer> owners = Map.of();

    /** Null until it is needed for the current keys. */
    private QueueEntryFilter filter;

    private long waitingSinceMs;
    private long lagMs;
    private long caughtUpMs;
    private long observedMs;
    private boolean wasBusy;

    private record Response(
            RemainingKeys remaining, Map<Long, QueueConsumer> owners, long generation, long arrivedMs) {}

    QueueHold(long sinceMs) {
        waitingSinceMs = sinceMs;
    }

    /** Takes the combined report of all sources. */
    void update(RemainingKeys remaining, long nowMs) {
        reported = remaining;
        deductBusyTime(remaining.isBusy(), nowMs);
        if (isReleased()) {
            responses.clear();
            followsResponses = false;
        }
        if (!followsResponses) {
            hold(remaining, Map.of(), nowMs);
        }
    }

    /** Whether the sources have reported that they have nothing left. */
    boolean isReleased() {
        return reported.keys().isEmpty();
    }

    void onRequeued() {
        requeueCount++;
    }

    /** Rises whenever a consumer attaches, detaches or returns its messages. */
    long generation(MessageQueue queue) {
        return 2 * queue.attachedCount() - queue.consumerCount() + requeueCount;
    }

    /** {@link #followResponses} must follow. */
    void onResponse(int source, RemainingKeys remaining, Map<Long, QueueConsumer> groups, long generation, long nowMs) {
        if (!isReleased()) {
            responses.put(source, new Response(remaining, groups, generation, nowMs));
        }
    }

    /** Holds the keys of the responses if all still apply, and otherwise those of the report. */
    void followResponses(MessageQueue queue, int sourceCount, long nowMs) {
        if (responses.isEmpty()) {
            return;
        }
        responses.values().removeIf(response -> !applies(response, queue, nowMs));
        followsResponses = responses.size() == sourceCount;
        if (!followsResponses) {
            hold(reported, Map.of(), nowMs);
            isConceded = false;
            return;
        }
        Map<Long, QueueConsumer> groups = new HashMap<>();
        responses.values().forEach(response -> groups.putAll(response.owners()));
        // After a forced move, two sources can have messages of one group.
        for (Response response : responses.values()) {
            groups.entrySet()
                    .removeIf(owned -> response.remaining().keys().contains(owned.getKey())
                            && response.owners().get(owned.getKey()) != owned.getValue());
        }
        RemainingKeys responded = responses.values().stream()
                .map(Response::remaining)
                .reduce(RemainingKeys::and)
                .orElseThrow();
        long oldestMs =
                responses.values().stream().mapToLong(Response::arrivedMs).min().orElseThrow();
        if (oldestMs > observedMs) {
            deductBusyTime(responded.isBusy(), oldestMs);
        }
        hold(responded, groups, nowMs);
        isConceded = !holdsAllKeys()
                && responses.values().stream().anyMatch(each -> each.generation() != HoldResolution.ANY_GENERATION);
    }

    /** Returns whether keys that a consumer was allowed to continue have been held again since the last call. */
    boolean takeWithdrawal() {
        boolean wasWithdrawn = isWithdrawn;
        isWithdrawn = false;
        return wasWithdrawn;
    }

    private boolean applies(Response response, MessageQueue queue, long nowMs) {
        long generation = response.generation();
        return Math.abs(nowMs - response.arrivedMs()) < RESPONSE_MS
                && (generation == HoldResolution.ANY_GENERATION || generation == generation(queue));
    }

    /** The time until which the consumers may be making up for a lag that has just ended. */
    static long caughtUpMs(long lagMs, long nowMs) {
        return nowMs + Math.min(MAX_CATCH_UP_MS, MIN_CATCH_UP_MS + CATCH_UP_FACTOR * lagMs);
    }

    /**
     * Consumers lose no time between two close observations that both find them busy. One alone says nothing about the
     * time before it, and a source takes a consumer for busy until that has reported its demand.
     */
    private void deductBusyTime(boolean isBusy, long atMs) {
        if (isBusy && wasBusy && atMs - observedMs < RESPONSE_MS) {
            waitingSinceMs += atMs - observedMs;
        }
        wasBusy = isBusy;
        observedMs = atMs;
    }

    private void hold(RemainingKeys remaining, Map<Long, QueueConsumer> groups, long nowMs) {
        if (keys.isEmpty()) {
            waitingSinceMs = nowMs - lagMs(nowMs);
            wasBusy = false;
        }
        waitingSinceMs = Math.min(waitingSinceMs, nowMs - remaining.lagMs());
        boolean releasesAny =
                !remaining.keys().containsAll(keys) || !owners.keySet().containsAll(groups.keySet());
        if (!remaining.keys().equals(RemainingKeys.ALL) && releasesAny) {
            lagMs = Math.max(lagMs(nowMs), Math.max(1, nowMs - waitingSinceMs));
            caughtUpMs = caughtUpMs(lagMs, nowMs);
        }
        if (!remaining.keys().equals(keys) || !groups.equals(owners)) {
            if (isConceded
                    && !(keys.containsAll(remaining.keys()) && groups.entrySet().containsAll(owners.entrySet()))) {
                withdraw(nowMs);
            }
            keys = remaining.keys();
            owners = groups;
            filter = null;
        }
    }

    /** A recall follows. It counts as a lag, so that no limit evicts the recalled messages. */
    private void withdraw(long nowMs) {
        isWithdrawn = true;
        lagMs = Math.max(1, lagMs(nowMs));
        caughtUpMs = nowMs + MAX_CATCH_UP_MS;
    }

    boolean holdsAllKeys() {
        return keys.equals(RemainingKeys.ALL);
    }

    /** Messages that have expired by this time would also have expired without the move. */
    long waitingSinceMs() {
        return waitingSinceMs;
    }

    /** The lag at the last release; 0 once the consumers have had the time to catch up. */
    long lagMs(long nowMs) {
        return nowMs < caughtUpMs ? lagMs : 0;
    }

    /**
     * A new filter makes the consumers start again at the head, where they find a transfer that was inserted behind
     * them.
     */
    void onInserted() {
        filter = holdsAllKeys() ? filter : null;
    }

    /** Accepts what the queue may deliver now. It is the same object while the keys are. */
    QueueEntryFilter filter(MovingKeys moving, IncomingHandover incoming) {
        if (filter == null) {
            LongPredicate held = keys.isEmpty() ? null : RemainingKeys.orderedWith(keys);
            filter = new OtherKeys(moving, held, owners, holdsAllKeys(), incoming.after(), incoming.last());
        }
        return filter;
    }

    /**
     * Accepts the messages from before the reserved numbers {@code (after, last]}, and those whose keys are released or
     * were here before.
     *
     * @param held null for no key
     */
    private record OtherKeys(
            MovingKeys moving,
            LongPredicate held,
            Map<Long, QueueConsumer> owners,
            boolean holdsAll,
            long after,
            long last)
            implements QueueEntryFilter {
        @Override
        public QueueEntryFilter forConsumer(TrackedConsumer consumer) {
            return held == null || owners.isEmpty()
                    ? this
                    : new OtherKeys(
                            moving, held.and(key -> owners.get(key) != consumer), Map.of(), holdsAll, after, last);
        }

        @Override
        public boolean mayMatch(QueueEntryChunk chunk, int index, QueueScanBudget budget) {
            return !holdsAll || chunk.number(index) <= after || chunk.number(index) > last;
        }

        @Override
        public boolean fetch(QueueEntryChunk chunk, int index, int aheadCount) {
            return held == null || chunk.number(index) <= after || moving.fetch(chunk, index);
        }

        @Override
        public boolean matches(QueueEntryChunk chunk, int index) {
            return held == null
                    || chunk.number(index) <= after
                    || !holdsAll && isReleased(chunk, index)
                    || chunk.number(index) > last && !moving.mayBeArriving(chunk, index);
        }

        private boolean isReleased(QueueEntryChunk chunk, int index) {
            return !held.test(moving.keyOf(chunk, index)) && !held.test(moving.valueKeyOf(chunk, index));
        }
    }
}
