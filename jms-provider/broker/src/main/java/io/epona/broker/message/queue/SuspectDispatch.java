package io.epona.broker.message.queue;

import io.epona.broker.message.recall.CrashSuspects;

/** Applies the decisions of a queue's {@link CrashSuspects} to its entries. Most queues have none. */
final class SuspectDispatch {
    private SuspectDispatch() {}

    /** Ends the delay of the messages that were set aside, and drops suspects whose last message has left. */
    static void beginTurn(MessageQueue queue) {
        CrashSuspects suspects = queue.suspects;
        if (suspects == null) {
            return;
        }
        suspects.takeReturning(number -> {
            QueuePriorityLane lane = queue.laneOf(number);
            if (lane != null
                    && lane.foundChunk().state(lane.foundIndex()) == QueueEntryState.DELAYED
                    && lane.foundChunk().dueMs(lane.foundIndex()) == suspects.asideUntilMs()) {
                QueueEntryDeadlines.moveTo(queue, lane.foundChunk(), lane.foundIndex(), 0);
            }
        });
        if (suspects.counts().isEmpty()) {
            suspects.retryDeferred();
            queue.dispatcher().attached().forEach(consumer -> consumer.watchBatchUpTo(0));
            queue.suspects = null;
        }
    }

    /** Whether a consumer may get this message now. If not, the message may have been delayed. */
    static boolean admits(QueueConsumer consumer, QueueEntryChunk chunk, int index, long nowMs) {
        MessageQueue queue = consumer.queue();
        if (queue.suspects == null) {
            return true;
        }
        CrashSuspects.Admission admission =
                queue.suspects.admit(consumer, chunk.number(index), !queue.isExclusive(), nowMs);
        if (admission == CrashSuspects.Admission.SET_ASIDE) {
            queue.delay(chunk, index, queue.suspects.asideUntilMs());
        }
        return admission == CrashSuspects.Admission.DELIVER;
    }

    /** Notes that a run begins with this message, and returns its greatest length. */
    static int beginRun(QueueConsumer consumer, long number, QueueDispatchTurn turn) {
        CrashSuspects suspects = consumer.queue().suspects;
        return suspects != null && suspects.beforeDelivery(consumer, number, turn.nowMs()) ? 1 : turn.left();
    }

    /** A suspect never continues a run. */
    static boolean isSuspect(MessageQueue queue, QueueEntryChunk chunk, int index) {
        return queue.suspects != null && queue.suspects.counts().isSuspect(chunk.number(index));
    }
}
