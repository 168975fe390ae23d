package io.epona.system.jms.integrity;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Limits;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.Replay;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.server.cli.CliResult;
import io.epona.system.proxy.SlowLink;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Messages above 16 MiB, whose bodies the journal has in chunks. The simulations cross those with all other features.
 */
@Extended
class ExternalBodyTest extends DamagedJournalTest {
    private static final int MIB = 1024 * 1024;
    private static final int LIMIT = 18 * MIB;
    private static final int SEGMENT_LENGTH = 4 * MIB;
    private static final long LONG_TIMEOUT_MS = 60_000;
    private static final int VICTIM_AT = 300_000;

    private final byte[] body = new byte[17 * MIB];

    ExternalBodyTest() {
        new SplittableRandom(1).nextBytes(body);
        System.arraycopy(VICTIM.getBytes(StandardCharsets.US_ASCII), 0, body, VICTIM_AT, VICTIM.length());
    }

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return builder.dataDirectory(directory)
                .durability(Durability.OS)
                .scrubRate(0)
                .resumeGraceMs(0)
                .limits(Limits.defaults().withMessageSize(LIMIT))
                .journal(config -> config.segmentLength(SEGMENT_LENGTH).hotTailLength(0));
    }

    private void send(String queue) {
        context.createProducer().setProperty("color", "crimson").send(context.createQueue(queue), body);
    }

    private void assertReceivesBody(String queue) {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            assertArrayEquals(body, consumer.receiveBody(byte[].class, LONG_TIMEOUT_MS));
            assertNull(consumer.receiveNoWait());
        }
    }

    private List<String> dump(String type) {
        return CliResult.run("", "journal", "dump", directory.toString(), "--type", type)
                .out();
    }

    private void awaitSmallLog() throws InterruptedException {
        assertTrue(ConditionPoller.await(
                () -> directory.resolve("journal").toFile().list((_, name) -> name.endsWith(".epj")).length <= 2,
                LONG_TIMEOUT_MS));
    }

    private void compact() throws Exception {
        try (Connection connection = connect()) {
            awaitReclaim(connection.createSession(Session.SESSION_TRANSACTED));
        }
    }

    @Test
    void shouldStoreOtherMessagesBetweenItsChunksAndDiscardThoseIfItsSenderGoes() throws Exception {
        JMSContext slow;
        CompletableFuture<Void> sending;
        try (SlowLink link = new SlowLink(URI.create(uri()).getPort(), 2 * MIB)) {
            slow = new EponaConnectionFactory("epona://127.0.0.1:" + link.port() + "?resumeForever=0&resumeTimeoutMs=1")
                    .createContext();
            sending = CompletableFuture.runAsync(() -> slow.createProducer().send(slow.createQueue("q"), body));
            assertTrue(ConditionPoller.await(() -> DiskDamage.isWritten(directory, VICTIM), LONG_TIMEOUT_MS));
            link.setBytesPerSecond(10_000);

            context.createProducer().send(context.createQueue("q"), "between");

            assertEquals(List.of("between"), bodies("q"));
        }
        assertThrows(CompletionException.class, sending::join);
        slow.close();
        compact();
        restartBroker();
        assertEquals(List.of("between"), bodies("q"));
        assertEquals(List.of(), dump("BodyChunkAdded"));
    }

    @Test
    void shouldShareOneBodyAmongRoutedCopiesAndFreeItWithTheLast() throws Exception {
        admin.setQueueProperties("q", true, Map.of("route.copy", "copy queue://a, queue://b"));
        send("q");
        assertEquals(
                body.length / Protocol.LARGE_FRAME_LENGTH,
                dump("BodyChunkAdded").size());

        assertReceivesBody("q");
        assertReceivesBody("a");
        compact();
        restartBroker();
        assertReceivesBody("b");

        awaitSmallLog();
    }

    @Test
    void shouldFreeTheSegmentsOfAConsumedMessageWhileLaterOnesWait() throws Exception {
        send("first");
        send("second");
        send("third");

        assertReceivesBody("first");

        assertTrue(ConditionPoller.await(
                () -> !Files.exists(directory.resolve("journal/0000000000000000.epj")), LONG_TIMEOUT_MS));
        assertReceivesBody("second");
    }

    @Test
    void shouldKeepABodyWhoseReferenceARepairHasLeftOut(@TempDir Path copies) throws Exception {
        send("q");
        stopBroker();
        String[] reference = dump("BodyReferenced").getFirst().split(" ");
        long position = Long.parseLong(reference[0].replaceAll("\\D", ""));
        Path segment = directory.resolve("journal/%016x.epj".formatted(position - position % SEGMENT_LENGTH));
        byte[] bytes = Files.readAllBytes(segment);
        bytes[(int) (position % SEGMENT_LENGTH)] ^= 1;
        Files.write(segment, bytes);
        CliResult repair = CliResult.run(
                "",
                "journal",
                "repair",
                directory.toString(),
                "--to",
                copies.resolve("repaired").toString());
        assertTrue(Files.exists(copies.resolve("repaired/journal")), repair::toString);
        Files.move(directory.resolve("journal"), copies.resolve("damaged"));
        Files.move(copies.resolve("repaired/journal"), directory.resolve("journal"));
        assertEquals(List.of(), dump("BodyReferenced"));

        startBroker();
        compact();

        assertReceivesBody("q");
    }

    @Test
    void shouldKeepTheBodyOfAConsumedMessageForItsRetention() throws Exception {
        admin.setQueueProperties("q", true, Map.of("retentionMs", "3600000"));
        Replay replay = new Replay(true, "q", Instant.ofEpochMilli(nowMs() - 1_000), null, "", "again");
        send("q");
        assertReceivesBody("q");

        compact();
        restartBroker();

        admin.setQueueProperties("again", true, Map.of());
        assertEquals(1, admin.replay(replay, _ -> {}));
        assertReceivesBody("again");
    }

    @Test
    void shouldRejectAReplayOfAMessageWhoseBodyWasDeleted() throws Exception {
        Replay replay = new Replay(true, "q", Instant.ofEpochMilli(nowMs() - 1_000), null, "", "q");
        send("q");
        assertReceivesBody("q");

        awaitSmallLog();

        JMSException rejection = assertThrows(JMSException.class, () -> admin.replay(replay, _ -> {}));
        assertTrue(rejection.getMessage().contains("before the retained history"), rejection::getMessage);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldQuarantineADamagedBodyAsItIsAndDeliverTheNextMessage(boolean isFoundByCompaction) throws Exception {
        Queue queue = context.createQueue("q");
        send("q");
        context.createProducer().send(queue, "after");
        damage(DiskDamage.BODY);
        if (isFoundByCompaction) {
            compact();
            restartBroker();
        }

        try (JMSConsumer consumer = context.createConsumer(queue)) {
            assertEquals("after", consumer.receiveBody(String.class, LONG_TIMEOUT_MS));
        }

        body[VICTIM_AT] = 'X';
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(QUARANTINE))) {
            Message head = consumer.receive(LONG_TIMEOUT_MS);
            assertTrue(new String(head.getBody(byte[].class), StandardCharsets.ISO_8859_1).contains("crimson"));
            Message rest = consumer.receive(LONG_TIMEOUT_MS);
            assertTrue(rest.getBooleanProperty("JMS_Epona_BodyOnly"));
            assertArrayEquals(body, rest.getBody(byte[].class));
        }
    }

    @Test
    void shouldRejectLongPropertiesOfALongMessageAtOnce() {
        Queue queue = context.createQueue("q");
        byte[] shorter = Arrays.copyOf(body, 16 * MIB);
        JMSProducer producer = context.createProducer().setProperty("p", "x".repeat(Protocol.MAX_HEADERS_LENGTH));

        JMSRuntimeException rejection = assertThrows(JMSRuntimeException.class, () -> producer.send(queue, shorter));

        assertEquals(ErrorCode.MESSAGE_TOO_LONG.label(), rejection.getErrorCode());
        int excess = Integer.parseInt(rejection.getMessage().replaceFirst(".*length=(\\d+).*", "$1"))
                - Protocol.MAX_HEADERS_LENGTH;

        producer.setProperty("p", "x".repeat(Protocol.MAX_HEADERS_LENGTH - excess))
                .send(queue, shorter);
        assertArrayEquals(shorter, context.createConsumer(queue).receiveBody(byte[].class, LONG_TIMEOUT_MS));
    }
}
