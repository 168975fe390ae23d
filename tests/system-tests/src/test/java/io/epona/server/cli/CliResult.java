package io.epona.server.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.epona.server.shell.StandardStreams;
import io.epona.server.text.InertLineWriter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The result of a command that ran in the test's own JVM, which saves starting one. {@code err} has what the command
 * prints, but not its log. Use {@link CliProcess} where the process matters: signals, heap, locale, the log, and
 * {@code epona run}.
 */
public record CliResult(int exitCode, List<String> out, List<String> err) {
    /** @param input all of its standard input */
    public static CliResult run(String input, String... arguments) {
        return run(FileSystems.getDefault(), input, arguments);
    }

    /** Likewise, with the paths among the arguments in another file system. */
    public static CliResult run(FileSystem files, String input, String... arguments) {
        return run(files, false, input, arguments);
    }

    /** Runs a command without input, as if its output were a terminal. */
    public static CliResult onTerminal(String... arguments) {
        return run(FileSystems.getDefault(), true, "", arguments);
    }

    private static CliResult run(FileSystem files, boolean isTerminal, String input, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        StringWriter err = new StringWriter();
        StandardStreams streams = new StandardStreams(
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), out, () -> isTerminal);
        // A command sets the log level for the whole JVM.
        Logger logger = (Logger) LoggerFactory.getLogger("io.epona");
        Level level = logger.getLevel();
        try {
            int exitCode = EponaCli.commandLine(streams, arguments)
                    .registerConverter(Path.class, files::getPath)
                    .setErr(new InertLineWriter(err, false))
                    .execute(arguments);
            return new CliResult(
                    exitCode,
                    out.toString(StandardCharsets.UTF_8).lines().toList(),
                    err.toString().lines().toList());
        } finally {
            logger.setLevel(level);
        }
    }

    /** The full names of the commands that have an option, such as {@code epona messages purge}. */
    public static List<String> commandsWith(String option) {
        StandardStreams streams = new StandardStreams(InputStream.nullInputStream(), new ByteArrayOutputStream());
        return withSubcommands(EponaCli.commandLine(streams).getCommandSpec())
                .filter(command -> command.findOption(option) != null)
                .map(CommandSpec::qualifiedName)
                .distinct()
                .toList();
    }

    private static Stream<CommandSpec> withSubcommands(CommandSpec command) {
        return Stream.concat(
                Stream.of(command),
                command.subcommands().values().stream().flatMap(line -> withSubcommands(line.getCommandSpec())));
    }

    /** Runs a command without input. */
    public static int exitCodeOf(String... arguments) {
        return run("", arguments).exitCode();
    }
}
