package io.epona.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.bridge.flow.Flow;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.UnsignedByte;
import org.apache.qpid.proton.amqp.messaging.AmqpSequence;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** AMQP bodies of several sections, of which Artemis gives its own client only the first. */
@Full
class ArtemisSectionsSystemTest extends ArtemisCoreFixture {
    private static final String LARGE = "x".repeat(300_000);

    /** The descriptor of the performative. */
    private static final String AMQP_CLOSE = "\0S\030";

    private static Data data(String text) {
        return new Data(new Binary(text.getBytes(UTF_8)));
    }

    private void send(String queue, byte[]... messages) throws IOException {
        try (AmqpLink sender = new AmqpLink(pair.port, queue, true)) {
            for (byte[] message : messages) {
                sender.send(message);
            }
        }
    }

    private void assertMoved(String queue, String... bodies) {
        try (JMSContext context = pair.eponaFactory().createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue(queue));
            for (String body : bodies) {
                assertArrayEquals(body.getBytes(UTF_8), consumer.receiveBody(byte[].class, Await.TIMEOUT_MS));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"duplicate-id", "xa"})
    void shouldParkEverySectionAndMoveTheOtherMessagesInOrder(String guarantee) throws Exception {
        String queue = "strict.once.sections." + guarantee;
        List<byte[]> split = List.of(
                AmqpLink.encode(data("first"), data("!")),
                AmqpLink.encode(new AmqpSequence(List.of(1, "a")), new AmqpSequence(List.of(2))),
                AmqpLink.encode(data("small"), data(LARGE)));
        try (JMSContext context = pair.peerFactory().createContext()) {
            context.createProducer().send(context.createQueue(queue), "0".getBytes(UTF_8));
        }
        send(queue, AmqpLink.encode(data("1")), split.get(0), split.get(1));
        send(queue, AmqpLink.encode(data(LARGE)), split.get(2), AmqpLink.encode(data("1")));

        Migrate dryRun = Migrate.run(pair.inwards(), "--dry-run", "queue://" + queue);
        dryRun.expect(INCOMPLETE, " 4 3 0");
        dryRun.expect(INCOMPLETE, "has several sections");
        Migrate.run(pair.inwards(), "--guarantee", guarantee, "queue://" + queue)
                .expect(INCOMPLETE, "found=7 moved=4 parked=3 left=0\n");

        assertMoved(queue, "0", "1", LARGE, "1");
        try (AmqpLink parked = new AmqpLink(pair.port, "PARKED." + queue, false)) {
            for (byte[] sent : split) {
                // The broker adds annotations between the header and the body.
                int bodySize = sent.length - AmqpLink.encode().length;
                assertArrayEquals(tail(sent, bodySize), tail(parked.receive(), bodySize));
            }
        }
    }

    @Test
    void shouldKeepTheOpenBatchWhileItChecksAMessage() throws Exception {
        String queue = "strict.once.open";
        Numbers.send(pair.peerFactory(), queue, 0, 5);
        send(queue, AmqpLink.encode(data("5")));

        Migrate.run(pair.inwards(), "--guarantee", "at-least-once", "queue://" + queue)
                .expect(0, "found=6 moved=6 parked=0 left=0\n");
    }

    private static byte[] tail(byte[] bytes, int size) {
        return Arrays.copyOfRange(bytes, bytes.length - size, bytes.length);
    }

    @Test
    void shouldLeaveTheMessageOfASubscriptionIfTheUserMayNotMoveIt() throws Exception {
        String queue = "strict.once.news::reader";
        core.createQueue(QueueConfiguration.of(queue)
                .setRoutingType(RoutingType.MULTICAST)
                .setMaxConsumers(1));
        try (AmqpLink sender = new AmqpLink(pair.port, "strict.once.news", "topic", true)) {
            sender.send(AmqpLink.encode(data("1")));
            sender.send(AmqpLink.encode(data("a"), data("b")));
            sender.send(AmqpLink.encode(data("2")));
        }

        Migrate run = migrateAs(ArtemisPolicies.NARROW_USER, "queue://" + queue + "=queue://news");

        run.expect(INCOMPLETE, "has several sections");
        run.expect(INCOMPLETE, "found=3 moved=1 parked=0 left=2");
        assertMoved("news", "1");
    }

    @Test
    void shouldNotTakeAMessageForAnotherThatOvertakesItDuringTheCheck() throws Exception {
        String queue = "strict.once.overtaken";
        send(queue, AmqpLink.encode(data("a"), data("b")));
        AtomicBoolean isSent = new AtomicBoolean();
        try (InterceptingProxy proxy = new InterceptingProxy(pair.port, bytes -> {
            if (isAmqpBrowse(bytes) && !isSent.getAndSet(true)) {
                send(queue, AmqpLink.encode(UnsignedByte.valueOf("9"), new Data[] {data("a")}));
            }
            return bytes;
        })) {
            List<String> options = new ArrayList<>(pair.inwards());
            options.set(1, Peer.url(proxy.port()) + "?useTopologyForLoadBalancing=false");

            Migrate.run(options, "queue://" + queue).expect(INCOMPLETE, "moved=0 parked=2 left=0");
        }
    }

    private static boolean isAmqpBrowse(String bytes) {
        return bytes.contains("selector-filter") && bytes.contains("JMSXGroupSeq");
    }

    /** The competitor holds the message while the AMQP browser passes, which then sees only a later one like it. */
    @Test
    void shouldNotTakeAMessageForAnotherWhileACompetitorHoldsItForAMoment() throws Exception {
        String queue = "strict.once.borrowed";
        send(queue, AmqpLink.encode(data("a"), data("b")));
        AtomicReference<JMSConsumer> competitor = new AtomicReference<>();
        AtomicBoolean isReturned = new AtomicBoolean();
        try (JMSContext context = pair.peerFactory().createContext();
                InterceptingProxy proxy = new InterceptingProxy(pair.port, bytes -> {
                    if (isAmqpBrowse(bytes) && competitor.get() == null) {
                        competitor.set(context.createConsumer(context.createQueue(queue), "JMSPriority = 4"));
                        send(queue, AmqpLink.encode(UnsignedByte.valueOf("1"), new Data[] {data("a")}));
                    } else if (bytes.contains(AMQP_CLOSE) && competitor.get() != null && !isReturned.getAndSet(true)) {
                        competitor.get().close();
                    }
                    return bytes;
                })) {
            List<String> options = new ArrayList<>(pair.inwards());
            options.set(1, Peer.url(proxy.port()) + "?useTopologyForLoadBalancing=false");

            Migrate.run(options, "queue://" + queue).expect(INCOMPLETE, "moved=1 parked=1 left=0");
        }
    }

    @Test
    void shouldLeaveAnAmqpBodyUntilTheOtherConsumersHaveGone() throws Exception {
        String queue = "strict.once.competed";
        send(queue, AmqpLink.encode(data("a")));
        try (JMSContext context = pair.peerFactory().createContext()) {
            context.createConsumer(context.createQueue(queue), "color = 'red'");

            Migrate.run(pair.inwards(), "queue://" + queue).expect(INCOMPLETE, "has other consumers");
        }

        Migrate.run(pair.inwards(), "queue://" + queue).expect(0, "moved=1 parked=0 left=0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldKeepAConsumerOrElseHaltIfPurgingIsTurnedOnWhileItRuns(int maxConsumers) throws Exception {
        String queue = "strict.once.purged." + maxConsumers;
        core.createQueue(ArtemisPolicies.queue(queue).setMaxConsumers(maxConsumers));
        Flow flow = flow("queue://" + queue);
        Bridge bridge = Bridge.start(List.of(flow));
        try {
            Await.until(
                    () -> core.queueQuery(SimpleString.of(queue)).getConsumerCount() > 0,
                    Await.TIMEOUT_MS,
                    () -> "no consumer");
            setPurgeOnNoConsumers(queue, true);
            send(queue, AmqpLink.encode(data("1")), AmqpLink.encode(data("2")));
            if (maxConsumers == 1) {
                Supplier<String> problem = () -> flow.status().problem().toString();
                Await.until(() -> problem.get().contains("turn off purge-on-no-consumers"), Await.TIMEOUT_MS, problem);
            } else {
                assertMoved(queue, "1", "2");
            }
        } finally {
            bridge.stop();
        }
    }

    @Test
    void shouldMoveAConvertedMessageThatACoreClientHasSentAgain() throws Exception {
        send("first", AmqpLink.encode(data("1")));
        try (JMSContext context = pair.peerFactory().createContext()) {
            context.createProducer()
                    .send(
                            context.createQueue("forwarded"),
                            context.createConsumer(context.createQueue("first")).receive(Await.TIMEOUT_MS));
        }

        Migrate.run(pair.inwards(), "queue://forwarded").expect(0, "moved=1 parked=0 left=0");
    }

    @Test
    void shouldCheckTheMessagesThatArriveWhileItRuns() throws Exception {
        String queue = "strict.once.arriving";
        String[] numbers = new String[300];
        Arrays.setAll(numbers, Integer::toString);
        Bridge bridge = Bridge.start(List.of(flow("queue://" + queue)));
        try {
            send(
                    queue,
                    Arrays.stream(numbers)
                            .map(each -> AmqpLink.encode(data(each)))
                            .toArray(byte[][]::new));
            assertMoved(queue, numbers);
            // Its first section has passed a check as a whole body.
            send(queue, AmqpLink.encode(data("299"), data("more")), AmqpLink.encode(data("last")));
            assertMoved(queue, "last");
        } finally {
            bridge.stop();
        }
        assertEquals(1, length("PARKED." + queue));
    }
}
