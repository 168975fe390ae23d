package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.cluster.files.NodeDataDirectories;
import io.epona.server.cli.CliResult;
import io.epona.server.http.HttpBrokerFixture;
import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import io.epona.testing.ManualBlock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs the runbooks' commands against a secured cluster under load. */
@Timeout(300)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
@Full
class MemberChangeSystemTest {
    private static final String MOVE = "Move a node";
    private static final String GROW = "Grow the cluster";

    @TempDir
    private static Path secrets;

    /** The machine of each node. */
    private final List<Integer> nodes = new ArrayList<>(List.of(0, 1, 2));

    private SecuredMachines machines;
    private OrderedLoad load;

    @BeforeAll
    static void createSecrets() throws Exception {
        SecuredMachines.createSecrets(secrets);
    }

    @BeforeEach
    void startCluster(@TempDir Path directory) throws Exception {
        machines = new SecuredMachines(directory, secrets);
        machines.configureAndStart(nodes);
        machines.awaitHealthy();
        load = new OrderedLoad(machines.url(), "ops", HttpBrokerFixture.PASSWORD);
        load.printPause("start");
    }

    @AfterEach
    void stopCluster() throws IOException {
        try {
            if (load != null) {
                load.close();
            }
        } finally {
            machines.close();
        }
    }

    @Test
    void shouldReplaceALostFollowerAndThenTheLeader() throws Exception {
        int lost = (machines.awaitHealthy() + 1) % 3;
        machines.process(lost).close();
        String data = machines.home(lost).resolve("data").toString();
        assertResult(CliResult.run("", "cluster", "detach", "--data", data), 1, "the other nodes still have a quorum");
        nodes.set(lost, 3);
        assertResult(machines.run("watch", command(MOVE, 0, lost)), 1, "not allowed");

        move(lost);
        load.printPause("replace a follower");
        machines.start(lost);
        assertRetired(lost);
        NodeDataDirectories.delete(machines.home(lost).resolve("data"));
        machines.start(lost);
        assertRetired(lost);
        load.printPause("its old machine returns, with and without data");

        int leader = machines.awaitHealthy();
        int former = nodes.set(leader, 4);
        if (machines.limitDisk(4, 8 << 20)) {
            assertWaitsForDiskSpace(leader);
        }
        move(leader);
        assertRetired(former);
        load.printPause("replace the leader");

        load.verify();
        StringBuilder audit = new StringBuilder();
        for (int machine = 0; machine < 4; machine++) {
            audit.append(Files.readString(machines.home(machine).resolve("audit")));
        }
        assertTrue(
                audit.toString()
                        .lines()
                        .anyMatch(line -> line.contains("member change requested")
                                && line.contains("ops")
                                && line.contains(machines.members(nodes))),
                audit::toString);
    }

    @Test
    void shouldCancelThenGrowThenShrink() throws Exception {
        nodes.add(3);
        assertResult(follow(GROW, 0, 0), 1, "a cluster has 3, 5 or 7 members");
        nodes.add(4);
        assertResult(follow(GROW, 0, 0), 0, "members are changing to");
        assertResult(machines.run("ops", command(GROW, 1, 0) + " --timeout 0"), 4, "not complete yet");
        assertResult(machines.run("watch", "epona cluster status --url \"$url\""), 0, "members are changing to");
        assertResult(
                machines.run("ops", "epona cluster replace 0 " + machines.members(List.of(3)) + " --url \"$url\""),
                1,
                "another change");
        assertResult(follow("Follow or cancel a change", 0, 0), 0, "members are " + machines.members(List.of(0, 1, 2)));

        machines.awaitHealthy();
        assertResult(follow(GROW, 0, 0), 0, "members are changing to");
        machines.configureAndStart(nodes);
        assertResult(follow(GROW, 1, 0), 0, "members are " + machines.members(nodes));
        machines.awaitHealthy();
        load.printPause("grow to five");

        nodes.subList(3, 5).clear();
        assertResult(follow("Shrink the cluster", 0, 0), 0, "members are " + machines.members(nodes));
        assertRetired(3);
        assertRetired(4);
        load.printPause("shrink to three");
        load.verify();
    }

    private void assertWaitsForDiskSpace(int node) throws Exception {
        assertResult(follow(MOVE, 0, node), 0, "members are changing to");
        machines.configureAndStart(nodes);
        String waiting = command(MOVE, 1, node) + " --timeout 1000";
        InMemoryNodes.await(
                () -> machines.run("ops", waiting).toString().contains("new node has too little disk space"),
                "the change waits");
        machines.awaitHealthy();
        machines.enlargeDisk(nodes.get(node));
    }

    private void move(int node) throws IOException {
        assertResult(follow(MOVE, 0, node), 0, "members are changing to");
        machines.configureAndStart(nodes);
        assertResult(follow(MOVE, 1, node), 0, "members are " + machines.members(nodes));
    }

    private void assertRetired(int machine) throws InterruptedException {
        machines.process(machine).awaitLog("node is no member of the cluster; retire it", 1);
        assertEquals(CliExitCode.START_REFUSED, machines.process(machine).exitCode());
        String log = String.join("\n", machines.process(machine).err());
        assertFalse(log.contains("NotAMemberException") || log.contains("broker failed"), log);
    }

    private CliResult follow(String heading, int block, int node) throws IOException {
        return machines.run("ops", command(heading, block, node));
    }

    private String command(String heading, int block, int node) throws IOException {
        return ManualBlock.readAll("cluster-runbooks.md").stream()
                .filter(each -> each.section().endsWith("#" + heading))
                .toList()
                .get(block)
                .text()
                .replace("\"$node\"", Integer.toString(node))
                .replace("\"$address\"", machines.members(List.of(nodes.get(node))))
                .replace("\"$members\"", machines.members(nodes));
    }

    private static void assertResult(CliResult run, int exitCode, String text) {
        assertEquals(exitCode, run.exitCode(), run::toString);
        assertTrue(run.toString().contains(text), run::toString);
    }
}
