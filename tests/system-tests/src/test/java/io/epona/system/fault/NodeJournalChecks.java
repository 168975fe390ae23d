package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import java.io.IOException;
import java.util.List;

/** Checks of the nodes' journals, with the tools that an operator has. */
public final class NodeJournalChecks {
    private NodeJournalChecks() {}

    public static CliResult verify(ClusterNodeProcess node) {
        return CliResult.run("", "journal", "verify", node.data.toString());
    }

    private static CliResult export(ClusterNodeProcess node) {
        return CliResult.run("", "journal", "export", node.data.toString());
    }

    /** Sends a message, and waits until it is in every journal. That works with nodes of any release. */
    static void awaitReplication(ProcessCluster cluster, LogFillingClient traffic) {
        String text = traffic.keep();
        for (ClusterNodeProcess node : cluster.nodes) {
            cluster.await(
                    node + " has the message " + text,
                    () -> export(node).out().stream().anyMatch(line -> line.contains(text)));
        }
    }

    /** Stops an idle cluster. All journals must verify, and hold the same messages. */
    public static void stopAndCompare(ProcessCluster cluster) throws IOException, InterruptedException {
        cluster.awaitRejoin();
        cluster.leader().terminate();
        for (ClusterNodeProcess node : cluster.others(cluster.leader())) {
            node.terminate();
        }
        List<String> expected = messages(cluster.leader());
        for (ClusterNodeProcess node : cluster.nodes) {
            CliResult verify = verify(node);
            assertEquals(0, verify.exitCode(), () -> "journal is damaged: " + node + " " + verify);
            assertTrue(expected.equals(messages(node)), "journals differ: " + node + " and " + cluster.leader());
        }
        cluster.checkLogs();
    }

    private static List<String> messages(ClusterNodeProcess node) {
        CliResult export = export(node);
        assertEquals(0, export.exitCode(), () -> "journal export fails: " + node + " " + export.err());
        // Each node drops segments at its own pace, and with them the outcomes of old transactions.
        return export.out().stream()
                .filter(line ->
                        !line.matches("\\{\"record\":\"(outcome|end)\".*") && !line.contains("\"consumed\":true"))
                .sorted()
                .toList();
    }
}
