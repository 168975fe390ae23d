package io.epona.cluster.files;

import io.epona.files.FileStatus;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.SegmentHeader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * A file of the journal from which a new cluster starts.
 *
 * @param recordEnd where the records of a finished segment end; -1 for the newest segment and the checkpoint
 * @param version identifies the content of a finished segment. It changes if recovery has truncated the segment, and
 *     the broker has finished it again
 */
public record BootstrapFile(String name, long recordEnd, long version) {
    private static final long UNFINISHED = -1;

    /** The segments of a journal, which may be open, oldest first, and then its checkpoint. */
    public static List<BootstrapFile> list(Path journal) throws IOException {
        List<SegmentHeader> segments;
        try {
            segments = ReadOnlyJournalInspector.readHeaders(journal);
        } catch (JournalOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
        List<BootstrapFile> files = new ArrayList<>();
        for (int index = 1; index < segments.size(); index++) {
            String name = segments.get(index - 1).fileName();
            SegmentHeader next = segments.get(index);
            ByteBuffer identity = ByteBuffer.allocate(SegmentHeader.LENGTH + Long.BYTES)
                    .put(next.encode())
                    .putLong(lastModifiedMs(journal.resolve(name)));
            files.add(new BootstrapFile(
                    name,
                    next.previousEnd(),
                    UUID.nameUUIDFromBytes(identity.array()).getLeastSignificantBits()));
        }
        files.add(new BootstrapFile(segments.getLast().fileName(), UNFINISHED, 0));
        if (FileStatus.exists(journal.resolve(CheckpointFormat.FILE))) {
            files.add(new BootstrapFile(CheckpointFormat.FILE, UNFINISHED, 0));
        }
        return files;
    }

    /** Returns 0 for a segment that a running broker has dropped since it was listed. */
    private static long lastModifiedMs(Path segment) throws IOException {
        try {
            return Files.getLastModifiedTime(segment).toMillis();
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /** Whether this is a segment to which a running broker no longer writes. */
    public boolean isFinished() {
        return recordEnd != UNFINISHED;
    }

    public boolean isSegment() {
        return SegmentHeader.isFileName(name);
    }

    /** The journal position of the first record in this file, which must be a segment. */
    public long firstRecordPosition() {
        return SegmentHeader.basePosition(name) + SegmentHeader.LENGTH;
    }

    public void write(DataOutput out) throws IOException {
        out.writeUTF(name);
        out.writeLong(recordEnd);
        out.writeLong(version);
    }

    /** Accepts only the names of a journal's files. */
    public static BootstrapFile read(DataInput in) throws IOException {
        String name = in.readUTF();
        if (!SegmentHeader.isFileName(name) && !name.equals(CheckpointFormat.FILE)) {
            throw new ProtocolException("it names a file that no journal has");
        }
        return new BootstrapFile(name, in.readLong(), in.readLong());
    }
}
