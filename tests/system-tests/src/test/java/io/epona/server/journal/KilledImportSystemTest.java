package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills an offline import with {@code --once} at random points of its journal, and repeats it. */
@Full
class KilledImportSystemTest {
    private static final int COUNT = 300;
    private static final int BODY_LENGTH = 16_000;
    private static final int SAMPLE_LENGTH = 512;
    private static final int SAMPLE_INTERVAL = 256 * 1024;
    private static final long TIMEOUT_MS = 60_000;
    private static final int KILL_COUNT = 2;

    @TempDir
    private Path directory;

    @Test
    void shouldStoreEachMessageOnceAndInOrder() throws Exception {
        Random random = new Random(Seeds.any());
        Path data = directory.resolve("data");
        Path file = Files.writeString(
                directory.resolve("export.jsonl"), Imports.export(3 * COUNT, KilledImportSystemTest::line));
        String[] command = {"journal", "import", data.toString(), "--once", "--file", file.toString()};

        for (long offset : random.longs(KILL_COUNT, (long) COUNT * BODY_LENGTH / 4, 2L * COUNT * BODY_LENGTH)
                .sorted()
                .toArray()) {
            try (CliProcess process = CliProcess.start(command)) {
                assertTrue(
                        ConditionPoller.await(() -> isWritten(data.resolve("journal"), offset), TIMEOUT_MS),
                        () -> process.err().toString());
            }
        }
        CliResult last = CliResult.run("", command);

        System.out.println(last);
        Imports.assertResult(0, "ok=true", last);
        try (EponaBroker broker =
                        EponaBroker.builder().dataDirectory(data).port(0).start();
                JMSContext context =
                        new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            assertReceivesAll(context.createConsumer(context.createQueue("orders")));
            assertReceivesAll(context.createSharedDurableConsumer(context.createTopic("news"), "s1"));
            assertReceivesAll(context.createSharedDurableConsumer(context.createTopic("news"), "s2"));
        }
    }

    /** A queue's message, and then one publication in two lines. */
    private static String line(int index) {
        String body = body(index / 3);
        return index % 3 == 0
                ? Imports.message("queue://orders", null, body)
                : "{\"destination\":\"topic://news\",\"number\":" + (1 + index / 3)
                        + ",\"subscriptions\":[{\"name\":\"s" + index % 3
                        + "\",\"shared\":true}],\"bodyKind\":\"text\",\"body\":\"" + body + "\"}\n";
    }

    private static String body(int number) {
        return number + " ".repeat(BODY_LENGTH);
    }

    /** Segments are preallocated, so this samples each until it finds only zeros. */
    private static boolean isWritten(Path journal, long offset) {

        long length = 0;
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(journal, "*.epj")) {
            for (Path segment : segments) {
                try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
                    byte[] sample = new byte[SAMPLE_LENGTH];
                    while (file.read(sample) == SAMPLE_LENGTH && !Arrays.equals(sample, new byte[SAMPLE_LENGTH])) {
                        length += file.skipBytes(SAMPLE_INTERVAL);
                    }
                }
            }
        } catch (IOException _) {
            return false;
        }
        return length > offset;
    }

    private static void assertReceivesAll(JMSConsumer consumer) {
        for (int i = 0; i < COUNT; i++) {
            assertEquals("" + i, consumer.receiveBody(String.class, TIMEOUT_MS).strip());
        }
        assertNull(consumer.receiveNoWait());
    }
}
