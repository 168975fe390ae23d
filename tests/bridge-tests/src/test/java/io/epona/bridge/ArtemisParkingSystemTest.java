package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.server.cli.EponaCli;
import io.epona.testing.Full;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.core.client.ClientConsumer;
import org.apache.activemq.artemis.api.core.client.ClientMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Messages that cannot leave Artemis, in queues that {@linkplain ArtemisPolicies dead-letter at once}. None may be
 * dead-lettered.
 */
@Full
class ArtemisParkingSystemTest extends ArtemisCoreFixture {
    private static final byte TEXT = 3;

    /** A core message whose body is not what JMS expects of its type. */
    private record Malformed(int type, byte[] body) {}

    private void send(String address, Malformed malformed) throws Exception {
        ClientMessage message = core.createMessage((byte) malformed.type(), true);
        message.getBodyBuffer().writeBytes(malformed.body());
        core.createProducer(address).send(message);
    }

    private void sendNestedMap(String queue) throws JMSException {
        try (JMSContext context = Origin.amqpFactory(pair.port).createContext()) {
            ObjectMessage nested = context.createObjectMessage();
            nested.setBooleanProperty("JMS_AMQP_TYPED_ENCODING", true);
            nested.setObject(new HashMap<>(Map.of("customer", new HashMap<>(Map.of("id", 7)))));
            context.createProducer().send(context.createQueue(queue), nested);
        }
    }

    private Migrate migrateAsNarrowUser(String... more) throws Exception {
        return migrateAs(ArtemisPolicies.NARROW_USER, more);
    }

    @ParameterizedTest
    @ValueSource(strings = {"duplicate-id", "xa"})
    void shouldParkEveryByteOfABodyThatJmsWouldMisread(String guarantee) throws Exception {
        String queue = "strict.once.bodies." + guarantee;
        List<Malformed> all = List.of(
                // A text that seems null, one that seems too long, and a large one.
                new Malformed(TEXT, new byte[] {0, 0, 0, 2, 'h', 'i'}),
                new Malformed(TEXT, new byte[] {1, 0, 0, 1, 0, 'h'}),
                new Malformed(TEXT, Arrays.copyOf(new byte[] {0, 1, 2}, 300_000)),
                // An object, a map that seems empty, a stream that ends within an int, and an unknown type.
                new Malformed(2, new byte[] {127, 0, 0, 0, 1}),
                new Malformed(5, new byte[] {0, 1, 2}),
                new Malformed(6, new byte[] {6, 0, 0}),
                new Malformed(42, new byte[] {1}));
        Numbers.send(pair.peerFactory(), queue, 0, 2);
        for (Malformed malformed : all) {
            send(queue, malformed);
        }
        Numbers.send(pair.peerFactory(), queue, 2, 4);

        Migrate.run(pair.inwards(), "--dry-run", "queue://" + queue).expect(INCOMPLETE, " 4 7 0");
        migrateAsNarrowUser("--guarantee", guarantee, "queue://" + queue).expect(INCOMPLETE, " 4 7 0");

        Numbers.assertReceived(pair.eponaFactory(), queue, 4, () -> "");
        try (ClientConsumer parked = core.createConsumer("PARKED." + queue)) {
            for (Malformed malformed : all) {
                ClientMessage message = parked.receive(Await.TIMEOUT_MS);
                byte[] body = new byte[message.getBodyBuffer().readableBytes()];
                message.getBodyBuffer().readBytes(body);
                assertEquals(malformed.type(), message.getType());
                assertArrayEquals(malformed.body(), body);
                assertTrue(message.getStringProperty("EponaBridgeParkReason").contains("core message type"));
            }
        }
    }

    @Test
    void shouldParkAMessageOfASubscriptionInAQueueOfItsOwn() throws Exception {
        try (JMSContext context = pair.peerFactory().createContext()) {
            context.createSharedDurableConsumer(context.createTopic("strict.once.prices"), "billing");
        }
        send("strict.once.prices", new Malformed(TEXT, new byte[] {0, 1}));

        Migrate.run(pair.inwards(), "queue://strict.once.prices::billing=queue://billing")
                .expect(INCOMPLETE, " 0 1 0");

        assertEquals(1, length("PARKED.strict.once.prices.billing"));
    }

    @ParameterizedTest
    @CsvSource({
        "missing,duplicate-id,no queue with name PARKED",
        "denied,xa,does not have permission",
        "filtered,at-least-once,has a filter",
        "elsewhere,duplicate-id,would drop",
        "dropping,duplicate-id,DROP"
    })
    void shouldLeaveAMessageAndMoveThoseBeforeItIfTheParkingQueueIsUnfit(String fault, String guarantee, String reason)
            throws Exception {
        String queue = "strict.once." + fault;
        Numbers.send(pair.peerFactory(), queue, 0, 3);
        send(queue, new Malformed(TEXT, new byte[] {0, 1}));
        Numbers.send(pair.peerFactory(), queue, 3, 5);
        String[] arguments = {"--guarantee", guarantee, "queue://" + queue};

        for (String counts : List.of(" 3 0 3", " 0 0 3")) {
            Migrate run =
                    fault.equals("denied") ? migrateAsNarrowUser(arguments) : Migrate.run(pair.inwards(), arguments);
            run.expect(INCOMPLETE, counts);
            run.expect(INCOMPLETE, reason);
        }

        Numbers.assertReceived(pair.eponaFactory(), queue, 3, () -> "");
        assertEquals(3, length(queue));
    }

    @ParameterizedTest
    @ValueSource(strings = {"duplicate-id", "xa", "at-least-once"})
    void shouldHaveTheBrokerParkAnAmqpMessageThatItCannotConvert(String guarantee) throws Exception {
        String queue = "strict.once.nested." + guarantee;
        Numbers.send(Origin.amqpFactory(pair.port), queue, 0, 5);
        sendNestedMap(queue);
        Numbers.send(pair.peerFactory(), queue, 5, 10);
        sendNestedMap(queue);

        Migrate dryRun = Migrate.run(pair.inwards(), "--dry-run", "queue://" + queue);
        dryRun.expect(INCOMPLETE, " 10 2 0");
        dryRun.expect(INCOMPLETE, "reason=Artemis cannot convert");
        Migrate.run(pair.inwards(), "--guarantee", guarantee, "queue://" + queue)
                .expect(INCOMPLETE, " 10 2 0");

        Numbers.assertReceived(pair.eponaFactory(), queue, 10, () -> "");
        try (JMSContext context = Origin.amqpFactory(pair.port).createContext()) {
            Message parked = context.createConsumer(context.createQueue("PARKED." + queue))
                    .receive(Await.TIMEOUT_MS);
            assertEquals(Map.of("customer", Map.of("id", 7)), parked.getBody(Object.class));
        }
    }

    @Test
    void shouldLeaveAnAmqpMessageThatTheBrokerCannotConvertIfTheUserMayNotMoveIt() throws Exception {
        Numbers.send(pair.peerFactory(), "strict.unmanaged", 0, 5);
        sendNestedMap("strict.unmanaged");
        Numbers.send(pair.peerFactory(), "strict.unmanaged", 5, 7);

        Migrate run = migrateAsNarrowUser("queue://strict.unmanaged");

        run.expect(INCOMPLETE, "MANAGE");
        Migrate.run(pair.inwards(), "queue://strict.unmanaged").expect(INCOMPLETE, " 1 0");
        Numbers.assertReceived(pair.eponaFactory(), "strict.unmanaged", 7, () -> "");
    }

    @Test
    void shouldGoOnAfterAnUnconvertibleMessageHasArrived() throws Exception {
        Flow flow = new Flow(
                new FlowSettings(
                        pair.peerProvider(""),
                        pair.eponaProvider(),
                        null,
                        null,
                        null,
                        10,
                        Long.MAX_VALUE,
                        false,
                        false),
                FlowEnds.parse("queue://strict.live"));
        Bridge bridge = Bridge.start(List.of(flow));
        try {
            Numbers.send(pair.peerFactory(), "strict.live", 0, 1);
            Await.until(
                    () -> flow.status().moved() == 1,
                    Await.TIMEOUT_MS,
                    flow.status().problem()::toString);
            sendNestedMap("strict.live");
            Numbers.send(pair.peerFactory(), "strict.live", 1, 5);

            Numbers.assertReceived(
                    pair.eponaFactory(), "strict.live", 5, flow.status().problem()::toString);
            Await.until(
                    () -> flow.status().parked() == 1,
                    Await.TIMEOUT_MS,
                    flow.status().problem()::toString);
        } finally {
            bridge.stop();
        }
        assertEquals(1, length("PARKED.strict.live"));
    }

    @Test
    void shouldHaveTheBrokerParkABodyThatExceedsTheHeap() throws Exception {
        Numbers.send(pair.peerFactory(), "strict.once.huge", 0, 2);
        core.createProducer("strict.once.huge")
                .send(core.createMessage(true).setBodyInputStream(new ByteArrayInputStream(new byte[40 << 20])));
        Numbers.send(pair.peerFactory(), "strict.once.huge", 2, 4);
        List<String> arguments = new ArrayList<>(List.of("bridge", "queue://strict.once.huge"));
        arguments.addAll(pair.inwards());

        try (ChildJvm bridge =
                ChildJvm.withHeap("64m", directory.resolve("huge.log"), "bridge started", EponaCli.class, arguments)) {
            Numbers.assertReceived(pair.eponaFactory(), "strict.once.huge", 4, bridge::output);
        }

        assertEquals(1, length("PARKED.strict.once.huge"));
    }

    @Test
    void shouldMoveWhatOnlyTheCoreApiCanSetAndBack() throws Exception {
        core.createQueue(ArtemisPolicies.queue("odd"));
        core.createProducer("odd")
                .send(core.createMessage(true)
                        .putStringProperty("JMSHidden", "kept")
                        .putStringProperty("x-trace-id", "7"));

        Migrate.run(pair.inwards(), "queue://odd").expect(0, " 1 0 0");
        Migrate.run(pair.outwards(), "queue://odd").expect(0, " 1 0 0");

        try (ClientConsumer consumer = core.createConsumer("odd")) {
            ClientMessage message = consumer.receive(Await.TIMEOUT_MS);
            assertEquals(
                    List.of("kept", "7"),
                    List.of(message.getStringProperty("JMSHidden"), message.getStringProperty("x-trace-id")));
        }
    }

    @Test
    void shouldKeepAMessageThatArtemisWouldRouteToNoQueue() throws Exception {
        core.createQueue(ArtemisPolicies.queue("taken").setAddress("somewhere"));
        Numbers.send(pair.eponaFactory(), "taken", 0, 1);
        Flow flow = new Flow(
                new FlowSettings(
                        pair.eponaProvider(), pair.peerProvider(""), null, null, null, 1, Long.MAX_VALUE, false, false),
                FlowEnds.parse("queue://taken"));

        Bridge bridge = Bridge.start(List.of(flow));
        try {
            Await.until(
                    () -> flow.status().problem().orElse("").contains("would drop"),
                    Await.TIMEOUT_MS,
                    flow.status().problem()::toString);
        } finally {
            bridge.stop();
        }

        Numbers.assertReceived(pair.eponaFactory(), "taken", 1, () -> "");
    }
}
