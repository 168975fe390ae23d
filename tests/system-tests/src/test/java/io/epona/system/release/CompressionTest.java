package io.epona.system.release;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliResult;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compressed messages as consumers of this and the first build, and the tools, see them. */
class CompressionTest {
    private static final long DEADLINE_MS = 30_000;
    private static final String TEXT = "an order; ".repeat(10_000);
    private static final byte[] BYTES = new byte[50_000];

    @TempDir
    private Path directory;

    private EponaBroker start(String name) throws BrokerStartException {
        return EponaBroker.builder()
                .dataDirectory(directory.resolve(name))
                .port(0)
                .resumeGraceMs(0)
                .destinations(
                        DestinationSettings.DEFAULT.with("orders", new DeliveryPolicy(1, 0, 1, 0, 0, "DLQ.*", "")))
                .start();
    }

    private static JMSContext compressing(EponaBroker broker, int mode) {
        return new EponaConnectionFactory(broker.uri() + "?compression=lz4").createContext(mode);
    }

    private static void sendAll(EponaBroker broker) {
        try (JMSContext context = compressing(broker, JMSContext.AUTO_ACKNOWLEDGE)) {
            Queue orders = context.createQueue("orders");
            context.createProducer()
                    .setProperty("customer", 7)
                    .send(orders, TEXT)
                    .send(orders, BYTES)
                    .send(orders, Map.<String, Object>of("text", TEXT))
                    .send(orders, "short");
        }
    }

    private static void assertReceivesAll(ConnectionFactory factory) throws JMSException {
        try (JMSContext context = factory.createContext()) {
            Queue orders = context.createQueue("orders");
            Message browsed =
                    (Message) context.createBrowser(orders).getEnumeration().nextElement();
            assertEquals(TEXT, browsed.getBody(String.class));
            JMSConsumer consumer = context.createConsumer(orders, "customer = 7");
            assertEquals(TEXT, consumer.receiveBody(String.class, DEADLINE_MS));
            assertArrayEquals(BYTES, consumer.receiveBody(byte[].class, DEADLINE_MS));
            assertEquals(Map.of("text", TEXT), consumer.receiveBody(Map.class, DEADLINE_MS));
            assertEquals("short", consumer.receiveBody(String.class, DEADLINE_MS));
        }
    }

    private static List<String> run(String input, String... arguments) {
        CliResult run = CliResult.run(input, arguments);
        assertEquals(0, run.exitCode(), run.err()::toString);
        return run.out();
    }

    private List<String> export(String name) {
        return run("", "journal", "export", directory.resolve(name).toString());
    }

    private static long count(List<String> lines, String part) {
        return lines.stream().filter(line -> line.contains(part)).count();
    }

    @Test
    void shouldShowBodiesInTheToolsAndKeepThemCompressedThroughExportAndImport() throws Exception {
        try (EponaBroker broker = start("data")) {
            sendAll(broker);
            assertTrue(
                    count(run("", "messages", "browse", "queue://orders", "--json", "--url", broker.uri()), TEXT) > 0);
        }
        List<String> dump = run("", "journal", "dump", directory.resolve("data").toString(), "--bodies");
        List<String> export = export("data");

        run(
                String.join("\n", export),
                "journal",
                "import",
                directory.resolve("copy").toString());

        assertEquals(3, count(dump, "compressedLength"));
        assertEquals(1, count(dump, TEXT));
        assertEquals(2, count(export, TEXT));
        assertEquals(3, count(export("copy"), "\"compressed\":true"));
        try (EponaBroker broker = start("copy")) {
            assertReceivesAll(new EponaConnectionFactory(broker.uri()));
        }
    }

    @Test
    void shouldDeadLetterACompressedMessage() throws Exception {
        try (EponaBroker broker = start("data");
                JMSContext context = compressing(broker, JMSContext.SESSION_TRANSACTED)) {
            Queue orders = context.createQueue("orders");
            context.createProducer().send(orders, TEXT);
            context.commit();
            assertEquals(TEXT, context.createConsumer(orders).receiveBody(String.class, DEADLINE_MS));

            context.rollback();

            JMSConsumer dead = context.createConsumer(context.createQueue("DLQ.orders"));
            assertEquals(TEXT, dead.receiveBody(String.class, DEADLINE_MS));
        }
        assertEquals(1, count(export("data"), "\"compressed\":true"));
    }
}
