package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteProblem.Kind;
import io.epona.journal.SimulatedReaders;
import io.epona.journal.job.JobRetry;
import io.epona.testing.Seeds;
import io.epona.testing.driver.RestartKind;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Replication between sites goes on by itself after the reads of either log have failed for a while. */
class SiteReadErrorTest {
    private final SiteScenario scenario =
            new SiteScenario(Seeds.any(), new SiteSettings(false, Long.MAX_VALUE, 0), false);
    private final SimulatedSites sites = scenario.sites;
    private final SimulatedSite primary = sites.first;
    private final SimulatedSite standby = sites.second;

    @BeforeEach
    void bootstrapStandby() {
        scenario.bootstrapStandby();
    }

    @Test
    void shouldKeepTheLogThatCouldNotBeShipped() {
        standby.stop(RestartKind.KILL);
        scenario.write(12);
        SimulatedReaders readers = primary.store().readers();
        readers.fail(true);
        standby.start();
        sites.await(() -> primary.problem() == Kind.UNREADABLE_LOG, "a failed fetch");
        standby.stop(RestartKind.KILL);

        readers.fail(false);
        scenario.write(2);
        sites.idle(JobRetry.LASTING_MS);
        standby.start();

        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldReportAnUnreadableStandbyAtBothSitesUntilItsScrubSucceeds() {
        SimulatedReaders readers = standby.store().readers();
        readers.fail(true);
        standby.call(agent -> agent.scrub().request());
        sites.idle(JobRetry.MIN_PAUSE_MS / 2);
        assertEquals(Kind.NONE, standby.problem());
        standby.call(agent -> {
            assertFalse(agent.scrub().isRequested());
            assertEquals(Kind.FAILING_JOB, agent.scrub().outcome().kind());
        });
        sites.await(() -> primary.problem() == Kind.FAILING_JOB, "a report");
        assertTrue(standby.status().problem().detail().startsWith("standby scrub (cannot read"), sites::toString);

        readers.fail(false);

        sites.await(() -> primary.problem() == Kind.NONE, "a complete scrub");
        standby.call(agent -> assertFalse(agent.scrub().outcome().exists()));
        scenario.assertSwitchesOver(primary);
    }
}
