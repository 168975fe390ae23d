package io.epona.server.journal;

import io.epona.journal.JournalInspection;
import io.epona.journal.JournalOpenException;
import io.epona.server.shell.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that select a journal and the output format. */
final class JournalSource {
    @Mixin
    private JournalDirectory directory;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean isJson;

    boolean isJson() {
        return isJson;
    }

    /** Returns the directory as the user gave it. */
    Path directory() {
        return directory.given();
    }

    /** See {@link JournalDirectory#path()}. */
    Path path() throws CommandException {
        return directory.path();
    }

    JournalInspection open() throws CommandException, IOException, JournalOpenException {
        return JournalInspection.open(directory.path());
    }
}
