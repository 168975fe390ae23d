package io.epona.broker.storage.batch;

import io.epona.shaded.org.agrona.collections.IntArrayList;

/** Collects the queues of a batch record, and which of them have each message. Not thread-safe. */
public final class BatchTargets {
    /** The most queues that a record can have if its messages differ in them. */
    public static final int MAX_SELECTIVE = Integer.SIZE;

    private final IntArrayList queues = new IntArrayList();
    /** Empty while all queues have all messages. */
    private final IntArrayList selections = new IntArrayList();

    private int messageCount;

    /** The selection of this many queues. */
    public static int firstBits(int count) {
        return count >= MAX_SELECTIVE ? -1 : (1 << count) - 1;
    }

    public void clear() {
        queues.clear();
        selections.clear();
        messageCount = 0;
    }

    /**
     * Adds the queues of the next message. Always succeeds for the first.
     *
     * @return false if the message needs another record; nothing has changed then
     */
    public boolean tryAdd(IntArrayList targets) {
        if (messageCount == 0) {
            targets.forEachOrderedInt(queues::addInt);
        } else if (!selections.isEmpty() || !queues.equals(targets)) {
            if (!hasRoomFor(targets)) {
                return false;
            }
            while (selections.size() < messageCount) {
                selections.addInt(firstBits(queues.size()));
            }
            selections.addInt(select(targets));
        }
        messageCount++;
        return true;
    }

    private boolean hasRoomFor(IntArrayList targets) {
        int count = queues.size();
        for (int i = 0; i < targets.size() && count <= MAX_SELECTIVE; i++) {
            count += queues.containsInt(targets.getInt(i)) ? 0 : 1;
        }
        return count <= MAX_SELECTIVE;
    }

    private int select(IntArrayList targets) {
        int selection = 0;
        for (int i = 0; i < targets.size(); i++) {
            if (!queues.containsInt(targets.getInt(i))) {
                queues.addInt(targets.getInt(i));
            }
            selection |= 1 << queues.indexOf(targets.getInt(i));
        }
        return selection;
    }

    /** A header with these targets, which is valid until they change. */
    public MessageBatchHeader header(long number, long producerId, long sequence, boolean isRelocated) {
        return new MessageBatchHeader(number, producerId, sequence, isRelocated, queues, selections);
    }
}
