package io.epona.server.journal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Protocol;
import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.MapMessage;
import jakarta.jms.Message;
import jakarta.jms.XAJMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever a broker can hold, it can export and import: here the largest and the oddest. */
@Full
class ExportedExtremesTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final String ODD_NAME = " a\"b\\c?d=e&f/\u2028\uFEFF\uFFFD\uD83D\uDE00:// ";
    /** Longer than a part of the line reader, with control characters and unpaired surrogates. */
    private static final String ALL_CHARACTERS = IntStream.rangeClosed(0, Character.MAX_VALUE)
            .mapToObj(c -> String.valueOf((char) c))
            .collect(Collectors.joining());

    private static final String HEADER = "{\"epona\":\"messages\",\"version\":2}\n";
    private static final String END = "\n{\"record\":\"end\"}";

    @TempDir
    private Path directory;

    private EponaBroker start(String name) throws BrokerStartException {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(name))
                .port(0)
                .start();
    }

    private String at(String name) {
        return directory.resolve(name).toString();
    }

    private static void assertSucceeds(CliResult run) {
        assertEquals(0, run.exitCode(), run.err()::toString);
    }

    /** Imports the export of "source" into "copy", whose own export must be the same. */
    private void transfer() throws IOException {
        assertSucceeds(CliResult.run("", "journal", "export", at("source"), "--file", at("first")));
        assertSucceeds(CliResult.run("", "journal", "import", at("copy"), "--file", at("first")));
        assertSucceeds(CliResult.run("", "journal", "export", at("copy"), "--file", at("second")));
        assertEquals(-1, Files.mismatch(directory.resolve("first"), directory.resolve("second")));
    }

    private static Message receive(JMSContext context, String queue) {
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            return consumer.receive(TIMEOUT_MS);
        }
    }

    @Test
    void shouldTransferADeadLetterThatIsLongerThanAClientMaySend() throws Exception {
        byte[] body = new byte[Protocol.MAX_MESSAGE_LENGTH - 100];
        try (EponaBroker broker = start("source");
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context =
                        new EponaConnectionFactory(broker.uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            admin.setQueueProperties("q", true, Map.of("maxDeliveries", "1"));
            context.createProducer().send(context.createQueue("q"), body);
            context.commit();
            assertNotNull(receive(context, "q"));
            context.rollback();
            assertNotNull(receive(context, "DLQ.q"));
        }

        transfer();

        try (EponaBroker broker = start("copy");
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            CliResult online = CliResult.run("", "journal", "import", "--url", broker.uri(), "--file", at("first"));

            assertEquals(1, online.exitCode());
            assertTrue(online.toString().contains("nothing was imported: cause=a message has grown"), online::toString);
            assertArrayEquals(body, receive(context, "DLQ.q").getBody(byte[].class));
        }
    }

    private static MapMessage oddMessage(JMSContext context) throws JMSException {
        MapMessage message = context.createMapMessage();
        message.setJMSType("\uD800".repeat(Protocol.MAX_TEXT_LENGTH / 3));
        message.setJMSCorrelationID("\uDC00\n");
        message.setJMSReplyTo(context.createQueue(ODD_NAME));
        message.setStringProperty("text", ALL_CHARACTERS);
        message.setDoubleProperty("zero", -0.0);
        message.setString("\u0001".repeat(Protocol.MAX_TEXT_LENGTH), null);
        message.setChar("half", '\uDC00');
        for (int i = 0; i < 1024; i++) {
            // Names of equal hash, for the multiplier 33
            message.setFloat(Integer.toBinaryString(1024 + i).replace("0", "Ab").replace("1", "BA"), Float.MIN_VALUE);
        }
        return message;
    }

    /** The odd name looks like one with another broker's options. */
    private static JMSContext literalContext(EponaBroker broker) {
        return new EponaConnectionFactory(broker.uri() + "?foreignSyntax=allow").createContext();
    }

    private void assertHasOddMessage(EponaBroker broker) throws JMSException {
        try (JMSContext context = literalContext(broker)) {
            Message expected = oddMessage(context);
            Message found = receive(context, ODD_NAME);

            assertEquals(expected.getJMSType(), found.getJMSType());
            assertEquals(expected.getJMSCorrelationID(), found.getJMSCorrelationID());
            assertEquals(expected.getJMSReplyTo(), found.getJMSReplyTo());
            assertEquals(ALL_CHARACTERS, found.getStringProperty("text"));
            assertEquals(-0.0, found.getDoubleProperty("zero"));
            assertEquals(expected.getBody(Map.class), found.getBody(Map.class));
        }
    }

    @Test
    void shouldTransferOddNamesAndText() throws Exception {
        String longest = "\u00E9".repeat(Protocol.MAX_NAME_LENGTH / 2);
        try (EponaBroker broker = start("source");
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                JMSContext context = literalContext(broker)) {
            context.setClientID(longest);
            context.createDurableConsumer(context.createTopic(longest), ODD_NAME, "a <> '\n\u0000'", false)
                    .close();
            context.createProducer()
                    .setProperty("a", "")
                    .send(context.createTopic(longest), ALL_CHARACTERS)
                    .send(context.createQueue("epona.quarantine"), "")
                    .send(context.createQueue(ODD_NAME), oddMessage(context));
            admin.setQueueProperties(longest, true, Map.of("deadLetterQueue", longest, "pauseReason", ODD_NAME));
            admin.createSchedule(new Schedule(
                    ODD_NAME,
                    "0 3 29 2 *",
                    ZoneId.of("-09:30"),
                    "queue://" + longest,
                    "\u0000\r\n",
                    Map.of("a", "\n")));
        }

        transfer();

        try (EponaBroker copy = start("copy");
                EponaBroker online = start("online")) {
            assertSucceeds(CliResult.run("", "journal", "import", "--url", online.uri(), "--file", at("first")));
            assertHasOddMessage(copy);
            assertHasOddMessage(online);
        }
    }

    @Test
    void shouldTransferWhatOnlyOtherClientsOrManyDeliveriesProduce() throws Exception {
        List<String> fields = List.of(
                "\"clientId\":\"a\\u0009" + "b".repeat(2_000) + "\"",
                "\"deliveryCount\":65535,\"firstUncounted\":true",
                "\"replyTo\":\"queue://\\u000a" + "r".repeat(2_000) + "\"",
                "\"bodyKind\":\"200\",\"bodyBase64\":\"AAEC\"");
        String line = "{\"destination\":\"topic://t\",\"subscriptions\":[{\"name\":\"n\",%s,%s}],%s,%s}"
                .formatted(fields.toArray());
        assertSucceeds(CliResult.run(HEADER + line + END, "journal", "import", at("source")));

        transfer();

        String exported = Files.readString(directory.resolve("second"));
        fields.forEach(field -> assertTrue(exported.contains(field), field));
    }

    @Test
    void shouldImportKeysWithUnpairedSurrogatesAndExportThemInBase64() throws Exception {
        String line = "{\"destination\":\"queue://q\",\"properties\":{\"a\\ud83d\":{\"int\":1},"
                + "\"JMSXGroupID\":{\"string\":\"g\"}},\"bodyKind\":\"map\",\"body\":{\"\\udc00\":{\"int\":2}}}";
        assertSucceeds(CliResult.run(HEADER + line + END, "journal", "import", at("source")));

        transfer();

        String exported = Files.readString(directory.resolve("second"));
        assertFalse(exported.contains("\\ud"), exported);
        assertTrue(exported.contains("{\"JMSXGroupID\":{\"string\":\"g\"}},\"propertiesBase64\""), exported);
        try (EponaBroker broker = start("copy");
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            Message found = receive(context, "q");

            assertEquals(1, found.getIntProperty("a\uD83D"));
            assertEquals(Map.of("\uDC00", 2), found.getBody(Map.class));
        }
    }

    @Test
    void shouldDeadLetterOnlyTheMessageThatWasWaitingForIt() throws Exception {
        String message = "\n{\"destination\":\"queue://q\",\"deliveryCount\":%d,\"dueTime\":%d,\"delayed\":true,"
                + "\"deliveryTime\":4102444800000,\"bodyKind\":\"text\",\"body\":\"%s\"}";
        String lines = "{\"record\":\"destination\",\"destination\":\"queue://q\",\"properties\":{\"maxDeliveries\":3}}"
                + message.formatted(3, 0, "ready")
                + message.formatted(3, 1, "dead");
        assertSucceeds(CliResult.run(HEADER + lines + END, "journal", "import", at("source")));

        transfer();

        try (EponaBroker broker = start("copy");
                JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            assertEquals("dead", receive(context, "DLQ.q").getBody(String.class));
            assertEquals("ready", receive(context, "q").getBody(String.class));
        }
    }

    @Test
    void shouldTransferALargeBranchAndWhatKeepsItFromBeingReplayed() throws Exception {
        BranchXid xid = BranchXid.of(Integer.MIN_VALUE, new byte[64], new byte[0]);
        try (EponaBroker broker = start("source");
                XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            JMSProducer producer = context.createProducer().send(context.createTemporaryQueue(), "gone");
            for (int i = 0; i < 3; i++) {
                producer.send(context.createQueue("q"), new byte[2 << 20]);
            }
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
            // As if the broker were stopped now: closing the session discards its replay window.
            assertSucceeds(CliResult.run("", "journal", "export", at("source"), "--file", at("running")));
        }
        assertSucceeds(CliResult.run("", "journal", "import", at("copy"), "--file", at("running")));
        assertSucceeds(CliResult.run("", "journal", "export", at("copy"), "--file", at("second")));

        assertEquals(-1, Files.mismatch(directory.resolve("running"), directory.resolve("second")));
        assertTrue(
                Files.readString(directory.resolve("second")).contains("\"sequence\":" + (1L << 31 | 1)),
                "part 1 is spent");
        try (EponaBroker broker = start("copy");
                EponaAdmin admin = EponaAdmin.connect(broker.uri());
                XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            context.getXAResource().commit(xid, false);
            assertEquals(3, admin.queue("q").messages());
        }
    }
}
