package io.epona.bridge;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.bridge.flow.Flow;
import io.epona.bridge.flow.FlowEnds;
import io.epona.bridge.flow.FlowSettings;
import io.epona.bridge.flow.FlowStatus;
import io.epona.bridge.flow.Guarantee;
import io.epona.bridge.provider.DestinationName;
import io.epona.bridge.provider.MessageFeed;
import io.epona.bridge.provider.Provider;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.EponaCli;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Moves messages of every {@link Origin} and body type into Epona. {@code -Depona.seed=n} chooses the moments of the
 * kills.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Full
class MatrixSystemTest {
    private final Map<Peer, BrokerPair> pairs = new EnumMap<>(Peer.class);
    private Path directory;

    @BeforeAll
    void startBrokers(@TempDir Path temporary) throws Exception {
        directory = temporary;
        for (Peer peer : Peer.values()) {
            pairs.put(peer, new BrokerPair(peer, directory));
        }
        for (BrokerPair pair : pairs.values()) {
            pair.process.awaitReady();
        }
    }

    @AfterAll
    void stopBrokers() {
        pairs.values().forEach(BrokerPair::close);
    }

    @ParameterizedTest
    @EnumSource
    void shouldMoveEachMessageOnceAlthoughTheSourceRedeliversItAfterTheTargetsCommit(Peer peer) throws Exception {
        BrokerPair pair = pairs.get(peer);
        List<Sample> samples = Origin.sendAll(peer, pair.port, DestinationName.queue("redelivered"));
        Provider source = losingCommits(pair.peerProvider(
                peer == Peer.CLASSIC
                        ? "?jms.redeliveryPolicy.initialRedeliveryDelay=0&jms.redeliveryPolicy.redeliveryDelay=0"
                        : ""));
        Flow flow = new Flow(
                new FlowSettings(source, pair.eponaProvider(), null, null, null, 10, Long.MAX_VALUE, false, false),
                FlowEnds.parse("queue://redelivered"));
        FlowStatus status = flow.status();

        try (EponaAdmin admin = EponaAdmin.connect(pair.epona.uri())) {
            Await.until(
                    () -> flow.run(TimeUnit.SECONDS.toNanos(1))
                            && length(admin, "redelivered") + status.parked() >= samples.size(),
                    Await.TIMEOUT_MS,
                    status.problem()::toString);
        }

        assertTrue(status.moved() >= 2L * samples.size(), "each message is sent at least twice");
        assertEquals(0, status.parked());
        Sample.assertReceived(pair.eponaFactory(), "redelivered", samples, status.problem()::toString);
    }

    /** Rolls back each batch that ends with a new message, as if the bridge were killed between its two commits. */
    private static Provider losingCommits(Provider real) {
        return (Provider) Proxy.newProxyInstance(
                Provider.class.getClassLoader(), new Class<?>[] {Provider.class}, (_, method, arguments) -> {
                    try {
                        Object result = method.invoke(real, arguments);
                        return method.getName().equals("consume")
                                ? new CommitLosingFeed((MessageFeed) result, (Session) arguments[0])
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private static final class CommitLosingFeed implements MessageFeed {
        private final MessageFeed real;
        private final Session session;
        private final Set<String> seen = new HashSet<>();
        private boolean endsWithNew;

        CommitLosingFeed(MessageFeed real, Session session) {
            this.real = real;
            this.session = session;
        }

        @Override
        public Message receive(long timeoutMs) throws JMSException {
            Message message = real.receive(timeoutMs);
            endsWithNew = message == null ? endsWithNew : seen.add(message.getStringProperty(Sample.NAME));
            return message;
        }

        @Override
        public void acknowledge() throws JMSException {
            real.acknowledge();
            if (endsWithNew) {
                session.rollback();
            }
        }
    }

    /**
     * A queue, a topic and, in Artemis, a subscription's queue. The bridge and then the peer are killed while they
     * drain.
     */
    @ParameterizedTest
    @CsvSource({
        "ARTEMIS,DUPLICATE_ID",
        "ARTEMIS,XA",
        "ARTEMIS,AT_LEAST_ONCE",
        "CLASSIC,DUPLICATE_ID",
        "CLASSIC,XA",
        "CLASSIC,AT_LEAST_ONCE"
    })
    void shouldKeepTheGuaranteeForEachKindOfDestinationAcrossKills(Peer peer, Guarantee guarantee) throws Exception {
        long seed = Seeds.fixed(1);
        Random random = new Random(seed);
        BrokerPair pair = pairs.get(peer);
        String queue = guarantee.name() + ".queue";
        String topic = guarantee.name() + ".topic";
        List<String> flows = new ArrayList<>(List.of("topic://" + topic + "=queue://" + topic, "queue://" + queue));
        subscribe(pair, FlowEnds.parse(flows.getFirst()));
        if (peer == Peer.ARTEMIS) {
            try (JMSContext context = pair.peerFactory().createContext()) {
                context.createSharedDurableConsumer(context.createTopic(topic), guarantee.name());
            }
            flows.add("queue://" + topic + "::" + guarantee.name() + "=queue://" + topic + ".subscription");
        }
        List<Sample> samples = Origin.sendAll(peer, pair.port, DestinationName.queue(queue));
        Origin.sendAll(peer, pair.port, new DestinationName(true, topic));
        List<String> arguments = new ArrayList<>(
                List.of("bridge", "--name", "matrix", "--batch-size", "2", "--guarantee", guarantee.toString()));
        arguments.addAll(pair.inwards());
        arguments.addAll(flows);

        try (EponaAdmin admin = EponaAdmin.connect(pair.epona.uri());
                ChildJvm bridge = new ChildJvm(
                        directory.resolve(peer + "-" + guarantee + ".log"),
                        "bridge started",
                        EponaCli.class,
                        arguments)) {
            Supplier<String> context = () -> "seed=" + seed + "\n" + bridge.output();
            for (ChildJvm victim : List.of(bridge, pair.process)) {
                long count = Math.min(samples.size(), length(admin, queue) + 1 + random.nextInt(samples.size() / 4));
                Await.until(() -> length(admin, queue) >= count, Await.TIMEOUT_MS, context);
                victim.killAndRestart();
            }
            // Behind any duplicate.
            Numbers.send(pair.peerFactory(), queue, 0, 1);
            try (JMSContext publisher = pair.peerFactory().createContext()) {
                publisher.createProducer().send(publisher.createTopic(topic), "0");
            }

            for (String flow : flows) {
                assertArrived(pair, FlowEnds.parse(flow).target().name(), samples, guarantee, context);
            }
        }
    }

    /** Creates the bridge's durable subscription. */
    private static void subscribe(BrokerPair pair, FlowEnds ends) {
        FlowSettings settings = new FlowSettings(
                pair.peerProvider(""), pair.eponaProvider(), "matrix", null, null, 1, Long.MAX_VALUE, false, false);
        new Flow(settings, ends).run(0);
    }

    private static long length(EponaAdmin admin, String queue) throws JMSException {
        DestinationInfo info = admin.queue(queue);
        return info == null ? 0 : info.messages();
    }

    /** The samples must be followed by a message that is none. */
    private static void assertArrived(
            BrokerPair pair, String queue, List<Sample> samples, Guarantee guarantee, Supplier<String> output)
            throws JMSException {
        Supplier<String> context = () -> "queue=" + queue + " " + output.get();
        List<String> expected = samples.stream().map(Sample::name).toList();
        List<String> arrived = new ArrayList<>();
        try (Connection connection = pair.eponaFactory().createConnection()) {
            connection.start();
            Session session = connection.createSession(false, Session.AUTO_ACKNOWLEDGE);
            MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
            Message message = consumer.receive(Await.TIMEOUT_MS);
            while (message != null && message.propertyExists(Sample.NAME)) {
                String name = message.getStringProperty(Sample.NAME);
                samples.get(expected.indexOf(name)).assertIs(message, context);
                arrived.add(name);
                message = consumer.receive(Await.TIMEOUT_MS);
            }
        }
        assertEquals(
                expected,
                guarantee == Guarantee.AT_LEAST_ONCE
                        ? arrived.stream().distinct().toList()
                        : arrived,
                context);
    }
}
