package io.epona.distribution;

import static io.epona.distribution.PackagedCluster.DATA;
import static io.epona.distribution.PackagedCluster.HTTP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Full;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of the cluster runbooks on machines with the Debian package. */
@Timeout(600)
@Full
class ClusterRunbooksSystemTest {
    private static final String PAGE = "cluster-runbooks.md#";
    private static final String RESTART = "Restart a node";
    private static final String MEMBERS = "Change the members offline";
    private static final String MOVE = "Move a node";
    private static final String GROW = "Grow the cluster";
    private static final String SETTING = "Update the member setting";
    private static final String RETIRE = "Retire a machine";
    private static final String CANCEL = "Follow or cancel a change";
    private static final String SHRINK = "Shrink the cluster";
    private static final String ENCRYPT = "Turn on encryption";
    private static final String ROTATE = "Rotate the CA";
    private static final String SEED = "Grow a single broker into a cluster";
    private static final String SINGLE = "Go back to a single broker";
    private static final String LOST_MAJORITY = "Recover from a lost majority";
    private static final String RESTORE = "Back up and restore";
    private static final String RESCUE = "Rescue diverged data";

    private static DebianMachine template;

    @RegisterExtension
    private final ManualSections manual = new ManualSections();

    @RegisterExtension
    private final PackagedCluster cluster = new PackagedCluster(template);

    /** The template's single broker leaves a journal in {@code /var/lib/epona/other}, which the cluster never had. */
    @BeforeAll
    static void install(@TempDir Path directory) throws Exception {
        template = DebianMachine.boot(directory);
        template.run("""
                sudo apt install ./epona_*_all.deb
                printf '%s\\n' missing delivered | epona send queue://orders
                sudo systemctl disable --now epona
                sudo mv /var/lib/epona/epona-data /var/lib/epona/other""");
        template.powerOff();
    }

    @AfterAll
    static void shutDownTemplate() {
        if (template != null) {
            template.close();
        }
    }

    @BeforeEach
    void startNodes() throws Exception {
        for (int node = 0; node < 3; node++) {
            cluster.prepare(node);
        }
        cluster.runOnAll(
                "echo cluster.members=$members | sudo tee -a /etc/epona/epona.properties; sudo systemctl start epona");
        cluster.awaitHealthy();
        cluster.send();
    }

    @AfterEach
    void shutDownNodes() {
        cluster.close();
    }

    @Test
    @Follows({PAGE + RESTORE, PAGE + RESCUE, PAGE + SINGLE, PAGE + SEED})
    void shouldRestoreThenRescueDivergedDataThenGoBackToASingleBrokerAndGrowAgain() throws Exception {
        cluster.node(1).run(manual.block(RESTORE, 1));
        cluster.runOnAll(manual.block(RESTORE, 2));
        cluster.node(1).run(manual.block(RESTORE, 3));
        cluster.runOnAll(manual.block(RESTORE, 4));
        cluster.awaitHealthy();

        rescueDivergedData(cluster.node(2));
        cluster.assertHasOrdersAnd("missing");

        growIntoACluster(goBackToASingleBroker());
    }

    private void growIntoACluster(DebianMachine single) throws Exception {
        single.run("epona receive queue://orders --count 3");
        for (DebianMachine node : cluster.nodes()) {
            if (node != single) {
                node.run(manual.block(SEED, 1));
            }
        }
        single.run(manual.block(SEED, 2));
        cluster.send();
        single.run(manual.block(SEED, 3));
        cluster.awaitHealthy();
        single.run("sudo systemctl stop epona");
        cluster.assertHasOrdersAnd();
    }

    private void rescueDivergedData(DebianMachine node) throws Exception {
        node.run("""
                sudo systemctl stop epona
                sudo rm -r %1$s/journal
                sudo mv /var/lib/epona/other/journal %1$s
                sudo systemctl start epona""".formatted(DATA));
        String find = HTTP + "/api/cluster | grep -o '" + DATA + "/diverged-[0-9]*'";
        node.await(find);
        node.set("diverged", node.run(find).getFirst());
        cluster.awaitHealthy();

        node.run(manual.block(RESCUE, 1));
        node.run("grep '\"missing\"' diverged.jsonl >missing.jsonl");
        node.run(manual.block(RESCUE, 2));

        node.await(HTTP + "/api/cluster | grep '\"alarm\":false'");
    }

    /** Only the configuration file has the retention that keeps the three consumed orders. */
    private DebianMachine goBackToASingleBroker() throws Exception {
        List<String> status = cluster.node(0).run(manual.block(SINGLE, 1));
        DebianMachine leader =
                cluster.node(Integer.parseInt(String.join(" ", status).replaceFirst(".*node (\\d) leads.*", "$1")));
        leader.run(manual.block(SINGLE, 2));
        cluster.runOnAll(manual.block(SINGLE, 2));
        leader.run(manual.block(SINGLE, 3));
        for (DebianMachine node : cluster.nodes()) {
            if (node != leader) {
                node.run(manual.block(SINGLE, 4));
            }
        }

        leader.await(
                HTTP + "/metrics | grep '^epona_destination_retained_bytes{destination=\"queue://orders\"} [1-9]'");
        String replayed = leader.run("epona messages replay queue://orders --from -1h --json")
                .toString();
        assertTrue(replayed.contains("\"replayed\":3"), replayed);
        return leader;
    }

    @Test
    @Follows({PAGE + RESTART, PAGE + "Upgrade", PAGE + "Replace a node", PAGE + LOST_MAJORITY})
    void shouldRestartUpgradeAndReplaceNodesAndSurviveTheLossOfTwo() throws Exception {
        restart(cluster.node(0));
        for (String step : List.of(manual.block("Upgrade", 1), manual.block("Replace a node", 1))) {
            cluster.node(2).run(step);
            cluster.send();
            cluster.awaitHealthy();
        }
        List<DebianMachine> lost = cluster.nodes().subList(0, 2);
        // Without node 0, only what the survivor has is confirmed.
        lost.get(0).run("sudo systemctl stop epona");
        cluster.send();
        lost.get(1).run("sudo systemctl stop epona");
        for (DebianMachine node : lost) {
            node.run("sudo rm -r " + DATA + "; sudo systemctl start epona");
            node.await("sudo test -d " + DATA);
        }

        cluster.runOnAll("sudo systemctl stop epona");
        cluster.node(2).run(manual.block(LOST_MAJORITY, 1));
        String files = cluster.node(2).run(manual.block(LOST_MAJORITY, 2)).toString();
        assertTrue(files.matches(".*survivor: node2.json.*committed=\\d+/\\d+ raftLog=.*"), files);
        cluster.node(2).run(manual.block(LOST_MAJORITY, 3));
        for (DebianMachine node : lost) {
            node.run(manual.block(LOST_MAJORITY, 4));
        }
        cluster.runOnAll(manual.block(LOST_MAJORITY, 5));

        cluster.awaitHealthy();
        cluster.assertHasOrdersAnd();
    }

    @Test
    @Follows({PAGE + MOVE, PAGE + GROW, PAGE + SHRINK, PAGE + SETTING, PAGE + RETIRE, PAGE + CANCEL})
    void shouldGrowShrinkAndMoveANodeWhileServing() throws Exception {
        cluster.prepare(3);
        cluster.prepare(4);
        cluster.node(0).await("epona cluster can-stop $node --url \"$url\"");
        cluster.node(0).run(manual.block(GROW, 1));
        cluster.node(0).run(manual.block(CANCEL, 1));
        addMachines(cluster.node(0), GROW);

        List<DebianMachine> leaving = cluster.nodes().subList(2, 5);
        cluster.node(0).run("members=${members%,*,*}\n" + manual.block(SHRINK, 1));
        cluster.keep(3);
        cluster.awaitHealthy();

        cluster.prepare(2);
        cluster.node(2).set("address", "10.7.0.6:7670");
        cluster.node(2).set("url", "epona://10.7.0.1,10.7.0.2,10.7.0.3,10.7.0.6?connectTimeoutMs=60000");
        addMachines(cluster.node(2), MOVE);
        for (DebianMachine machine : leaving) {
            machine.run(manual.block(RETIRE, 1));
        }

        cluster.node(1).run("sudo systemctl stop epona");
        cluster.assertHasOrdersAnd();
    }

    private void addMachines(DebianMachine operator, String section) throws Exception {
        operator.run(manual.block(section, 1));
        cluster.runOnAll(manual.block(SETTING, 1));
        operator.run(manual.block(section, 2));
        cluster.awaitHealthy();
        cluster.send();
    }

    @Test
    @Follows(PAGE + MEMBERS)
    void shouldGrowShrinkAndMoveANodeOffline() throws Exception {
        String id = HTTP + "/api/cluster | grep -o '\"clusterId\":\"[0-9a-f]\\+'";
        cluster.node(0).await(id);
        List<String> clusterId = cluster.node(0).run(id);
        cluster.prepare(3);
        cluster.prepare(4);
        changeMembers();

        cluster.runOnAll(manual.block(MEMBERS, 1));
        cluster.keep(3);
        changeMembers();

        cluster.node(2).run(manual.block(MEMBERS, 1));
        cluster.prepare(2);
        changeMembers();

        assertEquals(clusterId, cluster.node(2).run(id));
        cluster.node(1).run("sudo systemctl stop epona");
        cluster.assertHasOrdersAnd();
    }

    private void changeMembers() throws Exception {
        cluster.runOnAll(manual.block(MEMBERS, 1));
        cluster.runOnAll(manual.block(MEMBERS, 2));
        cluster.awaitHealthy();
        cluster.send();
    }

    @Test
    @Follows({PAGE + RESTART, PAGE + ENCRYPT, PAGE + ROTATE})
    void shouldTurnOnEncryptionAndRotateTheCa() throws Exception {
        distributeCertificates("");
        cluster.runOnAll(manual.block(ENCRYPT, 1));
        restartAll();
        cluster.runOnAll(manual.block(ENCRYPT, 2));
        restartAll();

        distributeCertificates("new-");
        cluster.runOnAll(manual.block(ROTATE, 1));
        cluster.node(0).run(manual.block(ROTATE, 2));
        // The others have not restarted, so this needs their reloaded truststores.
        restart(cluster.node(0));
        cluster.runOnAll(manual.block(ROTATE, 2));
        restartAll();
        cluster.runOnAll(manual.block(ROTATE, 3));
        restart(cluster.node(1));

        cluster.runOnAll("sudo cmp new-authority.pem /etc/epona/authority.pem");
        cluster.node(0)
                .await("epona cluster status --url \"$url\" --json | grep '\"encrypted\":true.*\"encrypted\":true'");
        cluster.assertHasOrdersAnd();
    }

    /** Gives all nodes one certificate of a new CA. */
    private void distributeCertificates(String prefix) throws Exception {
        cluster.node(0)
                .run("rm -rf certificates; epona certificate create --host 10.7.0.1 --host 10.7.0.2 --host 10.7.0.3");
        String node = String.join("\n", cluster.node(0).run("cat certificates/broker.pem"));
        String authority = String.join("\n", cluster.node(0).run("cat certificates/authority.pem"));
        cluster.runOnAll("umask 077; echo '%2$s' >%1$snode.pem; echo '%3$s' >%1$sauthority.pem"
                .formatted(prefix, node, authority));
    }

    private void restartAll() throws Exception {
        for (DebianMachine node : cluster.nodes()) {
            restart(node);
        }
        cluster.send();
    }

    private void restart(DebianMachine node) throws Exception {
        node.run(manual.block(RESTART, 1));
        node.run(manual.block(RESTART, 2));
        cluster.awaitHealthy();
    }
}
