package io.epona.broker.destination.delivery;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.PendingGroupReleases;
import io.epona.broker.message.queue.QueueEntryAttributes;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Removes messages from queues, releases their storage, and journals the removals. */
public final class MessageRemover {
    /** How many numbers are collected before they are journaled. */
    static final int BATCH_LIMIT = 4096;

    private final JournalEffectWriter effects;
    private final StorageReleaser storage;
    private final InMemoryMessageStore memory;
    private final NioBuffer view = new NioBuffer();
    private final PendingGroupReleases groupReleases = new PendingGroupReleases();
    private long removedCount;

    public MessageRemover(JournalEffectWriter effects, StorageReleaser storage, InMemoryMessageStore memory) {
        this.effects = effects;
        this.storage = storage;
        this.memory = memory;
    }

    /** Whether the journal has the message in this queue, so that its removal must be journaled. */
    static boolean isRecorded(MessageQueue queue, QueueEntryChunk chunk, int index) {
        return chunk.position(index) >= 0 && queue.isDurable();
    }

    /** Whether a message was sent as non-persistent and is only in memory, so that no restart can restore it. */
    public boolean isNonPersistent(QueueEntryChunk chunk, int index) {
        long position = chunk.position(index);
        return position < 0 && !memory.message(~position, view).isPersistent();
    }

    /** Removes a message permanently, and adds its number to {@code numbers} if the removal must be journaled. */
    public void remove(MessageQueue queue, QueueEntryChunk chunk, int index, LongArrayList numbers) {
        if (isRecorded(queue, chunk, index)) {
            numbers.addLong(chunk.number(index));
            groupReleases.onRemoving(queue, chunk, index);
        }
        storage.release(chunk, index);
        queue.remove(chunk, index);
        removedCount++;
    }

    /**
     * Like {@link #remove}, for any number of messages that are removed atomically. A long list is journaled early, in
     * the caller's record group; the caller journals the rest.
     */
    public void removeInGroup(MessageQueue queue, QueueEntryChunk chunk, int index, LongArrayList numbers) {
        effects.requireGroup();
        if (numbers.size() >= BATCH_LIMIT && isRecorded(queue, chunk, index)) {
            record(queue, numbers);
            numbers.clear();
        }
        remove(queue, chunk, index, numbers);
    }

    /**
     * Keeps a restart from restoring an entry that stays in its queue, and adds its number to {@code numbers}.
     *
     * @return false if it would not be restored anyway
     */
    boolean removeAtRestart(MessageQueue queue, QueueEntryChunk chunk, int index, LongArrayList numbers) {
        if (!isRecorded(queue, chunk, index) || QueueEntryAttributes.isSpilled(chunk.traits(index))) {
            return false;
        }
        chunk.setSpilled(index);
        numbers.addLong(chunk.number(index));
        return true;
    }

    /** Lets the message groups move whose removals have become durable. No removal may be in progress. */
    void releaseGroups() {
        groupReleases.release(effects.lastPosition(), effects.durablePosition());
    }

    /** The number of messages removed since the broker started. */
    public long removedCount() {
        return removedCount;
    }

    /** Journals the removals, if there are any. */
    void record(MessageQueue queue, LongArrayList numbers) {
        if (!numbers.isEmpty()) {
            effects.messagesRemoved(queue.number(), numbers);
        }
    }

    /** Drops all messages of a deleted queue. None may still be in flight. */
    void discard(MessageQueue queue) {
        storage.releaseAll(queue);
    }
}
