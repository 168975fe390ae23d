package io.epona.jms.send;

import io.epona.jms.session.EncodedMessageSlice;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;

/**
 * An arena for copies of messages that may have to be resent. Copies are allocated and released in roughly the same
 * order, so a few arrays are reused. Their size follows the traffic, and the garbage collector may take those that hold
 * no copy, so an idle session keeps none. Guarded by the session lock.
 */
public final class ResendBufferArena {
    private static final int MIN_CHUNK_LENGTH = 256;
    private static final int MAX_CHUNK_LENGTH = 64 * 1024;

    /** A frame ends with its chunk, so a stream must reach the full size soon. */
    private static final int GROWTH = 8;

    /** Spare arrays beyond this number are dropped at once after a burst. */
    private static final int SPARE_LIMIT = 16;

    private static final Reference<ArrayDeque<Chunk>> NO_SPARES = new WeakReference<>(null);

    /** An array and its allocation state. */
    static final class Chunk {
        private final byte[] bytes;
        private int end;
        private int pieceCount;

        private Chunk(int length) {
            bytes = new byte[length];
        }
    }

    /** A copy of a message, valid until it is released. A {@link EncodedMessageSlice#sharedBody} needs no copy. */
    public record MessageCopy(Chunk chunk, int offset, int length, ByteBuffer sharedBody) {
        public EncodedMessageSlice bytes() {
            return new EncodedMessageSlice(chunk.bytes, offset, length, sharedBody);
        }
    }

    /** They all have {@link #chunkLength}, so that the frames do not depend on when garbage is collected. */
    private Reference<ArrayDeque<Chunk>> spares = NO_SPARES;

    private int chunkLength = MIN_CHUNK_LENGTH;

    /** Null unless it holds a copy. */
    private Chunk current;

    /** Whether the traffic has filled a chunk since the last time that the current one became empty. */
    private boolean hasFilledChunk;

    public MessageCopy copyOf(EncodedMessageSlice source) {
        int length = source.headLength();
        Chunk chunk = length > MAX_CHUNK_LENGTH ? new Chunk(length) : withRoomFor(length);
        int offset = chunk.end;
        System.arraycopy(source.array(), source.offset(), chunk.bytes, offset, length);
        chunk.end += length;
        chunk.pieceCount++;
        return new MessageCopy(chunk, offset, source.length(), source.sharedBody());
    }

    private Chunk withRoomFor(int length) {
        if (current == null || current.bytes.length - current.end < length) {
            hasFilledChunk |= current != null;
            int wanted = Math.max(
                    Integer.highestOneBit(2 * length - 1), current == null ? chunkLength : GROWTH * chunkLength);
            resize(Math.min(wanted, MAX_CHUNK_LENGTH));
            ArrayDeque<Chunk> chunks = spares.get();
            current = chunks == null || chunks.isEmpty() ? new Chunk(chunkLength) : chunks.remove();
        }
        return current;
    }

    private void resize(int length) {
        if (length != chunkLength) {
            chunkLength = length;
            spares = NO_SPARES;
        }
    }

    /** The free bytes behind the latest copy, which {@link #extendTo} can add to it. */
    int roomBehind(MessageCopy latest) {
        return latest.chunk.bytes.length - latest.chunk.end;
    }

    /** Adds the bytes up to this offset to the chunk's latest copy. */
    void extendTo(Chunk chunk, int end) {
        assert end >= chunk.end && chunk.pieceCount > 0;
        chunk.end = end;
    }

    /** Divides a copy into this many, each of which must be released. */
    void divide(Chunk chunk, int count) {
        chunk.pieceCount += count - 1;
    }

    public void release(MessageCopy copy) {
        release(copy.chunk);
    }

    void release(Chunk chunk) {
        if (--chunk.pieceCount == 0) {
            if (chunk == current) {
                current = null;
                if (!hasFilledChunk && chunk.end < chunkLength / 4) {
                    resize(Math.max(MIN_CHUNK_LENGTH, chunkLength / 2));
                }
                hasFilledChunk = false;
            }
            if (chunk.bytes.length == chunkLength) {
                keepAsSpare(chunk);
            }
        }
    }

    private void keepAsSpare(Chunk chunk) {
        ArrayDeque<Chunk> chunks = spares.get();
        if (chunks == null) {
            chunks = new ArrayDeque<>(1);
            spares = new WeakReference<>(chunks);
        }
        if (chunks.size() < SPARE_LIMIT) {
            chunk.end = 0;
            chunks.add(chunk);
        }
    }
}
