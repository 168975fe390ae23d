package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.settings.SiteEndpoint;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.harness.Ports;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.MoveOptions;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.monitor.ClusterReportReader;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The commands of {@code epona cluster} that work remotely. */
@Extended
class ClusterCommandsTest {
    private static final String STEP_DOWN = "/api/cluster/step-down";
    private static final List<String> COMMANDS = List.of(
            "status",
            "can-stop 1",
            "step-down",
            "cancel",
            "replace 1 127.0.0.1:7670",
            "resize 127.0.0.1:7670,127.0.0.1:7680,127.0.0.1:7690");

    @TempDir
    private Path directory;

    private static CliResult cluster(String url, String arguments) {
        return CliResult.run("", ("cluster " + arguments + " --url " + url).split(" "));
    }

    private static void assertResult(CliResult run, int exitCode, String... parts) {
        assertEquals(exitCode, run.exitCode(), run.toString());
        for (String part : parts) {
            assertTrue(run.toString().contains(part), part + " is not in " + run);
        }
    }

    @Test
    void shouldShowTheLeadersViewAndWhichNodesCanStop() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            assertResult(cluster(nodes.uri(), "can-stop 0"), 0, "node 0 can stop: remaining=2 quorum=2");
            assertResult(cluster(nodes.uri(), "can-stop 3"), 2, "no such node");
            assertResult(cluster(nodes.uri(1), "can-stop 0"), 1, "no broker could be reached");
            assertResult(cluster(nodes.uri(), "status --data here"), 2, "--data cannot be combined with --url");
            nodes.stop(2);

            assertResult(cluster(nodes.uri(), "can-stop 1"), 4, "node 1 cannot stop", "! node 2 is unreachable");
            assertResult(cluster(nodes.uri(), "can-stop 2 --json"), 0, "\"canStop\":true");
            assertResult(cluster(nodes.uri(), "status"), 0, "node 0 leads", "10.0.0.2:7670", "! node 2 is unreachable");
            InMemoryNodes.await(
                    () -> cluster(nodes.uri(), "status --json")
                            .out()
                            .equals(nodes.get(0, "/api/cluster").body().lines().toList()),
                    "the command and the route have the same JSON");
        }
    }

    @Test
    void shouldAnswerOnlyForTheClusterAndNodeOfAConfigurationFile() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            assertResult(cluster(nodes.uri(), "status" + config("10.0.0")), 0, "node 0 leads");
            assertResult(cluster(nodes.uri(), "can-stop 2" + config("10.0.0")), 2, "that of another node");
            for (String command : COMMANDS) {
                assertResult(cluster(nodes.uri(), command + config("10.1.0")), 2, "another cluster responds");
            }
        }
    }

    @Test
    void shouldNotChooseBetweenTheSitesOfAUrl() throws Exception {
        List<Integer> ports = Stream.generate(Ports::next).limit(3).toList();
        Iterator<Integer> unused = ports.iterator();
        int standbyPort = Ports.next();
        SiteEndpoint partner = SiteEndpoint.of("127.0.0.1:" + standbyPort);
        BrokerNode standby = BrokerNode.start(
                EponaBroker.builder()
                        .dataDirectory(directory.resolve("standby"))
                        .port(0)
                        .journal(journal -> journal.segmentLength(1 << 20))
                        .site(new SiteSettings(true, 1L << 30, 0))
                        .siteLink(standbyPort, SiteEndpoint.of("127.0.0.1:" + ports.getFirst())),
                _ -> {});
        try (standby;
                MonitoredNodes nodes =
                        new MonitoredNodes(directory, null, builder -> builder.siteLink(unused.next(), partner))) {
            String bothSites = nodes.uri() + ",127.0.0.1:" + Ports.next();
            for (String command : COMMANDS) {
                assertResult(cluster(bothSites, command), 2, "may be those of several clusters");
            }
            assertResult(cluster(bothSites, "status" + config("10.0.0")), 0, "node 0 leads");
            assertResult(cluster(nodes.uri(0), "status"), 0, "node 0 leads");

            // Either site may respond first, and the standby is no cluster.
            String sitePorts = "--site=127.0.0.1:" + ports.getFirst() + "," + partner;
            assertNotEquals(0, CliResult.exitCodeOf("cluster", "can-stop", "1", sitePorts));
        }
    }

    @Test
    void shouldNotChooseBetweenTheShardsOfAUrl() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null);
                EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            int port = Ports.next();
            // The other shard stops again, so that the cluster is the one that responds.
            try (EponaBroker other = EponaBroker.builder()
                    .dataDirectory(directory.resolve("other"))
                    .port(port)
                    .journal(journal -> journal.segmentLength(1 << 20))
                    .start()) {
                admin.shards().add("epona://127.0.0.1:" + other.port(), MoveOptions.DEFAULT);
            }
            String bothShards = nodes.uri(0) + ",127.0.0.1:" + port;
            String withUnknown = nodes.uri(0) + ",127.0.0.1:" + Ports.next();

            for (String command : COMMANDS) {
                assertResult(cluster(bothShards, command), 2, "may be those of several clusters");
            }
            assertResult(cluster(withUnknown, "status"), 2, "may be those of several clusters");
            assertResult(cluster(bothShards, "status" + config("10.0.0")), 0, "node 0 leads");
            assertResult(cluster(nodes.uri(), "status"), 0, "node 0 leads");

            List<String> onSameMachine = List.of("127.0.0.1:7670", "127.0.0.1:7680", "127.0.0.1:7690");
            List<EponaUri.Host> hosts = EponaUri.parse(bothShards).hosts();
            assertTrue(new LeaderConnection.ClientPort(admin, hosts).mayReachAnotherCluster(onSameMachine));
        }
    }

    /** The addresses are only compared. */
    private String config(String network) throws IOException {
        String settings = "cluster.node=1\ncluster.members=%1$s.1:7670,%1$s.2:7670,%1$s.3:7670\n".formatted(network);
        return " --config " + Files.writeString(directory.resolve("node.properties"), settings);
    }

    @Test
    void shouldKeepTheLeaderWhileItsFollowersCannotReachEachOther() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportBlocked(2, 1);

            assertResult(
                    cluster(nodes.uri(), "can-stop 0"),
                    4,
                    "remaining=1",
                    "! node 1 cannot exchange full-size datagrams with node 2");
            assertResult(cluster(nodes.uri(), "step-down"), 1, "the other nodes do not form a quorum");
            assertResult(cluster(nodes.uri(), "can-stop 1"), 0);
        }
    }

    @Test
    void shouldKeepTheLeaderWhileAFollowerCannotServeItsClients() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportFitness(1, new ClusterView.Fitness("port=1", "", false));
            assertResult(cluster(nodes.uri(), "can-stop 0"), 4, "remaining=1", "! node 1 cannot listen");
            assertResult(cluster(nodes.uri(), "step-down"), 1, "do not form a quorum");

            nodes.cluster().reportFitness(1, new ClusterView.Fitness("", "users", true));
            assertResult(CliResult.run("", "status", "--url", nodes.uri()), 4, "node 1 has other users");
            assertResult(cluster(nodes.uri(), "can-stop 0"), 4, "the next leader may lock clients out");
            assertResult(cluster(nodes.uri(), "can-stop 1"), 0);
            assertResult(cluster(nodes.uri(), "step-down"), 1, "other users or permissions");

            nodes.cluster().reportFitness(1, new ClusterView.Fitness("", "anonymous", false));
            assertResult(cluster(nodes.uri(), "step-down"), 0);
        }
    }

    @Test
    void shouldReportTheFailingJobOfEachNodeOnce() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportFailingJobs(0, "compaction (cause)");
            nodes.cluster().reportFailingJobs(1, "node scrub (cause)");

            CliResult status = CliResult.run("", "status", "--url", nodes.uri());
            assertResult(
                    status,
                    4,
                    "node 0 has a background job that keeps failing: compaction",
                    "node 1 has a background job");
            assertEquals(
                    2,
                    status.out().stream()
                            .filter(line -> line.contains("(cause)"))
                            .count(),
                    status::toString);
            for (int node : List.of(0, 1)) {
                assertTrue(
                        nodes.ask(node, "GET", "/metrics", null).body().contains("\nepona_background_job_failing 1"));
                nodes.cluster().reportFailingJobs(node, "");
                assertTrue(
                        nodes.ask(node, "GET", "/metrics", null).body().contains("\nepona_background_job_failing 0"));
            }
            assertResult(CliResult.run("", "status", "--url", nodes.uri()), 0);
        }
    }

    @Test
    void shouldOnlyWarnOfUsersFilesThatMayDifferJustInTheirSalts() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportFitness(1, new ClusterView.Fitness("", "", false, "users"));

            for (String command : List.of("status", "cluster status", "cluster can-stop 0")) {
                CliResult run = CliResult.run("", (command + " --url " + nodes.uri()).split(" "));
                assertResult(run, 0);
                assertTrue(run.err().getFirst().startsWith("! node 1 has no exact copy"), run.toString());
            }
            assertResult(cluster(nodes.uri(), "step-down"), 0);
        }
    }

    @Test
    void shouldReportAPortOfTheLeaderThatAFollowerCannotReach() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportBlocked(2, 0);

            CliResult status = CliResult.run("", "status", "--url", nodes.uri());

            assertResult(status, 4, "node 0 cannot exchange full-size datagrams with node 2");
        }
    }

    @Test
    void shouldNameTheNodeWhoseSendsFailAndTheirCause() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().reportSendErrors(1, "10.0.0.3 (No route to host)");

            CliResult status = CliResult.run("", "status", "--url", nodes.uri());

            assertResult(status, 4, "node 1 cannot send datagrams to 10.0.0.3 (No route to host)");
        }
    }

    @Test
    void shouldReportAFollowersInvalidUsersFileAndNotLetItStop() throws Exception {
        Path users = directory.resolve("users");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        String valid = Files.readString(users);
        String as = " --user ops --password-file "
                + Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD);
        try (MonitoredNodes nodes = new MonitoredNodes(directory, users)) {
            Files.writeString(users, "half a\n", StandardOpenOption.APPEND);

            String finding = "! node 1 cannot load a changed file, and may not start again: invalid users file";
            assertResult(cluster(nodes.uri(), "can-stop 1" + as), 4, "node 1 cannot stop, because it may not", finding);
            assertResult(CliResult.run("", ("status --url " + nodes.uri() + as).split(" ")), 4, finding);
            assertTrue(nodes.ask(1, "GET", "/metrics", "ops").body().contains("\nepona_reload_failed 1"));

            Files.writeString(users, valid);
            assertResult(cluster(nodes.uri(), "can-stop 1" + as), 0);
            assertTrue(nodes.ask(1, "GET", "/metrics", "ops").body().contains("\nepona_reload_failed 0"));
        }
    }

    @Test
    void shouldStepDownUnlessTheOthersLackAQuorum() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            assertResult(cluster(nodes.uri(), "step-down"), 0, "node 0 stepped down, node 1 leads in term 2");
            nodes.awaitLeader(1);
            assertResult(cluster(nodes.uri(1), "step-down --timeout 0"), 4, "check that --url lists all nodes");
            nodes.awaitLeader(2);
            assertEquals(503, nodes.ask(1, "POST", STEP_DOWN, null).statusCode(), "follower");
            nodes.stop(0);

            assertResult(cluster(nodes.uri(), "step-down"), 1, "the other nodes do not form a quorum");
            assertEquals(409, nodes.ask(2, "POST", STEP_DOWN, null).statusCode());
            assertResult(cluster(nodes.uri(), "status"), 0, "node 2 leads");
        }
    }

    @Test
    void shouldNotTakeTheFormerLeadersWordForItsSuccessor() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null)) {
            nodes.cluster().delayNextTerm(0);

            CliResult run = cluster(nodes.uri(0), "step-down --timeout 0");
            nodes.cluster().delayNextTerm(InMemoryConsensus.NOBODY);

            assertResult(run, 4, "no new leader responds");
        }
    }

    @Test
    void shouldNotDeposeTheNextLeaderForARepeatedRequest() throws Exception {
        try (MonitoredNodes nodes = new MonitoredNodes(directory, null);
                EponaAdmin admin = EponaAdmin.connect(nodes.uri())) {
            admin.stepDown(1);
            nodes.awaitLeader(1);

            admin.stepDown(1);

            assertEquals(2, ClusterReportReader.read(admin).orElseThrow().self().term());
            JMSException early = assertThrows(JMSException.class, () -> admin.stepDown(3));
            assertEquals(ErrorCode.ILLEGAL_STATE.label(), early.getErrorCode());
        }
    }

    @Test
    void shouldRequirePermissionToStepDownAndAuditIt() throws Exception {
        Path users = directory.resolve("users");
        HttpBrokerFixture.addUser(users, "watch", "monitor");
        HttpBrokerFixture.addUser(users, "ops", "admin");
        String as = " --password-file " + Files.writeString(directory.resolve("password"), HttpBrokerFixture.PASSWORD)
                + " --user ";
        Logger audit = (Logger) LoggerFactory.getLogger(SecurityAuditLog.LOGGER_NAME);
        Level level = audit.getLevel();
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        audit.addAppender(lines);
        audit.setLevel(Level.INFO);
        try (MonitoredNodes nodes = new MonitoredNodes(directory, users)) {
            assertResult(cluster(nodes.uri(), "can-stop 0" + as + "watch"), 0);
            assertResult(cluster(nodes.uri(), "step-down" + as + "watch"), 1, "not allowed");
            assertEquals(403, nodes.ask(0, "POST", STEP_DOWN, "watch").statusCode());
            assertResult(cluster(nodes.uri(), "step-down --json" + as + "ops"), 0, "\"leader\":1");
        } finally {
            audit.detachAppender(lines);
            audit.setLevel(level);
        }

        List<String> stepDowns = lines.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.startsWith("stepped down"))
                .map(line -> line.replaceFirst(" from=\\S+", ""))
                .toList();
        assertEquals(List.of("stepped down: user=ops term=1"), stepDowns);
    }

    @Test
    void shouldRejectTheCommandsOnASingleBroker() throws Exception {
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start()) {
            for (String command : List.of("status", "can-stop 0", "step-down", "replace 0 127.0.0.1:7670", "cancel")) {
                assertResult(cluster(broker.uri(), command), 1, "not part of a cluster");
            }
        }
    }
}
