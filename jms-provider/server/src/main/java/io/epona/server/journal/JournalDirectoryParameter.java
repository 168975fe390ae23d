package io.epona.server.journal;

import io.epona.files.FileStatus;
import io.epona.server.shell.CliExitCode;
import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Parameters;

/** The parameter that selects the journal to read. */
final class JournalDirectoryParameter {
    @Parameters(paramLabel = "DIR", description = "Data directory of a broker, or its journal subdirectory.")
    private Path directory;

    Path given() {
        return directory;
    }

    /** Returns the directory that contains the segment files. */
    Path path() throws CommandFailedException, IOException {
        return journalOf(directory);
    }

    static Path journalOf(Path directory) throws CommandFailedException, IOException {
        if (!FileStatus.isDirectory(directory)) {
            throw new CommandFailedException(CliExitCode.FAILED, "not a directory: directory=" + directory, null);
        }
        return OfflineJournal.segmentsOf(directory);
    }
}
