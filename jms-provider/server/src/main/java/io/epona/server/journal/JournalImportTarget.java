package io.epona.server.journal;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.files.FileStatus;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalLockedException;
import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.tools.offline.ImportCursorStore;
import io.epona.tools.offline.OfflineMessageImporter;
import io.epona.tools.transfer.ExportedBrokerState;
import io.epona.tools.transfer.ImportCursor;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Imports directly into the journal of a stopped broker. */
final class JournalImportTarget implements MessageImportTarget {
    private final OfflineMessageImporter importer;
    private final MessageImportEncoder encoder = new MessageImportEncoder();
    /** Null without {@code --once}. */
    private final ImportCursorStore cursors;

    private ExportedBrokerState state;
    private long skippedCount;
    private boolean isFinished;

    /** The progress of earlier imports. */
    private ImportCursor imported = ImportCursor.START;

    private ImportedMessage publication;
    private long publicationLine;
    private long repeatedCount;
    private long misplacedCount;

    private JournalImportTarget(OfflineMessageImporter importer, String fileDigest) {
        cursors = fileDigest == null ? null : importer.cursorStore(fileDigest);
        this.importer = importer;
    }

    static JournalImportTarget open(Path directory, ExportFileSurvey survey, boolean isOnce, InstantSource clock)
            throws CommandFailedException, InvalidImportException, IOException {
        Path segments = segmentsOf(directory);
        if (ResyncJournalFile.isOfClusterNode(segments.toAbsolutePath().getParent())) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "this is the directory of a cluster node; import into the cluster with --url: directory="
                            + directory,
                    null);
        }
        Optional<String> unusable = DataDirectoryLayout.whyUnusable(directory);
        if (unusable.isPresent()) {
            throw new CommandFailedException(CliExitCode.FAILED, unusable.get(), null);
        }
        if (!FileStatus.exists(segments)) {
            // A broker would start on the empty journal that a later rejection leaves behind.
            checkOptions(survey, isOnce, survey.state().shard() != null);
        }
        String fileDigest = isOnce ? survey.file().digest() : null;
        try {
            return new JournalImportTarget(OfflineMessageImporter.open(segments, clock.millis()), fileDigest);
        } catch (JournalLockedException e) {
            throw new CommandFailedException(
                    CliExitCode.FAILED, e.getMessage() + "; stop the broker, or send to it with --url", e);
        } catch (JournalCorruptException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage() + "; see epona journal repair", e);
        } catch (JournalOpenException | IllegalStateException e) {
            throw new CommandFailedException(CliExitCode.FAILED, e.getMessage(), e);
        }
    }

    private static Path segmentsOf(Path directory) throws IOException {
        Path journal = directory.resolve("journal");
        if (FileStatus.isDirectory(directory) && !FileStatus.isDirectory(journal)) {
            try (Stream<Path> files = Files.list(directory)) {
                if (files.anyMatch(file -> file.toString().endsWith(".epj"))) {
                    return directory;
                }
            }
        }
        return journal;
    }

    @Override
    public void check(ExportFileSurvey survey, PrintWriter err) throws InvalidImportException {
        state = survey.state();
        if (survey.lossOrigin().isPresent()) {
            importer.check(survey.lossOrigin().get());
        }
        checkOptions(survey, isOnce(), importer.becomesShard(state));
        if (cursors != null) {
            imported = cursors.read();
        }
        rejectConflicts(importer.conflicts(state, survey.firstNumber()), err);
    }

    private static void checkOptions(ExportFileSurvey survey, boolean isOnce, boolean becomesShard)
            throws InvalidImportException {
        boolean hasBranches = !survey.state().branches().isEmpty();
        if (survey.file().skipsLines() && hasBranches) {
            throw new InvalidImportException("--from-line could separate prepared XA branches from their messages;"
                    + " import the whole file into a new directory, or use --messages-only");
        }
        // The progress of a catch-up is a message number, and the cursors shift those.
        if (isOnce && (becomesShard || hasBranches || !survey.state().catchUps().isEmpty())) {
            throw new InvalidImportException(
                    "--once cannot restore a shard, prepared XA branches or a catch-up; omit it, or use --messages-only");
        }
    }

    static void rejectConflicts(List<String> conflicts, PrintWriter err) throws InvalidImportException {
        conflicts.forEach(conflict -> err.println("conflict: " + conflict));
        if (!conflicts.isEmpty()) {
            throw new InvalidImportException("the export conflicts with the target: conflicts=" + conflicts.size()
                    + "; change the target, edit the file, or use --messages-only");
        }
    }

    @Override
    public void begin() throws InvalidImportException {
        importer.begin(state);
    }

    @Override
    public void add(Map<String, Object> entry, long line) throws InvalidImportException, IOException {
        ImportedMessage message = encoder.write(entry);
        if (!message.isCopyOf(publication)) {
            publication = message;
            publicationLine = line;
        }
        if (imported.covers(line, publicationLine)) {
            repeatedCount++;
        } else if (!importer.add(message, () -> record(new ImportCursor(line, true)))) {
            skippedCount++;
        } else if (cursors != null && importer.isOnOtherShards(message.destination())) {
            misplacedCount++;
        }
    }

    private void record(ImportCursor cursor) throws InvalidImportException {
        if (cursors != null) {
            cursors.write(cursor);
        }
    }

    @Override
    public boolean hasQueue(String name) {
        return importer.hasQueue(name);
    }

    @Override
    public boolean isOnce() {
        return cursors != null;
    }

    @Override
    public void finish() throws InvalidImportException, IOException {
        importer.finish();
        record(ImportCursor.END);
        importer.sync();
        isFinished = true;
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (isFinished && state.shard() != null) {
            warnings.add((importer.becomesShard(state)
                            ? "journal is now the exported shard, and must replace it at its address"
                            : "journal is not new, so it has not become the exported shard")
                    + ": shard=" + state.shard().shard());
        }
        if (skippedCount > 0) {
            warnings.add(
                    "messages were skipped, because their topic has no matching subscription: count=" + skippedCount);
        }
        if (repeatedCount > 0) {
            warnings.add("messages were skipped, because they are imported already: count=" + repeatedCount
                    + " progress=" + cursors.queue());
        }
        if (misplacedCount > 0) {
            warnings.add(
                    "this shard has no slots of some messages' destinations, so only clients that route receive them, and not in order with those of other shards: count="
                            + misplacedCount);
        }
        if (importer.renumberedCount() > 0) {
            warnings.add("messages got a new arrival time, because they follow newer ones or had no valid time: count="
                    + importer.renumberedCount());
        }
        return warnings;
    }

    @Override
    public void confirm() throws IOException {
        importer.sync();
    }

    @Override
    public boolean isConfirmed() {
        return importer.isDurable();
    }

    @Override
    public long confirmedCount() {
        return importer.durableCount();
    }

    @Override
    public long skippedCount() {
        return skippedCount + repeatedCount;
    }

    @Override
    public void close() {
        importer.close();
    }
}
