package io.epona.server.site;

import static io.epona.server.site.ConfiguredSite.assertOutcome;
import static io.epona.server.site.ConfiguredSite.await;

import io.epona.broker.storage.site.SiteRole;
import io.epona.harness.Ports;
import io.epona.system.release.ReleasedData;
import io.epona.testing.Extended;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data directories of a past build's primary and standby keep their roles and their content. */
class ReleasedSitesTest {
    @ParameterizedTest
    @ValueSource(strings = {"a9438020-sites", "454e9b0d-sites", "0088d3ff-sites", "ec3e590a-sites"})
    void shouldResumeReplicationAndServeEverythingFromTheStandby(String release, @TempDir Path directory)
            throws Exception {
        ReleasedData.unpack(release, directory);
        try (ConfiguredSite east = new ConfiguredSite(directory, "east");
                ConfiguredSite west = new ConfiguredSite(directory, "west")) {
            east.set("site.partner", west.address()).start();
            west.set("site.partner", east.address()).set("resumeGraceMs", 0).start();
            east.awaitServing();
            west.awaitFollowing();

            assertOutcome(
                    0,
                    "outcome=switched",
                    await(
                            () -> west.command("switchover"),
                            run -> !run.toString().contains("cannot switch over")));

            new ReleasedData("epona://127.0.0.1:" + west.clientPort).assertWhole();
        }
    }

    @Extended
    @ParameterizedTest
    @ValueSource(strings = {"a9438020-sites", "454e9b0d-sites", "0088d3ff-sites", "ec3e590a-sites"})
    void shouldPromoteTheStandbyWithoutItsPrimary(String release, @TempDir Path directory) throws Exception {
        ReleasedData.unpack(release, directory);
        try (ConfiguredSite west = new ConfiguredSite(directory, "west")) {
            ReleasedData.SETTINGS.forEach(line -> west.set(line.split("=")[0], line.split("=")[1]));
            west.set("site.partner", "127.0.0.1:" + Ports.next()).start();
            ReleasedData data = new ReleasedData("epona://127.0.0.1:" + west.clientPort);
            await(
                    () -> west.node().siteStatus(),
                    status -> status.isPresent() && status.get().role() == SiteRole.STANDBY);

            assertOutcome(0, "role=primary", west.command("promote --force"));

            west.awaitServing();
            data.sendNew();
            data.afterForcedPromotion().assertEverything();
        }
    }
}
