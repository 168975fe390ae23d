package io.epona.cluster.log;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.epona.files.FileStatus;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;

/**
 * Reads the frames of a recording and checks their headers and checksums. Missing bytes read as zeros. For one thread.
 */
final class AeronRecordingScanner {
    /** The most that this release, or an earlier one, writes between two syncs. */
    static final int MAX_WRITE_LENGTH = 1 << 20;

    private static final int SECTOR = 512;
    private static final int HEADER = DataHeaderFlyweight.HEADER_LENGTH;
    private static final byte[] ZEROS = new byte[MAX_WRITE_LENGTH];

    private final AeronArchiveRecording recording;
    private final byte[] window = new byte[MAX_WRITE_LENGTH];
    private final AeronFrame frame = new AeronFrame(window);
    private final CRC32C crc = new CRC32C();
    private long windowStart;
    private int windowLength;

    /** Receives a valid data frame, which is reused afterwards. */
    @FunctionalInterface
    interface Visitor {
        void onFrame(AeronFrame frame, long endPosition);
    }

    AeronRecordingScanner(AeronArchiveRecording recording) {
        this.recording = recording;
    }

    /** Returns where the valid frames from a position on end, or the limit. */
    long run(long from, long limit, Visitor visitor) throws IOException {
        long position = from;
        while (position < limit && hasValidHeader(position)) {
            int length = BitUtil.align(frame.frameLength(), FrameDescriptor.FRAME_ALIGNMENT);
            if (frame.headerType() == HeaderFlyweight.HDR_TYPE_DATA) {
                int offset = load(position, length);
                frame.moveTo(offset);
                crc.reset();
                crc.update(window, offset + HEADER, length - HEADER);
                // The archive stores the checksum in place of the session id.
                if ((int) crc.getValue() != frame.sessionId()) {
                    break;
                }
                visitor.onFrame(frame, position + length);
            }
            position += length;
        }
        return position;
    }

    /**
     * A position at or before the start of the write that has made the log end where it does, and in the same file.
     *
     * @param from the start of a frame, before which everything is synced
     */
    long lastWriteStart(long from, long end) throws IOException {
        // A write lies within one file, and a file begins with a frame.
        long base = recording.segmentBase(end - 1);
        // A padding frame may be longer than a whole write, since only its header is written.
        AtomicLong dataEnd = new AtomicLong(Math.max(from, base));
        run(dataEnd.get(), end, (_, endPosition) -> dataEnd.set(endPosition));
        return Math.max(base, dataEnd.get() - MAX_WRITE_LENGTH);
    }

    /** The checksum does not cover the header, but nearly all of the header follows from the position. */
    private boolean hasValidHeader(long position) throws IOException {
        if (position % FrameDescriptor.FRAME_ALIGNMENT != 0) {
            return false;
        }
        frame.moveTo(load(position, HEADER));
        AeronArchiveRecording.Layout layout = recording.layout();
        int termOffset = (int) (position & (layout.termLength() - 1));
        int room = layout.termLength() - termOffset;
        boolean isPadding = frame.headerType() == HeaderFlyweight.HDR_TYPE_PAD;
        return (isPadding || frame.headerType() == HeaderFlyweight.HDR_TYPE_DATA)
                && frame.version() == HeaderFlyweight.CURRENT_VERSION
                && frame.frameLength() >= HEADER
                && frame.frameLength() <= (isPadding ? room : Math.min(room, layout.mtu()))
                && frame.termOffset() == termOffset
                && frame.termId() == layout.initialTermId() + (int) (position / layout.termLength());
    }

    /** Makes a range within one segment available, and returns its offset in the window. */
    private int load(long position, int length) throws IOException {
        if (position < windowStart || position + length > windowStart + windowLength) {
            long base = recording.segmentBase(position);
            windowStart = position;
            windowLength =
                    (int) Math.min(window.length, base + recording.layout().segmentLength() - position);
            int read = 0;
            try (InputStream file = Channels.newInputStream(
                    FileChannel.open(recording.segment(base)).position(position - base))) {
                read = file.readNBytes(window, 0, windowLength);
            } catch (NoSuchFileException _) {
                // The recording ends with the previous file, or this one is lost; the caller decides.
            }
            Arrays.fill(window, read, windowLength, (byte) 0);
        }
        return (int) (position - windowStart);
    }

    private boolean isZero(long position, int length) throws IOException {
        int offset = load(position, length);
        return Arrays.equals(window, offset, offset + length, ZEROS, 0, length);
    }

    /** Whether the files hold nothing but zeros from a position on. */
    private boolean isEmptyFrom(long position) throws IOException {
        for (long base : recording.segmentBases()) {
            long end = base + Math.min(recording.layout().segmentLength(), Files.size(recording.segment(base)));
            for (long at = Math.max(base, position); at < end; at += window.length) {
                if (!isZero(at, (int) Math.min(window.length, end - at))) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Whether a crash explains what follows the last valid frame. It leaves at most one write incomplete, and the
     * sectors that this write has not reached are still zero. A flipped bit or a shortened file looks different. In a
     * recycled file those sectors may contain anything, so only a later write proves damage.
     */
    boolean isTornAt(long position) throws IOException {
        if (isEmptyFrom(position)) {
            return true;
        }
        long base = recording.segmentBase(position);
        Path file = recording.segment(base);
        boolean isWhole = FileStatus.exists(file)
                && Files.size(file) == recording.layout().segmentLength();
        OptionalLong key = recording.recyclingKey();
        if (isWhole && key.isPresent()) {
            return !hasWriteAfter(position, key.getAsLong());
        } else if (!isWhole || !isEmptyFrom(position + MAX_WRITE_LENGTH)) {
            return false;
        }
        long frameEnd = position + (hasValidHeader(position) ? frame.frameLength() : HEADER);
        for (long at = position; at < frameEnd; at += SECTOR - at % SECTOR) {
            if (isZero(at, (int) (SECTOR - at % SECTOR))) {
                return true;
            }
        }
        return false;
    }

    /** Whether a write began after a position, which it did only once that position was synced. */
    private boolean hasWriteAfter(long position, long key) throws IOException {
        long fileEnd = recording.segmentBase(position) + recording.layout().segmentLength();
        for (long at = position + HEADER; at < fileEnd; at += HEADER) {
            if (hasValidHeader(at)
                    && (frame.writeStart(key) > position && frame.writeStart(key) <= at
                            || at - position >= MAX_WRITE_LENGTH)) {
                return true;
            }
        }
        return FileStatus.exists(recording.segment(fileEnd));
    }
}
