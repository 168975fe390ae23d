package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.NodeStop;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteRequest;
import io.epona.broker.site.link.SiteCodecRoundTrip;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.JournalFailedException;
import io.epona.journal.SimulatedStore;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import io.epona.testing.driver.RestartKind;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Adding a standby, restarts, shutdowns and broken logins cost neither messages nor the primary. */
@Extended
class SiteOperationsTest {
    private SiteScenario scenario;
    private SimulatedSites sites;
    private SimulatedSite primary;
    private SimulatedSite standby;

    private void startAlone(boolean isCluster) {
        scenario = new SiteScenario(Seeds.any(), SiteSettings.DEFAULT, isCluster, false);
        sites = scenario.sites;
        primary = sites.first;
        standby = sites.second;
        scenario.write(1);
    }

    private void startBoth(boolean isCluster) {
        startAlone(isCluster);
        standby.start();
        sites.catchUp(primary);
    }

    private void restartPrimary() {
        primary.stop(RestartKind.KILL);
        primary.start();
    }

    private void awaitProblem(SiteProblem.Kind kind, SimulatedSite site) {
        sites.await(() -> site.problem() == kind, kind.label());
    }

    private static void assertRejected(SimulatedSite site, SimulatedSite.Command command, String reason) {
        String rejection = site.command(command).orElse("accepted");
        assertTrue(rejection.contains(reason), rejection);
    }

    @ParameterizedTest(name = "cluster={0}")
    @ValueSource(booleans = {false, true})
    void shouldServeWhileTheLinkToANewStandbyDoesNotWork(boolean isCluster) {
        startAlone(isCluster);
        sites.refuse(LinkFailure.Kind.REJECTION);
        standby.start();
        restartPrimary();

        assertTrue(scenario.connect(primary));
        assertEquals(SiteRole.NONE, primary.status().role());
        assertEquals(SiteProblem.Kind.UNREACHABLE, primary.problem());

        sites.setPartitioned(false);
        scenario.assertSwitchesOver(primary);
    }

    @ParameterizedTest(name = "hasServed={0}")
    @ValueSource(booleans = {false, true})
    void shouldServeWhileANewStandbyLacksItsSetting(boolean hasServed) {
        startAlone(false);
        if (hasServed) {
            standby.configure(null);
            standby.start();
            standby.stop(RestartKind.GRACEFUL);
        }
        standby.configure(SiteSettings.DEFAULT);
        standby.start();
        restartPrimary();

        sites.await(primary::isServing, "a serving primary");
        awaitProblem(SiteProblem.Kind.NO_STANDBY, primary);
        awaitProblem(SiteProblem.Kind.NO_ROLE, standby);

        standby.empty();
        standby.start();
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldStopACopyFromBeforeTheDeploymentOnceItMeetsThePrimary() {
        startAlone(false);
        SimulatedStore copy = primary.copyDisk();
        standby.start();
        scenario.assertSwitchesOver(primary);
        sites.setPartitioned(true);
        sites.idle(200);
        primary.replaceDisk(copy);
        primary.start();
        sites.await(primary::isServing, "a serving copy");

        sites.setPartitioned(false);

        awaitProblem(SiteProblem.Kind.NO_ROLE, primary);
        assertFalse(primary.isServing());
        assertTrue(standby.isServing());
    }

    @ParameterizedTest(name = "cluster={0}")
    @ValueSource(booleans = {false, true})
    void shouldServeBesideAStaleStandbyAfterRunningWithoutSiteSettings(boolean isCluster) {
        startBoth(isCluster);
        long standbyMark = standby.status().mark().sequence();
        standby.stop(RestartKind.GRACEFUL);
        primary.configure(null);
        restartPrimary();
        scenario.connect(primary);
        scenario.write(30);

        standby.start();
        primary.configure(SiteSettings.DEFAULT);
        restartPrimary();

        assertTrue(primary.status().mark().sequence() > standbyMark);
        assertTrue(scenario.connect(primary));
        awaitProblem(SiteProblem.Kind.CUT_OFF, standby);
        assertTrue(SimulatedSites.reseed(standby));
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldFailOverWithinAClusterWhileItsLoginIsRejected() {
        startBoth(true);
        sites.refuse(LinkFailure.Kind.REJECTION);
        sites.idle(4_000);

        restartPrimary();

        assertTrue(scenario.connect(primary));
        assertRejected(standby, SiteAgent::promote, "while the other site responds");
    }

    @Test
    void shouldShipAllThatWasConfirmedWhenTheFollowersStopFirst() {
        startBoth(true);
        scenario.connect(primary);
        standby.call(agent -> agent.onRequest(SiteCodecRoundTrip.of(SiteRequest.of(NodeStop.UNKNOWN_NODE))));
        sites.idle(500);
        // Long transactions get a mark anyway, so the load ends early at one that has none.
        MarkId mark = MarkId.NONE;
        for (int left = 30; left > 0 && !mark.equals(primary.status().mark()); left--) {
            mark = primary.status().mark();
            scenario.transact();
        }

        // Only the link, the standby and the primary's reads run from here on, so nothing more is committed.
        for (int turn = 0; turn < 1_000; turn++) {
            standby.loop.pass(TimeUnit.MILLISECONDS.toNanos(1));
            primary.loop.runDueTasks();
            sites.linkFrom(standby).turn();
            standby.turn();
        }
        primary.stop(RestartKind.KILL);

        sites.await(() -> standby.command(SiteAgent::promote).isEmpty(), "a promotion");
        assertTrue(scenario.connect(standby));
    }

    @Test
    void shouldWaitAfterARejectionUntilAnyMessageShowsAStandby() {
        startBoth(false);
        sites.refuse(LinkFailure.Kind.REJECTION);
        sites.idle(200);
        restartPrimary();
        awaitProblem(SiteProblem.Kind.UNKNOWN_ROLE, primary);
        standby.stop(RestartKind.GRACEFUL);
        sites.idle(4_000);
        assertFalse(primary.isServing());

        sites.linkFrom(standby).cut(false, false);
        standby.start();

        assertTrue(scenario.connect(primary));
        scenario.transact();
        sites.await(() -> standby.status().mark().equals(primary.status().mark()), "replication in one direction");
    }

    @Test
    void shouldShipNothingToAStrangerWhileTheStandbyIsDown() {
        startBoth(false);
        standby.stop(RestartKind.KILL);
        SimulatedSite stranger = primary.newPartner();
        stranger.configure(SiteSettings.DEFAULT);
        stranger.setStartsAsStandby(true);
        sites.add(stranger, primary);
        stranger.start();
        sites.idle(4_000);
        assertEquals(SiteProblem.Kind.SECOND_STANDBY, stranger.problem());

        restartPrimary();
        scenario.connect(primary);

        awaitProblem(SiteProblem.Kind.ONE_WAY, stranger);
        assertEquals(MarkId.NONE, stranger.status().mark());
        assertEquals(SiteProblem.Kind.UNREACHABLE, primary.problem());
        standby.start();
        scenario.assertSwitchesOver(primary);
    }

    @ParameterizedTest(name = "cluster={0}")
    @ValueSource(booleans = {false, true})
    void shouldReplicateButNotSwitchOverWhileTheUsersDiffer(boolean isCluster) {
        startBoth(isCluster);
        primary.setUsersHash(1);
        // The standby reports no hashes yet, like an earlier build.
        sites.catchUp(primary);

        standby.setUsersHash(2);

        awaitProblem(SiteProblem.Kind.SETTINGS_DIFFER, primary);
        awaitProblem(SiteProblem.Kind.SETTINGS_DIFFER, standby);
        assertRejected(primary, SiteAgent::switchOver, "settings=users");
        assertRejected(standby, SiteAgent::reseed, "only a fenced site");
        scenario.assertDrains(primary);
    }

    @Test
    void shouldReportADamagedStandbyUntilItIsReseeded() {
        startBoth(false);

        damageStandby();

        awaitProblem(SiteProblem.Kind.DAMAGED_JOURNAL, primary);
        assertRejected(primary, SiteAgent::switchOver, "journal is damaged");
        assertTrue(SimulatedSites.reseed(standby));
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldFailTheDamagedLeaderOfAStandbyClusterSoThatItResyncs() {
        startBoth(false);
        standby.growIntoCluster();

        damageStandby();

        JournalFailedException failure = assertThrows(JournalFailedException.class, () -> sites.idle(20_000));
        assertTrue(failure.isDamage());
    }

    private void damageStandby() {
        scenario.store(2);
        sites.catchUp(primary);
        standby.store().flipBit(standby.journal().oldestPosition(), SiteScenario.SEGMENT_LENGTH / 2);
        standby.call(agent -> agent.scrub().setRate(SiteScenario.SEGMENT_LENGTH));
    }
}
