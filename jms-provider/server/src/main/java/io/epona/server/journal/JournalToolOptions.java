package io.epona.server.journal;

import io.epona.server.shell.CommandFailedException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a journal and the output format. */
final class JournalToolOptions {
    @Mixin
    private JournalDirectoryParameter directory;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    boolean isJson() {
        return isJson;
    }

    /** Returns the directory as the user gave it. */
    Path directory() {
        return directory.given();
    }

    /** See {@link JournalDirectoryParameter#path()}. */
    Path path() throws CommandFailedException, IOException {
        return directory.path();
    }

    OfflineJournal open(PrintWriter err) throws CommandFailedException, IOException {
        return OfflineJournal.open(directory.path(), err);
    }
}
