package io.epona.server.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.server.cli.CliResult;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.console.ConsoleRoutes;
import io.epona.testing.Extended;
import io.epona.testing.Soak;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The port that may be open to a network: probes, optionally metrics, and nothing else. */
@Extended
class ProbePortTest {
    private static final List<String> PROBES = List.of("/health/live", "/health/ready", "/health/member");

    @TempDir
    private Path directory;

    private static HttpBrokerFixture broker(Path users, boolean hasMetrics) throws Exception {
        return HttpBrokerFixture.of(ServerConfiguration.defaults()
                .override(ConfigKey.USERS, users)
                .override(ConfigKey.PROBE_PORT, 0)
                .override(ConfigKey.PROBE_METRICS, hasMetrics));
    }

    private static List<Integer> statuses(HttpBrokerFixture rig, List<String> paths) {
        return paths.stream()
                .map(path -> rig.askProbePort("GET", path).statusCode())
                .toList();
    }

    @Test
    void shouldServeProbesAndNothingElse() throws Exception {
        try (HttpBrokerFixture rig = broker(null, false)) {
            assertEquals(List.of(200, 503, 503), statuses(rig, PROBES));

            rig.start();

            assertEquals(List.of(200, 200, 200), statuses(rig, PROBES));
            assertEquals(404, rig.askProbePort("GET", "/metrics").statusCode());
            for (HttpRoute route : ConsoleRoutes.routes(ServerConfiguration.defaults())) {
                assertEquals(404, rig.askProbePort(route.method(), route.path()).statusCode(), route.path());
            }
        }
    }

    @Test
    void shouldServeMetricsWithoutCredentialsOnTheProbePortOnly() throws Exception {
        Path users = directory.resolve("users.txt");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        try (HttpBrokerFixture rig = broker(users, true)) {
            assertEquals(503, rig.askProbePort("GET", "/metrics").statusCode());
            rig.withRights(Files.createFile(directory.resolve("rights.txt"))).start();
            assertEquals(200, rig.askProbePort("GET", "/metrics").statusCode());

            assertEquals(
                    200,
                    rig.ask("POST", "/api/destinations/create?destination=queue://orders", "ops")
                            .statusCode());
            HttpBrokerFixture.addUser(users, "alice");
            rig.broker().reload();

            String metrics = rig.askProbePort("GET", "/metrics").body();
            assertTrue(metrics.contains("epona_destination_messages{destination=\"queue://orders\"} 0"), metrics);
            assertEquals(401, rig.get("/metrics").statusCode());
            assertEquals(401, rig.ask("GET", "/metrics", "(metrics)").statusCode());
            try (EponaAdmin monitor = EponaAdmin.connect(rig.broker().monitorVmUri())) {
                assertEquals(
                        "EPONA-6003",
                        assertThrows(JMSException.class, monitor::reload).getErrorCode());
            }
        }
    }

    @Test
    void shouldPassWhileStatusWarnsOfDeadLetters() throws Exception {
        try (HttpBrokerFixture rig = broker(null, false).start();
                JMSContext context =
                        new EponaConnectionFactory(rig.broker().uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            Queue queue = context.createQueue("orders");
            context.createProducer().send(queue, "poison");
            context.commit();
            rig.ask("POST", "/api/destinations/set?destination=queue://orders&property=maxDeliveries&value=1", null);
            context.createConsumer(queue).receive(30_000);
            context.rollback();

            assertEquals(4, CliResult.exitCodeOf("status", "--url", rig.broker().uri()));
            assertEquals(List.of(200, 200, 200), statuses(rig, PROBES));
        }
    }

    /** The liveness probe waits for 10 s, so only {@code -Psoak} tests it. */
    static List<String> probesOfAStuckBroker() {
        return Soak.IS_ON ? PROBES : List.of("/health/member");
    }

    @ParameterizedTest
    @MethodSource("probesOfAStuckBroker")
    @SuppressWarnings("try")
    void shouldFailWhileTheEventLoopIsStuck(String probe) throws Exception {
        try (HttpBrokerFixture rig = broker(null, false).start()) {
            try (BlockedEventLoop _ = new BlockedEventLoop(rig.broker().uri())) {
                assertEquals(503, rig.askProbePort("GET", probe).statusCode());
            }
            assertEquals(200, rig.askProbePort("GET", probe).statusCode());
        }
    }

    @Test
    void shouldOpenWithoutTheManagementPortAndNameItsSettingIfItIsTaken() throws Exception {
        ServerConfiguration configuration = ServerConfiguration.defaults().override(ConfigKey.HTTP_PORT, -1);
        assertFalse(ManagementHttpServer.isEnabled(configuration));
        assertTrue(ManagementHttpServer.isEnabled(configuration.override(ConfigKey.PROBE_PORT, 0)));
        try (ManagementHttpServer first = ManagementHttpServer.open(configuration, List.of())) {
            assertNull(first.url());
            int taken = URI.create(first.probeUrl()).getPort();
            configuration.override(ConfigKey.PROBE_PORT, taken);

            IOException e = assertThrows(IOException.class, () -> ManagementHttpServer.open(configuration, List.of()));

            assertTrue(
                    e.getMessage().startsWith("cannot listen: probe.host=127.0.0.1 probe.port=" + taken), e::toString);
        }
    }

    @Test
    void shouldNegotiateTheMetricsFormat() throws Exception {
        String protobuf =
                "application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6";
        String open = "application/openmetrics-text";
        String text = "text/plain";
        Map<String, String> typeByAccept = Map.of(
                protobuf + "," + open + ";version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3",
                open,
                protobuf + ",text/plain;q=0.3",
                text,
                protobuf,
                text,
                open + ";q=0.2, text/plain; q=0.9",
                text,
                open + ";q=0",
                text,
                open + ";version=2.0.0,*/*;q=0.1",
                text,
                "Application/OpenMetrics-Text,*/*",
                open,
                "*/*",
                text,
                ";,;q=x",
                text);
        try (HttpBrokerFixture rig = broker(null, false).start()) {
            for (Map.Entry<String, String> each : typeByAccept.entrySet()) {
                var response = rig.ask("GET", "/metrics", null, "Accept", each.getKey());

                assertEquals(200, response.statusCode(), each.getKey());
                String type = response.headers().firstValue("Content-Type").orElseThrow();
                assertEquals(each.getValue(), type.split(";")[0], each.getKey());
                assertEquals(each.getValue().equals(open), response.body().endsWith("# EOF\n"), each.getKey());
                assertTrue(response.body().contains("\nprocess_open_fds "), response::body);
            }
        }
    }
}
