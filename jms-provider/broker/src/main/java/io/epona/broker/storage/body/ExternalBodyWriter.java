package io.epona.broker.storage.body;

import io.epona.broker.message.ExternalBody;
import io.epona.broker.storage.effect.BodyRecordEncoder.BodyFields;
import io.epona.journal.Journal;
import java.util.zip.CRC32C;
import org.agrona.DirectBuffer;

/** Appends a new external body to the journal, chunk by chunk, and pins it until it is closed. Event loop only. */
public final class ExternalBodyWriter implements AutoCloseable {
    /** A client's fsync waits for about this many chunks of each body that is being written. */
    private static final int BACKLOG_CHUNKS = 4;

    private final ExternalBodyStore store;
    private final Journal journal;
    private final BodyFields fields;
    private final CRC32C checksum = new CRC32C();
    private final byte[] chunk;
    private int index;
    private int filled;

    ExternalBodyWriter(ExternalBodyStore store, Journal journal, BodyFields fields) {
        this.store = store;
        this.journal = journal;
        this.fields = fields;
        this.chunk = new byte[Math.min(fields.chunkLength(), fields.length())];
        store.pin(reference());
    }

    /** Takes the next bytes of the body. No record group may be open. */
    public void write(DirectBuffer buffer, int offset, int length) {
        for (int taken = 0; taken < length; ) {
            int chunkLength = Math.min(chunk.length, fields.length() - index * chunk.length);
            int count = Math.min(length - taken, chunkLength - filled);
            assert count > 0 : "body is longer than announced";
            buffer.getBytes(offset + taken, chunk, filled, count);
            taken += count;
            filled += count;
            if (filled == chunkLength) {
                checksum.update(chunk, 0, filled);
                store.append(fields, index++, chunk, filled);
                filled = 0;
            }
        }
    }

    /**
     * Like {@link #write}, but stops as soon as the disk is full, since the bytes may be more than its reserve.
     *
     * @return false if the body is incomplete, and must be given up
     */
    public boolean tryWrite(DirectBuffer buffer, int offset, int length) {
        for (int taken = 0; taken < length; taken += chunk.length) {
            if (!store.admitChunk(chunk.length)) {
                return false;
            }
            write(buffer, offset + taken, Math.min(chunk.length, length - taken));
        }
        return true;
    }

    /** Whether the disk lags behind this body. */
    public boolean isBusy() {
        return index >= BACKLOG_CHUNKS
                && store.find(fields.id()).position(index - BACKLOG_CHUNKS) >= journal.durablePosition();
    }

    /** The reference for the head. Its checksum is valid once the whole body has been written. */
    public ExternalBody reference() {
        return new ExternalBody(fields.id(), fields.length(), (int) checksum.getValue(), false);
    }

    /** From now on, only the messages that have the body keep it. */
    @Override
    public void close() {
        store.unpin(reference());
    }
}
