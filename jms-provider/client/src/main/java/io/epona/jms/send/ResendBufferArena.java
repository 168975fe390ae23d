package io.epona.jms.send;

import io.epona.jms.session.EncodedMessageSlice;
import java.util.ArrayDeque;

/**
 * An arena for copies of messages that may have to be resent. Copies are allocated and released in roughly the same
 * order, so a few arrays are reused indefinitely. Guarded by the session lock.
 */
public final class ResendBufferArena {
    private static final int CHUNK_LENGTH = 64 * 1024;
    /** Spare arrays beyond this number are left to the garbage collector after a burst. */
    private static final int SPARE_LIMIT = 16;

    /** An array and its allocation state. */
    static final class Chunk {
        private final byte[] bytes;
        private int end;
        private int pieceCount;

        private Chunk(int length) {
            bytes = new byte[length];
        }
    }

    /** A copy of a message, valid until it is released. */
    public record MessageCopy(Chunk chunk, int offset, int length) {
        public EncodedMessageSlice bytes() {
            return new EncodedMessageSlice(chunk.bytes, offset, length);
        }
    }

    private final ArrayDeque<Chunk> spare = new ArrayDeque<>();

    /** Null until it is needed. */
    private Chunk current;

    public MessageCopy copyOf(EncodedMessageSlice source) {
        int length = source.length();
        Chunk chunk = length > CHUNK_LENGTH ? new Chunk(length) : withRoomFor(length);
        int offset = chunk.end;
        System.arraycopy(source.array(), source.offset(), chunk.bytes, offset, length);
        chunk.end += length;
        chunk.pieceCount++;
        return new MessageCopy(chunk, offset, length);
    }

    private Chunk withRoomFor(int length) {
        if (current == null || CHUNK_LENGTH - current.end < length) {
            Chunk next = spare.poll();
            current = next == null ? new Chunk(CHUNK_LENGTH) : next;
        }
        return current;
    }

    /** Drops the arrays that are kept for reuse. Existing copies stay valid. */
    public void trim() {
        spare.clear();
        current = null;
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
            chunk.end = 0;
            if (chunk != current && chunk.bytes.length == CHUNK_LENGTH && spare.size() < SPARE_LIMIT) {
                spare.add(chunk);
            }
        }
    }
}
