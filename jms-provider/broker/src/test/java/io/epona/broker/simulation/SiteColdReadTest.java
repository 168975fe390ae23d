package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteProblem.Kind;
import io.epona.journal.SimulatedReaders;
import io.epona.testing.Seeds;
import io.epona.testing.driver.RestartKind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Both sites go on while a read of their log hangs. */
class SiteColdReadTest {
    private final SiteScenario scenario =
            new SiteScenario(Seeds.fixed(1), new SiteSettings(false, Long.MAX_VALUE, 0), false);
    private final SimulatedSites sites = scenario.sites;
    private final SimulatedSite primary = sites.first;
    private final SimulatedSite standby = sites.second;

    @BeforeEach
    void bootstrapStandby() {
        scenario.bootstrapStandby();
    }

    @Test
    void shouldShipAColdLogToAStandbyThatRestartsWhileItsRequestIsParked() {
        standby.stop(RestartKind.KILL);
        scenario.store(6);
        SimulatedReaders readers = primary.store().readers();
        readers.hold(true);
        standby.start();
        sites.await(() -> readers.heldCount() > 0, "a read");
        sites.idle(200);
        assertFalse(sites.isFollowed(primary));

        standby.stop(RestartKind.KILL);
        standby.start();
        readers.hold(false);

        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldFollowAndDropSegmentsWhileTheScrubIsParked() {
        SimulatedReaders readers = standby.store().readers();
        long end = standby.journal().oldestEndPosition();
        readers.hold(true);
        standby.call(agent -> agent.scrub().request());
        sites.await(() -> readers.heldCount() > 0, "a read");

        for (int i = 0; i < 20 && standby.journal().oldestPosition() <= end; i++) {
            scenario.write(1);
            sites.catchUp(primary);
        }
        assertFalse(standby.journal().oldestPosition() <= end);
        readers.hold(false);
        sites.idle(200);

        standby.call(agent -> assertFalse(agent.scrub().isRequested()));
        assertEquals(Kind.NONE, standby.problem());
    }
}
