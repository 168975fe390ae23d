package io.epona.perf.cli;

import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine;
import picocli.CommandLine.ExecutionException;
import picocli.CommandLine.ParseResult;

/** Checks the option {@code --json} of any command before it measures, since the result would be lost afterwards. */
final class ResultFiles {
    private ResultFiles() {}

    /** Runs the parsed command, and returns its exit code. */
    static int checkAndRun(ParseResult parsed) {
        ParseResult command = parsed.subcommand();
        if (command != null && command.hasMatchedOption("--json") && !command.isUsageHelpRequested()) {
            try {
                requireWritable(command.matchedOption("--json").getValue());
            } catch (IOException e) {
                throw new ExecutionException(command.commandSpec().commandLine(), e.getMessage(), e);
            }
        }
        return new CommandLine.RunLast().execute(parsed);
    }

    private static void requireWritable(Path file) throws IOException {
        Path existing = file.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (Files.isDirectory(file)) {
            throw failure(file, "Is a directory");
        } else if (!Files.exists(file) && !Files.isDirectory(existing)) {
            throw failure(file, "Not a directory");
        } else if (!Files.isWritable(existing)) {
            throw failure(file, "Permission denied");
        }
    }

    private static IOException failure(Path file, String reason) {
        return FileErrors.of("write", file, new IOException(reason));
    }
}
