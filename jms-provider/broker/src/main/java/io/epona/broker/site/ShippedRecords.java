package io.epona.broker.site;

import io.epona.broker.storage.effect.RecordPrefix;
import io.epona.broker.storage.site.LogSpool;
import io.epona.broker.storage.site.SiteMark;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** A buffer of records in transit, each with its {@link RecordPrefix}, and a cursor. Not thread-safe. */
public final class ShippedRecords {
    /** The buffer shrinks again after a large message has grown it beyond this capacity. */
    private static final int KEPT_CAPACITY = 2 * 1024 * 1024;

    private final NioBuffer buffer = new NioBuffer();
    private byte[] bytes = new byte[0];
    private int length;
    private int current;
    private int next;

    void add(JournalRecordView record) {
        int offset = extend(RecordPrefix.LENGTH + record.length());
        RecordPrefix.write(buffer, offset, record.type(), record.version(), record.length());
        if (record.endsGroup()) {
            RecordPrefix.setEndsGroup(buffer, offset);
        }
        record.buffer().getBytes(record.offset(), bytes, offset + RecordPrefix.LENGTH, record.length());
    }

    void addAll(ByteBuffer records) {
        int offset = extend(records.remaining());
        records.get(bytes, offset, records.remaining());
    }

    private int extend(int added) {
        length += added;
        if (length > bytes.length) {
            resize(length + length / 4);
        }
        return length - added;
    }

    private void resize(int capacity) {
        bytes = Arrays.copyOf(bytes, capacity);
        buffer.wrap(bytes);
    }

    /** The size of all records. */
    int length() {
        return length;
    }

    /** All records, valid until the next change. */
    ByteBuffer view() {
        return ByteBuffer.wrap(bytes, 0, length);
    }

    void clear() {
        removeBefore(length);
    }

    /** Removes the records before an offset, and moves the cursor to the end. */
    void removeBefore(int offset) {
        length -= offset;
        if (offset > 0) {
            System.arraycopy(bytes, offset, bytes, 0, length);
            if (bytes.length > KEPT_CAPACITY) {
                resize(length);
            }
        }
        next = length;
    }

    /** Moves the cursor before the record at an offset. */
    void seek(int offset) {
        next = offset;
    }

    /** Advances to the next record. Returns false at the end, and before a record that is cut short. */
    boolean next() {
        if (length - next < RecordPrefix.LENGTH) {
            return false;
        }
        current = next;
        if (bodyLength() < 0 || bodyLength() > length - bodyOffset()) {
            return false;
        }
        next = bodyOffset() + bodyLength();
        return true;
    }

    /** The offset after the current record. */
    int end() {
        return next;
    }

    int type() {
        return RecordPrefix.type(buffer, current);
    }

    int version() {
        return RecordPrefix.version(buffer, current);
    }

    boolean endsGroup() {
        return RecordPrefix.endsGroup(buffer, current);
    }

    int bodyLength() {
        return RecordPrefix.bodyLength(buffer, current);
    }

    private int bodyOffset() {
        return current + RecordPrefix.LENGTH;
    }

    /** The current record, or {@link SiteMark#NONE} if it is not a mark. */
    SiteMark mark() {
        return type() == SiteMark.TYPE ? SiteMark.decode(buffer, bodyOffset()) : SiteMark.NONE;
    }

    /** Whether it has any record but marks. Moves the cursor. */
    boolean hasEffects() {
        seek(0);
        while (next()) {
            if (type() != SiteMark.TYPE) {
                return true;
            }
        }
        return false;
    }

    /** Spools the records from an offset up to the current one, which is a mark. */
    void spoolFrom(int start, LogSpool spool, Journal journal) {
        spool.append(mark(), bytes, start, end(), journal);
    }

    /** Appends the current record, and returns its position. */
    long appendTo(Journal journal) {
        journal.claim(type(), version(), bodyLength())
                .putBytes(journal.claimOffset(), bytes, bodyOffset(), bodyLength());
        return journal.commit(endsGroup());
    }
}
