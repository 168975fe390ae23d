package io.epona.broker.delivery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.MessageRecord;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.RecordView;
import io.epona.protocol.MessageChecksum;
import org.agrona.DirectBuffer;

/** Finds the bytes of a message that a queue refers to, in the journal or in memory. */
public final class MessageReader {
    private final Journal journal;
    private final MessageMemory memory;
    private final RecordView record = new RecordView();
    private final MessageRecord stored = new MessageRecord();
    private final NioBuffer content = new NioBuffer();
    private DirectBuffer buffer;
    private int offset;
    private int length;
    private boolean isPersistent;

    public MessageReader(Journal journal, MessageMemory memory) {
        this.journal = journal;
        this.memory = memory;
    }

    /**
     * Points at a message, until the journal is used in another way.
     *
     * @param position as its entry in the queue says
     */
    void read(long position) {
        if (position < 0) {
            long slot = ~position;
            content.wrap(memory.content(slot));
            point(content, 0, memory.length(slot), false);
            return;
        }
        journal.read(position, record);
        if (!stored.wrap(record)) {
            throw new IllegalStateException("no message here: position=" + position + " type=" + record.type());
        }
        point(stored.buffer(), stored.offset(), stored.length(), !stored.isSpilled());
    }

    /** Where a message is now, until the journal is used in another way. */
    public StoredMessage stored(EntryChunk chunk, int index) {
        read(chunk.position(index));
        return new StoredMessage(buffer, offset, length);
    }

    /** Shows a copy in place of the message that was read. */
    void show(StoredMessage copy) {
        point(copy.buffer(), copy.offset(), copy.length(), isPersistent);
    }

    private void point(DirectBuffer newBuffer, int newOffset, int newLength, boolean newPersistent) {
        if (buffer != newBuffer) {
            // To write what is there already would be work for the garbage collector.
            buffer = newBuffer;
        }
        offset = newOffset;
        length = newLength;
        isPersistent = newPersistent;
    }

    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }

    /** The checksum to send with it. */
    public int checksum() {
        return MessageChecksum.of(buffer, offset, length);
    }

    /** Whether it outlives the broker. */
    public boolean isPersistent() {
        return isPersistent;
    }
}
