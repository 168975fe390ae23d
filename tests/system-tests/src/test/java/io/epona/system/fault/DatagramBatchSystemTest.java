package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.harness.CommandResult;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;

/**
 * Three node processes replicate through a kernel that passes, splits or refuses their batches of datagrams. One
 * follower's window fills while it is paused, and it later catches up from the archive.
 */
@Full
class DatagramBatchSystemTest {
    private static final String REFUSAL = "a batch of datagrams was refused";

    /** The loopback interface passes a batch as one packet, unless it is told to split them. */
    enum Route {
        IPV6("true"),
        /** The kernel splits each batch, and some of its datagrams are lost. */
        LOSSY(Route.LOSS),
        ENCRYPTED("true"),
        ENCRYPTED_LOSSY(Route.LOSS),
        SMALL_MTU("ip link set lo mtu 1280"),
        SMALL_MTU_IPV6("ip link set lo mtu 1280"),
        /** A queue without a limit drains slowly, so that the leader's send buffer fills. */
        SLOW("tc qdisc add dev lo root tbf rate 200mbit burst 128k limit 64m");

        private static final String LOSS = "ip link set lo gso_max_segs 1 && nft add rule inet batches incoming"
                + " udp length 1400-1500 numgen inc mod 101 == 0 counter drop";

        private final String setUp;

        Route(String setUp) {
            this.setUp = setUp;
        }

        String script() {
            return "ip link set lo up && nft 'table inet batches {"
                    + " chain incoming { type filter hook input priority 0; };"
                    + " chain outgoing { type filter hook output priority 0; udp length > 1500 counter; }; }' && "
                    + setUp;
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReplicateEveryMessage(Route route) throws Exception {
        Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "batches");
        String obstacle = TrialProcess.obstacle(route.script(), directory);
        assumeTrue(obstacle.isEmpty(), "needs root, iproute2 and nft: " + obstacle);

        TrialProcess.run(Trial.class, true, directory, route.name());
    }

    /** Runs in the namespace. */
    static final class Trial {
        /** Together they exceed a follower's window. */
        private static final int MESSAGES = 6;

        private static final int LENGTH = 1_000_000;

        private Trial() {}

        public static void main(String[] arguments) throws Exception {
            TrialProcess.begin(true);
            Route route = Route.valueOf(arguments[1]);
            SystemCommands.run("sh", "-c", route.script());
            String host = route.name().endsWith("IPV6") ? "[::1]" : "127.0.0.1";
            try (ProcessCluster cluster = new ProcessCluster(Path.of(arguments[0]), true, 3, _ -> host)) {
                cluster.start(5_000, route.name().startsWith("ENCRYPTED"));
                replicate(cluster);
                checkRoute(cluster, route);
            } catch (Exception | AssertionError e) {
                LoggerFactory.getLogger(Trial.class).error("FAILED: {}", e.toString(), e);
                TrialProcess.exit(1);
            }
            TrialProcess.exit(0);
        }

        private static void replicate(ProcessCluster cluster) throws Exception {
            cluster.awaitRejoin();
            ClusterNodeProcess follower = cluster.others(cluster.leader()).getFirst();
            try (JMSContext context = cluster.factory("").createContext()) {
                follower.pause();
                send(context, 0);
                follower.resume();
                cluster.awaitRejoin();

                follower.kill();
                send(context, MESSAGES);
                follower.start();
                cluster.awaitRejoin();

                cluster.leader().kill();
                JMSConsumer consumer = context.createConsumer(context.createQueue("q"));
                for (int number = 0; number < 2 * MESSAGES; number++) {
                    assertArrayEquals(body(number), consumer.receiveBody(byte[].class, 90_000));
                }
                assertNull(consumer.receiveNoWait());
            }
            cluster.checkLogs();
        }

        private static void send(JMSContext context, int first) {
            for (int number = first; number < first + MESSAGES; number++) {
                context.createProducer().send(context.createQueue("q"), body(number));
            }
        }

        private static byte[] body(int number) {
            byte[] body = new byte[LENGTH];
            new Random(number).nextBytes(body);
            return body;
        }

        private static void checkRoute(ProcessCluster cluster, Route route) throws Exception {
            boolean isRefused = route.name().startsWith("SMALL_MTU");
            assertEquals(!isRefused, hasCounted("outgoing"), "batches have left");
            assertEquals(route.name().endsWith("LOSSY"), hasCounted("incoming"), "datagrams were dropped");
            List<String> refusals = cluster.leader().logged(REFUSAL);
            assertEquals(isRefused ? 1 : 0, refusals.size(), refusals::toString);
            assertTrue(cluster.leader().logged("cannot be sent").isEmpty());
            assertFalse(cluster.countLogged("datagrams are sent singly") > 0, "the nodes have the socket options");
        }

        private static boolean hasCounted(String chain) throws IOException, InterruptedException {
            CommandResult rules = CommandResult.run("nft", "list chain inet batches " + chain);
            rules.requireSuccess();
            return rules.output().matches("(?s).*counter packets [1-9].*");
        }
    }
}
