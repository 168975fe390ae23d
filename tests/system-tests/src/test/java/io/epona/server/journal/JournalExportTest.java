package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.JournalFiles;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export whose journal is moved away under it, as a broker that reclaims segments does. */
class JournalExportTest {
    private static final int COUNT = 200;
    private static final String BODY_BEFORE_THE_MOVE = "\"body\":\"5 x";
    private static final Pattern BODY = Pattern.compile("\"body\":\"(\\w+)");

    @TempDir
    private Path directory;

    private static void move(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(to)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.move(file, to.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void shouldSelectAQueueWithOrWithoutItsScheme() throws Exception {
        try (EponaBroker broker =
                EponaBroker.builder().dataDirectory(directory).port(0).start()) {
            for (String name : List.of("orders", "bills", "queue://bills")) {
                assertEquals(
                        0,
                        CliResult.run("in " + name, "send", "queue://" + name, "--url", broker.uri())
                                .exitCode());
            }
        }

        assertExportsOnly("orders", "in orders");
        assertExportsOnly("queue://orders", "in orders");
        assertExportsOnly("queue://bills", "in queue://bills");
    }

    private void assertExportsOnly(String queue, String body) {
        CliResult run =
                CliResult.run("", "journal", "export", directory.toString(), "--queue", queue, "--messages-only");
        assertEquals(2, run.out().size(), run::toString);
        assertTrue(run.out().get(1).contains(body), run::toString);
    }

    @Test
    void shouldPrintEachMessageOnceEvenIfItIsRelocated() throws Exception {
        JournalFiles written = new JournalFiles(directory.resolve("written"));
        written.fill("orders", COUNT);
        JournalFiles exported = written.inSmallSegments(directory.resolve("exported"));
        StringWriter lines = new StringWriter();
        PrintWriter out = new PrintWriter(lines) {
            @Override
            public void write(String text, int offset, int length) {
                super.write(text, offset, length);
                if (Files.exists(written.segment()) && lines.toString().contains(BODY_BEFORE_THE_MOVE)) {
                    try {
                        move(written.journal(), exported.journal());
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            }
        };
        StringWriter err = new StringWriter();

        int exitCode =
                new JournalExport(exported.journal(), new ExportFilterOptions(), out, new PrintWriter(err)).run();

        assertEquals(0, exitCode, err::toString);
        List<String> bodies = BODY.matcher(lines.toString())
                .results()
                .map(match -> match.group(1))
                .toList();
        List<String> expected = Stream.concat(
                        IntStream.rangeClosed(1, COUNT).mapToObj(Integer::toString), Stream.of("last"))
                .toList();
        assertFalse(Files.exists(written.segment()), "was not moved");
        assertEquals(expected, bodies);
        assertEquals(
                1,
                lines.toString()
                        .lines()
                        .filter(line -> line.contains("\"record\":\"destination\""))
                        .count());
    }
}
