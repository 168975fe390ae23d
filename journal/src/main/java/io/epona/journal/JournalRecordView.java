package io.epona.journal;

import io.epona.journal.segment.JournalRecordFormat;
import org.agrona.DirectBuffer;

/**
 * A reusable flyweight over one record in memory that a journal owns, so that reading allocates nothing. Not
 * thread-safe.
 */
public final class JournalRecordView {
    private DirectBuffer buffer;
    private long position;
    private int offset;
    private int length;
    private int type;
    private int version;
    private long timestampMs;

    /** The record's position in the log. */
    public long position() {
        return position;
    }

    /** The type that the record was appended with. */
    public int type() {
        return type;
    }

    /** The version of the schema that encodes the body. */
    public int version() {
        return version;
    }

    /** When the duty cycle that appended the record began, in milliseconds since 1970. */
    public long timestampMs() {
        return timestampMs;
    }

    /** Whether it is the last record of its group, or the only one. */
    public boolean endsGroup() {
        return JournalRecordFormat.endsGroup(buffer, offset - JournalRecordFormat.HEADER_LENGTH);
    }

    /** The size of the record in the log: header, body and padding. */
    public int recordLength() {
        return JournalRecordFormat.recordLength(length);
    }

    /** The buffer that holds the body at {@link #offset()}. Must not be modified. */
    public DirectBuffer buffer() {
        return buffer;
    }

    /** Where in {@link #buffer()} the body starts. */
    public int offset() {
        return offset;
    }

    /** Length of the body. */
    public int length() {
        return length;
    }

    /** Points at the record whose header is at an offset. */
    public void point(DirectBuffer newBuffer, int headerOffset, long newPosition) {
        if (buffer != newBuffer) {
            // Skipping a redundant store avoids the garbage collector's write barrier.
            buffer = newBuffer;
        }
        position = newPosition;
        offset = headerOffset + JournalRecordFormat.HEADER_LENGTH;
        length = JournalRecordFormat.bodyLength(newBuffer, headerOffset);
        type = JournalRecordFormat.type(newBuffer, headerOffset);
        version = JournalRecordFormat.version(newBuffer, headerOffset);
        timestampMs = JournalRecordFormat.timestampMs(newBuffer, headerOffset);
    }
}
