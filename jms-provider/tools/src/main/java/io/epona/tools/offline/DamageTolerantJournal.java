package io.epona.tools.offline;

import io.epona.journal.JournalCorruptException;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalOpenException;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.tools.inspect.ToolPageFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Opens a journal for inspection even if its segments do not form a valid log. Reads it in place if possible, otherwise
 * through a staging directory that is deleted on close. Confined to one thread.
 */
public final class DamageTolerantJournal implements Closeable {
    private final ReadOnlyJournalInspector inspection;
    private final Path directory;
    private final DamagedJournalAssembler assembler;

    private DamageTolerantJournal(
            ReadOnlyJournalInspector inspection, Path directory, DamagedJournalAssembler assembler) {
        this.inspection = inspection;
        this.directory = directory;
        this.assembler = assembler;
    }

    /**
     * Opens the journal.
     *
     * @param directory the directory of the segments, which is only read
     * @param elsewhere the parent for a staging directory; null for the first scratch directory that has room
     * @throws JournalOpenException if there is no journal, or it is unreadable even with staging
     */
    public static DamageTolerantJournal open(Path directory, Path elsewhere) throws IOException, JournalOpenException {
        try {
            return new DamageTolerantJournal(ReadOnlyJournalInspector.open(directory), directory, null);
        } catch (JournalCorruptException _) {
            return stage(directory, elsewhere == null ? ToolPageFile.directories() : List.of(elsewhere));
        }
    }

    private static DamageTolerantJournal stage(Path directory, List<Path> parents)
            throws IOException, JournalOpenException {
        IOException failure = null;
        for (Path parent : parents) {
            try {
                return stage(directory, parent);
            } catch (IOException e) {
                failure = failure == null ? e : failure;
            }
        }
        throw failure;
    }

    private static DamageTolerantJournal stage(Path directory, Path parent) throws IOException, JournalOpenException {
        Path stagingDirectory = Files.createTempDirectory(parent, "epona-staging");
        stagingDirectory.toFile().deleteOnExit();
        boolean isOpen = false;
        try {
            DamagedJournalAssembler assembler = new DamagedJournalAssembler(directory, stagingDirectory);
            assembler.prepare();
            ReadOnlyJournalInspector inspection = ReadOnlyJournalInspector.open(stagingDirectory);
            isOpen = true;
            return new DamageTolerantJournal(inspection, stagingDirectory, assembler);
        } finally {
            if (!isOpen) {
                delete(stagingDirectory);
            }
        }
    }

    static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(directory);
    }

    public ReadOnlyJournalInspector inspection() {
        return inspection;
    }

    /** The directory that the inspection reads. */
    public Path directory() {
        return directory;
    }

    /** The damage to the segment files themselves, found before any record is read. */
    public List<JournalDamagedRange> damages() {
        return assembler == null ? List.of() : assembler.damages();
    }

    /** The file names of missing segments, which the inspection sees as empty. */
    public Set<String> missing() {
        return assembler == null ? Set.of() : assembler.missing();
    }

    @Override
    public void close() throws IOException {
        if (assembler != null) {
            delete(directory);
        }
    }
}
