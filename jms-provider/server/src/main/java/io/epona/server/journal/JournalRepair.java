package io.epona.server.journal;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.files.FileStatus;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.offline.DamageTolerantJournal;
import io.epona.tools.offline.JournalRepairCopier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Repairs a journal in two passes: the first finds the damage, and the second copies the intact records. Single use.
 */
final class JournalRepair implements AutoCloseable {

    private static final String UNFINISHED = DataDirectoryLayout.UNFINISHED;

    private final Path source;
    private final Path segments;
    private final Path target;
    private final PrintWriter err;
    private final DurableFileOperations operations = new DurableFileOperations();
    private final List<String> notes = new ArrayList<>();
    private List<JournalDamagedRange> segmentDamages;
    private Set<String> missing;
    private JournalVerification verification;
    private String tornTail;
    private long copiedCount;
    private long liveCount;

    /**
     * @param source the directory as the user gave it
     * @param segments the directory that contains the segment files
     */
    JournalRepair(Path source, Path segments, Path target, PrintWriter err) {
        this.source = source;
        this.segments = segments;
        this.target = target;
        this.err = err;
    }

    void run() throws CommandFailedException, IOException, JournalOpenException {
        checkTarget();
        try (OfflineJournal journal = OfflineJournal.open(segments, err)) {
            repair(journal.segments());
            journal.problem().ifPresent(notes::add);
        }
    }

    private void repair(Path log) throws CommandFailedException, IOException, JournalOpenException {
        checkSpace(log);
        operations.create(target);
        boolean isDone = false;
        try {
            read(log);
            check();
            operations.rename(target.resolve(UNFINISHED), target.resolve("journal"));
            isDone = true;
        } finally {
            if (!isDone) {
                deleteUnfinished();
            }
        }
    }

    /** A partial copy could be mistaken for a complete one. */
    private void deleteUnfinished() throws IOException {
        Path unfinished = target.resolve(UNFINISHED);
        if (FileStatus.isDirectory(unfinished)) {
            try (Stream<Path> files = Files.list(unfinished)) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            Files.delete(unfinished);
        }
    }

    private void read(Path log) throws IOException, JournalOpenException {
        try (DamageTolerantJournal journal = DamageTolerantJournal.open(log, target)) {
            segmentDamages = journal.damages();
            missing = journal.missing();
            ReadOnlyJournalInspector inspection = journal.inspection();
            JournalScanProgress reading = new JournalScanProgress(err, inspection);
            IntactJournalGroupReader groups = new IntactJournalGroupReader(inspection);
            verification = groups.read(() -> new JournalVerification(reading));
            liveCount = verification.content().liveCount();
            noteTail(groups.end(), journal);
            noteShortFiles(journal);
            if (!isDamaged()) {
                // Segments missing at either end leave no damaged region, so only the audit detects them.
                verification.audit(log).problems().forEach(problem -> notes.add("in the original: " + problem));
            }
            copy(groups, new JournalScanProgress(err, inspection, "copied"));
        }
    }

    private void checkTarget() throws CommandFailedException, IOException {
        Path absolute = target.toAbsolutePath().normalize();
        Path existing = FileStatus.nearestExisting(absolute);
        Path real = existing.toRealPath().resolve(existing.relativize(absolute));
        if (real.startsWith(source.toRealPath()) || real.startsWith(segments.toRealPath())) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "target directory must not be inside the original: copy=" + target + " original=" + source,
                    null);
        }
        if (FileStatus.exists(target) && !isEmpty(target)) {
            throw new CommandFailedException(CliExitCode.FAILED, "target directory is not empty: copy=" + target, null);
        }
    }

    private static boolean isEmpty(Path directory) throws IOException {
        if (!FileStatus.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.findAny().isEmpty();
        }
    }

    private void checkSpace(Path log) throws CommandFailedException, IOException {
        long needed = JournalRepairCopier.SPARE_LENGTH;
        try (Stream<Path> files = Files.list(log)) {
            for (Path file :
                    files.filter(file -> file.toString().endsWith(".epj")).toList()) {
                needed += Files.size(file);
            }
        }
        long usable = Files.getFileStore(FileStatus.nearestExisting(target)).getUsableSpace();
        if (usable < needed) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "not enough disk space for the copy: copy=" + target + " neededBytes=" + needed + " usableBytes="
                            + usable,
                    null);
        }
    }

    private void noteTail(JournalEndState end, DamageTolerantJournal journal) {
        tornTail = JournalEndRow.of(end, journal.inspection()).tornTail().orElse(null);
    }

    /** The broker preallocates segments at full size, so something else has truncated a shorter file. */
    private void noteShortFiles(DamageTolerantJournal journal) throws IOException {
        for (JournalSegment segment : journal.inspection().segments()) {
            long length = Files.size(journal.directory().resolve(segment.file()));
            if (length < segment.length() && !missing.contains(segment.file())) {
                notes.add("segment file is truncated, and its last records are lost: file=" + segment.file()
                        + " length=" + length + " segmentLength=" + segment.length());
            }
        }
    }

    private void copy(IntactJournalGroupReader groups, JournalScanProgress copying)
            throws IOException, JournalOpenException {
        try (JournalRepairCopier copy = new JournalRepairCopier(target.resolve(UNFINISHED), copying::at)) {
            copy.restoreNames(verification.content());
            AtomicBoolean isBegun = new AtomicBoolean();
            groups.read(() -> {
                if (isBegun.getAndSet(true)) {
                    throw new UncheckedIOException(
                            "journal was modified during the copy", new IOException("directory=" + source));
                }
                return copy;
            });
            groups.site().warning().ifPresent(err::println);
            copy.noteDrops(groups.site());
            if (isDamaged()) {
                copy.noteLoss(groups.site());
            }
            notes.addAll(copy.notes());
            copiedCount = copy.recordCount();
        }
    }

    /** Verifies the finished copy, which must be free of damage. */
    private void check() throws CommandFailedException, IOException, JournalOpenException {
        ReadOnlyJournalInspector inspection = ReadOnlyJournalInspector.open(target.resolve(UNFINISHED));
        RecordCounter copied = new RecordCounter(new JournalScanProgress(err, inspection));
        JournalEndState end = inspection.read(copied);
        if (copied.damageCount > 0 || copied.recordCount != copiedCount || !end.isClosed()) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "verification of the copy failed: copy=" + target + " written=" + copiedCount + " read="
                            + copied.recordCount + " damagedPlaces="
                            + copied.damageCount,
                    null);
        }
    }

    /** Whether the copy may lack data that the original had. */
    boolean isDamaged() {
        return !segmentDamages.isEmpty() || !verification.findings().isEmpty() || !notes.isEmpty();
    }

    List<JournalDamagedRange> segmentDamages() {
        return segmentDamages;
    }

    Set<String> missing() {
        return missing;
    }

    JournalVerification verification() {
        return verification;
    }

    List<String> notes() {
        return notes;
    }

    /** Returns the description of the torn tail, or null if there was none. */
    String tornTail() {
        return tornTail;
    }

    long copiedCount() {
        return copiedCount;
    }

    long liveCount() {
        return liveCount;
    }

    @Override
    public void close() {
        if (verification != null) {
            verification.close();
        }
    }

    private static final class RecordCounter implements JournalVisitor {
        private final JournalScanProgress progress;
        private long recordCount;
        private int damageCount;

        RecordCounter(JournalScanProgress progress) {
            this.progress = progress;
        }

        @Override
        public void onRecord(JournalRecordView view) {
            recordCount++;
            progress.at(view.position());
        }

        @Override
        public void onDamage(JournalDamagedRange damage) {
            damageCount++;
        }
    }
}
