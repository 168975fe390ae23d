package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.server.cli.CliResult;
import io.epona.server.shell.CliExitCode;
import java.io.IOException;

/**
 * Whenever {@code epona cluster can-stop} allows a stop, that stop costs no outage: clients go on while the node stays
 * down.
 */
final class CanStopInvariant {
    private CanStopInvariant() {}

    /**
     * Stops the node if the command allows it, as an operator's script does. If it returns true, the caller starts it
     * again.
     */
    static boolean stopIfAllowed(FaultTestCluster rig, ClusterNodeProcess node)
            throws IOException, InterruptedException {
        if (!allows(rig, node)) {
            return false;
        }
        node.terminate();
        rig.awaitProgress("clients make progress without " + node + ", as can-stop has promised");
        return true;
    }

    static boolean allows(FaultTestCluster rig, ClusterNodeProcess node) {
        CliResult run = rig.cluster.command("cluster", "can-stop", Integer.toString(node.number));
        FaultLogClock.print("  can-stop: " + run);
        assertNotEquals(CliExitCode.USAGE, run.exitCode(), run::toString);
        return run.exitCode() == CliExitCode.OK;
    }
}
