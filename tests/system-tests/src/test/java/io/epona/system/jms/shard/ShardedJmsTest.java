package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Limits;
import io.epona.demo.ConditionPoller;
import io.epona.harness.Ports;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.SupervisedShard;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.XAConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three embedded brokers, of which the first two are shards. They have the users, permissions and heap of
 * {@link ProductionConditions}.
 */
abstract class ShardedJmsTest {
    static final long TIMEOUT_MS = 10_000;
    static final MoveOptions IMPATIENT = new MoveOptions(Duration.ofMillis(50), false, _ -> {});
    static final MoveOptions BOUNDED = new MoveOptions(Duration.ofMillis(TIMEOUT_MS), false, _ -> {});
    static final int GROUPS = 16;
    static final String USER = Login.APPLICATION.user();

    private static final int SEGMENT_LENGTH = 256 * 1024;

    @TempDir
    Path directory;

    EponaAdmin admin;
    private final int[] ports = {Ports.next(), Ports.next(), Ports.next()};
    private final EponaBroker[] brokers = new EponaBroker[ports.length];
    private final List<Connection> connections = new ArrayList<>();

    @BeforeEach
    void startShards() throws Exception {
        for (int shard = 0; shard < ports.length; shard++) {
            start(shard, "shard" + shard);
        }
        admin = EponaAdmin.connect(uri(0), Login.OPERATOR.user(), Login.PASSWORD);
        beforeSharding();
        assertEquals(1, admin.shards().add(uri(1), MoveOptions.DEFAULT));
    }

    void beforeSharding() throws Exception {}

    @AfterEach
    void stopShards() throws Exception {
        try {
            admin.close();
            for (Connection connection : connections) {
                connection.close();
            }
        } finally {
            Arrays.stream(brokers).forEach(EponaBroker::close);
        }
        assertEquals(
                List.of(),
                Arrays.stream(brokers)
                        .flatMap(broker -> broker.failure().stream())
                        .toList());
    }

    void start(int shard, String data) throws Exception {
        BrokerBuilder builder = EponaBroker.builder()
                .dataDirectory(directory.resolve(data))
                .journal(journal -> journal.segmentLength(SEGMENT_LENGTH))
                .port(ports[shard])
                .users(ProductionConditions.usersFile())
                .rights(ProductionConditions.permissionsFile())
                .budgets(Budgets.ofProcess().withHeap(ProductionConditions.HEAP_BUDGET))
                .destinations(destinations(shard))
                .limits(limits(shard));
        brokers[shard] =
                configure(hasAmqp(shard) ? builder.amqpPort(0) : builder).start();
    }

    BrokerBuilder configure(BrokerBuilder builder) {
        return builder;
    }

    boolean hasAmqp(int shard) {
        return false;
    }

    int amqpPort(int shard) {
        return brokers[shard].amqpPort();
    }

    Limits limits(int shard) {
        return Limits.defaults();
    }

    DestinationSettings destinations(int shard) {
        return DestinationSettings.DEFAULT;
    }

    void stop(int shard) throws Exception {
        brokers[shard].close();
        await(() -> !admin.shards().isReachable(shard), "administrator has lost the shard");
    }

    void restart(int shard) throws Exception {
        start(shard, "shard" + shard);
        await(() -> admin.shards().isReachable(shard), "administrator has reached the shard");
    }

    SupervisedShard supervised(int shard) {
        return brokers[shard].supervisedShard();
    }

    int port(int shard) {
        return ports[shard];
    }

    String uri(int shard) {
        return "epona://127.0.0.1:" + ports[shard];
    }

    void place(String destinations, Integer... shards) throws JMSException {
        admin.shards().move(destinations, List.of(shards), false, MoveOptions.DEFAULT);
    }

    /** Moves to shard 1, and lets no timeout but that of the last phase end the move. */
    void moveUntilAssigned(String destinations) throws JMSException {
        while (true) {
            try {
                admin.shards().move(destinations, List.of(1), false, IMPATIENT);
                return;
            } catch (JMSException e) {
                if (!e.getMessage().contains("connections")) {
                    throw e;
                }
            }
        }
    }

    /** A started connection that is closed after the test. */
    XAConnection connect(String uri) throws JMSException {
        XAConnection connection = new EponaXAConnectionFactory(uri).createXAConnection(USER, Login.PASSWORD);
        connections.add(connection);
        connection.start();
        return connection;
    }

    /**
     * Unique to this test: the client remembers the unfinished branches of earlier tests until they are
     * garbage-collected.
     */
    BranchXid xid(String name) {
        return BranchXid.of(1, (directory.getFileName() + name).getBytes(StandardCharsets.UTF_8), new byte[0]);
    }

    /** @param group null for none */
    static void send(Session session, Destination destination, String group, String text) throws JMSException {
        TextMessage message = session.createTextMessage(text);
        if (group != null) {
            message.setStringProperty("JMSXGroupID", group);
        }
        session.createProducer(destination).send(message);
    }

    /** Sends one message to each group. */
    static void sendToGroups(Session session, Destination destination, String text) throws JMSException {
        for (int group = 0; group < GROUPS; group++) {
            send(session, destination, "g" + group, text);
        }
    }

    static List<String> receive(MessageConsumer consumer, int count) throws JMSException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, "received=" + texts);
            texts.add(message.getBody(String.class));
        }
        return texts;
    }

    /** The number of messages on each shard. */
    List<Long> backlogs() throws JMSException {
        return admin.shards().status().shards().stream()
                .map(ShardStatus.Shard::messages)
                .toList();
    }

    static void assertFails(ErrorCode code, String text, Executable call) {
        JMSException failure = assertThrows(JMSException.class, call);
        assertEquals(code.label(), failure.getErrorCode(), failure.getMessage());
        assertTrue(failure.getMessage().contains(text), failure.getMessage());
    }

    static void await(Callable<Boolean> condition, String what) throws Exception {
        assertTrue(
                ConditionPoller.await(
                        () -> {
                            try {
                                return condition.call();
                            } catch (Exception e) {
                                throw new AssertionError(what, e);
                            }
                        },
                        TIMEOUT_MS),
                "did not happen in time: " + what);
    }
}
