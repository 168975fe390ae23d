package io.epona.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.users.UsersFile;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.server.http.HttpBrokerFixture;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Message;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sending a message by HTTP. */
class HttpSendTest {
    private static final String SEND = "/api/messages/send?destination=queue://orders";
    private static final long TIMEOUT_MS = 10_000;
    private static final int SENDS = 10;
    private static final int MAX_BODY = 65_536;
    private static final byte[] BODY = "saddle".getBytes(UTF_8);

    private static void assertFails(HttpResponse<String> response, int status, String problem) {
        assertEquals(status, response.statusCode(), response.uri() + " " + response.body());
        assertTrue(response.body().contains(problem), response.body());
    }

    @Test
    void shouldDeliverBodyHeadersAndTypedProperties() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue("orders"))) {
            String query = "&priority=7&timeToLiveMs=1h&delayMs=1&correlationId=c-1&type=test"
                    + "&property=filter=a=b&property=id:long=9007199254740993&property=ratio:double=NaN";
            Map<?, ?> sent = ConsoleRoutesTest.described(rig.post(SEND + query, null, " Grüße 🐎\n".getBytes(UTF_8)));

            Message message = consumer.receive(TIMEOUT_MS);
            assertEquals(sent.get("sent"), message.getJMSMessageID());
            assertEquals(" Grüße 🐎\n", message.getBody(String.class));
            assertEquals(7, message.getJMSPriority());
            assertEquals(3_600_000, message.getJMSExpiration() - message.getJMSTimestamp());
            assertEquals(1, message.getJMSDeliveryTime() - message.getJMSTimestamp());
            assertEquals(List.of("c-1", "test"), List.of(message.getJMSCorrelationID(), message.getJMSType()));
            assertEquals("a=b", message.getObjectProperty("filter"));
            assertEquals(9_007_199_254_740_993L, message.getObjectProperty("id"));
            assertEquals(Double.NaN, message.getObjectProperty("ratio"));

            // Other routes ignore this body.
            rig.post(SEND, null, "{}".getBytes(UTF_8));
            assertEquals("{}", consumer.receiveBody(String.class, TIMEOUT_MS));

            byte[] largest = new byte[MAX_BODY];
            new Random(0).nextBytes(largest);
            rig.post(SEND + "&bodyKind=bytes", null, largest);
            assertArrayEquals(largest, consumer.receiveBody(byte[].class, TIMEOUT_MS));
            assertEquals(413, rig.post(SEND, null, new byte[MAX_BODY + 1]).statusCode());
        }
    }

    @Test
    void shouldCreateAndSendNothingForBadInputOrAnotherSite() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            for (String bad : List.of(
                    "priority=10",
                    "delayMs=-1",
                    "timeToLiveMs=1s&delayMs=1s",
                    "bodyKind=map",
                    "property=a",
                    "property=a:int=x",
                    "property=a:date=1",
                    "property==1",
                    "property=a=1&property=a:int=2",
                    "property=a=1&property=")) {
                assertFails(rig.post(SEND + "&" + bad, null, BODY), 400, "error");
            }
            assertFails(rig.post(SEND, null, new byte[] {-1}), 400, "not valid UTF-8");
            assertFails(rig.post(SEND, null, BODY, "Sec-Fetch-Site", "cross-site"), 403, "cross-site");
            assertFails(rig.post(SEND, null, BODY, "Origin", "http://shop.example"), 403, "cross-site");

            assertEquals(List.of(), admin.destinations("#"));
        }
    }

    @Test
    void shouldReportAFullQueueAsUnavailable() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            admin.setQueueProperties("orders", true, Map.of("maxMessages", "1", "atLimit", "refuse"));

            assertEquals(200, rig.post(SEND, null, BODY).statusCode());
            assertFails(rig.post(SEND, null, BODY), 503, "maxMessages");
        }
    }

    @Test
    void shouldApplyEachReloadToACallerWhoHasJustSent(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        HttpBrokerFixture.addUser(users, "bob", "shop");
        HttpBrokerFixture.addUser(users, "carol", "desk");
        String ofShop = "allow shop send,browse,create queue://orders\n";
        Path rights = Files.writeString(directory.resolve("rights.txt"), ofShop + ofShop.replace("shop", "desk"));
        try (HttpBrokerFixture rig =
                new HttpBrokerFixture(users).withRights(rights).start()) {
            List.of("alice", "bob", "carol").forEach(user -> assertSendAndBrowse(200, rig, user));

            UsersFile.setVerifier(users, "alice", ScramVerifier.of("new".toCharArray(), ScramVerifier.MIN_ITERATIONS));
            UsersFile.remove(users, "bob");
            Files.writeString(rights, ofShop);
            rig.broker().reload();

            assertSendAndBrowse(401, rig, "alice");
            assertSendAndBrowse(401, rig, "bob");
            assertSendAndBrowse(403, rig, "carol");
        }
    }

    @Test
    void shouldShareAConnectionAmongSendsAndCloseItSoon() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            assertEquals(200, rig.get("/api/destinations").statusCode());
            Set<String> others = connections(admin);
            Set<String> seen = new HashSet<>();
            for (int i = 0; i < SENDS; i++) {
                assertEquals(200, rig.post(SEND, null, BODY).statusCode());
                seen.addAll(connections(admin));
            }
            seen.removeAll(others);
            assertTrue(!seen.isEmpty() && seen.size() < SENDS, seen::toString);

            assertTrue(ConditionPoller.await(() -> connections(admin).equals(others), TIMEOUT_MS));
            assertEquals(SENDS, admin.queue("orders").messages());
        }
    }

    @Test
    void shouldLeaveAQuotasConnectionToTheUsersApplication(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        try (HttpBrokerFixture rig = new HttpBrokerFixture(users)
                .withRights(Files.writeString(directory.resolve("rights.txt"), "allow shop all queue://orders\n"))
                .withQuotas(Files.writeString(directory.resolve("quotas.txt"), "user:alice connections=2\n"))
                .start()) {
            assertEquals(200, rig.post(SEND, "alice", BODY).statusCode());

            try (JMSContext context =
                    new EponaConnectionFactory(rig.broker().uri()).createContext("alice", HttpBrokerFixture.PASSWORD)) {
                JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
                assertEquals("saddle", consumer.receiveBody(String.class, TIMEOUT_MS));
            }
        }
    }

    private static Set<String> connections(EponaAdmin admin) {
        Set<String> ids = new HashSet<>();
        assertDoesNotThrow(() ->
                admin.forEachRow(ReportType.CONNECTIONS.name(), "", row -> ids.add((String) row.get("connection"))));
        return ids;
    }

    private static void assertSendAndBrowse(int status, HttpBrokerFixture rig, String user) {
        assertEquals(
                status, assertDoesNotThrow(() -> rig.post(SEND, user, BODY)).statusCode(), user);
        assertEquals(
                status,
                assertDoesNotThrow(() -> rig.ask("GET", "/api/messages?queue=orders", user))
                        .statusCode(),
                user);
    }

    @Test
    void shouldSendWithTheCallersOwnPermissions(@TempDir Path directory) throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice", "shop");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        Path rights = Files.writeString(directory.resolve("rights.txt"), "allow shop send,create queue://orders\n");
        try (HttpBrokerFixture rig =
                new HttpBrokerFixture(users).withRights(rights).start()) {
            assertEquals(401, rig.post(SEND, null, BODY).statusCode());
            assertEquals(200, rig.post(SEND, "alice", BODY).statusCode());
            assertFails(rig.post(SEND, "watch", BODY), 403, "user=watch right=send");
            assertFails(rig.post(SEND + ".other", "alice", BODY), 403, "user=alice");
        }
    }
}
