package io.epona.cluster.log;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.epona.journal.disk.DiskFile.PAGE_LENGTH;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The consecutive frames that one write and one fsync add to a file of the Raft log. Not thread-safe. */
final class RaftLogWrite {
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(AeronRecordingScanner.MAX_WRITE_LENGTH + PAGE_LENGTH);
    private final UnsafeBuffer frames = new UnsafeBuffer(bytes);
    private final CRC32C crc = new CRC32C();
    private long start;
    private long end;
    private long fileEnd;

    /** Less than the distance from start to end after a padding frame, of which only the header is written. */
    private int length;

    /** Empties it for the frames from a position on, in a file that ends at {@code newFileEnd}. */
    void reset(long position, long newFileEnd) {
        start = position;
        end = position;
        fileEnd = newFileEnd;
        length = 0;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    long fileEnd() {
        return fileEnd;
    }

    boolean isEmpty() {
        return length == 0;
    }

    boolean endsFile() {
        return end == fileEnd;
    }

    int room() {
        return endsFile() || end - start != length ? 0 : AeronRecordingScanner.MAX_WRITE_LENGTH - length;
    }

    void append(DirectBuffer source, int offset, int blockLength) {
        boolean isPadding = source.getShort(FrameDescriptor.typeOffset(offset), ByteOrder.LITTLE_ENDIAN)
                == FrameDescriptor.PADDING_FRAME_TYPE;
        int copied = isPadding ? HEADER_LENGTH : blockLength;
        frames.putBytes(length, source, offset, copied);
        length += copied;
        end += blockLength;
    }

    /**
     * Completes the frames' headers, and returns what to write. That ends with zeros at the end of a page, so that the
     * kernel need not read that page first.
     *
     * @param key see {@link RecyclingMarker}
     */
    ByteBuffer seal(long key) {
        int offset = 0;
        while (offset < length) {
            int frameEnd = offset + BitUtil.align(FrameDescriptor.frameLength(frames, offset), HEADER_LENGTH);
            frames.putLong(offset + DataHeaderFlyweight.RESERVED_VALUE_OFFSET, start ^ key, ByteOrder.LITTLE_ENDIAN);
            if (!FrameDescriptor.isPaddingFrame(frames, offset)) {
                crc.reset();
                crc.update(bytes.limit(frameEnd).position(offset + HEADER_LENGTH));
                FrameDescriptor.frameSessionId(frames, offset, (int) crc.getValue());
            }
            offset = frameEnd;
        }
        int zerosLength = (int) (-(start + length) & (PAGE_LENGTH - 1));
        frames.setMemory(length, zerosLength, (byte) 0);
        return bytes.limit(length + zerosLength).position(0);
    }
}
