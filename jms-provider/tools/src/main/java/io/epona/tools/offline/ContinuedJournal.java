package io.epona.tools.offline;

import io.epona.buffer.NioBuffer;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.JournalRecordChecksum;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import io.epona.logging.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.DirectBuffer;

/**
 * A scratch directory that reads like a journal with further records. It has links to the original's files, and new
 * segments that continue at the end of its log. The original is only read, and may be damaged. Confined to one thread.
 */
public final class ContinuedJournal implements Closeable {
    private static final int SEGMENT_LENGTH = 4 * 1024 * 1024;

    private final Path directory;
    private final JournalRecordChecksum checksum;
    private final NioBuffer content = new NioBuffer();
    private SegmentHeader segment;
    private long position;

    /** The content of the last segment; null while that is the original's. */
    private byte[] bytes;

    /**
     * @param last the header of the segment in which the original's log ends
     * @param end the position at which it ends
     */
    public ContinuedJournal(Path parent, SegmentHeader last, long end) throws IOException {
        directory = Files.createTempDirectory(parent, "epona-staging");
        directory.toFile().deleteOnExit();
        checksum = new JournalRecordChecksum(last.journalId());
        segment = last;
        position = end;
    }

    /** Called first. Leaves out the segments after the end of the log, as recovery does. */
    public void link(Path original) throws IOException {
        for (String name : new FileSystemDirectory(original).list()) {
            if (name.equals(CheckpointFormat.FILE)
                    || SegmentHeader.isFileName(name) && SegmentHeader.basePosition(name) <= segment.basePosition()) {
                DamagedJournalAssembler.link(newFile(name), original.resolve(name));
            }
        }
    }

    private Path newFile(String name) {
        Path file = directory.resolve(name);
        file.toFile().deleteOnExit();
        return file;
    }

    /** @throws UncheckedIOException if a full segment cannot be written */
    public void append(int type, int version, DirectBuffer body, boolean endsGroup, long timeMs) {
        int length = JournalRecordFormat.recordLength(body.capacity());
        if (bytes == null || position + length > segment.nextBasePosition()) {
            flush();
            startSegment(body.capacity(), timeMs);
        }
        int offset = (int) (position - segment.basePosition());
        JournalRecordFormat.start(content, offset, type, version, body.capacity());
        JournalRecordFormat.putTimestampMs(content, offset, timeMs);
        body.getBytes(0, bytes, offset + JournalRecordFormat.HEADER_LENGTH, body.capacity());
        if (endsGroup) {
            JournalRecordFormat.putEndsGroup(content, offset);
        }
        int crc = checksum.compute(ByteBuffer.wrap(bytes), offset, length, position);
        content.putInt(offset + JournalRecordFormat.CRC_OFFSET, crc);
        position += length;
    }

    private void startSegment(int bodyLength, long timeMs) {
        int needed = SegmentHeader.LENGTH + JournalRecordFormat.recordLength(bodyLength);
        bytes = new byte[(needed / SEGMENT_LENGTH + 1) * SEGMENT_LENGTH];
        segment = new SegmentHeader(
                segment.journalId(),
                segment.nextBasePosition(),
                position,
                position,
                timeMs,
                bytes.length,
                SegmentHeader.NO_FORMER,
                bodyLength > JournalRecordFormat.MAX_REGULAR_BODY_LENGTH);
        segment.encode().get(bytes, 0, SegmentHeader.LENGTH);
        content.wrap(bytes);
        position = segment.firstRecordPosition();
    }

    /** Writes the last segment; throws as {@link #append}. Called after the last record. */
    public void flush() {
        if (bytes != null) {
            Path file = newFile(segment.fileName());
            try {
                Files.write(file, bytes);
            } catch (IOException e) {
                throw new UncheckedIOException(FileErrors.of("write", file, e));
            }
        }
    }

    public Path directory() {
        return directory;
    }

    @Override
    public void close() throws IOException {
        DamageTolerantJournal.delete(directory);
    }
}
