package io.epona.server.shard;

import static io.epona.server.shard.SupervisedShards.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Shards;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.SupervisorState.Kind;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.OpenConsumerDecoder;
import io.epona.server.cli.CliResult;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Full;
import io.epona.testing.production.Login;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The shards' own connections to each other. */
@Full
class ShardSupervisorTest {
    @TempDir
    private Path directory;

    private SupervisedShards shards;

    @AfterEach
    void stopShards() {
        shards.close();
    }

    private static void assertLine(List<String> lines, String regex) {
        assertTrue(lines.stream().anyMatch(Pattern.compile(regex).asPredicate()), regex + " in " + lines);
    }

    private static Connection connect(String uri) throws JMSException {
        return new EponaConnectionFactory(uri).createConnection(Login.APPLICATION.user(), Login.PASSWORD);
    }

    private boolean hasMoved(int shard) {
        ShardMap map = shards.broker(shard).supervisedShard().map();
        return map.moving() == null && !map.rules().isEmpty();
    }

    private interface Command {
        void run(Shards admin, MoveOptions options) throws JMSException;
    }

    private void abandonMove(String phase) throws JMSException {
        abandon(phase, (admin, dying) -> admin.move("queue://orders", List.of(1), false, dying));
    }

    /** Starts a command that dies when a move reaches a phase. */
    private void abandon(String phase, Command command) throws JMSException {
        MoveOptions dying = new MoveOptions(Duration.ZERO, false, line -> {
            if (line.endsWith(phase)) {
                throw new CancellationException();
            }
        });
        try (EponaAdmin admin = EponaAdmin.connect(shards.uri(0), Login.OPERATOR.user(), Login.PASSWORD)) {
            assertThrows(CancellationException.class, () -> command.run(admin.shards(), dying));
        }
    }

    /** A moving rule's consumer that has not committed keeps the move in its last phase. */
    private static void receiveWithoutCommit(Connection connection) throws JMSException {
        connection.start();
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        assertNotNull(session.createConsumer(session.createQueue("orders")).receive(30_000));
    }

    @Test
    void shouldFinishAWholeDrainWhoseCommandHasDied() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.startTwo();
        for (String queue : List.of("queue://orders", "queue://other")) {
            shards.run(0, "shards move " + queue + " --to 1");
            shards.run(0, "send " + queue + " --count 3");
        }

        try (Connection connection = connect(shards.uri(0))) {
            receiveWithoutCommit(connection);
            abandon("assigned", (admin, dying) -> admin.drain(1, dying));
            assertLine(shards.run(0, "shards status").out(), "in progress: drain of shard 1");
            assertLine(shards.run(0, "shards status --json").out(), "\"task\":\"drain of shard 1\"");
            await(
                    "status names the consumer",
                    () -> shards.run(0, "shards status").out().stream()
                            .anyMatch(line -> line.startsWith(
                                    "move waits for: shard=1 consumer destination=queue://orders connection=")));
            List<String> status = shards.run(0, "shards status").out();
            assertLine(status, "the supervisor of shard 0 continues it");
            assertEquals(
                    List.of(),
                    status.stream().filter(line -> line.contains("resume")).toList());
        }

        await(
                "shard is removed",
                () -> shards.broker(1).supervisedShard().map().addresses().size() == 1);
        assertEquals(6, shards.report(0).messages());
        assertEquals("", shards.report(0).task());
    }

    @Test
    void shouldFinishACancelWhoseCommandHasDied() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.startTwo();
        shards.run(0, "send queue://orders --count 3");

        try (Connection connection = connect(shards.uri(0))) {
            receiveWithoutCommit(connection);
            abandonMove("assigned");
            abandon("assigned", Shards::cancel);
            assertLine(shards.run(0, "shards status").out(), "in progress: cancel of the move of queue://orders");
        }

        await(
                "move is undone",
                () -> shards.broker(1).supervisedShard().map().rules().isEmpty());
        assertEquals(3, shards.report(0).messages());
    }

    @Test
    void shouldFinishAMoveWhoseCommandHasDied() throws Exception {
        shards = new SupervisedShards(directory, true);
        shards.startTwo();

        abandonMove("assigned");

        await("move has ended", () -> hasMoved(0) && hasMoved(1));
        assertEquals("connected", shards.report(0).supervisor());
    }

    @Test
    void shouldFinishAFencedMoveWithItsMessagesAfterAnOutage() throws Exception {
        shards = new SupervisedShards(directory, true);
        shards.startTwo();
        shards.run(0, "send queue://orders --count 3");
        abandonMove("fenced");
        shards.stop(1);
        await("outage shows", () -> shards.state(0).kind() == Kind.PARTIAL);
        shards.start(1);

        try (Connection connection = connect(shards.uri(0))) {
            connection.start();
            Session session = connection.createSession();
            await("fence is lifted", () -> !shards.report(0).map().contains("FENCED"));
            MessageConsumer consumer = session.createConsumer(session.createQueue("orders"));
            for (int i = 0; i < 3; i++) {
                assertNotNull(consumer.receive(30_000), "message " + i);
            }
            await("move has ended", () -> hasMoved(0) && hasMoved(1));
        }
    }

    @Test
    void shouldSettleAHalfDoneCommitWithoutAnyClient() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.startTwo();
        shards.run(0, "shards move queue://remote --to 1");
        AtomicInteger requests = new AtomicInteger();
        try (FrameProxy proxy = new FrameProxy(shards.port(1));
                Connection connection = connect(proxy.uri() + "?resumeTimeoutMs=1000&requestTimeoutMs=0")) {
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            for (String queue : List.of("local", "remote")) {
                session.createProducer(session.createQueue(queue)).send(session.createMessage());
            }
            // Shard 1 gets the prepare, and nothing from the commit on.
            proxy.rule((_, template, frame) ->
                    requests.addAndGet(template == CompleteBranchDecoder.TEMPLATE_ID ? 1 : 0) > 1 ? 0 : frame.limit());
            try {
                session.commit();
            } catch (JMSException e) {
                assertEquals("EPONA-4003", e.getErrorCode());
            }
        }
        assertTrue(requests.get() > 1, "commit was withheld");
        assertEquals(1, shards.report(0).messages());

        await("commit is settled", () -> shards.report(1).inDoubt() == 0);
        assertEquals(1, shards.report(1).messages());
    }

    @Test
    void shouldNeedNoSettingsWithoutUsersAndLeaveTheConnectionLimitToApplications() throws Exception {
        shards = new SupervisedShards(directory, false);
        // For a moment, adding a shard can take three connections to it.
        for (int shard = 0; shard < 2; shard++) {
            shards.start(shard, "users", "rights", "shards.", "limits.connections=3");
        }
        try (EponaAdmin admin = EponaAdmin.connect(shards.uri(0))) {
            admin.shards().add(shards.address(1), MoveOptions.DEFAULT);
            shards.awaitConnected(0, 1);

            try (EponaAdmin second = EponaAdmin.connect(shards.uri(0));
                    EponaAdmin third = EponaAdmin.connect(shards.uri(0))) {
                assertTrue(second.shards().isReachable(1));
                assertTrue(third.shards().isReachable(1));
                assertThrows(
                        ResourceAllocationException.class,
                        () -> EponaAdmin.connect(shards.uri(0) + "&connectTimeoutMs=1000"));
            }
        }
    }

    @Test
    void shouldLogInWithAClientCertificateInsteadOfAPassword() throws Exception {
        shards = new SupervisedShards(directory, true);
        CliResult created = CliResult.run(
                "", "certificate", "create", "--client", Login.SUPERVISOR.user(), "--directory", shards.path("ca"));
        assertEquals(0, created.exitCode(), created::toString);
        // The certificate and its key, in separate files
        String pem = Files.readString(directory.resolve("ca/" + Login.SUPERVISOR.user() + ".pem"));
        String keyBlock = "(?s)-----BEGIN PRIVATE KEY-----.*?-----END PRIVATE KEY-----";
        Files.writeString(directory.resolve("certificate.pem"), pem.replaceAll(keyBlock, ""));
        Files.writeString(directory.resolve("key.pem"), pem.replaceAll("(?s).*(" + keyBlock + ").*", "$1\n"));
        for (int shard = 0; shard < 2; shard++) {
            shards.start(
                    shard,
                    "shards.user",
                    "shards.passwordFile",
                    "shardRequired=true",
                    "tls.clientCertificates=optional",
                    "tls.trust=" + shards.path("ca/authority.pem"),
                    "shards.tls.certificate=" + shards.path("certificate.pem"),
                    "shards.tls.key=" + shards.path("key.pem"));
        }

        shards.addSecondWithoutAWarning();
        shards.awaitConnected(0, 1);
        abandonMove("assigned");

        await("move has ended", () -> hasMoved(0) && hasMoved(1));
    }

    @Test
    void shouldCopyASubscriptionWhoseCreationWasInterrupted() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.startTwo();
        shards.run(0, "shards move topic://prices --to 0,1");
        try (FrameProxy proxy = new FrameProxy(shards.port(0));
                Connection connection = connect(proxy.uri() + "?resumeTimeoutMs=300")) {
            Session session = connection.createSession();
            AtomicInteger opens = new AtomicInteger();
            // Shard 0 validates the consumer first, and gets the subscription last.
            proxy.rule((_, template, frame) ->
                    opens.addAndGet(template == OpenConsumerDecoder.TEMPLATE_ID ? 1 : 0) > 1 ? 0 : frame.limit());
            assertThrows(
                    JMSException.class,
                    () -> session.createSharedDurableConsumer(session.createTopic("prices"), "billing"));
        }
        assertNotEquals(definitionsHash(0), definitionsHash(1));

        await("shards agree", () -> definitionsHash(0) == definitionsHash(1));

        assertLine(
                shards.run(0, "subscriptions list --url " + shards.uri(0) + "&shardRouting=0")
                        .out(),
                "billing");
        shards.run(0, "shards status");
    }

    private long definitionsHash(int shard) {
        return shards.report(shard).health().definitionsHash();
    }

    @Test
    void shouldWarnAndWorkAsBeforeWithoutCredentials() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.start(0, "shards.");
        shards.start(1, "shards.");

        assertLine(shards.run(0, "shards add " + shards.address(1)).err(), "^warning: .*unconfigured.*set shards.user");
        await("state shows", () -> shards.state(0).kind() == Kind.UNCONFIGURED);
        assertLine(shards.run(0, "shards move queue://orders --to 1").err(), "^warning: shard 0 has no working");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRefuseToAddAShardWhileEitherSideHasWrongSettings(int wrong) throws Exception {
        shards = new SupervisedShards(directory, true);
        Path password = Files.writeString(directory.resolve("password"), "wrong-secret");
        String add = "shards add " + shards.address(1);
        String from = "cannot log in.* from=" + Pattern.quote(shards.address(wrong)) + ".*";
        shards.start(1 - wrong);

        shards.start(wrong, "shards.tls.trust");
        assertLine(shards.run(1, add).err(), from + "EPONA-10");
        shards.stop(wrong);
        shards.start(wrong, "shards.user=" + Login.MONITOR.user());
        assertLine(shards.run(1, add).err(), from + "EPONA-6003");
        shards.stop(wrong);
        shards.start(wrong, "shards.passwordFile=" + shards.path("password"));
        List<String> refusal = shards.run(1, add).err();
        assertLine(refusal, from + "EPONA-6001");
        assertFalse(refusal.toString().contains("wrong-secret"));
        assertEquals("", shards.report(0).map() + shards.report(1).map());

        Files.writeString(password, Login.PASSWORD);
        shards.run(0, add);
        shards.awaitConnected(0, 1);
    }

    @Test
    void shouldCheckAnAddressOnlyForAnAdministrator() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.start(0);

        try (EponaAdmin monitor = EponaAdmin.connect(shards.uri(0), Login.MONITOR.user(), Login.PASSWORD);
                EponaAdmin operator = EponaAdmin.connect(shards.uri(0), Login.OPERATOR.user(), Login.PASSWORD)) {
            String check = ShardRow.CHECK + "1 " + shards.address(0);
            assertThrows(JMSSecurityException.class, () -> monitor.forEachRow("shard", check, _ -> {}));
            assertThrows(
                    jakarta.jms.IllegalStateException.class,
                    () -> operator.forEachRow("shard", check + "?tlsTrust=" + LoopbackTls.trust(), _ -> {}));
        }
    }

    @Test
    void shouldFollowAnAddedAndARemovedShardAndStopWithItsBroker() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.startTwo();
        shards.start(2);
        shards.run(0, "shards add " + shards.address(2));
        shards.run(0, "shards readdress 1 " + shards.address(1).replace("127.0.0.1", "localhost"));
        shards.awaitConnected(0, 1, 2);

        shards.run(0, "shards drain 2");
        await("removed shard has disconnected", () -> countSupervisors() == 2);
        shards.stop(2);
        shards.awaitConnected(0, 1);

        // As a node does that has lost the leadership.
        shards.broker(1).close();
        await("stopped shard has disconnected", () -> countSupervisors() == 1);
    }

    private long countSupervisors() {
        return shards.run(0, "connections list --url " + shards.uri(0) + "&shardRouting=0").out().stream()
                .filter(line -> line.contains("epona-shard-supervisor"))
                .count();
    }

    @Test
    void shouldTellAnEmptiedShardFromANewBrokerAndLogItOnce() throws Exception {
        shards = new SupervisedShards(directory, false);
        shards.startTwo();
        shards.stop(0);
        Logger logger = (Logger) LoggerFactory.getLogger(ClientSocketHandler.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            shards.start(0, "data=" + shards.path("emptied"));
            for (int i = 0; i < 3; i++) {
                shards.run(4, "shards status --url " + shards.uri(1));
            }
            AsyncLogger.flush();
        } finally {
            logger.detachAppender(log);
        }

        List<String> status = shards.run(0, "shards status").out();
        assertLine(status, "clients expect shard 0 at its address");
        assertFalse(status.toString().contains("shards add"), status::toString);
        assertEquals(
                1,
                log.list.stream()
                        .filter(event -> event.getFormattedMessage().contains("EPONA-1019"))
                        .count());
        shards.run(0, "shards replace 0 --url " + shards.uri(1));
        shards.awaitConnected(0, 1);
    }
}
