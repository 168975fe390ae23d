package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.users.UsersFile;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ConnectionRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.cli.CliResult;
import io.epona.server.http.BlockedEventLoop;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.shell.BrokerReports;
import io.epona.testing.Extended;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Metrics, probes and findings on each node of a cluster. */
@Extended
class ClusterMonitoringTest {
    private static final List<String> PROTECTED = List.of("/metrics", "/api/cluster");

    @TempDir
    private Path directory;

    private static void assertResponse(HttpResponse<String> response, int status, String... parts) {
        assertEquals(status, response.statusCode(), response.uri() + " " + response.body());
        for (String part : parts) {
            assertTrue(response.body().contains(part), part + " is not in " + response.body());
        }
    }

    private static void assertFollows(MonitoredNodes nodes, int node, int leader) {
        assertResponse(nodes.get(node, "/health/live"), 200);
        assertResponse(nodes.get(node, "/health/member"), 200, "follower");
        assertResponse(nodes.get(node, "/health/ready"), 503, "role=follower leader=" + leader);
        assertResponse(nodes.get(node, "/api/overview"), 503, "role=follower leader=" + leader);
        assertResponse(nodes.get(node, "/api/cluster"), 200, "\"leader\":" + leader, "\"findings\":[]");
        HttpResponse<String> metrics = nodes.get(node, "/metrics");
        assertResponse(metrics, 200, "epona_cluster_role{role=\"follower\"} 1", "epona_cluster_has_quorum 1");
        assertResponse(metrics, 200, "epona_build_info{", "jvm_memory_used_bytes{", "epona_background_job_failing 0");
        assertTrue(
                metrics.body()
                        .lines()
                        .allMatch(line -> line.matches(
                                "(#|jvm_|process_|epona_(cluster|build|reload|sync|disk_free|background_job)_).*")),
                metrics.body());
        assertReportsItsDisk(metrics.body());
    }

    private static void assertReportsItsDisk(String metrics) {
        for (String name : List.of("epona_sync_seconds_count", "epona_disk_free_bytes")) {
            assertTrue(metrics.lines().anyMatch(line -> line.matches(name + " [1-9].*")), metrics);
        }
    }

    private static void assertLeads(MonitoredNodes nodes, int node, int term) {
        assertResponse(nodes.get(node, "/health/member"), 200, "leader");
        assertResponse(
                nodes.get(node, "/metrics"),
                200,
                "epona_cluster_role{role=\"leader\"} 1",
                "epona_cluster_term " + term,
                "epona_cluster_elections_total " + term,
                "epona_cluster_member_healthy{member=\"2\"} 1",
                "epona_disk_full 0",
                "# TYPE epona_journal_read_seconds histogram",
                "# TYPE epona_event_loop_longest_stall_seconds gauge");
        assertReportsItsDisk(nodes.get(node, "/metrics").body());
    }

    @Test
    @SuppressWarnings("try")
    void shouldNotCountALeaderWithAStuckEventLoopAsAMember() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            try (BlockedEventLoop _ = new BlockedEventLoop(nodes.uri(0))) {
                assertResponse(nodes.get(0, "/health/member"), 503, "does not respond");
            }
            assertResponse(nodes.get(0, "/health/member"), 200, "leader");
        }
    }

    @Test
    void shouldMonitorEveryNodeAcrossFailovers() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null);
                EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            assertLeads(nodes, 0, 1);
            assertFollows(nodes, 1, 0);
            assertEquals(0, CliResult.exitCodeOf("status", "--url", nodes.uri()));
            // The port's own connection to the broker must not outlive that broker.
            admin.closeConnection(httpConnection(admin));

            nodes.elect(1);
            assertLeads(nodes, 1, 2);
            assertFollows(nodes, 0, 1);

            nodes.elect(0);
            assertLeads(nodes, 0, 3);
        }
    }

    @Test
    void shouldReportTheClusterOnTheSitePort() throws Exception {
        List<Integer> ports = List.of(Ports.next(), Ports.next(), Ports.next());
        String addresses = ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(","));
        Iterator<Integer> unused = ports.iterator();
        int standbyPort = Ports.next();
        SiteEndpoint partner = SiteEndpoint.of("127.0.0.1:" + standbyPort);
        BrokerNode standby = BrokerNode.start(
                EponaBroker.builder()
                        .dataDirectory(directory.resolve("standby"))
                        .port(0)
                        .journal(journal -> journal.segmentLength(1 << 20))
                        .site(new SiteSettings(true, 1L << 30, 0))
                        .siteLink(standbyPort, SiteEndpoint.of(addresses)),
                _ -> {});
        try (standby;
                MonitoredNodes nodes = new MonitoredNodes(
                        directory,
                        null,
                        builder -> builder.site(SiteSettings.DEFAULT).siteLink(unused.next(), partner))) {
            String site = "--site=" + addresses;
            nodes.elect(1);
            assertFollows(nodes, 0, 1);
            nodes.stop(2);

            CliResult status = CliResult.run("", "cluster", "status", "--json", site);
            assertTrue(
                    status.out().toString().contains("\"node\":1,\"role\":\"leader\",\"leader\":1"), status::toString);
            assertEquals(4, CliResult.exitCodeOf("cluster", "can-stop", "0", site));
            assertEquals(2, CliResult.exitCodeOf("cluster", "status", "--data=" + directory, site));
        }
    }

    private static String httpConnection(EponaAdmin admin) throws Exception {
        return BrokerReports.list(admin, ReportType.CONNECTIONS, "").stream()
                .filter(row -> row.address().startsWith("vm://"))
                .map(ConnectionRow::connection)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldShowLostRedundancyAndDivergence() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().cutOff(2);
            nodes.cluster().alarm(1, "/data/diverged");

            assertResponse(nodes.get(2, "/health/live"), 200);
            assertResponse(nodes.get(2, "/health/member"), 503, "role=electing leader=none");
            assertResponse(nodes.get(2, "/metrics"), 200, "epona_cluster_has_quorum 0", "epona_cluster_diverged 0");
            assertResponse(nodes.get(2, "/api/cluster"), 200, "\"majority\":false", "has no quorum");
            assertResponse(nodes.get(1, "/metrics"), 200, "epona_cluster_diverged 1");
            assertResponse(
                    nodes.get(0, "/metrics"),
                    200,
                    "epona_cluster_healthy_members 2",
                    "epona_cluster_member_healthy{member=\"2\"} 0",
                    "epona_cluster_member_silence_seconds{member=\"2\"} 12");
            assertResponse(nodes.get(0, "/api/overview"), 200, "is unreachable", "has diverged");
            CliResult status = CliResult.run("", "status", "--url", nodes.uri());
            List<String> findings =
                    status.out().stream().filter(line -> line.startsWith("!")).toList();
            assertEquals(4, status.exitCode());
            assertEquals(2, findings.size(), findings.toString());
            assertTrue(findings.get(0).matches("! node 1 has diverged .*directory=/data/diverged.*"), findings.get(0));
            assertTrue(findings.get(1).matches("! node 2 is unreachable.*10.0.0.3:7670.*start it.*"), findings.get(1));
        }
    }

    @Test
    void shouldReportAWrongClock() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportClockOffset(1, 1_000);
            nodes.cluster().reportClockOffset(2, -2_000);

            assertResponse(nodes.get(0, "/metrics"), 200, "epona_cluster_member_clock_offset_seconds{member=\"2\"} -2");
            CliResult status = CliResult.run("", "status", "--url", nodes.uri());
            assertEquals(4, status.exitCode());
            assertTrue(status.toString().contains("! node 2 has a clock that is behind"), status::toString);
            assertEquals(
                    1,
                    status.out().stream().filter(line -> line.startsWith("! ")).count(),
                    status::toString);
        }
    }

    @Test
    void shouldNotCountALaggingFollowerOrALeaderThatNoQuorumReplicates() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportLag(2, 4_000);

            assertResponse(nodes.get(2, "/health/member"), 503, "role=lagging leader=0 lagMs=4000");
            assertResponse(nodes.get(2, "/metrics"), 200, "epona_cluster_role{role=\"lagging\"} 1");
            assertResponse(
                    nodes.get(0, "/metrics"),
                    200,
                    "epona_cluster_member_healthy{member=\"2\"} 0",
                    "epona_cluster_member_lag_seconds{member=\"2\"} 4");
            CliResult status = CliResult.run("", "status", "--url", nodes.uri());
            assertEquals(4, status.exitCode());
            assertTrue(status.toString().contains("! node 2 does not keep up"), status::toString);
            assertResponse(nodes.get(0, "/health/ready"), 200);

            nodes.cluster().reportLag(1, 4_000);
            nodes.cluster().reportLag(0, 4_000);

            assertResponse(nodes.get(0, "/health/ready"), 503, "no quorum replicates");
            assertResponse(nodes.get(0, "/health/member"), 503, "role=leader leader=0 lagMs=4000");
            assertResponse(nodes.get(0, "/health/live"), 200);
        }
    }

    @Test
    void shouldAuthorizeOnAFollowerAsOnTheLeader() throws Exception {
        Path users = directory.resolve("users");
        HttpBrokerFixture.addUser(users, "alice");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        try (MonitoredNodes nodes = new MonitoredNodes(directory, users)) {
            for (int node : List.of(0, 1)) {
                for (String path : PROTECTED) {
                    assertResponse(nodes.ask(node, "GET", path, null), 401);
                    assertResponse(nodes.ask(node, "GET", path, "stranger" + path.length()), 401);
                    assertResponse(nodes.ask(node, "GET", path, "two\nlines" + path.length()), 401);
                    assertResponse(nodes.ask(node, "GET", path, "alice"), 403, "right=administer");
                    assertResponse(nodes.ask(node, "GET", path, "watch"), 200);
                    assertResponse(nodes.ask(node, "GET", path, "ops"), 200);
                }
            }
            assertResponse(nodes.ask(1, "GET", "/metrics", "watch:"), 401);
            InMemoryNodes.await(
                    () -> nodes.ask(1, "GET", "/metrics", "ops:wrong").statusCode() == 429, "guesses are throttled");

            UsersFile.remove(users, "watch");
            InMemoryNodes.await(
                    () -> nodes.ask(1, "GET", "/metrics", "watch").statusCode() != 200, "removed user is rejected");
        }
    }

    @Test
    void shouldHaveNoClusterOnASingleBroker() throws Exception {
        try (HttpBrokerFixture rig = new HttpBrokerFixture(null)) {
            assertResponse(rig.get("/health/member"), 503, "starting");
            rig.start();

            assertResponse(rig.get("/health/member"), 200);
            assertResponse(rig.get("/api/cluster"), 404, "not part of a cluster");
            assertFalse(rig.get("/metrics").body().contains("epona_cluster_"));
        }
    }
}
