package io.epona.broker.destination.delivery;

import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.message.collections.DeadlineHeap;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.runtime.BrokerEventLoop;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.agrona.concurrent.EpochClock;

/**
 * Releases delayed messages and expires messages when their deadlines pass, and dead-letters those that were deferred.
 * One timer serves all of them, and none is set while there is no deadline.
 */
public final class MessageDeadlineTimer {
    /**
     * How many chunks one duty cycle processes. On a full disk it is one, since the reserve is checked only in between.
     */
    private static final int PASS_LIMIT = 16;

    /** Deadlines are wall-clock times and the clock may be adjusted, so it is checked at this interval. */
    private static final long CLOCK_CHECK_MS = 1_000;

    /** Retry interval for messages that a former consumer may still hold. */
    private static final long HOLDER_CHECK_MS = 20;

    /** Retry interval for expired messages that a move spares. */
    private static final long SPARED_CHECK_MS = 250;

    /** Keeps a parked chunk in the heap, like every chunk with a deadline, although it does not become due there. */
    private static final long PARKED_MS = DeadlineHeap.NEVER - 1;

    private static final long NO_TIMER = Long.MAX_VALUE;

    private final DeadlineHeap<QueueEntryChunk> deadlines;
    private final ExpiredMessageHandler expiry;
    private final RedeliveryHandler redelivery;
    private final DeadLetterMover deadLetters;
    private final BrokerEventLoop loop;
    private final EpochClock clock;

    /** The due chunks of the queues that wait for a read or their index, so that they do not delay other queues. */
    private final Map<MessageQueue, Set<QueueEntryChunk>> parked = new LinkedHashMap<>();

    private BrokerEventLoop.Timer timer;
    private long timerMs = NO_TIMER;
    private boolean hasSpared;

    public MessageDeadlineTimer(
            DeadlineHeap<QueueEntryChunk> deadlines,
            ExpiredMessageHandler expiry,
            RedeliveryHandler redelivery,
            DeadLetterMover deadLetters,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.deadlines = deadlines;
        this.expiry = expiry;
        this.redelivery = redelivery;
        this.deadLetters = deadLetters;
        this.loop = loop;
        this.clock = clock;
    }

    /** Processes a bounded number of due chunks. */
    public void release() {
        if (deadlines.nextMs() == DeadlineHeap.NEVER && parked.isEmpty() || deadLetters.isSaturated()) {
            return;
        }
        long nowMs = clock.time();
        for (int left = PASS_LIMIT;
                left > 0 && !deadLetters.isSaturated();
                left = deadLetters.isDiskFull() ? 0 : left - 1) {
            QueueEntryChunk chunk = nextDue(nowMs);
            if (chunk == null) {
                return;
            }
            // A chunk that was parked is still in the heap.
            deadlines.remove(chunk);
            MessageQueue queue = MessageQueue.of(chunk);
            if (queue.isDiscarded()) {
                // The chunk was parked when its queue was deleted, and may still have entries.
                parked.remove(queue);
                continue;
            } else if (!queue.awaitedHolders().isEmpty()) {
                QueueEntryDeadlines.postpone(queue, chunk, nowMs + HOLDER_CHECK_MS);
            } else if (!chunk.fetch(0)) {
                deadLetters.awaitRead(queue);
                // Chunks become due in any order, so the next ones need not be neighbours.
                parked.getOrDefault(queue, Set.of()).stream().limit(PASS_LIMIT).forEach(next -> next.fetch(0));
            } else if (chunk.liveCount() > 0) {
                process(queue, chunk, nowMs);
            }
            if (mustWait(queue)) {
                park(chunk);
            } else if (!parked.isEmpty()) {
                parked.computeIfPresent(queue, (_, chunks) -> chunks.remove(chunk) && chunks.isEmpty() ? null : chunks);
            }
        }
    }

    /** Returns null if there is none. A queue's chunks keep their order, also across a read. */
    private QueueEntryChunk nextDue(long nowMs) {
        QueueEntryChunk chunk = deadlines.pollDue(nowMs);
        while (chunk != null && parked.containsKey(MessageQueue.of(chunk))) {
            park(chunk);
            chunk = deadlines.pollDue(nowMs);
        }
        return chunk == null ? nextResumed() : chunk;
    }

    private QueueEntryChunk nextResumed() {
        if (parked.isEmpty()) {
            return null;
        }
        for (Map.Entry<MessageQueue, Set<QueueEntryChunk>> each : parked.entrySet()) {
            if (!mustWait(each.getKey())) {
                return each.getValue().iterator().next();
            }
        }
        return null;
    }

    private boolean mustWait(MessageQueue queue) {
        return deadLetters.isAwaitingRead(queue) || BacklogIndex.isReplacementOverdue(queue);
    }

    private void park(QueueEntryChunk chunk) {
        MessageQueue queue = MessageQueue.of(chunk);
        parked.computeIfAbsent(queue, _ -> new LinkedHashSet<>()).add(chunk);
        deadlines.remove(chunk);
        deadlines.schedule(chunk, PARKED_MS);
    }

    private void process(MessageQueue queue, QueueEntryChunk chunk, long nowMs) {
        hasSpared = false;
        expiry.begin(nowMs);
        QueueEntryDeadlines.onDeadline(
                queue, chunk, nowMs, this::expire, redelivery::deadLetterDeferred, redelivery::deadLetterRejected);
        expiry.end(queue);
        if (hasSpared) {
            deadlines.remove(chunk);
            QueueEntryDeadlines.postpone(queue, chunk, nowMs + SPARED_CHECK_MS);
        }
    }

    private void expire(QueueEntryChunk chunk, int index) {
        if (expiry.hold().sparesFromExpiry(chunk, index)) {
            hasSpared = true;
        } else if (!BacklogIndex.isReplacementOverdue(MessageQueue.of(chunk))) {
            expiry.onEntry(chunk, index);
        }
    }

    /** Called at the end of a duty cycle. Ensures that another one starts when the next message is due. */
    public void arm() {
        long nextMs = nextResumed() == null ? deadlines.nextMs() : 0;
        if (nextMs == DeadlineHeap.NEVER || deadLetters.isSaturated()) {
            return;
        }
        long nowMs = clock.time();
        if (nextMs <= nowMs) {
            loop.requestCycle();
            return;
        }
        long wakeMs = Math.min(nextMs, nowMs + CLOCK_CHECK_MS);
        if (wakeMs < timerMs) {
            if (timer != null) {
                timer.cancel();
            }
            timerMs = wakeMs;
            timer = loop.schedule(wakeMs - nowMs, this::wake);
        }
    }

    private void wake() {
        timer = null;
        timerMs = NO_TIMER;
        loop.requestCycle();
    }
}
