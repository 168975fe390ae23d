package io.epona.broker.message.queue;

import java.util.ArrayDeque;

/**
 * Messages of a queue that are durable but must not be delivered yet: those of a transaction whose commit record is not
 * durable, and all of them until the record that abandons a client holding some of them is durable.
 *
 * <p>Without the second rule: 1. Another client receives one of these messages. 2. The broker crashes, and after the
 * restart does not know that the first client was abandoned. 3. The first client resumes, its claim is accepted, and it
 * consumes the message. 4. The other client finds the message gone, its claim is accepted too, and it commits its own
 * results.
 */
final class NotYetDeliverableMessages {
    /** Greater than any message number. */
    static final long NONE = Long.MAX_VALUE;

    /** Ascending by number and position. Null while empty, as it always is for most queues. */
    private ArrayDeque<Run> runs;

    private record Run(long firstNumber, long position) {}

    /** @param former null if nothing has been withheld yet */
    static NotYetDeliverableMessages plus(NotYetDeliverableMessages former, long firstNumber, long position) {
        NotYetDeliverableMessages notYetDeliverable = former == null ? new NotYetDeliverableMessages() : former;
        notYetDeliverable.add(firstNumber, position);
        return notYetDeliverable;
    }

    /**
     * Withholds the messages from a number on until the record at a position is durable. Positions must not decrease
     * between calls.
     */
    private void add(long firstNumber, long position) {
        if (runs == null) {
            runs = new ArrayDeque<>(1);
        }
        assert runs.isEmpty() || runs.peekLast().position() <= position : "positions must not decrease";
        while (!runs.isEmpty() && runs.peekLast().firstNumber() >= firstNumber) {
            runs.removeLast();
        }
        runs.addLast(new Run(firstNumber, position));
    }

    /** The first withheld message number, or {@link #NONE}. */
    long firstNumber(long durablePosition) {
        if (runs == null) {
            return NONE;
        }
        while (!runs.isEmpty() && runs.peekFirst().position() < durablePosition) {
            runs.removeFirst();
        }
        if (runs.isEmpty()) {
            runs = null;
            return NONE;
        }
        return runs.peekFirst().firstNumber();
    }
}
