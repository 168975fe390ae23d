package io.epona.server.journal;

import io.epona.journal.JournalOpenException;
import io.epona.journal.disk.PrivateFileModes;
import io.epona.logging.FileErrors;
import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.LoggingOptions;
import io.epona.server.shell.StandardStreams;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Exports what a journal stores. */
@Command(
        name = "export",
        description = {
            "Export messages, destinations, durable subscriptions, schedules and XA branches as JSON Lines.",
            "Use epona journal import to load the output."
        },
        exitCodeList = {
            "0:everything that was selected is exported",
            "1:failed, or records are damaged or unknown and only the readable messages were exported",
            "2:usage error",
            "4:the selection omits a prepared XA branch that uses a selected destination, or a Raft log is damaged"
        })
final class JournalExportCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private JournalDirectoryParameter directory;

    @Mixin
    private ExportFilterOptions filter;

    @Option(
            names = "--file",
            paramLabel = "FILE",
            description = "Write to this new file, for its owner and group only, instead of standard output.")
    private Path file;

    @Mixin
    private LoggingOptions logging;

    @Override
    public Integer call() throws CommandFailedException, IOException, JournalOpenException {
        if (filter.includesHistory() && filter.isMessagesOnly()) {
            throw new ParameterException(spec.commandLine(), "--history and --messages-only exclude each other");
        }
        if (file == null) {
            return export(StandardStreams.of(spec).bufferedOut());
        }
        FileChannel channel = createFile();
        try (channel) {
            int exitCode = export(StandardStreams.buffered(Channels.newOutputStream(channel), file.toString()));
            try {
                channel.force(true);
            } catch (IOException e) {
                throw FileErrors.of("fsync", file, e);
            }
            return exitCode;
        } catch (CommandFailedException | IOException | JournalOpenException | UncheckedIOException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    private FileChannel createFile() throws IOException {
        try {
            return FileChannel.open(
                    file,
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    PrivateFileModes.ofFile(file));
        } catch (FileAlreadyExistsException e) {
            throw new IOException("file exists, and an export overwrites nothing; use another name: file=" + file, e);
        }
    }

    private int export(PrintWriter out) throws CommandFailedException, IOException, JournalOpenException {
        try (out) {
            return new JournalExport(
                            directory.path(), filter, out, spec.commandLine().getErr())
                    .run();
        }
    }
}
