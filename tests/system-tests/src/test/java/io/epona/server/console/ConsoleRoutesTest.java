package io.epona.server.console;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cluster.MonitoredNodes;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpRoute;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the console's HTTP API as its pages do, and compares it with its description. */
class ConsoleRoutesTest {
    private static final long TIMEOUT_MS = 10_000;
    private static final String NASTY = "<script>alert(1)</script>";
    private static final Pattern FILE = Pattern.compile("(?:href|src|from) ?=? ?\"(?:\\./)?([a-z]+\\.[a-z]+)\"");

    @TempDir
    private Path directory;

    static Map<?, ?> description() throws IOException, JMSException {
        String text = bodyOf(StaticFile.ALL.getLast().response());
        return (Map<?, ?>) JsonSchemaCheck.parse(text);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Sends a request and checks the response against the API description. */
    static Map<?, ?> ask(HttpBrokerFixture rig, String method, String path) throws Exception {
        return described(rig.ask(method, path, null));
    }

    static Map<?, ?> described(HttpResponse<String> response) throws Exception {
        String method = response.request().method();
        String path = response.uri().getPath();
        assertEquals(200, response.statusCode(), path + " " + response.body());
        Map<?, ?> document = description();
        Object schema = document.get("paths");
        for (String name : List.of(
                path, method.toLowerCase(Locale.ROOT), "responses", "200", "content", "application/json", "schema")) {
            schema = ((Map<?, ?>) schema).get(name);
        }
        Object value = JsonSchemaCheck.parse(response.body());
        assertEquals(List.of(), new JsonSchemaCheck(document).differences((Map<?, ?>) schema, value, path));
        return (Map<?, ?>) value;
    }

    private static List<?> rows(HttpBrokerFixture rig, String path) throws Exception {
        return (List<?>) ask(rig, "GET", path).get("rows");
    }

    @Test
    void shouldRespondAsDocumented() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            context.setClientID("billing");
            context.createProducer().setProperty("x", 1.5).send(context.createQueue("orders"), NASTY);
            context.createProducer().send(context.createQueue("orders"), new byte[] {1, 2});
            context.createProducer().send(context.createQueue("orders"), Map.of("a", 1));
            context.createDurableConsumer(context.createTopic("news"), "desk");

            assertEquals(
                    3, ((List<?>) ask(rig, "GET", "/api/messages?queue=orders").get("rows")).size());
            assertEquals(
                    true,
                    ask(rig, "GET", "/api/messages?queue=orders&limit=1&offset=1")
                            .get("more"));
            assertEquals(2, rows(rig, "/api/destinations?sort=-messages").size());
            // That of the browse stays open for a moment.
            assertTrue(ConditionPoller.await(
                    () -> assertDoesNotThrow(() -> rows(rig, "/api/connections"))
                                    .size()
                            == 2,
                    10_000));
            assertEquals(
                    1,
                    rows(rig, "/api/consumers?destination=" + encoded("topic://news"))
                            .size());
            assertEquals(1, rows(rig, "/api/subscriptions?topic=news").size());
            assertFalse(rows(rig, "/api/syncs").isEmpty());
            assertFalse(rows(rig, "/api/stages").isEmpty());
            assertEquals(List.of(), rows(rig, "/api/transactions"));
            assertEquals(List.of(), ask(rig, "GET", "/api/overview").get("findings"));

            ask(rig, "POST", "/api/destinations/create?destination=" + encoded("queue://other"));
            ask(
                    rig,
                    "POST",
                    "/api/destinations/set?property=retentionMs&value=3600000&destination=" + encoded("queue://other"));
            String refusal = rig.ask("POST", "/api/messages/replay?queue=other&from=-1h", null)
                    .body();
            assertTrue(refusal.contains("in-memory broker keeps no history"), refusal);
            ask(rig, "POST", "/api/destinations/pause?who=receivers&reason=x&destination=" + encoded("queue://other"));
            ask(rig, "POST", "/api/destinations/resume?destination=" + encoded("queue://other"));
            assertEquals(
                    1,
                    ask(rig, "POST", "/api/messages/move?queue=orders&target=other&selector=" + encoded("x > 1"))
                            .get("moved"));
            assertEquals(2, ask(rig, "POST", "/api/messages/purge?queue=orders").get("purged"));
            assertEquals(
                    1,
                    ask(rig, "POST", "/api/destinations/delete?force=true&destination=" + encoded("queue://other"))
                            .get("droppedMessages"));
            Object id = ((Map<?, ?>) rows(rig, "/api/connections").getFirst()).get("connection");
            ask(rig, "POST", "/api/connections/close?connection=" + id);
        }
    }

    @Test
    void shouldSearchTheLogAndMoveInTime() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)
                        .onDisk(directory.resolve("data"))
                        .start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri());
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            admin.setTopicProperties("news", true, Map.of("retentionMs", "3600000"));
            context.createSharedDurableConsumer(context.createTopic("news"), "desk")
                    .close();
            context.createProducer().setDeliveryDelay(3_600_000).send(context.createQueue("jobs"), NASTY);
            context.createProducer().setDeliveryDelay(3_600_000).send(context.createQueue("jobs"), NASTY);

            List<?> delayed = rows(rig, "/api/messages/delayed?queue=jobs");
            String id = ((Map<?, ?>) delayed.getFirst()).get("messageId").toString();
            String one = "/api/messages/reschedule?queue=jobs&id=" + encoded(id) + "&to=";
            assertEquals(400, rig.ask("POST", one + "soon", null).statusCode());
            assertEquals(1, ask(rig, "POST", one + "now").get("rescheduled"));
            assertEquals(1, ask(rig, "POST", "/api/messages/cancel?queue=jobs").get("cancelled"));

            assertEquals(2, ask(rig, "GET", "/api/messages/find?limit=1").get("total"));
            assertEquals(
                    List.of("waiting"),
                    rows(rig, "/api/messages/find?id=" + encoded(id)).stream()
                            .map(row -> ((Map<?, ?>) row).get("state"))
                            .toList());
            assertEquals(400, rig.get("/api/messages/find?destination=jobs").statusCode(), "no kind");
            assertEquals(2, rows(rig, "/api/messages/trace?id=" + encoded(id)).size());

            String schedule = "/api/schedules/create?name=nightly&destination=" + encoded("queue://jobs") + "&cron=";
            ask(rig, "POST", schedule + encoded("0 3 * * *") + "&zone=Europe/Berlin");
            assertEquals(400, rig.ask("POST", schedule + "*&zone=Berlin", null).statusCode());
            assertEquals(1, rows(rig, "/api/schedules").size());
            ask(rig, "POST", "/api/schedules/delete?name=nightly");
            ask(rig, "POST", "/api/subscriptions/seek?subscription=desk&to=start");

            context.createProducer().send(context.createTopic("news"), NASTY);
            String subscription = "/api/subscriptions/create?topic=news&subscription=late&from=";
            assertEquals(400, rig.ask("POST", subscription + "soon", null).statusCode());
            assertEquals("late", ask(rig, "POST", subscription + "start").get("created"));
            assertEquals(409, rig.ask("POST", subscription + "start", null).statusCode(), "exists");
            try (JMSConsumer late = context.createSharedDurableConsumer(context.createTopic("news"), "late")) {
                assertEquals(NASTY, late.receiveBody(String.class, 10_000));
            }
        }
    }

    @Test
    void shouldSayFromWhenASearchIsComplete() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)
                        .onDisk(directory.resolve("data"))
                        .start();
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            context.createProducer().send(context.createTopic("news"), "not journaled");
            String find = "/api/messages/find?destination=topic://news";

            Number completeFromMs = (Number) ask(rig, "GET", find).get("completeFromMs");

            Instant complete = Instant.ofEpochMilli(completeFromMs.longValue());
            assertEquals(
                    Set.of("total", "rows"),
                    ask(rig, "GET", find + "&from=" + complete).keySet());
        }
    }

    @Test
    void shouldDescribeTheCluster() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            assertEquals(
                    1,
                    described(nodes.ask(0, "POST", "/api/cluster/step-down", null))
                            .get("leader"));
            nodes.stop(2);

            assertEquals(2, described(nodes.get(0, "/api/cluster")).get("healthy"));
        }
    }

    @Test
    void shouldShowNoSiteWithoutASecondOne() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            assertEquals(404, rig.get("/api/site").statusCode());
            assertFalse(rig.get("/metrics").body().contains("epona_site_"));
        }
    }

    @Test
    void shouldDocumentEveryRoute() throws Exception {
        Set<String> described = new TreeSet<>();
        ((Map<?, ?>) description().get("paths"))
                .forEach((path, methods) -> ((Map<?, ?>) methods)
                        .keySet()
                        .forEach(method -> described.add(method.toString().toUpperCase(Locale.ROOT) + " " + path)));
        Set<String> there = ConsoleRoutes.routes().stream()
                .map(route -> route.method() + " " + route.path())
                .filter(route -> route.contains("/api/") && !route.endsWith("openapi.json"))
                .collect(Collectors.toCollection(TreeSet::new));

        assertEquals(there, described);
    }

    @Test
    void shouldCountLimitAndStopBulkOperations() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            ask(rig, "POST", "/api/destinations/create?destination=queue://small");
            ask(
                    rig,
                    "POST",
                    "/api/destinations/settings?destination=queue://small&set=maxMessages=1&set=atLimit=dropOldest");
            for (int i = 0; i < 4; i++) {
                ask(rig, "POST", "/api/messages/send?destination=queue://orders&delayMs=1h");
            }
            Map<?, ?> found = ask(rig, "GET", "/api/messages/count?queue=orders");
            assertEquals(List.of(4, 0), List.of(found.get("messages"), found.get("inFlight")));
            assertEquals(
                    400,
                    rig.ask("POST", "/api/messages/purge?queue=orders&limit=0", null)
                            .statusCode());
            assertEquals(
                    1,
                    ask(rig, "POST", "/api/messages/purge?queue=orders&limit=1").get("purged"));

            var stopped = rig.ask("POST", "/api/messages/move?queue=orders&target=small", null);

            assertEquals(503, stopped.statusCode());
            assertTrue(stopped.body().contains("maxMessages=1 atLimit=dropOldest moved=1 remaining=2"), stopped.body());
        }
    }

    @Test
    void shouldKeepTheMessagesOfASubscriptionThatArriveAfterTheCount() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            String desk = "?subscription=desk&clientId=app";
            ask(rig, "POST", "/api/subscriptions/create" + desk + "&topic=news");
            ask(rig, "POST", "/api/messages/send?destination=topic://news");
            Object last = ask(rig, "GET", "/api/subscriptions/count" + desk).get("lastMessage");
            ask(rig, "POST", "/api/messages/send?destination=topic://news&priority=9");

            Map<?, ?> done = ask(rig, "POST", "/api/subscriptions/purge" + desk + "&lastMessage=" + last);

            assertEquals(1, done.get("purged"));
            String urgent = "/api/subscriptions/count" + desk + "&selector=JMSPriority=9";
            assertEquals(1, ask(rig, "GET", urgent).get("messages"));
        }
    }

    @Test
    void shouldShowAndUnsubscribeAWildcardSubscription() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            String desk = "?subscription=desk&clientId=app";
            ask(rig, "POST", "/api/subscriptions/create" + desk + "&topic=news.*");
            ask(rig, "POST", "/api/messages/send?destination=topic://news.eu");

            Map<?, ?> stats = ask(rig, "GET", "/api/destinations/stats?destination=topic://news.eu");

            assertEquals(1, stats.get("wildcardMessages"));
            assertEquals(1, ((List<?>) stats.get("subscriptions")).size());
            assertEquals(1, ((Map<?, ?>) stats.get("destination")).get("messages"));
            assertEquals(1, ask(rig, "GET", "/api/subscriptions/count" + desk).get("messages"));
            assertEquals(
                    1, ask(rig, "POST", "/api/subscriptions/unsubscribe" + desk).get("droppedMessages"));
            assertEquals(
                    404,
                    rig.ask("POST", "/api/subscriptions/unsubscribe" + desk, null)
                            .statusCode());
        }
    }

    @Test
    void shouldReturnDeadLettersToTheirOrigin() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri());
                JMSContext context =
                        new EponaConnectionFactory(rig.broker().uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (String name : List.of("it's", "bills")) {
                admin.setQueueProperties(name, true, Map.of("maxDeliveries", "1", "deadLetterQueue", "DLQ.all"));
                Queue queue = context.createQueue(name);
                context.createProducer().send(queue, "for " + name);
                context.commit();
                try (JMSConsumer consumer = context.createConsumer(queue)) {
                    consumer.receive(TIMEOUT_MS);
                    context.rollback();
                }
            }
            assertEquals(
                    "queue://DLQ.all",
                    ((Map<?, ?>) ((List<?>) ask(rig, "GET", "/api/overview").get("findings")).getFirst())
                            .get("subject"));
            Map<?, ?> first =
                    (Map<?, ?>) rows(rig, "/api/messages?queue=DLQ.all").getFirst();
            assertEquals("maxDeliveries", ((Map<?, ?>) first.get("properties")).get("JMS_Epona_DeadLetterCause"));

            String one = "/api/messages/return?queue=DLQ.all&id="
                    + encoded(first.get("id").toString());
            assertEquals(1, ask(rig, "POST", one).get("returned"));
            assertEquals(1, admin.queue("it's").messages());
            assertEquals(
                    1, ask(rig, "POST", "/api/messages/return?queue=DLQ.all").get("returned"));
            assertEquals(1, admin.queue("bills").messages());
            assertEquals(0, admin.queue("DLQ.all").messages());

            assertEquals(
                    404,
                    rig.ask("POST", "/api/messages/return?queue=DLQ.typo", null).statusCode());
            assertNull(admin.queue("DLQ.typo"));
        }
    }

    @Test
    void shouldSearchSortAndPageThroughManyDestinations() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri())) {
            for (int i = 100; i < 250; i++) {
                admin.createQueue("Shop." + i);
            }
            Map<?, ?> page = ask(rig, "GET", "/api/destinations?search=shop.1&limit=10&offset=95&sort=-destination");

            assertEquals(100, page.get("total"));
            List<?> rows = (List<?>) page.get("rows");
            assertEquals(5, rows.size());
            assertEquals("queue://Shop.104", ((Map<?, ?>) rows.getFirst()).get("destination"));
            assertEquals(400, rig.get("/api/destinations?sort=beauty").statusCode());
        }
    }

    @Test
    void shouldEnforceBrokerPermissions() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        try (HttpBrokerFixture rig = new HttpBrokerFixture(users).start()) {
            String create = "/api/destinations/create?destination=" + encoded("queue://new");
            assertEquals(200, rig.get("/").statusCode(), "the page itself has no secrets");
            assertEquals(401, rig.get("/api/overview").statusCode());
            assertEquals(403, rig.ask("GET", "/api/overview", "alice").statusCode());
            assertEquals(200, rig.ask("GET", "/api/overview", "watch").statusCode());
            assertEquals(403, rig.ask("POST", create, "watch").statusCode());
            assertEquals(200, rig.ask("POST", create, "ops").statusCode());
        }
    }

    @Test
    void shouldServeEveryReferencedFileAndInsertTextAsText() throws Exception {
        Set<String> there = ConsoleRoutes.routes().stream().map(HttpRoute::path).collect(Collectors.toSet());
        int count = 0;
        for (StaticFile file : StaticFile.ALL) {
            String text = bodyOf(file.response());
            assertFalse(text.contains("innerHTML") || text.contains("insertAdjacentHTML"), file.name());
            Matcher names = FILE.matcher(text);
            while (names.find()) {
                assertTrue(there.contains("/" + names.group(1)), file.name() + " names " + names.group(1));
                count++;
            }
        }
        assertTrue(count >= 5, "names=" + count);
    }

    private static String bodyOf(HttpHandlerResponse response) throws IOException, JMSException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        response.content().writeTo(body);
        return body.toString(StandardCharsets.UTF_8);
    }
}
