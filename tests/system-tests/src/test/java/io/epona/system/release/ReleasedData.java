package io.epona.system.release;

import static io.epona.system.release.ReleasedDataWriter.FILLER_COUNT;
import static io.epona.system.release.ReleasedDataWriter.LARGE_BRANCH;
import static io.epona.system.release.ReleasedDataWriter.LARGE_COUNT;
import static io.epona.system.release.ReleasedDataWriter.SMALL_BRANCH;
import static io.epona.system.release.ReleasedDataWriter.texts;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.server.cli.CliResult;
import io.epona.server.config.BrokerConfigurer;
import io.epona.server.config.ConfigException;
import io.epona.server.config.ServerConfiguration;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;

/** Unpacks the data of a past build, and checks that a broker serves what {@link ReleasedDataWriter} put there. */
public final class ReleasedData {
    /** The settings under which the data keeps its history and its index. */
    public static final List<String> SETTINGS = List.of(
            "resumeGraceMs=0",
            "journal.segmentLength=65536",
            "destinations.indexed.indexedProperties=customer",
            "destinations.history.retentionBytes=1000000");

    private static final int TIMEOUT_MS = 30_000;
    private static final int BLOCK_LENGTH = 4096;

    private final String uri;
    private final boolean isFlagged;

    /** @param uri of a broker that has opened such data */
    public ReleasedData(String uri) {
        this(uri, false);
    }

    private ReleasedData(String uri, boolean isFlagged) {
        this.uri = uri;
        this.isFlagged = isFlagged;
    }

    /** Expects the queued messages to be flagged as redelivered. */
    public ReleasedData afterForcedPromotion() {
        return new ReleasedData(uri, true);
    }

    /** Unpacks an archive. Blocks of zeros become holes, since a node's Raft log is mostly empty. */
    public static void unpack(String name, Path directory) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(open(name))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path path = directory.resolve(entry.getName());
                Files.createDirectories(path.getParent());
                copySparse(zip, path);
            }
        }
    }

    private static InputStream open(String name) throws IOException {
        InputStream plain = ReleasedData.class.getResourceAsStream(name + ".zip");
        return plain != null ? plain : new GZIPInputStream(ReleasedData.class.getResourceAsStream(name + ".zip.gz"));
    }

    private static void copySparse(ZipInputStream zip, Path path) throws IOException {
        byte[] block = new byte[BLOCK_LENGTH];
        byte[] zeros = new byte[BLOCK_LENGTH];
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            long length = 0;
            int count = zip.readNBytes(block, 0, BLOCK_LENGTH);
            while (count > 0) {
                if (!Arrays.equals(block, 0, count, zeros, 0, count)) {
                    file.seek(length);
                    file.write(block, 0, count);
                }
                length += count;
                count = zip.readNBytes(block, 0, BLOCK_LENGTH);
            }
            file.setLength(length);
        }
    }

    /** Starts a single broker with {@link #SETTINGS}. */
    static EponaBroker start(Path data) throws IOException, ConfigException, BrokerStartException {
        Path file = Files.write(data.resolve("epona.properties"), SETTINGS);
        return BrokerConfigurer.builder(ServerConfiguration.read(file, Map.of()))
                .dataDirectory(data)
                .port(0)
                .start();
    }

    static CliResult assertSucceeds(String... arguments) {
        CliResult run = CliResult.run("", arguments);
        assertEquals(0, run.exitCode(), run::toString);
        return run;
    }

    /** Checks that a single broker on the directory takes a new message, and has everything after a restart. */
    static void assertGoesOn(Path data) throws Exception {
        try (EponaBroker broker = start(data)) {
            new ReleasedData(broker.uri()).sendNew();
        }
        try (EponaBroker broker = start(data)) {
            new ReleasedData(broker.uri()).assertEverything();
        }
    }

    /** Sends the message that {@link #assertEverything} expects besides the stored ones. */
    public void sendNew() {
        send("new", "new");
    }

    void send(String queue, String text) {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            context.createProducer().send(context.createQueue(queue), text);
        }
    }

    /** Checks and consumes the first messages of a queue. */
    void assertReceives(String queue, List<String> texts) throws JMSException {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            assertEquals(texts, bodies(context, queue, texts.size()));
        }
    }

    /** Checks and consumes all data and the message of {@link #sendNew}. No other message may be left. */
    public void assertEverything() throws JMSException, XAException {
        assertReceives("new", List.of("new"));
        assertScheduleIndexAndHistory();
        assertWhole();
    }

    /** Checks and consumes the data that every release stores. */
    public void assertWhole() throws JMSException, XAException {
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            assertEquals(Map.of("maxDeliveries", "1"), admin.queue("poison").properties());
            assertEquals(List.of(), admin.destinations("deleted"));
            assertEquals(0, admin.queue("prepared").messages());
            commitBranches();
            assertEquals(0, admin.queue("locked").messages());
            List<String> prepared = new ArrayList<>(List.of("small"));
            prepared.addAll(texts("prepared", LARGE_COUNT));
            assertReceives("prepared", prepared);
        }
        assertMessages();
    }

    private void commitBranches() throws XAException {
        try (XAJMSContext context = new EponaXAConnectionFactory(uri).createXAContext()) {
            XAResource resource = context.getXAResource();
            assertEquals(
                    Set.of(SMALL_BRANCH, LARGE_BRANCH),
                    Set.of(resource.recover(XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN)));
            resource.commit(SMALL_BRANCH, false);
            resource.commit(LARGE_BRANCH, false);
        }
    }

    /** Checks the messages in queues and subscriptions, which an export has, too, and consumes them. */
    void assertMessages() throws JMSException {
        try (JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            context.setClientID("app");
            assertOrders(context);
            assertEquals(List.of("a1", "b1", "a2", "b2"), bodies(context, "grouped", 4));
            assertEquals(texts("large", LARGE_COUNT), bodies(context, "large", LARGE_COUNT));
            assertEquals(List.of("poison"), bodies(context, "DLQ.poison", 1));
            assertEquals(List.of("history 2"), bodies(context, "history", 1));
            assertEquals(2, receive(context, "returned", 1).getFirst().getIntProperty("JMSXDeliveryCount"));
            assertEquals(
                    IntStream.range(0, FILLER_COUNT)
                            .mapToObj(ReleasedDataWriter::filler)
                            .toList(),
                    bodies(context, "indexed", FILLER_COUNT));
            assertSubscriptions(context);
        }
        try (EponaAdmin admin = EponaAdmin.connect(uri)) {
            assertEquals(1, admin.queue("delayed").delayed());
            for (DestinationInfo destination : admin.destinations("#")) {
                if (!Set.of("delayed", "jobs", "locked").contains(destination.name())) {
                    assertEquals(0, destination.messages(), destination.name());
                }
            }
        }
    }

    private void assertOrders(JMSContext context) throws JMSException {
        List<Message> orders = receive(context, "orders", 2);
        Message urgent = orders.get(0);
        assertEquals(Map.of("item", "saddle"), urgent.getBody(Map.class));
        assertEquals(9, urgent.getJMSPriority());
        assertEquals("A-17", urgent.getJMSCorrelationID());
        assertEquals("order", urgent.getJMSType());
        assertEquals(context.createQueue("replies"), urgent.getJMSReplyTo());
        assertEquals(42L, urgent.getObjectProperty("amount"));
        assertEquals("Zürich", urgent.getStringProperty("city"));
        assertEquals(isFlagged, urgent.getJMSRedelivered());
        assertEquals("plain", orders.get(1).getBody(String.class));
    }

    private static void assertSubscriptions(JMSContext context) {
        // With settings other than the stored ones, either call would replace the subscription with an empty one.
        JMSConsumer high =
                context.createDurableConsumer(context.createTopic("prices.eur"), "high", "price > 10", false);
        assertEquals("50", high.receiveBody(String.class, TIMEOUT_MS));
        JMSConsumer all = context.createSharedDurableConsumer(context.createTopic("prices.*"), "all");
        assertEquals("5", all.receiveBody(String.class, TIMEOUT_MS));
        assertEquals("50", all.receiveBody(String.class, TIMEOUT_MS));
    }

    /** Checks what releases after the first one store in addition. */
    public void assertScheduleIndexAndHistory() throws JMSException {
        List<Map<String, Object>> schedules = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(uri);
                JMSContext context = new EponaConnectionFactory(uri).createContext()) {
            admin.forEachRow("schedules", "", schedules::add);
            admin.createQueue("again");
            admin.replay(Replay.ofQueue("history", Instant.EPOCH).into("again"), _ -> {});
            assertEquals(texts("history", 3), bodies(context, "again", 3));
        }
        assertEquals(
                List.of(List.of("leap", "0 3 29 2 *", "Europe/Berlin", "go")),
                schedules.stream()
                        .map(row -> List.of(row.get("name"), row.get("cron"), row.get("zone"), row.get("body")))
                        .toList());
        CliResult found = CliResult.run(
                "", "messages", "find", "queue://indexed", "--property", "customer=c3", "--json", "--url", uri);
        assertEquals(1, found.out().size(), found::toString);
    }

    private static List<String> bodies(JMSContext context, String queue, int count) throws JMSException {
        List<String> bodies = new ArrayList<>();
        for (Message message : receive(context, queue, count)) {
            bodies.add(message.getBody(String.class));
        }
        return bodies;
    }

    private static List<Message> receive(JMSContext context, String queue, int count) {
        List<Message> messages = new ArrayList<>();
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            while (messages.size() < count) {
                Message message = consumer.receive(TIMEOUT_MS);
                assertNotNull(message, "message missing: queue=" + queue + " received=" + messages.size());
                messages.add(message);
            }
        }
        return messages;
    }
}
