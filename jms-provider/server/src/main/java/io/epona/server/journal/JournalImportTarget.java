package io.epona.server.journal;

import io.epona.broker.offline.ImportedMessage;
import io.epona.broker.offline.InvalidImportMessageException;
import io.epona.broker.offline.OfflineMessageImporter;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalLockedException;
import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Imports messages directly into the journal of a stopped broker. */
final class JournalImportTarget implements MessageImportTarget {
    private final OfflineMessageImporter journal;
    private long skippedCount;

    private JournalImportTarget(OfflineMessageImporter journal) {
        this.journal = journal;
    }

    static JournalImportTarget open(Path directory) throws CommandFailedException, IOException {
        Path segments = segmentsOf(directory);
        if (ResyncJournalFile.isOfClusterNode(segments.toAbsolutePath().getParent())) {
            throw new CommandFailedException(
                    CliExitCode.FAILED,
                    "this is the directory of a cluster node; import into the cluster with --url: directory="
                            + directory,
                    null);
        }
        try {
            return new JournalImportTarget(OfflineMessageImporter.open(segments));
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
    public void add(ImportedMessage message) throws InvalidImportMessageException, IOException {
        skippedCount += journal.add(message) ? 0 : 1;
    }

    @Override
    public void confirm() throws IOException {
        journal.sync();
    }

    @Override
    public long confirmedCount() {
        return journal.durableCount();
    }

    @Override
    public long skippedCount() {
        return skippedCount;
    }

    @Override
    public void close() {
        journal.close();
    }
}
