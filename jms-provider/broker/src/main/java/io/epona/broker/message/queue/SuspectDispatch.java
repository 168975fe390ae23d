package io.epona.broker.message.queue;

import io.epona.broker.message.recall.CrashSuspects;

/** Prepares a queue's {@link CrashSuspects} for a dispatch. Most queues have none. */
public final class SuspectDispatch {
    private SuspectDispatch() {}

    /** Ends the delay of the messages that were set aside, and drops suspects whose last message has left. */
    public static void beginTurn(MessageQueue queue) {
        CrashSuspects suspects = queue.knownSuspects();
        if (suspects == null) {
            return;
        }
        suspects.takeReturning(number -> {
            QueuePriorityLane lane = queue.entries().laneOf(number);
            if (lane != null
                    && lane.foundChunk().state(lane.foundIndex()) == QueueEntryState.DELAYED
                    && lane.foundChunk().dueMs(lane.foundIndex()) == suspects.asideUntilMs()) {
                QueueEntryDeadlines.moveTo(queue, lane.foundChunk(), lane.foundIndex(), 0);
            }
        });
        if (suspects.counts().isEmpty()) {
            suspects.retryDeferred();
            queue.dispatcher().attached().forEach(consumer -> consumer.watchBatchUpTo(0));
            queue.forgetSuspects();
        }
    }
}
