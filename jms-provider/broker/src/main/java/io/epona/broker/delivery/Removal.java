package io.epona.broker.delivery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryTraits;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.LogReferences;
import io.epona.broker.store.MessageMemory;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/** Takes messages off the books when they are done with. */
public final class Removal {
    private final EffectWriter effects;
    private final LogReferences references;
    private final MessageMemory memory;
    private long removedCount;

    public Removal(Stores stores) {
        effects = stores.effects();
        references = stores.references();
        memory = stores.memory();
    }

    /** Whether the journal has the message in this queue, so that it must be told when it leaves. */
    static boolean isRecorded(MessageQueue queue, EntryChunk chunk, int index) {
        return chunk.position(index) >= 0 && queue.isDurable();
    }

    /** Takes a message out of a queue for good; its number is added to {@code numbers} if the journal must know. */
    public void remove(MessageQueue queue, EntryChunk chunk, int index, LongArrayList numbers) {
        if (isRecorded(queue, chunk, index)) {
            numbers.addLong(chunk.number(index));
        }
        letGo(chunk, index);
        queue.remove(chunk, index);
        removedCount++;
    }

    /**
     * Turns an entry into a non-persistent one, so that a restart does not bring it back, and adds its number to {@code numbers}.
     *
     * @return false if it would not come back anyway, memory has no room, or the message is damaged
     */
    boolean moveToMemory(
            MessageQueue queue, EntryChunk chunk, int index, StoredMessage message, LongArrayList numbers) {
        // Non-persistent messages fill memory to its limit as a matter of course. At twice that, requests are refused.
        boolean hasRoom = memory.used() < memory.limit() + memory.limit() / 2;
        if (!isRecorded(queue, chunk, index)
                || EntryTraits.isSpilled(chunk.traits(index))
                || !hasRoom
                || !message.isIntact()) {
            return false;
        }
        long slot = memory.store(message);
        references.release(chunk, index);
        chunk.relocate(index, ~slot, 1);
        numbers.addLong(chunk.number(index));
        return true;
    }

    /** How many messages have left their queues since the broker's start. */
    public long removedCount() {
        return removedCount;
    }

    /** Tells the journal; nothing if there are no numbers. */
    void record(MessageQueue queue, LongArrayList numbers, boolean endsGroup) {
        if (!numbers.isEmpty()) {
            effects.messagesRemoved(queue.number(), numbers, endsGroup);
        }
    }

    /** Drops all messages of a queue that goes; nothing of it may be in flight any more. */
    void discard(MessageQueue queue) {
        queue.forEach(this::letGo);
        queue.retire();
    }

    private void letGo(EntryChunk chunk, int index) {
        references.release(chunk, index);
        if (chunk.position(index) < 0) {
            memory.release(~chunk.position(index));
        }
    }
}
