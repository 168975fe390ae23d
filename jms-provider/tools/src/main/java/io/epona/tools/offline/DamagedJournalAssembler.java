package io.epona.tools.offline;

import io.epona.journal.JournalDamagedRange;
import io.epona.journal.SegmentContent;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.segment.SegmentHeader;
import io.epona.logging.FileErrors;
import io.epona.tools.inspect.RawJournalSegmentReader;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds an inspectable log from segments that do not form a valid one. The staging directory gets links to intact
 * segments, copies with a rebuilt header for damaged headers, and empty segments for missing ones. The original is only
 * read. Used once, by one thread.
 */
public final class DamagedJournalAssembler {
    private static final long MAX_SEGMENT_LENGTH = 1L << 30;
    private static final long MAX_GAP_LENGTH = 1L << 40;

    private final Path source;
    private final Path staging;
    private final List<JournalDamagedRange> damages = new ArrayList<>();
    private final Set<String> missing = new HashSet<>();
    private final TreeMap<Long, Path> files = new TreeMap<>();
    private long journalId;
    private long previousBase;
    private long previousLength;
    private long previousFirstRecord;
    private boolean isPreviousMissing;

    /** @param staging an empty directory */
    public DamagedJournalAssembler(Path source, Path staging) {
        this.source = source;
        this.staging = staging;
    }

    /** The damage to the segment files: rebuilt headers, and missing or omitted files. */
    public List<JournalDamagedRange> damages() {
        return damages;
    }

    /**
     * The file names of missing segments. Damage that an inspection reports in them only means that they are missing.
     */
    public Set<String> missing() {
        return missing;
    }

    /**
     * Fills the staging directory.
     *
     * @throws IOException also if the journal id cannot be determined
     */
    public void prepare() throws IOException {
        try (Stream<Path> list = Files.list(source)) {
            for (Path file : list.sorted().toList()) {
                String name = file.getFileName().toString();
                if (SegmentHeader.isFileName(name)) {
                    files.put(SegmentHeader.basePosition(name), file);
                }
            }
        }
        journalId = findJournalId();
        rename();
        leaveOutNext();
        for (Map.Entry<Long, Path> file : files.entrySet()) {
            try (RawJournalSegmentReader segment = RawJournalSegmentReader.open(file.getValue(), file.getKey())) {
                stage(file.getKey(), file.getValue(), segment);
            }
        }
    }

    private long findJournalId() throws IOException {
        Map<Long, Long> votes = new TreeMap<>();
        for (Map.Entry<Long, Path> file : files.entrySet()) {
            try (RawJournalSegmentReader segment = RawJournalSegmentReader.open(file.getValue(), file.getKey())) {
                long id = segment.header().journalId();
                // A damaged header may still have the right id: with a wrong one no record would be valid.
                if (segment.isHeaderIntact() || holdsRecords(segment, id)) {
                    votes.merge(id, 1L, Long::sum);
                }
            }
        }
        return votes.isEmpty()
                ? solveJournalId()
                : Collections.max(votes.entrySet(), Map.Entry.comparingByValue())
                        .getKey();
    }

    private long solveJournalId() throws IOException {
        for (Map.Entry<Long, Path> file : files.entrySet()) {
            try (RawJournalSegmentReader segment = RawJournalSegmentReader.open(file.getValue(), file.getKey())) {
                Long id = segment.solveJournalId();
                if (id != null) {
                    return id;
                }
            }
        }
        throw new IOException("cannot determine the journal id, which is needed to verify records: directory=" + source
                + " segments=" + files.size());
    }

    private static boolean holdsRecords(RawJournalSegmentReader segment, long id) throws IOException {
        return segment.recordsEnd(id) > segment.firstRecordPosition();
    }

    /** Assigns each misnamed file to the position in its header, unless another file has that position. */
    private void rename() throws IOException {
        TreeMap<Long, Path> misnamed = new TreeMap<>();
        for (Map.Entry<Long, Path> file : Map.copyOf(files).entrySet()) {
            try (RawJournalSegmentReader segment = RawJournalSegmentReader.open(file.getValue(), file.getKey())) {
                if (segment.isHeaderIntact() && segment.header().journalId() != journalId) {
                    files.remove(file.getKey());
                    report("segment belongs to another journal, left out", file.getKey(), file.getKey());
                } else if (segment.isHeaderIntact() && segment.header().basePosition() != file.getKey()) {
                    files.remove(file.getKey());
                    misnamed.put(segment.header().basePosition(), file.getValue());
                    String name = SegmentHeader.fileName(segment.header().basePosition());
                    report("segment file has the wrong name: expected=" + name, file.getKey(), file.getKey());
                }
            }
        }
        misnamed.forEach(files::putIfAbsent);
    }

    /** Omits the newest file if it is only preallocated: it is not part of the log, and nothing in it was confirmed. */
    private void leaveOutNext() throws IOException {
        if (files.isEmpty()) {
            return;
        }
        long base = files.lastKey();
        try (RawJournalSegmentReader segment = RawJournalSegmentReader.open(files.get(base), base)) {
            if (segment.isHeaderIntact() && !segment.header().hasBegun() && !wasSynced(files.get(base), base)) {
                files.remove(base);
            }
        }
    }

    private boolean wasSynced(Path file, long base) throws IOException {
        try (DiskFile segment =
                new FileSystemDirectory(source).openToRead(file.getFileName().toString())) {
            return SegmentContent.of(segment, journalId, base) == SegmentContent.SYNCED_RECORDS;
        }
    }

    private void report(String reason, long base, long end) {
        damages.add(new JournalDamagedRange(reason, SegmentHeader.fileName(base), 0, base, end));
    }

    private void stage(long base, Path file, RawJournalSegmentReader segment) throws IOException {
        boolean isFirst = previousLength == 0;
        Long next = files.higherKey(base);
        if (!segment.isHeaderIntact() && !holdsRecords(segment, journalId)) {
            report("file has neither a header nor records, left out", base, base);
            return;
        }
        if (!isFirst && base > previousBase + previousLength) {
            fillGap(previousBase + previousLength, base);
        }
        boolean isHeaderValid = segment.isHeaderIntact() && segment.header().hasBegun();
        int length = isHeaderValid ? segment.header().segmentLength() : guessLength(segment, base, next);
        boolean isOverlong = next != null && base + length > next;
        if (isOverlong) {
            length = (int) (next - base);
        }
        long previousEnd = isFirst ? segment.header().previousEnd() : previousEnd(segment, base);
        boolean isContinued = isFirst || previousEnd == segment.header().previousEnd();
        Path staged = newStagedFile(base);
        if (isHeaderValid && !isOverlong && isContinued) {
            link(staged, file);
        } else {
            String was = isHeaderValid ? "is inconsistent with the other segments" : "is damaged";
            report("segment header " + was + ", rebuilt: length=" + length, base, base + SegmentHeader.LENGTH);
            Files.copy(file, staged);
            overwriteHeader(staged, rebuild(segment.header(), base, length, isFirst ? base : previousEnd));
        }
        previousBase = base;
        previousLength = length;
        previousFirstRecord = segment.firstRecordPosition();
        isPreviousMissing = false;
    }

    /** The file is also deleted if a signal ends the tool. */
    private Path newStagedFile(long base) {
        Path staged = staging.resolve(SegmentHeader.fileName(base));
        staged.toFile().deleteOnExit();
        return staged;
    }

    /** Builds a valid header from a damaged one. It declares only the data before this segment as synced. */
    private SegmentHeader rebuild(SegmentHeader found, long base, int length, long previousEnd) {
        return new SegmentHeader(
                journalId,
                base,
                previousEnd,
                base,
                found.createdMs(),
                length,
                found.formerBase(),
                found.mayHaveOversized());
    }

    private static int guessLength(RawJournalSegmentReader segment, long base, Long next) {
        long fileLength = (segment.length() + RawJournalSegmentReader.LENGTH_UNIT - 1)
                / RawJournalSegmentReader.LENGTH_UNIT
                * RawJournalSegmentReader.LENGTH_UNIT;
        long said = segment.header().segmentLength();
        boolean isPlausible =
                said >= fileLength && said <= MAX_SEGMENT_LENGTH && said % RawJournalSegmentReader.LENGTH_UNIT == 0;
        long length = isPlausible && (next == null || base + said <= next) ? said : fileLength;
        boolean isShort = next != null && base + length < next && next - base <= 2 * length;
        return (int) (isShort ? next - base : length);
    }

    /** The end of the previous segment's records: from the header if that is trustworthy, otherwise by scanning. */
    private long previousEnd(RawJournalSegmentReader segment, long base) throws IOException {
        long said = segment.header().previousEnd();
        boolean isPossible = said >= previousFirstRecord && said <= base;
        if (isPossible && segment.isHeaderIntact()) {
            return said;
        }
        long end = previousRecordsEnd(base);
        return isPossible && said > end ? said : end;
    }

    private long previousRecordsEnd(long base) throws IOException {
        if (isPreviousMissing) {
            return base;
        }
        try (RawJournalSegmentReader previous =
                RawJournalSegmentReader.open(staging.resolve(SegmentHeader.fileName(previousBase)), previousBase)) {
            return previous.recordsEnd(journalId);
        }
    }

    private void fillGap(long from, long to) throws IOException {
        if (to - from > MAX_GAP_LENGTH || (to - from) % RawJournalSegmentReader.LENGTH_UNIT != 0) {
            throw new IOException("gap between segments is implausible: directory=" + source + " from="
                    + SegmentHeader.fileName(from) + " to=" + SegmentHeader.fileName(to));
        }
        long base = from;
        while (base < to) {
            int length = (int) Math.min(to - base, MAX_SEGMENT_LENGTH);
            long end = previousRecordsEnd(base);
            Path staged = newStagedFile(base);
            SegmentHeader header =
                    new SegmentHeader(journalId, base, end, base, 0, length, SegmentHeader.NO_FORMER, false);
            FileErrors.naming(
                    "write", staged, () -> Files.write(staged, header.encode().array()));
            missing.add(SegmentHeader.fileName(base));
            previousBase = base;
            previousLength = length;
            previousFirstRecord = base + SegmentHeader.LENGTH;
            isPreviousMissing = true;
            base += length;
        }
    }

    private static void overwriteHeader(Path file, SegmentHeader header) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            channel.write(header.encode(), 0);
        }
    }

    static void link(Path staged, Path file) throws IOException {
        try {
            Files.createSymbolicLink(staged, file.toRealPath());
        } catch (FileSystemException | UnsupportedOperationException _) {
            // Windows requires a privilege for symbolic links, and some file systems have none.
            Files.copy(file, staged);
        }
    }
}
