package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.BranchXid;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchVerb;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.ResolveBranchDecoder;
import io.epona.server.transaction.XaAdminClient;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Shard 0 has lost its data, or a broker has other users than the shards. */
@Extended
class ShardIdentityTest extends ShardedJmsTest {
    private static final Queue REMOTE = new EponaQueue("remote");
    private static final Queue LOCAL = new EponaQueue("local");

    private UnaryOperator<BrokerBuilder> changes = UnaryOperator.identity();

    @Override
    BrokerBuilder configure(BrokerBuilder builder) {
        return changes.apply(builder);
    }

    @BeforeEach
    void placeDestinations() throws JMSException {
        place("queue://remote", 1);
    }

    private void empty(int shard) throws Exception {
        stop(shard);
        start(shard, "empty" + shard);
    }

    private void replace(int shard, int through) throws JMSException {
        try (EponaAdmin other = EponaAdmin.connect(uri(through), Login.OPERATOR.user(), Login.PASSWORD)) {
            other.shards().replace(shard, MoveOptions.DEFAULT);
        }
    }

    private static void sendOnce(EponaConnectionFactory factory, String text) throws JMSException {
        try (Connection connection = factory.createConnection(USER, Login.PASSWORD)) {
            send(connection.createSession(), REMOTE, null, text);
        }
    }

    @Test
    void shouldNotTakeAnEmptiedShardForABrokerWithoutShards() throws Exception {
        EponaConnectionFactory factory = new EponaConnectionFactory(uri(0));
        EponaConnectionFactory ofBoth = new EponaConnectionFactory(uri(0) + ",127.0.0.1:" + port(1));
        sendOnce(factory, "1");
        sendOnce(ofBoth, "2");
        empty(0);

        assertFails(ErrorCode.WRONG_SHARD, "has lost its data", () -> sendOnce(factory, "rejected"));
        sendOnce(ofBoth, "3");
        replace(0, 1);
        sendOnce(factory, "4");

        assertEquals(
                List.of("1", "2", "3", "4"),
                receive(connect(uri(0)).createSession().createConsumer(REMOTE), 4));
        factory.setUrl(uri(2));
        sendOnce(factory, "to a broker without shards");
    }

    @Test
    void shouldRejectEveryClientsSendsUntilABrokerThatMustBeAShardIsOne() throws Exception {
        changes = builder -> builder.shardRequired(true);
        empty(0);
        Session routing = connect(uri(0)).createSession();
        Session direct = connect(uri(0) + "?shardRouting=0").createSession();
        MessageProducer unconfirmed = direct.createProducer(LOCAL);
        unconfirmed.setDeliveryMode(DeliveryMode.NON_PERSISTENT);

        assertFails(ErrorCode.WRONG_SHARD, "setting=shardRequired", () -> send(routing, REMOTE, null, "rejected"));
        assertFails(ErrorCode.WRONG_SHARD, "setting=shardRequired", () -> unconfirmed.send(direct.createMessage()));
        replace(0, 1);

        send(connect(uri(0)).createSession(), LOCAL, null, "m");
        await(() -> admin.shards().isReachable(0), "administrator has reached the shard");
        assertEquals(List.of(1L, 0L), backlogs());
    }

    @Test
    void shouldNeitherRecoverNorConsumeUntilABrokerThatMustBeAShardIsOne() throws Exception {
        // The transaction manager recovers in a new process, which does not know where the branch has its work.
        XASession working = connect(uri(1) + "?shardRouting=0").createXASession();
        working.getXAResource().start(xid("branch"), XAResource.TMNOFLAGS);
        send(working, REMOTE, null, "prepared");
        working.getXAResource().end(xid("branch"), XAResource.TMSUCCESS);
        working.getXAResource().prepare(xid("branch"));
        changes = builder -> builder.shardRequired(true);
        empty(0);
        try (EponaRuntime process = new EponaRuntime()) {
            EponaXAConnectionFactory factory = new EponaXAConnectionFactory(uri(0)).with(process);
            try (XAConnection connection = factory.createXAConnection(USER, Login.PASSWORD)) {
                XAResource resource = connection.createXASession().getXAResource();
                Session session = connection.createSession();

                assertUnavailable(() -> resource.recover(XAResource.TMSTARTRSCAN));
                assertUnavailable(() -> resource.commit(xid("branch"), false));
                assertUnavailable(() -> resource.rollback(xid("branch")));
                assertUnavailable(() -> resource.forget(xid("branch")));
                assertFails(ErrorCode.WRONG_SHARD, "setting=shardRequired", () -> session.createConsumer(REMOTE));
                assertFails(
                        ErrorCode.WRONG_SHARD,
                        "setting=shardRequired",
                        () -> session.createBrowser(REMOTE).getEnumeration());
            }
            replace(0, 1);
            try (XAConnection connection = factory.createXAConnection(USER, Login.PASSWORD)) {
                XAResource resource = connection.createXASession().getXAResource();
                assertEquals(List.of(xid("branch")), List.of(resource.recover(XAResource.TMSTARTRSCAN)));
                resource.commit(xid("branch"), false);
            }
        }
        assertEquals(
                List.of("prepared"), receive(connect(uri(0)).createSession().createConsumer(REMOTE), 1));
    }

    private static void assertUnavailable(Executable call) {
        assertEquals(XAException.XAER_RMFAIL, assertThrows(XAException.class, call).errorCode);
    }

    @Test
    void shouldJoinBrokersThatMustBeShards() throws Exception {
        changes = builder -> builder.shardRequired(true);
        connect(uri(0))
                .createSession()
                .createSharedDurableConsumer(new EponaTopic("news"), "copied")
                .close();
        empty(2);
        admin.shards().add(uri(2), MoveOptions.DEFAULT);
        place("topic://news", 2);
        Session session = connect(uri(2)).createSession();
        send(session, new EponaTopic("news"), null, "m");
        assertEquals(List.of("m"), receive(session.createSharedDurableConsumer(new EponaTopic("news"), "copied"), 1));
    }

    @Test
    void shouldNotTearATransactionBetweenTheShardsThatSurviveItsCoordinator() throws Exception {
        Queue third = new EponaQueue("third");
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
            place("queue://third", 2);
            Connection connection = connect(uri(0));
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            for (Queue queue : List.of(LOCAL, REMOTE, third)) {
                send(session, queue, null, "m");
            }
            // Shard 2 gets the prepare and its repetition, but no decision.
            AtomicInteger completions = new AtomicInteger();
            proxy.rule((_, template, frame) -> {
                if (template == CompleteBranchDecoder.TEMPLATE_ID && completions.incrementAndGet() > 2
                        || template == ResolveBranchDecoder.TEMPLATE_ID) {
                    frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                }
                return frame.limit();
            });
            BackgroundCall commit = new BackgroundCall(session::commit);
            await(() -> backlogs().equals(List.of(1L, 1L, 0L)), "shard 1 has committed");
            stop(2);
            commit.join();
            connection.close();
            empty(0);
            restart(2);

            JMSException refusal = assertThrows(JMSException.class, () -> replace(0, 1));
            assertEquals(ErrorCode.ILLEGAL_STATE.label(), refusal.getErrorCode());
            Matcher named = Pattern.compile("shard=2 transaction xid=(\\S+) shards=\\[0, 1, 2]")
                    .matcher(refusal.getMessage());
            assertTrue(named.find(), refusal.getMessage());
            for (int shard = 1; shard <= 2; shard++) {
                XaAdminClient.of(EponaUri.parse(uri(shard) + "?shardRouting=0"), Login.OPERATOR.user(), Login.PASSWORD)
                        .decide(BranchVerb.OPERATOR_COMMIT, BranchXid.parse(named.group(1)));
            }
            replace(0, 1);

            await(() -> admin.shards().isReachable(0), "administrator has reached the shard");
            assertEquals(List.of(0L, 1L, 1L), backlogs());
        }
    }

    @Test
    void shouldStoreTheSendsToARemovedShardThatAReplacementBringsBack() throws Exception {
        Session session = connect(uri(0)).createSession();
        MessageConsumer consumer = session.createConsumer(REMOTE);
        send(session, REMOTE, null, "before");
        assertEquals(List.of("before"), receive(consumer, 1));
        consumer.close();
        place("queue://remote", 0);
        HandoverSteps.recordDrain(admin, 1);
        // With this copy, shard 1 is as if shard 0 had been lost before it learned of its removal.
        stop(1);
        Path original = directory.resolve("shard1");
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, directory.resolve("copy").resolve(original.relativize(file)));
            }
        }
        restart(1);
        admin.shards().drain(1, MoveOptions.DEFAULT);
        send(session, LOCAL, null, "follows the removal");
        stop(1);
        start(1, "copy");
        empty(0);
        replace(0, 1);
        await(() -> admin.shards().isReachable(1), "administrator has reached the shard");
        place("queue://remote", 1);

        send(session, REMOTE, null, "after");

        assertEquals(List.of(0L, 1L), backlogs());
    }

    @Test
    void shouldReplaceShardZeroWhileAClientIsConnected() throws Exception {
        Session session = connect(uri(0)).createSession();
        session.createSharedDurableConsumer(new EponaTopic("news"), "kept").close();
        send(session, LOCAL, null, "lost");
        send(session, REMOTE, null, "kept");
        long version = admin.shards().status().version();
        empty(0);

        assertFails(ErrorCode.ILLEGAL_STATE, "connect to a shard that has its data", () -> replace(0, 0));
        replace(0, 1);

        send(session, LOCAL, null, "m");
        MessageConsumer local = session.createConsumer(LOCAL);
        assertEquals(List.of("m"), receive(local, 1));
        assertNull(local.receiveNoWait());
        assertEquals(List.of("kept"), receive(session.createConsumer(REMOTE), 1));
        await(() -> admin.shards().isReachable(0), "administrator has reached the shard");
        List<Object> subscriptions = new ArrayList<>();
        admin.shards().forEachRow(0, "subscriptions", "", row -> subscriptions.add(row.get("subscription")));
        assertEquals(List.of("kept"), subscriptions);
        assertEquals(
                List.of(version + 2, version + 2),
                admin.shards().status().shards().stream()
                        .map(ShardStatus.Shard::version)
                        .toList());
        admin.shards().drain(1, MoveOptions.DEFAULT);
        assertEquals(Set.of(0), admin.shards().addresses().keySet());
    }

    @Test
    void shouldReplaceShardZeroAndAnotherThatWereLostTogether() throws Exception {
        admin.shards().add(uri(2), MoveOptions.DEFAULT);
        empty(0);
        stop(1);

        assertFails(ErrorCode.SHARD_UNAVAILABLE, "shard=1", () -> replace(0, 2));
        start(1, "empty1");
        replace(0, 2);
        replace(1, 0);

        Session session = connect(uri(0)).createSession();
        send(session, REMOTE, null, "m");
        assertEquals(List.of("m"), receive(session.createConsumer(REMOTE), 1));
    }

    private void dropApplicationUser() throws Exception {
        Path users = Files.write(
                directory.resolve("users"),
                Files.readAllLines(ProductionConditions.usersFile()).stream()
                        .filter(line -> !line.matches(USER + "\\W.*"))
                        .toList());
        changes = builder -> builder.users(users);
    }

    @Test
    void shouldNeitherAddNorReplaceWithABrokerThatLacksAUser() throws Exception {
        dropApplicationUser();
        empty(2);

        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "differentSettings=users missingUsers=" + USER,
                () -> admin.shards().add(uri(2), MoveOptions.DEFAULT));
        assertEquals(Set.of(0, 1), admin.shards().addresses().keySet());
        empty(0);
        assertFails(ErrorCode.ILLEGAL_STATE, "other users", () -> replace(0, 1));
    }

    @Test
    void shouldNameTheFilesThatDifferOnANewBroker() throws Exception {
        Path rights = Files.writeString(
                directory.resolve("rights"),
                Files.readString(ProductionConditions.permissionsFile()) + "\nallow * browse queue://other\n");
        Path quotas = Files.writeString(directory.resolve("quotas"), "* destinations=5");
        changes = builder -> builder.rights(rights).quotas(quotas);
        empty(2);

        JMSException rejection =
                assertThrows(JMSException.class, () -> admin.shards().add(uri(2), MoveOptions.DEFAULT));

        assertTrue(
                rejection.getMessage().endsWith("comparedWith=0 differentSettings=rights,quotas"), rejection::toString);
    }

    @Test
    void shouldGoOnWhileAShardWithoutDestinationsRejectsTheLogin() throws Exception {
        admin.shards().add(uri(2), MoveOptions.DEFAULT);
        Session running = connect(uri(0)).createSession();
        dropApplicationUser();
        stop(2);
        restart(2);

        send(connect(uri(0)).createSession(), REMOTE, null, "new");
        send(running, REMOTE, null, "running");
        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "connections have not reached all shards",
                () -> admin.shards().move("queue://local", List.of(2), false, IMPATIENT));
        changes = UnaryOperator.identity();
        stop(2);
        restart(2);
        place("queue://local", 2);

        send(running, LOCAL, null, "m");
        assertEquals(List.of(0L, 2L, 1L), backlogs());
    }
}
