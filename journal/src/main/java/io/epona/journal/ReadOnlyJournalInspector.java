package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads a journal without locking or modifying it, so it works on an open journal or a copy of its files. It sees the
 * segments that existed when it was opened; if old ones are dropped meanwhile, it continues with the oldest remaining
 * one. Where recovery would reject a damaged log, this reports the damage and continues after it.
 *
 * <p>Not thread-safe. Its methods block while files are read.
 */
public final class ReadOnlyJournalInspector {
    private static final int LIST_ATTEMPTS = 10;

    private final StorageDirectory storageDirectory;
    private final JournalRecordView view = new JournalRecordView();
    private List<SegmentHeader> segments;
    private String headlessFile;
    /** The end of the last record passed to the visitor. */
    private long nextPosition;

    private ReadOnlyJournalInspector(StorageDirectory storageDirectory) {
        this.storageDirectory = storageDirectory;
    }

    /**
     * Reads the headers of the segments, and the file that is prepared as the next one.
     *
     * @throws JournalCorruptException if a header is damaged or lost, or a segment is missing
     * @throws JournalOpenException if there is no journal, or one of an unknown version
     */
    public static ReadOnlyJournalInspector open(Path directory) throws IOException, JournalOpenException {
        return open(new FileSystemDirectory(directory));
    }

    /** Like {@link #open(Path)}, for files that are not a plain directory of segments. */
    public static ReadOnlyJournalInspector open(StorageDirectory storageDirectory)
            throws IOException, JournalOpenException {
        ReadOnlyJournalInspector inspection = new ReadOnlyJournalInspector(storageDirectory);
        inspection.list(true);
        return inspection;
    }

    /** Reads only the headers of the segments, oldest first. It may overlook that the newest header is lost. */
    public static List<SegmentHeader> readHeaders(Path directory) throws IOException, JournalOpenException {
        ReadOnlyJournalInspector inspection = new ReadOnlyJournalInspector(new FileSystemDirectory(directory));
        inspection.list(false);
        return inspection.headers();
    }

    private void list(boolean checksNext) throws IOException, JournalOpenException {
        for (int attempt = 1; ; attempt++) {
            List<String> before = names();
            try {
                JournalSegmentListing listing = new JournalSegmentListing(storageDirectory);
                segments = listing.load();
                headlessFile = listing.headlessFile();
                if (checksNext) {
                    listing.checkNext();
                }
                break;
            } catch (IOException | JournalOpenException e) {
                // The owner may have dropped a segment between listing the directory and opening the file.
                if (attempt == LIST_ATTEMPTS || before.equals(names())) {
                    throw e;
                }
            }
        }
        if (segments.isEmpty()) {
            throw new JournalOpenException("no journal here: directory=" + storageDirectory);
        }
    }

    private List<String> names() throws IOException {
        return storageDirectory.list().stream()
                .filter(SegmentHeader::isFileName)
                .sorted()
                .toList();
    }

    /** Verifies and describes the checkpoint, if there is one. */
    public Optional<JournalCheckpoint> checkpoint() throws IOException {
        try (CheckpointFile file = CheckpointFile.open(storageDirectory)) {
            return file == null ? Optional.empty() : Optional.of(describe(file));
        }
    }

    private JournalCheckpoint describe(CheckpointFile file) {
        CheckpointFormat.Header header = file.header();
        if (header == null) {
            return new JournalCheckpoint(file.length(), -1, -1, 0, false, file.defect());
        }
        String defect = file.defect();
        if (defect == null && header.journalId() != segments.getFirst().journalId()) {
            defect = "belongs to another journal";
        }
        return new JournalCheckpoint(
                file.length(),
                header.startPosition(),
                header.endPosition(),
                header.createdMs(),
                header.startPosition() < segments.getFirst().firstRecordPosition(),
                defect == null ? "" : defect);
    }

    /** Oldest first, at least one. */
    public List<JournalSegment> segments() {
        return segments.stream().map(JournalSegment::of).toList();
    }

    /** The headers of the {@link #segments}. */
    public List<SegmentHeader> headers() {
        return List.copyOf(segments);
    }

    /** The newest file if it never became a segment; recovery would set it aside. */
    public Optional<String> headlessFile() {
        return Optional.ofNullable(headlessFile);
    }

    /** The segment that a position of this journal lies in. */
    public JournalSegment segmentOf(long position) {
        return segments().get(indexOf(position));
    }

    private int indexOf(long position) {
        int index = segments.size() - 1;
        while (index > 0 && position < segments.get(index).basePosition()) {
            index--;
        }
        return index;
    }

    /**
     * Reads and verifies all records.
     *
     * @return the end of the log
     */
    public JournalEndState read(JournalVisitor visitor) throws IOException {
        return readFrom(0, visitor);
    }

    /** Like {@link #read}, from the segment with this index in {@link #segments} on. */
    public JournalEndState readFrom(int segment, JournalVisitor visitor) throws IOException {
        nextPosition = segments.get(segment).firstRecordPosition();
        JournalRecoveryScan scan = scan(visitor);
        long start = nextPosition;
        while (true) {
            try {
                scan.run(indexOf(start), start);
                return end(scan);
            } catch (JournalCorruptException e) {
                try {
                    start = passDamage(e, scan, visitor);
                } catch (IOException missing) {
                    start = listAgain(missing);
                    scan = scan(visitor);
                }
            } catch (IOException missing) {
                start = listAgain(missing);
                scan = scan(visitor);
            }
        }
    }

    /**
     * Replays the journal as {@link SegmentJournal#open} does, but changes nothing.
     *
     * @return the end position of the log
     * @throws JournalCorruptException if opening the journal would throw it
     */
    public long recover(JournalRecoveryHandler handler) throws IOException, JournalCorruptException {
        return new CheckpointRecovery(storageDirectory, segments, handler)
                .read()
                .endPosition();
    }

    private JournalRecoveryScan scan(JournalVisitor visitor) {
        return new JournalRecoveryScan(
                storageDirectory, segments, record -> onRecord(record, visitor), batch -> onBatch(batch, visitor));
    }

    /** @return the position at which to resume after segments were dropped during the read */
    private long listAgain(IOException cause) throws IOException {
        long oldest = segments.getFirst().basePosition();
        try {
            list(false);
        } catch (JournalOpenException e) {
            cause.addSuppressed(e);
            throw cause;
        }
        if (segments.getFirst().basePosition() == oldest) {
            throw cause;
        }
        return Math.max(nextPosition, segments.getFirst().firstRecordPosition());
    }

    private void onRecord(JournalRecordView record, JournalVisitor visitor) {
        nextPosition = record.position() + record.recordLength();
        visitor.onRecord(record);
    }

    private void onBatch(JournalRecordView batch, JournalVisitor visitor) {
        nextPosition = batch.position() + batch.recordLength();
        long syncedPosition = batch.buffer().getLong(batch.offset(), ByteOrder.LITTLE_ENDIAN);
        visitor.onBatch(batch, syncedPosition);
    }

    private JournalEndState end(JournalRecoveryScan scan) {
        long tornLength = scan.tornEnd() - scan.endPosition();
        int unusedSegments = segments.size() - 1 - scan.endSegment();
        return new JournalEndState(
                segments.get(scan.endSegment()).fileName(),
                scan.endPosition(),
                scan.endsWithCloseMarker() && tornLength == 0 && unusedSegments == 0,
                tornLength,
                unusedSegments);
    }

    /** @return the position at which to resume reading */
    private long passDamage(JournalCorruptException e, JournalRecoveryScan scan, JournalVisitor visitor)
            throws IOException {
        int index = indexOf(e.position());
        SegmentHeader segment = segments.get(index);
        long limit = scan.recordLimit(index);
        long groupPosition = scan.incompleteGroup(e.position());
        JournalRecordScanner scanner = new JournalRecordScanner(segment.journalId());
        try (DiskFile file = storageDirectory.openToRead(segment.fileName())) {
            scanner.open(file, segment.basePosition());
            boolean isValid = scanner.find(e.position(), limit) != 0;
            if (isValid && scanner.type() >= JournalRecordFormat.TYPE_BATCH) {
                // An open journal was still writing this record during the scan, and has completed it since.
                return groupPosition;
            }
            String reason = isValid ? "record has an unknown type" : scanner.reason();
            int suspectLength = scanner.suspectLength();
            long next = findNext(scanner, e.position(), limit);
            visitor.onDamage(new JournalDamagedRange(reason, e.file(), e.offset(), e.position(), next));
            reportGroup(groupPosition, e.position(), scan, visitor);
            if (suspectLength != 0 && next == e.position() + suspectLength) {
                scanner.find(e.position(), limit);
                scanner.point(view);
                visitor.onLost(view, false);
            }
            return next;
        }
    }

    /** @return the position of the segment's next valid record, or the limit if there is none */
    private static long findNext(JournalRecordScanner scanner, long damaged, long limit) throws IOException {
        // If only the body is damaged, the record's length still leads to the next record.
        long neighbour = damaged + scanner.suspectLength();
        if (neighbour > damaged && (neighbour == limit || scanner.find(neighbour, limit) != 0)) {
            return neighbour;
        }
        for (long at = damaged + Long.BYTES; at < limit; at += Long.BYTES) {
            if (scanner.find(at, limit) != 0) {
                return at;
            }
        }
        return limit;
    }

    /** Reports the valid records before the damage whose group is now incomplete. */
    private void reportGroup(long from, long to, JournalRecoveryScan scan, JournalVisitor visitor) throws IOException {
        long position = from;
        for (int index = indexOf(from); index <= indexOf(to); index++) {
            SegmentHeader segment = segments.get(index);
            JournalRecordScanner scanner = new JournalRecordScanner(segment.journalId());
            try (DiskFile file = storageDirectory.openToRead(segment.fileName())) {
                scanner.open(file, segment.basePosition());
                position = Math.max(position, segment.firstRecordPosition());
                long limit = Math.min(to, scan.recordLimit(index));
                while (position < limit && scanner.find(position, limit) != 0) {
                    scanner.point(view);
                    visitor.onLost(view, true);
                    position += view.recordLength();
                }
            }
        }
    }
}
