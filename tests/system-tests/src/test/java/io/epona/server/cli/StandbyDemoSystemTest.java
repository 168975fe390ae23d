package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code epona demo --standby}, with a process per site. */
@Full
class StandbyDemoSystemTest {
    @Test
    void shouldBalanceTheLedgerWithTheLossReport() {
        CliResult run = CliResult.run("", "demo", "--standby", "--duration", "4", "--rate", "2000");

        assertEquals(CliExitCode.OK, run.exitCode(), run::toString);
        for (String expected : List.of(
                ".* switchover to west: .*epoch=2.*",
                ".* switchover to east: .*epoch=3.*",
                ".* forced promotion of west: .*epoch=4.*",
                "With the loss report, nothing lost or duplicated.")) {
            assertTrue(run.out().stream().anyMatch(line -> line.matches(expected)), () -> expected + " in " + run);
        }
    }

    @Test
    void shouldRejectAStandbyWithACluster() {
        assertEquals(
                CliExitCode.USAGE,
                CliResult.run("", "demo", "--standby", "--cluster").exitCode());
    }
}
