package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Lists the segments of a journal and verifies that their headers form one log. */
final class JournalSegmentListing {
    /** A header that is being overwritten may be read half old and half new. */
    private static final int READ_ATTEMPTS = 3;

    private final StorageDirectory directory;
    private String headlessFile;
    private SegmentHeader next;

    JournalSegmentListing(StorageDirectory directory) {
        this.directory = directory;
    }

    /** The newest file if a crash left it without a header, otherwise null. */
    String headlessFile() {
        return headlessFile;
    }

    /** The header of the newest file if it is prepared but not started, otherwise null. */
    SegmentHeader next() {
        return next;
    }

    /**
     * Reads the whole {@linkplain #next prepared file}, if there is one. A power loss can revert its header and leave
     * records, but only as long as no fsync has covered any of them.
     *
     * @return whether it has records, none of which was confirmed
     * @throws JournalCorruptException if the records show that the file was synced, so that it has lost its header
     */
    boolean checkNext() throws IOException, JournalCorruptException {
        if (next == null) {
            return false;
        }
        SegmentContent content;
        try (DiskFile file = directory.openToRead(next.fileName())) {
            content = SegmentContent.of(file, next.journalId(), next.basePosition());
        }
        // The owner of an open journal may have started the segment since its header was read.
        if (content == SegmentContent.SYNCED_RECORDS
                && !SegmentHeader.decode(readHeader(next.fileName())).hasBegun()) {
            throw corrupt("segment has synced records, but its header says that it had not begun", next.fileName());
        }
        return content != SegmentContent.NO_RECORDS;
    }

    /** Reads all headers, oldest first, possibly none. Omits a newest file that is not a segment. */
    List<SegmentHeader> load() throws IOException, JournalOpenException {
        List<String> names = directory.list().stream()
                .filter(SegmentHeader::isFileName)
                .sorted()
                .toList();
        List<SegmentHeader> segments = new ArrayList<>();
        for (String name : names) {
            byte[] bytes = readHeader(name);
            SegmentHeader previous = segments.isEmpty() ? null : segments.getLast();
            if (next != null) {
                throw corrupt("segment that had not begun is followed by another: next=" + name, next.fileName());
            }
            if (SegmentHeader.isIntact(bytes)) {
                add(check(name, bytes, previous), segments);
            } else if (name.equals(names.getLast()) && !holdsRecords(name, previous)) {
                headlessFile = name;
            } else {
                throw corrupt("segment header is damaged", name);
            }
        }
        return segments;
    }

    private void add(SegmentHeader header, List<SegmentHeader> segments) throws JournalCorruptException {
        if (header.hasBegun()) {
            segments.add(header);
        } else if (segments.isEmpty()) {
            throw corrupt("segment before the one that had not begun is missing", header.fileName());
        } else {
            next = header;
        }
    }

    private byte[] readHeader(String name) throws IOException {
        byte[] bytes = new byte[SegmentHeader.MAX_LENGTH];
        try (DiskFile file = directory.openToRead(name)) {
            for (int attempt = 0; attempt < READ_ATTEMPTS && !SegmentHeader.isIntact(bytes); attempt++) {
                file.read(0, ByteBuffer.wrap(bytes));
            }
        }
        return bytes;
    }

    private static SegmentHeader check(String name, byte[] bytes, SegmentHeader previous) throws JournalOpenException {
        int version = SegmentHeader.formatVersion(bytes);
        if (!SegmentHeader.isKnownVersion(bytes)) {
            throw new JournalOpenException("journal has an unknown format version: file=" + name + " version=" + version
                    + " known=" + SegmentHeader.VERSION + "-" + SegmentHeader.OVERSIZED_VERSION);
        }
        SegmentHeader header = SegmentHeader.decode(bytes);
        if (!header.fileName().equals(name)) {
            throw corrupt("segment file has the wrong name: expected=" + header.fileName(), name);
        }
        if (header.segmentLength() < SegmentHeader.LENGTH
                || header.basePosition() < 0
                || header.basePosition() > Long.MAX_VALUE - header.segmentLength()) {
            throw corrupt("segment has an impossible length: segmentLength=" + header.segmentLength(), name);
        }
        if (previous != null) {
            checkFollows(header, previous);
        }
        return header;
    }

    private static void checkFollows(SegmentHeader header, SegmentHeader previous) throws JournalCorruptException {
        if (header.journalId() != previous.journalId()) {
            throw corrupt("segment belongs to another journal", header.fileName());
        }
        if (header.basePosition() != previous.nextBasePosition()) {
            throw corrupt(
                    "segment is missing: expected=" + SegmentHeader.fileName(previous.nextBasePosition()),
                    header.fileName());
        }
        if (header.hasBegun()
                && (header.previousEnd() < previous.firstRecordPosition()
                        || header.previousEnd() > previous.nextBasePosition())) {
            throw corrupt(
                    "segment does not continue the one before: previousEnd=" + header.previousEnd(), header.fileName());
        }
    }

    /**
     * Whether a file without a header was once a segment. A header is synced before its file is named, so a crash alone
     * never leaves records after a missing header.
     */
    private boolean holdsRecords(String name, SegmentHeader previous) throws IOException {
        long base = SegmentHeader.basePosition(name);
        try (DiskFile file = directory.openToRead(name)) {
            if (previous != null) {
                return SegmentContent.of(file, previous.journalId(), base) != SegmentContent.NO_RECORDS;
            }
            // Without an earlier segment the journal's id is unknown, and no record can be checked.
            JournalRecordScanner scanner = new JournalRecordScanner(0);
            scanner.open(file, base);
            long start = base + SegmentHeader.LENGTH;
            return scanner.search(start, base + file.length()).contentEnd() > start;
        }
    }

    private static JournalCorruptException corrupt(String reason, String name) {
        return new JournalCorruptException(reason, name, 0, SegmentHeader.basePosition(name));
    }
}
