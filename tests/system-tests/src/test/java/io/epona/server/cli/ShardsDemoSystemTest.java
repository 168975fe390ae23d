package io.epona.server.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CliExitCode;
import io.epona.testing.Full;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code epona demo --shards}, with a process per shard. */
@Full
class ShardsDemoSystemTest {
    @Test
    void shouldBalanceTheLedgerAfterAddingOneShardAndKillingAnother() {
        CliResult run = CliResult.run("", "demo", "--shards", "3", "--duration", "3", "--rate", "1000");

        assertEquals(CliExitCode.OK, run.exitCode(), run::toString);
        for (String expected : List.of(
                ".* partitioned over 3 shards",
                ".* shard 1 broker killed with SIGKILL.*",
                ".* shard 2 has taken [1-9].*",
                "Nothing lost, duplicated or reordered.")) {
            assertTrue(run.out().stream().anyMatch(line -> line.matches(expected)), () -> expected + " in " + run);
        }
    }

    @Test
    void shouldRejectOneShardAndShardsWithACluster() {
        assertEquals(
                CliExitCode.USAGE, CliResult.run("", "demo", "--shards", "1").exitCode());
        assertEquals(
                CliExitCode.USAGE,
                CliResult.run("", "demo", "--shards", "3", "--cluster").exitCode());
    }
}
