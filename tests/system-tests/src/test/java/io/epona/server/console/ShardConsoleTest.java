package io.epona.server.console;

import static io.epona.server.console.ConsoleRoutesTest.ask;
import static io.epona.server.shard.ShardFixture.GROUPS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.shard.ShardFixture;
import io.epona.testing.Full;
import io.epona.testing.production.LoopbackTls;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API, the metrics and the console of a shard. */
@Full
class ShardConsoleTest {
    private static final String MISSING = "Epona-Missing-Shards";

    @TempDir
    private Path directory;

    private ShardFixture shards;

    @BeforeEach
    void createFixture() {
        shards = new ShardFixture(directory);
    }

    @AfterEach
    void stopBrokers() {
        shards.close();
    }

    private static List<?> rows(HttpBrokerFixture http, String path) throws Exception {
        return (List<?>) ask(http, "GET", path).get("rows");
    }

    private static void await(Callable<Boolean> condition, String what) throws Exception {
        for (long startNs = System.nanoTime(); !condition.call(); LockSupport.parkNanos(10_000_000)) {
            assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(30), what);
        }
    }

    @Test
    void shouldCoverAllShardsFromAnyOfThem() throws Exception {
        shards.startTwo();
        shards.sendGroups();
        HttpBrokerFixture http = shards.http(1);

        Map<?, ?> overview = ask(http, "GET", "/api/overview");

        assertEquals(
                List.of(GROUPS, 1, List.of()),
                List.of(overview.get("messages"), overview.get("destinations"), overview.get("findings")));
        assertEquals(2, ((List<?>) ask(http, "GET", "/api/shards").get("shards")).size());
        assertEquals(GROUPS, rows(http, "/api/messages?queue=orders").size());
        assertEquals(GROUPS, rows(http, "/api/messages/find").size());
        assertTrue(rows(http, "/api/connections").stream()
                .anyMatch(row -> ((Map<?, ?>) row).get("shard").equals(0)));
        assertEquals(Optional.empty(), http.get("/api/destinations").headers().firstValue(MISSING));
    }

    @Test
    void shouldVerifyOtherShardsWithTheTruststoreOfTheSupervisor() throws Exception {
        for (Path trust : Arrays.asList(LoopbackTls.trust(), null)) {
            shards.startWith(ServerConfiguration.defaults()
                    .override(ConfigKey.TLS_CERTIFICATE, LoopbackTls.certificateAndKey())
                    .override(ConfigKey.SHARDS_TLS_TRUST, trust));
        }
        String url = LoopbackTls.secure(shards.uri(0).replace("+tls", ""));
        shards.run(0, "shards add " + shards.uri(1) + " --url " + url);

        assertEquals(Optional.empty(), missingOverTls(0));
        assertEquals(Optional.of("0"), missingOverTls(1));
    }

    private Optional<String> missingOverTls(int shard) throws Exception {
        HttpClient client =
                HttpClient.newBuilder().sslContext(LoopbackTls.clientContext()).build();
        URI uri = URI.create(shards.http(shard).url()).resolve("/api/destinations");
        HttpResponse<String> response = client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString());
        assertEquals(200, response.statusCode(), response.body());
        return response.headers().firstValue(MISSING);
    }

    @Test
    void shouldMarkPartialResultsAndExportOwnMetrics() throws Exception {
        shards.startTwo();
        shards.sendGroups();
        HttpBrokerFixture http = shards.http(1);
        shards.stop(0);

        for (String path : List.of(
                "overview", "destinations", "destinations", "connections", "transactions", "messages?queue=orders")) {
            HttpResponse<String> response = http.get("/api/" + path);
            ConsoleRoutesTest.described(response);
            assertEquals(Optional.of("0"), response.headers().firstValue(MISSING), path);
        }
        assertEquals(
                503, http.ask("POST", "/api/messages/purge?queue=orders", null).statusCode());
        int own = rows(http, "/api/messages?queue=orders").size();
        String metrics = http.get("/metrics").body();
        assertTrue(
                metrics.contains(
                        "epona_destination_messages{destination=\"queue://orders\",shard=\"1\"} " + own + ".0"),
                metrics);
        assertFalse(shards.start(null).get("/metrics").body().contains("shard="));
    }

    @Test
    void shouldReturnDeadLettersOfQueuesOnDifferentShards() throws Exception {
        shards.startTwo();
        shards.run(0, "shards move queue://second --to 1");
        List<String> queues = List.of("first", "second", "orders");
        try (JMSContext context =
                new EponaConnectionFactory(shards.uri(0)).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (String queue : queues) {
                shards.run(
                        0,
                        "destinations create queue://" + queue + " --set maxDeliveries=1 --set deadLetterQueue=dead");
                shards.run(0, "send queue://" + queue + " --count 1");
                try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
                    assertTrue(consumer.receive(30_000) != null, queue);
                    context.rollback();
                }
            }
        }
        await(() -> shards.run(0, "messages browse queue://dead --json").out().size() == queues.size(), "dead letters");

        shards.run(0, "shards move queue://first --to 1");
        assertEquals(
                queues.size(),
                ask(shards.http(0), "POST", "/api/messages/return?queue=dead").get("returned"));

        for (String queue : queues) {
            shards.run(0, "receive queue://" + queue + " --count 1 --timeout 30000");
        }
    }

    @Test
    void shouldReturnADeadLetterToItsSubscriptionOnTheShardThatHasTheTopicNow() throws Exception {
        shards.startTwo();
        shards.run(0, "destinations create topic://news --set maxDeliveries=1");
        shards.run(0, "subscriptions create audit topic://news --client-id app");
        try (JMSContext context =
                        new EponaConnectionFactory(shards.uri(0)).createContext(JMSContext.SESSION_TRANSACTED);
                JMSConsumer billing = context.createSharedDurableConsumer(context.createTopic("news"), "billing")) {
            shards.run(0, "send topic://news --count 1");
            assertTrue(billing.receive(30_000) != null);
            context.rollback();
        }
        await(() -> shards.run(0, "messages browse queue://DLQ.news").out().size() == 1, "dead letter");
        shards.run(0, "shards move topic://news --to 1");

        assertEquals(
                1,
                ask(shards.http(0), "POST", "/api/messages/return?queue=DLQ.news")
                        .get("returned"));

        String metrics = shards.http(1).get("/metrics").body();
        assertTrue(
                metrics.contains("epona_destination_messages{destination=\"topic://news\",shard=\"1\"} 2.0"), metrics);
        shards.run(0, "receive topic://news --durable billing --count 1 --timeout 30000");
        assertEquals(
                1,
                shards.run(0, "subscriptions browse audit --client-id app")
                        .out()
                        .size());
    }

    @Test
    void shouldServeAConsoleThatWasOpenWhenItsBrokerJoined() throws Exception {
        shards.start(null);
        HttpBrokerFixture http = shards.start(null);
        assertEquals(0, ask(http, "GET", "/api/shards").get("version"));

        shards.run(0, "shards add " + shards.uri(1));

        await(() -> http.get("/api/shards").body().contains("\"shard\":1"), "the console has connected again");
    }

    @Test
    void shouldShowTheShardsAndABannerForPartialResults() throws Exception {
        Optional<Path> program = HeadlessBrowser.program();
        assumeTrue(program.isPresent(), "no Chromium on the PATH");
        shards.startTwo();
        shards.sendGroups();
        try (HeadlessBrowser browser = HeadlessBrowser.start(program.get(), directory.resolve("profile"))) {
            browser.open(shards.http(0).url() + "#/shards");
            browser.awaitText("All shards respond and agree");
            browser.await("!document.getElementById('shards').hidden && document.getElementById('partial').hidden");
            browser.photograph(Path.of("target/console/shards.png"));

            shards.stop(1);
            browser.open(shards.http(0).url());

            browser.awaitText("Results are partial: shard 1 is unreachable.");
            browser.awaitText("1 of 2");
            browser.photograph(Path.of("target/console/shards-partial.png"));
        }
    }
}
