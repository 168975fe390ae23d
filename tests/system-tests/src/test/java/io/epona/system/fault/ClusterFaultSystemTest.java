package io.epona.system.fault;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.epona.system.fault.Fault.Needs;
import io.epona.testing.Full;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Seeded faults against three node processes, under the model's operations and a concurrent ledger:
 * first one at a time, and then overlapping. The trial has a process of its own, with its own network and mounts
 * if the machine allows that. The system properties are in docs/internals/fault-tests.md.
 */
@Full
class ClusterFaultSystemTest {
    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void shouldLoseNothingAndRecoverFromEveryFaultWithoutAnOperator() throws Exception {
        Path directory = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "cluster-faults").toAbsolutePath()), "run");
        String noNamespaces = TrialProcess.obstacle(
                "ip link set lo up && setpriv --regid 1 --clear-groups true" + " && mount -t tmpfs probe \"$0\"",
                directory);
        String noFirewall = TrialProcess.obstacle("nft 'add table ip probe'", directory);
        Needs available =
                !noNamespaces.isEmpty() ? Needs.PROCESSES : noFirewall.isEmpty() ? Needs.NFTABLES : Needs.NAMESPACES;
        String leftOut = available == Needs.PROCESSES
                ? "network faults and full disks, which need root: " + noNamespaces
                : "network faults, which need nftables: " + noFirewall;
        FaultLogClock.print("logs and data are in " + directory);
        if (available != Needs.NFTABLES) {
            FaultLogClock.print("left out: " + leftOut);
        }

        TrialProcess.run(FaultTrial.class, available != Needs.PROCESSES, directory, available.name());

        assumeTrue(available == Needs.NFTABLES, () -> "passed without " + leftOut);
    }
}
