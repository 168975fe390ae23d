package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.assertOutcome;
import static io.epona.server.site.ConfiguredSite.await;
import static io.epona.server.site.ConfiguredSite.awaitProgress;
import static io.epona.server.site.ConfiguredSite.factory;

import io.epona.demo.LedgerLoad;
import io.epona.system.release.ReleasedBuild;
import io.epona.testing.Extended;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades two sites of an earlier build as the manual says: the standby first, and then the primary. */
@Extended
class SiteUpgradeSystemTest {
    @Test
    void shouldUpgradeTheStandbyAndThenThePrimaryUnderLoad(@TempDir Path directory) throws Exception {
        ReleasedBuild release = ReleasedBuild.assumeGiven();
        try (ConfiguredSite east = new ConfiguredSite(directory, "east");
                ConfiguredSite west = new ConfiguredSite(directory, "west")) {
            east.set("site.partner", west.address()).startProcess(release.jvmOptions());
            west.set("site.partner", east.address()).set("site.standby", true).startProcess(release.jvmOptions());
            await(
                    () -> west.command("status"),
                    run -> run.exitCode() == 0 && run.toString().contains("role=standby"));

            try (LedgerLoad load = new LedgerLoad(factory(east, west), "load.")) {
                awaitProgress(load);
                upgrade(west);
                awaitReplication(west, load);
                upgrade(east);
                awaitReplication(west, load);

                assertOutcome(
                        0,
                        "outcome=switched",
                        await(
                                () -> west.command("switchover"),
                                run -> !run.toString().contains("cannot switch over")));
                awaitReplication(east, load);
                load.finish();
            }
        }
    }

    private static void upgrade(ConfiguredSite site) throws Exception {
        site.process().terminate();
        site.close();
        site.start();
    }

    private static void awaitReplication(ConfiguredSite standby, LedgerLoad load) throws Exception {
        standby.awaitFollowing();
        long mark = standby.status().mark().sequence();
        awaitProgress(load);
        await(standby::status, status -> status.mark().sequence() > mark);
    }
}
