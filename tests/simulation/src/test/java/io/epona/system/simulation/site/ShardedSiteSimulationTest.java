package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.site.shard.ShardedPromotion;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.jms.admin.MoveOptions;
import io.epona.journal.SimulatedReaders;
import io.epona.protocol.shard.ShardCut;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedSite;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards change their site while applications commit across them, a backlog moves, brokers crash and commands die. */
class ShardedSiteSimulationTest {
    private static final int SEEDS = 8;
    private static final List<Integer> TWO = List.of(0, 1);
    private static final List<Integer> THREE = List.of(0, 1, 2);
    private static final ShardedSites.Change SWITCH_OVER =
            commands -> commands.switchover().run();
    private static final ShardedSites.Change PROMOTE =
            commands -> commands.promotion().run(false);
    private static final ShardedSites.Change PROMOTE_ALONE =
            commands -> commands.promotion().run(true);
    private static final ShardedSites.Change CANCEL =
            commands -> commands.promotion().cancel();

    /** A standby counts its primary as lost after this. */
    private static final int SILENCE_MS = 4_000;

    /** A shard that has shut down may serve again without its standby after this. */
    private static final int HOLD_MS = 90_000;

    private SiteWorld world;
    private ShardedSites sites;
    private CrossShardLoad load;

    private void start(long seed) {
        stop();
        world = new SiteWorld(seed);
        sites = new ShardedSites(world);
        load = new CrossShardLoad(world);
        sites.awaitCaughtUp();
    }

    @AfterEach
    void stop() {
        if (world != null) {
            world.close();
            world = null;
        }
    }

    @TestFactory
    Stream<DynamicTest> shouldKeepTransactionsAndMovesWhole() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(1, SEEDS)), this::run);
    }

    private void run(long seed) {
        start(seed);
        addThirdShard();
        load.start(THREE);
        Set<Integer> required = load.confirmed();
        sites.awaitCaughtUp();
        for (int left = world.random.nextInt(3); left > 0; left--) {
            disturb();
            required = load.confirmed();
            boolean isWhole = interrupt(SWITCH_OVER);
            sites.finish(THREE, SWITCH_OVER);
            if (!isWhole || world.random.nextBoolean()) {
                required = load.confirmed();
                sites.awaitCaughtUp();
            }
        }
        disturb();
        if (seed % 4 == 0 && world.random.nextBoolean()) {
            promoteAfterShutdown(THREE);
            required = load.confirmed();
        } else if (seed % 2 == 0) {
            loseSite();
            interrupt(PROMOTE);
            sites.finish(THREE, PROMOTE);
        } else {
            promoteBesideTheOldSite();
        }
        assertEquals(List.of(), load.violations(required));
    }

    private void promoteAfterShutdown(List<Integer> shards) {
        world.pass(SILENCE_MS);
        sites.awaitCaughtUp();
        int first = world.random.nextInt(shards.size());
        for (int turn : shards) {
            int shard = (first + turn) % shards.size();
            if (world.random.nextBoolean()) {
                sites.shutDown(shard);
            } else {
                sites.stopFollowersFirst(shard);
            }
            if (world.random.nextBoolean()) {
                sites.crash(sites.standby(shard));
            }
            world.pass(turn == 0 && world.random.nextBoolean() ? HOLD_MS : 0);
        }
        load.kill();
        world.pass(SILENCE_MS);
        sites.attempt(shards, world.random.nextInt(10), PROMOTE);
        sites.finish(shards, PROMOTE);
    }

    /** The applications go on at the old site, until the loss of one of its shards leads them to the promoted site. */
    private void promoteBesideTheOldSite() {
        load.expectPromotion();
        sites.separate();
        world.pass(SILENCE_MS);
        interrupt(PROMOTE);
        sites.finish(THREE, PROMOTE);
        sites.standby(world.random.nextInt(TWO.size())).broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        awaitCommitsAndStopOldSite(THREE);
    }

    private void awaitCommitsAndStopOldSite(List<Integer> shards) {
        int count = load.confirmed().size();
        world.await("applications commit", () -> load.confirmed().size() > count + 20);
        world.await("supervisors find their site", () -> world.promotedSupervisorCount() == shards.size());
        load.kill();
        shards.forEach(shard -> sites.standby(shard).broker().stop(SimulatedBroker.Stop.POWER_LOSS));
    }

    private void addThirdShard() {
        sites.administer(admin -> admin.shards().add(ShardedSites.address(2), MoveOptions.DEFAULT));
    }

    private void disturb() {
        for (int left = world.random.nextInt(4); left > 0; left--) {
            int shard = world.random.nextInt(THREE.size());
            long durationNs = VirtualScheduler.ms(world.random.nextInt(3_000));
            switch (world.random.nextInt(4)) {
                case 0 -> sites.crash(sites.primary(shard));
                case 1 -> sites.crash(sites.standby(shard));
                case 2 -> sites.pairs.get(shard).partition(durationNs);
                default -> sites.pairs.get(shard).disturb(durationNs);
            }
            world.pass(world.random.nextInt(2_000));
        }
    }

    /** Returns whether the command has succeeded before it could die. */
    private boolean interrupt(ShardedSites.Change change) {
        boolean isDone = sites.attempt(THREE, world.random.nextInt(14), change).isEmpty();
        if (world.random.nextBoolean()) {
            sites.crash(sites.standby(world.random.nextInt(THREE.size())));
        }
        world.pass(isDone || world.random.nextBoolean() ? 0 : 12_000);
        return isDone;
    }

    private void loseSite() {
        sites.loseActiveSite();
        load.kill();
        world.pass(SILENCE_MS);
    }

    /** Only the standby of shard 1 is behind. */
    private void loseSiteWithUnequalLag() {
        load.start(List.of(0));
        sites.pairs.get(1).partition(VirtualScheduler.ms(3_000));
        world.pass(2_000);
        loseSite();
    }

    private void assertRejected(String reason, List<Integer> shards, ShardedSites.Change change) {
        String error = sites.attempt(shards, ShardCommands.NEVER, change);
        assertTrue(error.contains(reason), error);
    }

    private void awaitProblem(SimulatedSite site, SiteProblem.Kind kind) {
        world.await(kind.label(), () -> site.status().problem().kind() == kind);
    }

    @Test
    @Extended
    void shouldApplyASpoolOnceItCanBeReadAgain() {
        start(14);
        load.start(TWO);
        SimulatedBroker late = sites.standby(0).broker();
        late.stop(SimulatedBroker.Stop.POWER_LOSS);
        // Without a cut, the other standby can only spool. After its restart, the spool is no longer in memory.
        world.pass(SILENCE_MS);
        load.kill();
        sites.crash(sites.standby(1));
        SimulatedReaders readers = sites.standby(1).broker().readers();
        readers.fail(true);
        late.start();
        world.await(
                "failure is reported",
                () -> sites.standby(1).status().problem().detail().startsWith("standby spool ("));

        readers.fail(false);

        world.await("failure ends", () -> !sites.standby(1).status().problem().exists());
        sites.awaitCaughtUp();
        sites.finish(TWO, SWITCH_OVER);
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldLoseNothingAfterAShutdownOfAllShards() {
        start(14);
        load.start(TWO);

        promoteAfterShutdown(TWO);

        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldLoseNothingAfterDistantStopsAndRestartsOfTheStandbys() {
        start(17);
        load.start(List.of(0));
        sites.stopFollowersFirst(1);
        world.pass(HOLD_MS);
        sites.shutDown(0);
        sites.primary(0).broker().start();
        world.await("shard serves again", sites.primary(0).broker()::isServing);
        sites.shutDown(0);
        load.kill();
        TWO.forEach(shard -> sites.crash(sites.standby(shard)));

        assertEquals("", promoteAndDescribeLoss());
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldReportThatItGoesBackIfALateShardMayHaveMissedARestart() {
        start(18);
        load.start(List.of(0));
        sites.shutDown(1);
        load.kill();
        world.pass(HOLD_MS);
        sites.crash(sites.primary(0));
        world.pass(SILENCE_MS);
        sites.shutDown(0);

        String loss = promoteAndDescribeLoss();
        assertTrue(loss.contains("before shards [0] had stopped"), loss);
        assertEquals(List.of(), load.violations(Set.of()));
    }

    @Test
    @Extended
    void shouldPauseOnlyIfTheQuorumEndsAndServeAgainIfItSurvives() {
        start(19);
        sites.announceStop(0, 2, 0b100);
        world.pass(SILENCE_MS);
        assertTrue(sites.primary(0).broker().isServing(), "a follower that is cut off has stopped the leader");
        for (int node : List.of(1, 2)) {
            sites.announceStop(0, node);
            world.pass(SILENCE_MS);
            assertTrue(sites.primary(0).broker().isServing());
        }
        load.start(List.of(0));
        List.of(1, 2).forEach(node -> sites.announceStop(0, node));
        world.await("leader drains", () -> !sites.primary(0).broker().isServing());
        sites.awaitCaughtUp();
        load.kill();

        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldRevokeAnOldSealBeforeItServes() {
        start(20);
        sites.shutDown(1);
        world.pass(HOLD_MS);
        sites.standby(1).broker().stallDisk(VirtualScheduler.ms(2_000));
        sites.primary(1).broker().start();
        world.await("shard serves again", sites.primary(1).broker()::isServing);

        assertEquals(ShardCut.NONE, sites.standby(1).status().shard().seal());
    }

    @ParameterizedTest(name = "isByOtherProcess={0}")
    @ValueSource(booleans = {false, true})
    @Extended
    void shouldGoBackOnlyIfALateCommitMayHaveMissedARestart(boolean isByOtherProcess) {
        start(21);
        sites.shutDown(1);
        world.pass(HOLD_MS);
        load.commitOnFirstShard(isByOtherProcess);
        load.kill();
        sites.shutDown(0);

        String loss = promoteAndDescribeLoss();
        assertTrue(isByOtherProcess ? loss.contains("before shards [0] had stopped") : loss.isEmpty(), loss);
    }

    private String promoteAndDescribeLoss() {
        List<SiteStatus> promoted = new ArrayList<>();
        world.pass(SILENCE_MS);
        sites.finish(TWO, commands -> commands.promotion().run(false).forEach(each -> promoted.add(each.before())));
        return ShardedPromotion.describeLoss(promoted).orElse("");
    }

    @Test
    @Extended
    void shouldLoseNothingIfAShardStopsAgainBeforeItsFirstCut() {
        start(16);
        load.start(List.of(0));
        TWO.forEach(sites::shutDown);
        sites.primary(1).broker().start();
        world.await("shard serves again", sites.primary(1).broker()::isServing);
        sites.shutDown(1);
        load.kill();
        world.pass(SILENCE_MS);

        sites.finish(TWO, PROMOTE);

        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @ParameterizedTest(name = "isHeard={0}")
    @ValueSource(booleans = {false, true})
    @Extended
    void shouldNotPromoteAtTheShutdownOfAShardThatHasServedSince(boolean isHeard) {
        start(15);
        sites.shutDown(1);
        long stoppedMs = world.scheduler.nowMs();
        sites.pairs.get(1).partition(isHeard ? 0 : TimeUnit.DAYS.toNanos(1));
        sites.primary(1).broker().start();
        world.await("shard serves again", sites.primary(1).broker()::isServing);
        assertEquals(isHeard, world.scheduler.nowMs() - stoppedMs < SILENCE_MS);
        sites.pairs.get(1).partition(TimeUnit.DAYS.toNanos(1));
        sites.crash(sites.standby(1));
        load.start(List.of(0));
        sites.shutDown(0);
        loseSite();

        String loss = promoteAndDescribeLoss();
        assertTrue(loss.contains(isHeard ? "shards [1] do not end" : "may have served again"), loss);

        assertEquals(List.of(), load.violations(Set.of()));
    }

    @Test
    @Extended
    void shouldTearTransactionsOnlyWithoutTheCut() {
        for (boolean isAlone : List.of(true, false)) {
            start(1);
            loseSiteWithUnequalLag();
            sites.finish(TWO, isAlone ? PROMOTE_ALONE : PROMOTE);
            assertEquals(isAlone, load.violations(Set.of()).stream().anyMatch(line -> line.startsWith("torn")));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "1, true"})
    @Extended
    void shouldNotMixSitesInANewConnection(int lostShard, boolean isAlone) {
        start(10);
        sites.separate();
        world.pass(SILENCE_MS);
        sites.finish(TWO, isAlone ? PROMOTE_ALONE : PROMOTE);
        sites.crash(sites.primary(lostShard));
        sites.standby(lostShard).broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        load.expectPromotion();
        load.start(TWO);
        awaitCommitsAndStopOldSite(TWO);
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldNotMixSitesAfterAFencedSiteIsPromoted() {
        start(13);
        sites.separate();
        world.pass(SILENCE_MS);
        sites.finish(TWO, PROMOTE);
        sites.pairs.forEach(pair -> pair.partition(0));
        TWO.forEach(shard -> awaitProblem(sites.standby(shard), SiteProblem.Kind.FENCED));
        sites.separate();
        world.pass(SILENCE_MS);
        sites.finish(TWO, PROMOTE_ALONE);
        world.pass(SILENCE_MS);
        sites.primary(0).broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        world.scheduler.after(VirtualScheduler.ms(SILENCE_MS), sites.primary(0).broker()::start);
        load.expectPromotion();
        load.start(List.of(0));
        load.kill();
        TWO.forEach(shard -> sites.standby(shard).broker().stop(SimulatedBroker.Stop.POWER_LOSS));
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldServeWithOneShardPromotedAlone() {
        start(11);
        sites.primary(1).broker().stop(SimulatedBroker.Stop.POWER_LOSS);
        world.pass(SILENCE_MS);
        sites.finish(List.of(1), PROMOTE_ALONE);
        load.start(TWO);
        load.kill();
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldUseAShardThatIsAddedAfterAPromotion() {
        start(12);
        TWO.forEach(shard -> sites.primary(shard).broker().stop(SimulatedBroker.Stop.POWER_LOSS));
        world.pass(SILENCE_MS);
        sites.finish(TWO, PROMOTE);
        addThirdShard();
        sites.administer(admin -> admin.shards().move("queue://first.#", List.of(2), false, MoveOptions.DEFAULT));
        load.start(THREE);
        load.kill();
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldRejectAChangeOfSomeShards() {
        start(2);
        assertRejected("missing=[1]", List.of(0), SWITCH_OVER);
        assertRejected("name each shard once", List.of(0, 1, 1), SWITCH_OVER);
        assertRejected("not one of several shards", THREE, SWITCH_OVER);
        assertRejected("while the primary responds", TWO, PROMOTE);
        loseSite();
        assertRejected("missing=[1]", List.of(0), PROMOTE);
        assertRejected("missing=[0]", List.of(1), PROMOTE);
    }

    @Test
    @Extended
    void shouldWriteNothingAndReportNoLagWhileIdle() {
        start(3);
        world.pass(SiteWorld.GRACE_MS);
        MarkId mark = sites.primary(0).status().mark();
        world.pass(SiteWorld.GRACE_MS);
        assertEquals(mark, sites.primary(0).status().mark());
        assertEquals(SiteStatus.Lag.NONE, sites.primary(0).status().lag());
        assertTrue(sites.pairs.getFirst().isReplicating());
    }

    @Test
    @Extended
    void shouldReportThatAnotherShardsStandbyIsDownAndCatchUpAfterwards() {
        start(4);
        sites.standby(1).broker().stop(SimulatedBroker.Stop.KILL);
        load.start(TWO);
        awaitProblem(sites.primary(0), SiteProblem.Kind.NO_CUTS);
        assertTrue(sites.primary(0).status().lag().ms() > 10_000);
        sites.crash(sites.standby(0));
        sites.standby(1).broker().start();
        Set<Integer> required = load.confirmed();
        sites.awaitCaughtUp();
        loseSite();
        sites.finish(TWO, PROMOTE);
        assertEquals(List.of(), load.violations(required));
    }

    @Test
    @Extended
    void shouldReportASplitDeploymentAndNotPromoteItsRest() {
        start(5);
        sites.attempt(TWO, 5, SWITCH_OVER);
        awaitProblem(sites.primary(1), SiteProblem.Kind.SWITCHOVER_UNFINISHED);
        assertRejected("must be repeated", TWO, CANCEL);
        loseSite();
        assertRejected("--alone", TWO, PROMOTE);
    }

    @Test
    @Extended
    void shouldFinishAPromotionAtItsCutAlthoughAPrimaryHasReturned() {
        start(6);
        loseSiteWithUnequalLag();
        sites.attempt(TWO, 5, PROMOTE);
        sites.crash(sites.standby(1));
        sites.primary(1).broker().start();
        awaitProblem(sites.primary(1), SiteProblem.Kind.PROMOTION_UNFINISHED);
        sites.finish(TWO, PROMOTE);
        world.await("old primary is fenced", () -> sites.standby(1).status().role() == SiteRole.FENCED);
        assertEquals(List.of(), load.violations(Set.of()));
    }

    @Test
    @Extended
    void shouldFollowAgainAfterACancelledPromotion() {
        start(7);
        loseSiteWithUnequalLag();
        sites.attempt(TWO, 4, PROMOTE);
        THREE.forEach(shard -> sites.primary(shard).broker().start());
        awaitProblem(sites.primary(0), SiteProblem.Kind.PROMOTION_UNFINISHED);
        world.pass(SILENCE_MS);
        assertRejected("while the primary responds", TWO, PROMOTE);
        assertEquals("", sites.attempt(TWO, ShardCommands.NEVER, CANCEL));
        sites.finish(TWO, SWITCH_OVER);
        assertEquals(List.of(), load.violations(load.confirmed()));
    }

    @Test
    @Extended
    void shouldPromoteWithoutAShardThatWasAddedAfterTheCut() {
        start(8);
        sites.pairs.get(1).partition(VirtualScheduler.ms(60_000));
        addThirdShard();
        load.start(THREE);
        world.pass(2_000);
        loseSite();
        sites.finish(THREE, PROMOTE);
        assertEquals(SiteRole.STANDBY, sites.primary(2).status().role());
        assertEquals(List.of(), load.violations(Set.of()));
    }

    @Test
    @Extended
    void shouldFollowWhileShardsAreDrainedDownToOne() {
        start(9);
        addThirdShard();
        load.start(List.of(0));
        for (int shard : List.of(2, 1)) {
            sites.administer(admin -> admin.shards().drain(shard, MoveOptions.DEFAULT));
            sites.awaitCaughtUp();
        }
        Set<Integer> required = load.confirmed();
        sites.awaitCaughtUp();
        loseSite();
        sites.standby(0).command(SiteAgent::promote, Assertions::fail);
        world.await("standby serves", sites.standby(0).broker()::isServing);
        assertEquals(List.of(), load.violations(required));
    }
}
