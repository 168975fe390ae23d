package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Builds export files, and runs their imports. */
final class Imports {
    static final String ID = "JMS_Epona_DuplicateId";

    private Imports() {}

    /** @param id null for none */
    static String message(String destination, String id, String body) {
        return "{\"destination\":\"" + destination + "\","
                + (id == null ? "" : "\"properties\":{\"" + ID + "\":{\"string\":\"" + id + "\"}},")
                + "\"bodyKind\":\"text\",\"body\":\"" + body + "\"}\n";
    }

    static String export(int count, IntFunction<String> messages) {
        return "{\"epona\":\"messages\",\"version\":2}\n"
                + IntStream.range(0, count).mapToObj(messages).collect(Collectors.joining())
                + "{\"record\":\"end\",\"messages\":" + count + ",\"complete\":true}\n";
    }

    static CliResult importInto(String uri, String file, String... options) {
        return CliResult.run(
                file,
                Stream.concat(Stream.of("journal", "import", "--url", uri), Stream.of(options))
                        .toArray(String[]::new));
    }

    static void assertResult(int exitCode, String text, CliResult run) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue((run.out() + " " + run.err()).contains(text), run::toString);
    }
}
