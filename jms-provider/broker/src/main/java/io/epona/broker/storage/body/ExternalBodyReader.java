package io.epona.broker.storage.body;

import io.epona.broker.message.ExternalBody;
import io.epona.protocol.transport.FrameTail;
import org.agrona.MutableDirectBuffer;

/**
 * Reads an external body from an offset to its end, and pins it until it is closed. It reads on past damage, since a
 * frame cannot be taken back: the client finds the wrong checksum and resumes, and the message is then quarantined.
 * Event loop only.
 */
final class ExternalBodyReader implements FrameTail {
    private final ExternalBodyStore store;
    private final BodyChunkReader chunks;
    private final ExternalBody reference;
    private int readLength;
    private boolean isClosed;

    ExternalBodyReader(ExternalBodyStore store, BodyChunkReader chunks, ExternalBody reference, int start) {
        this.store = store;
        this.chunks = chunks;
        this.reference = reference;
        this.readLength = start;
        store.pin(reference);
    }

    @Override
    public int remaining() {
        return reference.length() - readLength;
    }

    @Override
    public int fetch(int maxLength) {
        StoredBody body = store.find(reference.id());
        int end = readLength + Math.min(maxLength, remaining());
        int fetched = readLength;
        while (fetched < end && chunks.fetch(body, body.indexAt(fetched))) {
            int index = body.indexAt(fetched);
            fetched = body.offset(index) + body.length(index);
        }
        return Math.min(fetched, end) - readLength;
    }

    @Override
    public void park(Runnable resume) {
        chunks.park(() -> {
            if (!isClosed) {
                resume.run();
            }
        });
    }

    @Override
    public void read(MutableDirectBuffer target, int offset, int length) {
        StoredBody body = store.find(reference.id());
        for (int copied = 0; copied < length; ) {
            int index = body.indexAt(readLength);
            int from = readLength - body.offset(index);
            int count = Math.min(length - copied, body.length(index) - from);
            target.putBytes(offset + copied, chunks.read(body, index), from, count);
            copied += count;
            readLength += count;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        store.unpin(reference);
    }
}
