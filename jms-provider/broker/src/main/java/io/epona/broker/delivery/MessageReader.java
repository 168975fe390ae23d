package io.epona.broker.delivery;

import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueName;
import io.epona.broker.store.DamageReports;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.MessageRecord;
import io.epona.broker.store.OwnMessage;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.RecordView;
import io.epona.journal.segment.RecordFormat;
import io.epona.protocol.MessageChecksum;
import java.util.Arrays;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Finds the bytes of a message that a queue refers to, in the journal or in memory, and checks them. It points at one message at
 * a time, until the journal is used in another way. Damage is reported for quarantine, and never thrown.
 */
public final class MessageReader {
    /** No record is longer than its message by more: 14 bytes for each of 65,534 queues, and the fixed fields. */
    private static final int MAX_RECORD_OVERHEAD = 1024 * 1024;
    /** About what a record for a few queues has in front of its message, with some to spare. */
    private static final int USUAL_RECORD_OVERHEAD = 256;

    private final Journal journal;
    private final MessageMemory memory;
    private final DamageReports damage;
    private final RecordView record = new RecordView();
    private final MessageRecord stored = new MessageRecord();
    private final NioBuffer content = new NioBuffer();
    private long position;
    private DirectBuffer buffer;
    private int offset;
    private int length;
    private int checksum;
    private boolean isPersistent;

    public MessageReader(Journal journal, Stores stores) {
        this.journal = journal;
        this.memory = stores.memory();
        this.damage = stores.damage();
    }

    /**
     * Points at the message of an entry.
     *
     * @return false if it is damaged. It is reported then, and this points at a placeholder
     */
    boolean read(EntryChunk chunk, int index) {
        if (find(chunk.position(index)) && MessageChecksum.matches(checksum, buffer, offset, length)) {
            return true;
        }
        damage.report(chunk, index);
        show(placeholder(MessageQueue.of(chunk).fullName()));
        return false;
    }

    /** Points at the message of an entry that was found intact just before, with no use of the journal since. */
    void readAgain(EntryChunk chunk, int index) {
        if (position != chunk.position(index)) {
            read(chunk, index);
        }
    }

    /** Returns false if the record is damaged. */
    private boolean find(long newPosition) {
        position = newPosition;
        if (position < 0) {
            isPersistent = false;
            show(memory.message(~position, content));
            return true;
        }
        try {
            journal.read(position, record);
        } catch (JournalFailedException e) {
            if (e.isDamage()) {
                return false;
            }
            throw e;
        }
        if (!stored.wrap(record)) {
            throw new IllegalStateException("no message here: position=" + position + " type=" + record.type());
        }
        isPersistent = !stored.isSpilled();
        show(stored.stored());
        return true;
    }

    /** Well-formed, so that its headers can be read, and with a wrong checksum, so that no copy passes for the message. */
    private static StoredMessage placeholder(QueueName queue) {
        StoredMessage empty = new OwnMessage()
                .encode(new OwnMessage.Fields(!queue.isTopic(), queue.destination(), "", Map.of(), ""), 0);
        return new StoredMessage(empty.buffer(), empty.offset(), empty.length(), empty.checksumToKeep() == 1 ? 2 : 1);
    }

    /** The message of an entry, for a look at its headers. For a damaged one, a placeholder without id and properties. */
    public StoredMessage stored(EntryChunk chunk, int index) {
        read(chunk, index);
        return current();
    }

    /** The message of an entry, to be copied; null if it is damaged. */
    public StoredMessage intact(EntryChunk chunk, int index) {
        return read(chunk, index) ? current() : null;
    }

    /** The message of a large transaction, which is in no queue yet; null if it is damaged. */
    public StoredMessage pending(EntryChunk chunk, int index) {
        if (find(chunk.position(index)) && current().isIntact()) {
            return current();
        }
        damage.report(chunk.position(index));
        return null;
    }

    /** Has the bytes of such a damaged message quarantined, since no queue will refer to it. */
    public void quarantinePending(EntryChunk chunk, int index) {
        damage.report(new DamageReports.Orphan(chunk.position(index), salvage(chunk, index)));
    }

    /** The bytes of a message without any check; if it cannot be told where in its record they are, all of the record. */
    public byte[] salvage(EntryChunk chunk, int index) {
        if (find(chunk.position(index))) {
            return current().bytes();
        }
        // The message is the end of the record's body, behind a field with its length.
        int messageLength = chunk.length(index);
        content.wrap(
                Arrays.copyOf(journal.readUnchecked(position, RecordFormat.HEADER_LENGTH), RecordFormat.HEADER_LENGTH));
        long start = (long) RecordFormat.HEADER_LENGTH + RecordFormat.bodyLength(content, 0) - messageLength;
        if (start > RecordFormat.HEADER_LENGTH && start < MAX_RECORD_OVERHEAD) {
            byte[] bytes = journal.readUnchecked(position, (int) start + messageLength);
            content.wrap(bytes);
            if (bytes.length == start + messageLength && content.getInt((int) start - Integer.BYTES) == messageLength) {
                return Arrays.copyOfRange(bytes, (int) start, bytes.length);
            }
        }
        return journal.readUnchecked(position, messageLength + USUAL_RECORD_OVERHEAD);
    }

    StoredMessage current() {
        return new StoredMessage(buffer, offset, length, checksum);
    }

    /** Shows a copy in place of the message that was read. */
    void show(StoredMessage message) {
        if (buffer != message.buffer()) {
            // To write what is there already would be work for the garbage collector.
            buffer = message.buffer();
        }
        offset = message.offset();
        length = message.length();
        checksum = message.checksum();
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
        return current().checksumToKeep();
    }

    /** Whether it outlives the broker. */
    public boolean isPersistent() {
        return isPersistent;
    }
}
