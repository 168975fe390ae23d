package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.StompClient;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A JMS, an AMQP and a STOMP consumer compete over real sockets for a queue with a delivery rate, which an operator
 * watches and changes. {@code SimulatedDeliveryRateTest} checks the timing.
 */
@Extended
class DeliveryRateTest {
    private static final String QUEUE = "orders";
    private static final int COUNT = 2_000;

    /** The second token comes long after the test's deadline. */
    private static final String TRICKLE = "deliveryRate=0.0001";

    private final Queue<Integer> byJms = new ConcurrentLinkedQueue<>();
    private final Queue<Integer> byAmqp = new ConcurrentLinkedQueue<>();
    private final Queue<Integer> byStomp = new ConcurrentLinkedQueue<>();
    private HttpBrokerFixture rig;
    private EponaAdmin admin;
    private JMSContext jms;
    private JMSContext amqp;
    private StompClient stomp;

    @BeforeEach
    void openConsumersAndSend() throws Exception {
        rig = HttpBrokerFixture.of(ServerConfiguration.defaults()
                        .override(ConfigKey.HTTP_PORT, 0)
                        .override(ConfigKey.AMQP_PORT, 0)
                        .override(ConfigKey.STOMP_PORT, 0))
                .start();
        admin = EponaAdmin.connect(rig.broker().uri());
        admin.createQueue(QUEUE);
        destinations("set", TRICKLE);
        jms = new EponaConnectionFactory(rig.broker().uri()).createContext();
        jms.createConsumer(jms.createQueue(QUEUE)).setMessageListener(message -> byJms.add(number(message)));
        amqp = new JmsConnectionFactory("amqp://127.0.0.1:" + rig.broker().amqpPort()).createContext();
        amqp.createConsumer(amqp.createQueue(QUEUE)).setMessageListener(message -> byAmqp.add(number(message)));
        stomp = new StompClient(new Socket("127.0.0.1", rig.broker().stompPort()));
        stomp.call("SUBSCRIBE", "id:0", "destination:/queue/" + QUEUE, "ack:client-individual");
        try (JMSContext sender = jms.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < COUNT; i++) {
                sender.createProducer().setProperty("number", i).send(sender.createQueue(QUEUE), "");
            }
            sender.commit();
        }
        await(() -> admin.queue(QUEUE).messages() < COUNT, "the first message is acknowledged");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {stomp, amqp, jms, admin, rig}) {
            if (each != null) {
                each.close();
            }
        }
    }

    @Test
    void shouldShareOneRateAndDeliverEachMessageOnceWhileItChanges() throws Exception {
        assertEquals(List.of(0), received());
        assertEquals(COUNT - 1, admin.queue(QUEUE).messages());
        assertEquals(0, admin.queue(QUEUE).inFlight());

        destinations("set", "deliveryRate=20");
        await(() -> byJms.size() > 4 && byAmqp.size() > 4 && byStomp.size() > 4, "all protocols get turns");

        destinations("set", "--unset", "deliveryRate");
        await(() -> admin.queue(QUEUE).messages() == 0, "the backlog is consumed");
        assertEquals(IntStream.range(0, COUNT).boxed().toList(), received());
    }

    @Test
    void shouldShowTheRateAndTheThrottling() throws Exception {
        assertContains(destinations("stats", "--json"), "\"deliveryRate\":0.0001,\"throttled\":true");
        assertContains(rig.get("/api/destinations").body(), "\"deliveryRate\":\"0.0001\",\"throttled\":true");
        assertEquals(0.0001, metric("max_deliveries_per_second"));
        assertEquals(1, metric("throttled"));

        destinations("set", "--unset", "deliveryRate");

        assertFalse(destinations("stats").contains("throttled"));
        // The HTTP API serves a recent sample.
        await(
                () -> rig.get("/api/destinations").body().contains("\"deliveryRate\":\"\",\"throttled\":false"),
                "the API shows no rate");
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), text);
    }

    private double metric(String name) throws Exception {
        return rig.get("/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("epona_destination_" + name + "{") && line.contains(QUEUE))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findAny()
                .orElseThrow();
    }

    private String destinations(String command, String... arguments) {
        Stream<String> start = Stream.of(
                "destinations",
                command,
                "queue://" + QUEUE,
                "--url",
                rig.broker().uri());
        CliResult run =
                CliResult.run("", Stream.concat(start, Stream.of(arguments)).toArray(String[]::new));
        assertEquals(0, run.exitCode(), run::toString);
        return String.join("\n", run.out());
    }

    private List<Integer> received() {
        return Stream.of(byJms, byAmqp, byStomp).flatMap(Queue::stream).sorted().toList();
    }

    /** Runs the STOMP consumer meanwhile. */
    private void await(Callable<Boolean> condition, String what) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(StompClient.WAIT_MS);
        while (!condition.call()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "did not happen in time: " + what);
            Map<String, String> message = stomp.receive(10);
            if (message != null) {
                byStomp.add(Integer.valueOf(message.get("number")));
                stomp.post("ACK", "id:" + message.get("ack"));
            }
        }
    }

    private static int number(Message message) {
        try {
            return message.getIntProperty("number");
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }
}
