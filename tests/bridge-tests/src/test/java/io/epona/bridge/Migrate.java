package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.bridge.MigrateCommand;
import io.epona.server.shell.CommandErrorReporter;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;

/** An execution of {@code epona migrate} in this JVM. */
record Migrate(int exitCode, String out, String err) {
    static Migrate run(List<String> options, String... more) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int exitCode = new CommandLine(new MigrateCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .setExecutionExceptionHandler(CommandErrorReporter::onFailure)
                .execute(Stream.concat(options.stream(), Stream.of(more)).toArray(String[]::new));
        return new Migrate(exitCode, out.toString().replaceAll(" +", " "), err.toString());
    }

    /** Asserts the exit code, and a part of the output, in which columns are separated by one space. */
    void expect(int code, String text) {
        assertEquals(code, exitCode, this::toString);
        assertTrue((out + err).contains(text), this::toString);
    }
}
