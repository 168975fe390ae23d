package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.cli.CliResult;
import io.epona.testing.Full;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Changes the members of a standby cluster, whose leader has only a site port. */
@Timeout(400)
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
@Full
class StandbyMemberChangeSystemTest {
    @Test
    void shouldReplaceANodeAndThenTakeOver(@TempDir Path directory) throws Exception {
        SecuredMachines.createSecrets(directory);
        try (SecuredMachines machines = new SecuredMachines(directory, directory)) {
            String site = " --site " + machines.configureSites();
            machines.configureAndStart(List.of(4));
            machines.configureAndStart(List.of(0));
            awaitSuccess(machines, "epona destinations create queue://kept --url \"$url\"");
            awaitSuccess(machines, "epona site status" + site);
            machines.stop(0);
            machines.configureAndStart(List.of(0, 1, 2));
            awaitSuccess(machines, "epona cluster can-stop 2" + site);

            String replace = "epona cluster replace 2 " + machines.members(List.of(3)) + site;
            CliResult denied = machines.run("watch", replace);
            assertTrue(denied.err().toString().contains("not allowed"), denied::toString);
            awaitSuccess(machines, replace + " --no-wait");
            machines.configureAndStart(List.of(0, 1, 3));
            CliResult replaced = machines.run("ops", replace);

            assertEquals(
                    List.of("members are " + machines.members(List.of(0, 1, 3))), replaced.out(), replaced::toString);
            machines.process(2).awaitLog("node is no member of the cluster; retire it", 1);
            awaitSuccess(machines, "epona site switchover" + site);
            machines.awaitHealthy();
            awaitSuccess(machines, "epona destinations delete queue://kept --url \"$url\"");
        }
    }

    private static void awaitSuccess(SecuredMachines machines, String command) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(90);
        for (CliResult run = machines.run("ops", command); run.exitCode() != 0; run = machines.run("ops", command)) {
            assertTrue(System.nanoTime() - deadlineNs < 0, command + ": " + run);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(500));
        }
    }
}
