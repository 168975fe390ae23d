package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import io.epona.server.cli.JournalFiles;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Extended;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The journal tools lose only the damaged message of a batch of asynchronous sends. */
@Extended
class BatchRepairSystemTest {
    private static final int COUNT = 2_000;
    private static final Pattern SECOND_IN_BATCH = Pattern.compile("batchIndex=1 .*(order-\\d+-end)");

    private static final Pattern NEIGHBOURS =
            Pattern.compile("lastBefore=(\\d+) firstBehind=(\\d+) .*? messages=(\\d+)");

    @TempDir
    private Path directory;

    private Path original;
    private final List<String> survivors = new ArrayList<>();

    @BeforeEach
    void damageOneMessageOfABatch() throws Exception {
        original = directory.resolve("original");
        IntStream.range(0, COUNT).forEach(i -> survivors.add("order-" + i + "-end"));
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(original).port(0).start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            JMSProducer producer = context.createProducer().setAsync(new IgnoredCompletions());
            survivors.forEach(body -> producer.send(context.createQueue("orders"), body));
        }
        CliResult dump = CliResult.run("", "journal", "dump", original.toString(), "--bodies");
        Matcher victim = SECOND_IN_BATCH.matcher(String.join("\n", dump.out()));
        assertTrue(victim.find(), "no sends were batched");
        JournalFiles files = new JournalFiles(original);
        JournalFiles.flip(files.segment(), files.offsetOf(victim.group(1)));
        survivors.remove(victim.group(1));
    }

    @Test
    void shouldRepairAllOtherMessages() throws Exception {
        JournalFiles copy = new JournalFiles(directory.resolve("copy"));

        CliResult repair = CliResult.run(
                "",
                "journal",
                "repair",
                original.toString(),
                "--to",
                copy.directory().toString());

        assertEquals(CliExitCode.INCOMPLETE, repair.exitCode(), repair::toString);
        assertTrue(String.join("\n", repair.out()).contains(" lostMessages=1 "), repair::toString);
        assertEquals(survivors, copy.receiveAll("orders"));
    }

    @Test
    void shouldExportAllOtherMessages() throws Exception {
        CliResult export = CliResult.run("", "journal", "export", original.toString(), "--messages-only");

        assertEquals(CliExitCode.FAILED, export.exitCode());
        assertEquals(1 + survivors.size(), export.out().size());
        for (int i = 0; i < survivors.size(); i++) {
            assertTrue(export.out().get(1 + i).contains(survivors.get(i)), survivors.get(i));
        }
    }

    @Test
    void shouldDumpAllOtherMessages() throws Exception {
        CliResult dump = CliResult.run("", "journal", "dump", original.toString(), "--type", "MessageAdded");

        assertEquals(CliExitCode.FAILED, dump.exitCode());
        assertEquals(survivors.size(), dump.out().size());
    }

    @Test
    void shouldNameTheNeighboursOfTheDamagedMessage() throws Exception {
        CliResult verify = CliResult.run("", "journal", "verify", original.toString());

        Matcher numbers = NEIGHBOURS.matcher(String.join(" ", verify.out()));
        assertTrue(numbers.find(), verify::toString);
        long lost = Long.parseLong(numbers.group(3));
        assertEquals(lost - 1, Long.parseLong(numbers.group(1)));
        assertTrue(lost < Long.parseLong(numbers.group(2)), verify::toString);
    }

    /** Closing the context waits for the completions, and the tests notice a missing message. */
    private static final class IgnoredCompletions implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            // See above.
        }

        @Override
        public void onException(Message message, Exception exception) {
            // See above.
        }
    }
}
