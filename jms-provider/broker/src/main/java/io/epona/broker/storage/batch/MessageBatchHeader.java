package io.epona.broker.storage.batch;

import io.epona.shaded.org.agrona.collections.IntArrayList;

/**
 * The fields that the messages of a batch record share.
 *
 * @param number that of the first message
 * @param sequence that of the first message; 0 in a transaction and in a copy
 * @param isRelocated whether the messages are copies made by compaction
 * @param targets the numbers of the durable queues that have the messages
 * @param selections for each message, a bit for each target that has it; empty if all have all
 */
public record MessageBatchHeader(
        long number,
        long producerId,
        long sequence,
        boolean isRelocated,
        IntArrayList targets,
        IntArrayList selections) {
    /** The header of a batch whose targets have all of its messages. */
    public MessageBatchHeader(long number, long producerId, long sequence, boolean isRelocated, IntArrayList targets) {
        this(number, producerId, sequence, isRelocated, targets, new IntArrayList());
    }

    /** The header of a batch that begins with a later message of this one. */
    public MessageBatchHeader from(int index) {
        IntArrayList later = new IntArrayList();
        for (int i = index; i < selections.size(); i++) {
            later.addInt(selections.getInt(i));
        }
        return new MessageBatchHeader(
                number + index, producerId, sequence == 0 ? 0 : sequence + index, isRelocated, targets, later);
    }
}
