package io.epona.system.sender;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Replay;
import io.epona.jms.admin.Schedule;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.testing.Full;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.ResourceAllocationRuntimeException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The sender of a message that the broker or a tool copies or creates. */
@Full
class SenderSurvivalTest extends VerifyingBrokerTest {
    private static final int MIGRATE_TIMEOUT_S = 120;

    private static String succeeds(CliResult run) {
        assertEquals(0, run.exitCode(), run::toString);
        return String.join("\n", run.out());
    }

    @Test
    void shouldSurviveRoutesReplayDeadLetteringAMoveAndExpiry() throws Exception {
        EponaAdmin admin = admin("root");
        admin.setQueueProperties(
                "orders", true, Map.of("route.audit", "copy queue://audit", "retentionMs", "1d", "maxDeliveries", "1"));
        admin.setQueueProperties("bills", true, Map.of("expiryQueue", "expired"));
        admin.createQueue("again");
        admin.createQueue("retried");
        connect("alice").createProducer().send(ORDERS, "text").setTimeToLive(1).send(BILLS, "text");

        admin.replay(Replay.ofQueue("orders", Instant.EPOCH).into("again"), _ -> {});
        JMSContext failing = connect("bob", "", JMSContext.SESSION_TRANSACTED);
        for (String queue : List.of("orders", "DLQ.orders")) {
            try (JMSConsumer consumer = failing.createConsumer(failing.createQueue(queue))) {
                assertEquals("alice", consumer.receive(TIMEOUT_MS).getStringProperty(USER_ID));
            }
            failing.rollback();
        }
        succeeds(run("root", "", "messages", "move", "queue://DLQ.orders", "queue://retried"));

        for (String queue : List.of("audit", "again", "retried", "expired")) {
            assertEquals("alice", receiveSender(queue), queue);
        }
    }

    private Path exportOfAliceAndNobody() throws Exception {
        connect("alice").createProducer().send(ORDERS, "text");
        connect(null).createProducer().send(ORDERS, "text");
        return export();
    }

    private Path export() throws Exception {
        stopBroker();
        Path export = directory.resolve("export.jsonl");
        succeeds(CliResult.run(
                "", "journal", "export", directory.resolve("data").toString(), "--file", export.toString()));
        return export;
    }

    @Test
    void shouldSurviveAnOfflineImport() throws Exception {
        Path export = exportOfAliceAndNobody();

        succeeds(CliResult.run(
                "", "journal", "import", directory.resolve("copy").toString(), "--file", export.toString()));
        broker = builder("copy").start();

        assertEquals("alice", receiveSender("orders"));
        assertNull(receiveSender("orders"));
    }

    @Test
    void shouldImportOnlineOnlyForAUserWhoMayImpersonate() throws Exception {
        Path export = exportOfAliceAndNobody();
        broker = builder("copy").start();

        CliResult denied = run("bob", "", "journal", "import", "--messages-only", "--file", export);
        assertNotEquals(0, denied.exitCode());
        assertTrue(denied.toString().contains("needs the permission impersonate"), denied::toString);
        assertEmpty(ORDERS);

        succeeds(run("relay", "", "journal", "import", "--messages-only", "--file", export));
        assertEquals("alice", receiveSender("orders"));
        assertNull(receiveSender("orders"));
    }

    /** Returns the longest body that the producer can send, which it has then done. */
    private static byte[] sendAtLimit(JMSProducer producer, int limit) {
        for (int length = limit; ; ) {
            try {
                producer.send(ORDERS, new byte[length]);
                return new byte[length];
            } catch (ResourceAllocationRuntimeException _) {
                length--;
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"65536,''", "16777216,''", "16777216,?compression=lz4", "17825792,''"})
    void shouldImportOnlineWhatWasStampedAtTheLimit(int limit, String options) throws Exception {
        Limits limits = Limits.defaults().withMessageSize(limit);
        int smallest = 64 * 1024;
        restart(builder("probe").limits(Limits.defaults().withMessageSize(smallest)));
        int overhead = smallest - sendAtLimit(connect(LONG_NAME).createProducer(), smallest).length;
        restart(builder("data").limits(limits));
        JMSProducer producer =
                connect(LONG_NAME, options, JMSContext.AUTO_ACKNOWLEDGE).createProducer();
        byte[] body = sendAtLimit(producer, limit - overhead + 1);
        Path export = export();

        broker = builder("copy")
                .limits(limits.withMessageSize(Math.max(smallest, limit - 1024)))
                .start();
        if (limit > smallest) {
            CliResult tooLong = run("relay", "", "journal", "import", "--messages-only", "--file", export);
            assertTrue(tooLong.toString().contains("nothing was imported"), tooLong::toString);
        }
        restart(builder("copy").limits(limits));
        succeeds(run("relay", "", "journal", "import", "--messages-only", "--file", export));
        restart(builder("copy").limits(limits));

        Message imported = receive("orders");
        assertEquals(LONG_NAME, imported.getStringProperty(USER_ID));
        assertArrayEquals(body, imported.getBody(byte[].class));
    }

    @Test
    void shouldSurviveTheBridgeOnlyForAUserWhoMayImpersonate() throws Exception {
        connect("alice").createProducer().send(ORDERS, "text");
        EponaBroker source = closedLater(broker);
        broker = builder("target").start();

        // The command retries until its timeout, which on a slow machine may end before the first rejection.
        String denied = "";
        for (int timeoutS = 1; !denied.contains("needs the permission impersonate"); timeoutS *= 2) {
            assertTrue(timeoutS < MIGRATE_TIMEOUT_S, denied);
            denied = migrate(source, "bob", timeoutS).toString();
        }
        assertEmpty(ORDERS);

        succeeds(migrate(source, "relay", MIGRATE_TIMEOUT_S));
        assertEquals("alice", receiveSender("orders"));
    }

    private CliResult migrate(EponaBroker source, String user, int timeoutS) {
        String password = ProductionConditions.passwordFile().toString();
        return CliResult.run(
                "",
                "migrate",
                "queue://orders",
                "--from=" + source.uri(),
                "--to=" + broker.uri(),
                "--timeout-seconds=" + timeoutS,
                "--to-user=" + user,
                "--to-password-file=" + password);
    }

    @Test
    void shouldSurviveAHandoverAndBeSetByEachShard() throws Exception {
        EponaBroker second = closedLater(builder("second").start());
        EponaAdmin admin = admin("root");
        admin.shards().add(second.uri(), MoveOptions.DEFAULT);
        admin.shards().move("queue://orders", List.of(0), false, MoveOptions.DEFAULT);
        connect("alice").createProducer().send(ORDERS, "text");

        admin.shards().move("queue://orders", List.of(1), false, MoveOptions.DEFAULT);
        connect("relay").createProducer().send(ORDERS, "text");

        assertEquals(List.of("alice", "relay"), List.of(receiveSender("orders"), receiveSender("orders")));
    }

    private static Schedule schedule(String name, Map<String, String> properties) {
        return new Schedule(name, "0 3 * * *", ZoneOffset.UTC, "queue://orders", "go", properties);
    }

    @Test
    void shouldGiveAScheduleItsCreatorAsTheSender() throws Exception {
        admin("alice").createSchedule(schedule("own", Map.of()));
        admin("relay").createSchedule(schedule("relayed", Map.of(USER_ID, "alice")));

        JMSSecurityException error = assertThrows(
                JMSSecurityException.class,
                () -> admin("bob").createSchedule(schedule("forged", Map.of(USER_ID, "alice"))));

        assertEquals(FORGED, error.getErrorCode());
        String definitions = succeeds(run("root", "", "definitions", "export"));
        assertEquals(3, definitions.split("\"JMSXUserID\": ?\"alice\"", -1).length, definitions);
    }

    @Test
    void shouldFindNoDifferenceInTheSenderOfAnAppliedSchedule() throws Exception {
        restart(builder("data").verifySender(false));
        admin("alice").createSchedule(schedule("nightly", Map.of()));
        Path file = Files.writeString(
                directory.resolve("definitions.json"), succeeds(run("root", "", "definitions", "export")));
        restart(builder("other"));
        succeeds(run("root", "", "definitions", "apply", file));

        CliResult again = run("root", "", "definitions", "apply", file);

        succeeds(again);
        assertTrue(again.toString().contains("create=0 update=0"), again::toString);
    }

    /** The manual's procedure for a broker that has messages. */
    @Test
    void shouldFindAndForwardAClaimThatWasStoredBeforeTheSettingWasOn() throws Exception {
        restart(builder("data").verifySender(false));
        connect("relay")
                .createProducer()
                .send(BILLS, "text")
                .setProperty(USER_ID, "root")
                .send(ORDERS, "text");
        stopBroker();
        Instant switched = Clock.systemUTC().instant();
        broker = builder("data").start();
        connect("alice").createProducer().send(BILLS, "text");

        String found =
                succeeds(run("root", "", "messages", "find", "--selector", "JMSXUserID IS NOT NULL", "--to", switched));
        connect("bob").createProducer().send(ORDERS, receive("orders"));

        assertEquals(
                List.of(true, false),
                List.of(found.contains("queue://orders"), found.contains("queue://bills")),
                found);
        assertEquals("bob", receiveSender("orders"));
        assertNull(receiveSender("bills"));
    }

    @Test
    void shouldVerifyWhatTheHttpApiSends() throws Exception {
        Path users = directory.resolve("http-users.txt");
        HttpBrokerFixture.addUser(users, "carol");
        ServerConfiguration settings = ServerConfiguration.defaults()
                .override(ConfigKey.HTTP_PORT, 0)
                .override(ConfigKey.USERS, users)
                .override(ConfigKey.VERIFY_SENDER, true);
        HttpBrokerFixture http = closedLater(HttpBrokerFixture.of(settings).start());
        String send = "/api/messages/send?destination=queue://orders";

        assertEquals(200, http.post(send, "carol", new byte[1]).statusCode());
        HttpResponse<String> forged = http.post(send + "&property=JMSXUserID=root", "carol", new byte[1]);

        assertEquals(403, forged.statusCode(), forged::body);
        String stored = http.ask("GET", "/api/messages?queue=orders", "carol").body();
        assertEquals(2, stored.split("\"JMSXUserID\":\"carol\"", -1).length, stored);
        String me = http.ask("GET", "/api/me", "carol").body();
        assertTrue(me.contains("\"impersonate\":false"), me);
    }
}
