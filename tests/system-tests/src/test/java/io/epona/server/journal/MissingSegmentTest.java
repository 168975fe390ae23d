package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.journal.JournalSegment;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.Durability;
import io.epona.server.cli.CliResult;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Segments missing at either end of the log leave no gap between the files, and are found all the same. */
class MissingSegmentTest {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    /** Enough for the broker to write a checkpoint when it stops. */
    private static final int MESSAGES = 120;

    private static final byte[] BODY = new byte[10_000];
    private static final long TIMEOUT_MS = 10_000;

    @TempDir
    private Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    private Path journal() {
        return data().resolve("journal");
    }

    private static BrokerBuilder broker(Path data) {
        return EponaBroker.builder()
                .dataDirectory(data)
                .port(0)
                .durability(Durability.OS)
                .journal(config -> config.segmentLength(SEGMENT_LENGTH));
    }

    /** Leaves a log whose oldest segment has live messages. */
    private void fill(boolean isCompacted) throws Exception {
        try (EponaBroker broker = broker(data()).start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            JMSConsumer churn = context.createConsumer(context.createQueue("churn"));
            for (int i = 0; isCompacted && i < 30; i++) {
                context.createProducer().send(context.createQueue("churn"), BODY);
                assertEquals(BODY.length, churn.receiveBody(byte[].class, TIMEOUT_MS).length);
            }
            churn.close();
            for (int i = 0; i < MESSAGES; i++) {
                context.createProducer().send(context.createQueue("orders"), BODY);
            }
        }
        assertEquals(isCompacted, segments().getFirst().basePosition() > 0);
        assertEquals(0, verify(data()).exitCode());
    }

    private List<JournalSegment> segments() throws Exception {
        return ReadOnlyJournalInspector.open(journal()).segments();
    }

    private static CliResult verify(Path data) {
        return CliResult.run("", "journal", "verify", data.toString());
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "true,true"})
    void shouldRejectALogWithoutItsOldestSegment(boolean isCompacted, boolean hasCheckpoint) throws Exception {
        fill(isCompacted);
        if (!hasCheckpoint) {
            Files.delete(journal().resolve("checkpoint.epc"));
        }
        Files.delete(journal().resolve(segments().getFirst().file()));

        assertRefused("segments before the oldest file are missing");
        assertRepairs();
    }

    @Test
    void shouldRejectALogWithoutItsNewestSegments() throws Exception {
        fill(false);
        String firstMissing = segments().get(3).file();
        try (Stream<Path> files = Files.list(journal())) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".epj") && name.compareTo(firstMissing) >= 0) {
                    Files.delete(file);
                }
            }
        }

        assertRefused("end of the log is missing");
        assertRepairs();
    }

    private void assertRefused(String reason) throws Exception {
        CliResult verify = verify(data());
        assertEquals(1, verify.exitCode());
        assertTrue(
                verify.out().get(0).startsWith("audit: ") && verify.out().get(0).contains(reason), verify::toString);
        assertTrue(verify.out().get(1).startsWith("DAMAGED: "), verify::toString);
        assertEquals(
                1,
                JournalHealth.of(journal(), new PrintWriter(Writer.nullWriter()))
                        .damageCount());

        BrokerStartException e = assertThrows(BrokerStartException.class, broker(data())::start);
        assertEquals(BrokerStartException.Reason.JOURNAL_DAMAGED, e.reason());
        assertTrue(e.getMessage().contains(reason) && e.getMessage().contains("remedy="), e::getMessage);
        assertTrue(e.getMessage().matches(".*epona journal verify.*epona journal repair"), e::getMessage);
    }

    private void assertRepairs() throws Exception {
        Path copy = directory.resolve("copy");
        assertEquals(4, CliResult.exitCodeOf("journal", "repair", data().toString(), "--to", copy.toString()));
        assertEquals(0, verify(copy).exitCode());
        try (EponaBroker broker = broker(copy).start();
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            JMSConsumer orders = context.createConsumer(context.createQueue("orders"));
            assertEquals(BODY.length, orders.receiveBody(byte[].class, TIMEOUT_MS).length);
        }
    }
}
