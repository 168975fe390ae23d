package io.epona.server.journal;

import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalLockedException;
import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import io.epona.tools.offline.ImportCursor;
import io.epona.tools.offline.OfflineMessageImporter;
import io.epona.tools.transfer.ExportedBrokerState;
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
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Imports directly into the journal of a stopped broker. */
final class JournalImportTarget implements MessageImportTarget {
    private final OfflineMessageImporter importer;
    private final MessageImportEncoder encoder = new MessageImportEncoder();
    /** Null without {@code --once}. */
    private final ImportCursor cursor;

    private ExportedBrokerState state;
    private long skippedCount;
    private boolean isFinished;

    /** The queued entries that earlier imports with {@code --once} have covered; empty if there was none. */
    private OptionalLong importedCount = OptionalLong.empty();

    private ImportedMessage lastRepeated;
    private long entryCount;
    private long repeatedCount;

    private JournalImportTarget(OfflineMessageImporter importer, String fileDigest) {
        cursor = fileDigest == null ? null : importer.cursor(fileDigest);
        this.importer = importer;
    }

    /** @param fileDigest null without {@code --once} */
    static JournalImportTarget open(Path directory, String fileDigest, InstantSource clock)
            throws CommandFailedException, IOException {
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
        if (Files.isDirectory(directory) && !Files.isDirectory(journal)) {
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
        if (survey.file().skipsLines() && !state.branches().isEmpty()) {
            throw new InvalidImportException("--from-line could separate prepared XA branches from their messages;"
                    + " import the whole file into a new directory, or use --messages-only");
        }
        if (cursor != null) {
            if (importer.becomesShard(state) || !state.branches().isEmpty()) {
                throw new InvalidImportException(
                        "--once cannot restore a shard or prepared XA branches; omit it, or use --messages-only");
            }
            importedCount = cursor.read();
        }
        rejectConflicts(importer.conflicts(state, survey.firstNumber()), err);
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
    public void add(Map<String, Object> entry) throws InvalidImportException, IOException {
        ImportedMessage message = encoder.write(entry);
        if (cursor != null) {
            if (advance(message)) {
                repeatedCount++;
                return;
            }
            cursor.take();
        }
        skippedCount += importer.add(message) ? 0 : 1;
    }

    /** Counts an entry as an online import does, and returns whether an earlier import has covered it. */
    private boolean advance(ImportedMessage message) {
        if (message.branch() != null || message.history().isConsumed()) {
            return importedCount.isPresent();
        }
        entryCount++;
        // An online import may have stopped before these lines, but its publication has reached their subscriptions.
        if (message.isCopyOf(lastRepeated)) {
            return true;
        }
        lastRepeated = entryCount <= importedCount.orElse(0) ? message : null;
        return lastRepeated != null;
    }

    @Override
    public String resumeAdvice(long line) {
        String advice = MessageImportTarget.super.resumeAdvice(line);
        if (cursor == null) {
            return advice;
        }
        return cursor.isTaken() ? advice + " instead of --once" : "repeat the command";
    }

    @Override
    public void finish() throws InvalidImportException, IOException {
        importer.finish();
        if (cursor != null && cursor.isTaken()) {
            cursor.write(entryCount);
        }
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
            warnings.add("messages were skipped, because they were consumed or are imported already: count="
                    + repeatedCount + " progress=" + cursor.queue());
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
