package io.epona.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManagementHttpServerTest {
    @TempDir
    private Path directory;

    private static int status(HttpBrokerFixture rig, String path) throws Exception {
        return rig.get(path).statusCode();
    }

    @Test
    void shouldReportLivenessAndReadiness() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)) {
            assertEquals(List.of(200, 503), List.of(status(rig, "/health/live"), status(rig, "/health/ready")));
            assertEquals(503, status(rig, "/metrics"), "nobody can tell yet");

            rig.start();
            assertEquals(List.of(200, 200), List.of(status(rig, "/health/live"), status(rig, "/health/ready")));

            rig.broker().close();
            assertEquals(List.of(200, 503), List.of(status(rig, "/health/live"), status(rig, "/health/ready")));
        }
    }

    @Test
    void shouldServePrometheusMetrics() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            try (JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
                context.createProducer().send(context.createQueue("odd \"name\""), "a");
            }

            HttpResponse<String> response = rig.get("/metrics");

            assertEquals(200, response.statusCode());
            assertTrue(response.headers().firstValue("Content-Type").orElse("").startsWith("text/plain; version="));
            for (String line : List.of(
                    "epona_destination_messages{destination=\"queue://odd \\\"name\\\"\"} 1.0",
                    "epona_destination_received_messages_total{destination=\"queue://odd \\\"name\\\"\"} 1.0",
                    "epona_received_messages_total 1.0",
                    "epona_journal_read_seconds_count 0",
                    "epona_journal_cache_misses_total 0.0",
                    "epona_journal_sorted_bytes_total 0.0",
                    "# TYPE epona_event_loop_longest_stall_seconds gauge",
                    "# TYPE epona_sync_seconds histogram",
                    "epona_sync_seconds_bucket{le=\"+Inf\"} 0")) {
                assertTrue(response.body().contains("\n" + line + "\n"), line + " is not in " + response.body());
            }
        }
    }

    @Test
    void shouldLimitPerDestinationMetricsByDefault() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start();
                EponaAdmin admin = EponaAdmin.connect(rig.broker().uri());
                JMSContext context = new EponaConnectionFactory(rig.broker().uri()).createContext()) {
            for (int i = 0; i < 120; i++) {
                admin.createQueue("idle" + i);
            }
            context.createProducer().send(context.createQueue("full"), "a");

            assertEquals(100, count(rig.get("/metrics").body()));
            assertEquals(121, count(rig.get("/metrics?destinations=1000").body()));
            String one = rig.get("/metrics?destinations=1").body();
            assertEquals(1, count(one));
            assertTrue(one.contains("{destination=\"queue://full\"}"), one);
            assertTrue(one.contains("\nepona_destinations 121.0\n"), one);
        }
    }

    private static long count(String metrics) {
        return metrics.lines()
                .filter(line -> line.startsWith("epona_destination_messages{"))
                .count();
    }

    @Test
    void shouldReportStatusToAuthorizedUsers() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "alice");
        HttpBrokerFixture.addUser(users, "prometheus", "monitor");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        try (HttpBrokerFixture rig = new HttpBrokerFixture(users).start()) {
            assertEquals(200, status(rig, "/health/ready"), "whoever starts processes has no password");
            HttpResponse<String> nobody = rig.get("/metrics");
            assertEquals(401, nobody.statusCode());
            assertTrue(
                    nobody.headers().firstValue("WWW-Authenticate").orElse("").startsWith("Basic "));
            assertEquals(401, rig.ask("GET", "/metrics", "mallory").statusCode());
            assertEquals(
                    401,
                    rig.ask("GET", "/metrics", null, "Authorization", "Bearer x")
                            .statusCode());
            assertEquals(403, rig.ask("GET", "/metrics", "alice").statusCode());
            assertEquals(200, rig.ask("GET", "/metrics", "prometheus").statusCode());
            assertEquals(200, rig.ask("GET", "/metrics", "ops").statusCode());
        }
    }

    @Test
    void shouldThrottleOnlyThePasswordGuesser() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        try (HttpBrokerFixture rig = new HttpBrokerFixture(users).start()) {
            int attempts = 0;
            int status = 401;
            while (status == 401) {
                assertTrue(attempts++ < 20, "nobody minds");
                status = rig.ask("GET", "/metrics", "mallory").statusCode();
            }
            assertEquals(429, status);
            assertTrue(attempts > 2, "a slip is forgiven: attempts=" + attempts);

            assertEquals(200, rig.ask("GET", "/metrics", "ops").statusCode());
        }
    }

    @Test
    void shouldDescribeABadRequestInOneLine() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null).start()) {
            assertError(404, "path=/nowhere", rig.get("/nowhere"));
            assertError(405, "allowed=[GET]", rig.ask("DELETE", "/metrics", null));
            assertError(400, "destinations=many", rig.get("/metrics?destinations=many"));
            assertError(403, "cross-site request", rig.ask("POST", "/metrics", null, "Origin", "http://evil.example"));
            assertEquals("", rig.ask("HEAD", "/metrics", null).body());

            assertTrue(rig.raw("GET /metrics HTTP/1.1\r\nHost: evil.example\r\n\r\n")
                    .startsWith("HTTP/1.1 403 "));
            assertTrue(rig.raw("nonsense\r\n\r\n").startsWith("HTTP/1.1 400 "));
            assertLine(400, "mailto:a", rig.raw("GET mailto:a HTTP/1.1\r\n\r\n"));
            assertLine(404, "/%zz", rig.raw("GET /%zz HTTP/1.1\r\n\r\n"));
            assertLine(414, "malformed request", rig.raw("GET /" + "a".repeat(400_000) + " HTTP/1.1\r\n\r\n"));
            assertLine(431, "malformed request", rig.raw("GET / HTTP/1.1\r\nX: " + "a".repeat(400_000) + "\r\n\r\n"));
            assertEquals(200, status(rig, "/health/ready"));
        }
    }

    private static void assertLine(int status, String problem, String response) {
        assertTrue(response.startsWith("HTTP/1.1 " + status + " "), response);
        assertTrue(response.matches("(?s).*\\{\"error\":\"[^\\n]*\"}\n") && response.contains(problem), response);
    }

    private static void assertError(int status, String problem, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response.body());
        assertTrue(
                response.body().matches("\\{\"error\":\".*\"}\n")
                        && response.body().contains(problem),
                response.body());
    }

    @Test
    void shouldFallBackToAnotherPortOnlyIfNoneIsConfigured() throws Exception {
        try (ManagementHttpServer first = ManagementHttpServer.open(ServerConfiguration.defaults(), List.of());
                ManagementHttpServer second = ManagementHttpServer.open(ServerConfiguration.defaults(), List.of())) {
            assertNotEquals(first.url(), second.url());
            String taken = Integer.toString(URI.create(first.url()).getPort());
            ServerConfiguration chosen = ServerConfiguration.defaults().override(ConfigKey.HTTP_PORT, taken);

            IOException e = assertThrows(IOException.class, () -> ManagementHttpServer.open(chosen, List.of()));

            assertTrue(e.getCause() instanceof BindException, e::toString);
            assertTrue(e.getMessage().contains("http.port=" + taken), e.getMessage());
        }
    }

    @Test
    void shouldLeaveTheDefaultPortToABrokerConfiguredForIt() throws Exception {
        ServerConfiguration configuration =
                ServerConfiguration.defaults().override(ConfigKey.PORT, ManagementHttpServer.DEFAULT_PORT);
        try (ManagementHttpServer http = ManagementHttpServer.open(configuration, List.of())) {
            assertNotEquals(
                    ManagementHttpServer.DEFAULT_PORT, URI.create(http.url()).getPort());
        }
    }

    @Test
    void shouldServeOnlyLocalhost() throws Exception {
        ServerConfiguration configuration = ServerConfiguration.defaults().override(ConfigKey.HTTP_HOST, "0.0.0.0");

        IOException e = assertThrows(IOException.class, () -> ManagementHttpServer.open(configuration, List.of()));

        assertTrue(e.getMessage().contains("http.host=0.0.0.0"), e.getMessage());
        // No listener is left.
        new ServerSocket(0, 1, InetAddress.getLoopbackAddress()).close();
    }
}
