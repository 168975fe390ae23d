package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteProblem.Kind;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.JournalOpenException;
import io.epona.testing.Seeds;
import io.epona.testing.driver.RestartKind;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each mistake or fault is reported by name, and overwrites nothing. */
class SiteProblemsTest {
    private static final int LAG_SEGMENTS = 20;
    private static final SiteSettings SETTINGS = new SiteSettings(false, LAG_SEGMENTS * SiteScenario.SEGMENT_LENGTH, 0);

    private final long seed = Seeds.fixed(1);
    private final SiteScenario scenario = new SiteScenario(seed, SETTINGS, false);
    private final SimulatedSites sites = scenario.sites;
    private final SimulatedSite primary = sites.first;
    private final SimulatedSite standby = sites.second;

    @BeforeEach
    void bootstrapStandby() {
        scenario.bootstrapStandby();
    }

    private void awaitProblem(Kind kind, SimulatedSite... reporting) {
        for (SimulatedSite site : reporting) {
            sites.await(() -> site.problem() == kind, kind.label());
        }
    }

    private void assertStandbyStoresNothing(Kind kind) {
        long position = standby.journal().appendPosition();
        scenario.write(1);
        awaitProblem(kind, standby, primary);
        assertEquals(position, standby.journal().appendPosition());
        assertRejected(primary, SiteAgent::switchOver, "cannot switch over");
    }

    private static void assertRejected(SimulatedSite site, SimulatedSite.Command command, String reason) {
        String rejection = site.command(command).orElse("accepted");
        assertTrue(rejection.contains(reason), rejection);
    }

    private static void assertDoesNotStart(SimulatedSite site, String reason) {
        Throwable cause = assertThrows(AssertionError.class, site::start).getCause();
        assertTrue(cause instanceof JournalOpenException && cause.getMessage().contains(reason), cause::toString);
    }

    private void promote(SimulatedSite site) {
        sites.await(() -> site.command(SiteAgent::promote).isEmpty(), "a promotion");
    }

    @Test
    void shouldLeaveAStandbyOfAnotherDeploymentAloneUntilItIsReseeded() {
        SimulatedSites other = new SiteScenario(seed + 1, SETTINGS, false).sites;
        other.second.start();
        other.catchUp(other.first);
        standby.replaceDisk(other.second.copyDisk());
        standby.start();

        assertStandbyStoresNothing(Kind.OTHER_DEPLOYMENT);

        assertTrue(SimulatedSites.reseed(standby));
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldShipNothingToAnOlderVersionUntilItIsUpgraded() {
        standby.empty();
        standby.setEffectsVersion(EffectsSchemaVersions.SUPPORTED - 1);
        standby.start();
        awaitProblem(Kind.OLDER_VERSION, standby);

        assertStandbyStoresNothing(Kind.OLDER_VERSION);
        assertRejected(standby, SiteAgent::promote, "seed is incomplete");

        standby.setEffectsVersion(EffectsSchemaVersions.SUPPORTED);
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldDemandAFullStopOfAStandbyBelowTheFloor() {
        standby.empty();
        standby.setEffectsVersion(EffectsSchemaVersions.FLOOR - 1);
        standby.start();
        awaitProblem(Kind.OLDER_VERSION, standby);

        assertStandbyStoresNothing(Kind.OLDER_VERSION);
        assertRejected(primary, SiteAgent::switchOver, "stop all nodes of both sites first");
    }

    @Test
    void shouldFollowAPrimaryBelowTheFloorOnlyOnceItIsUpgraded() {
        sites.linkFrom(standby).limitVersion(EffectsSchemaVersions.FLOOR - 1);

        assertStandbyStoresNothing(Kind.OLDER_VERSION);
        assertRejected(primary, SiteAgent::switchOver, "stop all nodes of both sites first");

        sites.linkFrom(standby).limitVersion(EffectsSchemaVersions.SUPPORTED);
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldBeFencedByAPromotedSiteBelowTheFloor() {
        primary.stop(RestartKind.POWER_LOSS);
        promote(standby);
        sites.linkFrom(primary).limitVersion(EffectsSchemaVersions.FLOOR - 1);

        primary.start();

        sites.await(() -> primary.isServing() || primary.status().role() == SiteRole.FENCED, "a fence");
        assertFalse(primary.isServing());
    }

    @Test
    void shouldRequestDamagedRecordsAgain() {
        SimulatedSiteLink link = sites.linkFrom(standby);
        link.alter(link::damage);

        assertStandbyStoresNothing(Kind.DAMAGED_STREAM);

        link.alter(UnaryOperator.identity());
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldNotStoreARecordThatWasCutBeforeItsChecksumWasTaken() {
        sites.linkFrom(standby).alter(chunk -> {
            byte[] records = new byte[11];
            chunk.records().get(records);
            CRC32C checksum = new CRC32C();
            checksum.update(records);
            return SimulatedSiteLink.withRecords(chunk, records, (int) checksum.getValue());
        });

        assertStandbyStoresNothing(Kind.DAMAGED_STREAM);

        sites.linkFrom(standby).alter(UnaryOperator.identity());
        scenario.assertSwitchesOver(primary);
    }

    @ParameterizedTest(name = "seeding={0}")
    @ValueSource(booleans = {false, true})
    void shouldContinueOnceAFullStandbyHasRoom(boolean isBootstrapping) {
        standby.stop(RestartKind.GRACEFUL);
        scenario.store(8);
        if (isBootstrapping) {
            standby.empty();
        }
        standby.limitDisks(7L * SiteScenario.SEGMENT_LENGTH);
        standby.start();

        awaitProblem(Kind.DISK_FULL, standby, primary);
        standby.stop(RestartKind.POWER_LOSS);
        standby.start();
        awaitProblem(Kind.DISK_FULL, standby);

        standby.limitDisks(Long.MAX_VALUE);
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldPromoteOnlyOnceAndOnlyWithoutThePrimary() {
        assertRejected(standby, SiteAgent::promote, "while the primary responds");
        assertRejected(standby, SiteAgent::reseed, "only a fenced site");
        primary.stop(RestartKind.POWER_LOSS);

        promote(standby);

        assertRejected(standby, SiteAgent::promote, "already the primary");
        assertTrue(scenario.connect(standby));
        primary.start();
        sites.await(() -> primary.isServing() || primary.status().role() == SiteRole.FENCED, "a fence");
        assertFalse(primary.isServing());
        assertRejected(primary, SiteAgent::promote, "while the primary responds");
        assertRejected(primary, SiteAgent::promote, "take its loss report, and reseed it");
    }

    @Test
    void shouldReportNoPrimaryIfTheFencedSiteHasTheOnlyCopy() {
        primary.stop(RestartKind.POWER_LOSS);
        promote(standby);
        scenario.connect(standby);
        primary.start();
        awaitProblem(Kind.FENCED, primary, standby);

        standby.empty();
        standby.start();

        awaitProblem(Kind.NO_PRIMARY, standby);
        sites.await(() -> primary.status().problem().message().contains("force a promotion here"), "the advice");
        promote(primary);
        scenario.connect(primary);
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldFenceTheEarlierOfTwoPromotions() {
        sites.setPartitioned(true);
        scenario.write(1);
        promote(standby);
        assertFalse(scenario.connect(standby));
        sites.setPartitioned(false);
        awaitProblem(Kind.FENCED, primary);
        sites.setPartitioned(true);

        promote(primary);
        scenario.connect(primary);
        sites.setPartitioned(false);

        sites.await(() -> SimulatedSites.reseed(standby), "a reseed");
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldRefuseASecondStandby() {
        SimulatedSite third = primary.newPartner();
        third.configure(SETTINGS);
        third.setStartsAsStandby(true);
        sites.add(third, primary);
        third.start();

        awaitProblem(Kind.SECOND_STANDBY, third);

        scenario.write(2);
        scenario.assertSwitchesOver(primary);
        assertEquals(MarkId.NONE, third.status().mark());
    }

    @Test
    void shouldNotServeACopyOfThePrimarysDirectory() {
        standby.observe(() -> assertFalse(standby.isServing()));
        standby.replaceDisk(primary.copyDisk());
        assertDoesNotStart(standby, "a standby must start with an empty data directory");

        standby.setStartsAsStandby(false);
        standby.start();

        assertStandbyStoresNothing(Kind.SAME_SITE);
        sites.setPartitioned(true);
        sites.idle(5_000);
    }

    @Test
    void shouldNotStartAStandbysJournalWithoutSiteSettings() {
        standby.stop(RestartKind.GRACEFUL);
        standby.configure(null);

        assertDoesNotStart(standby, "start it with its site settings");

        standby.configure(SETTINGS);
        standby.start();
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldKeepTheLogBelowTheLagLimitThroughARestart() {
        standby.stop(RestartKind.POWER_LOSS);
        primary.stop(RestartKind.POWER_LOSS);
        primary.start();
        assertTrue(scenario.connect(primary));

        scenario.write(LAG_SEGMENTS - 4);

        standby.start();
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldCutOffAStandbyBeyondTheLagLimit() {
        standby.stop(RestartKind.KILL);

        for (int i = 0; i < 2 * LAG_SEGMENTS; i++) {
            scenario.write(1);
            assertTrue(primary.journal().logLength() <= 2 * SETTINGS.maxLagBytes() - SiteScenario.SEGMENT_LENGTH);
        }

        assertEquals(Kind.CUT_OFF, primary.problem());
        standby.start();
        assertStandbyStoresNothing(Kind.CUT_OFF);
        assertTrue(SimulatedSites.reseed(standby));
        scenario.assertSwitchesOver(primary);
    }

    @Test
    void shouldReseedOnlyOnceTheBootstrapFitsBesideTheOldJournal() {
        standby.stop(RestartKind.KILL);
        scenario.store(8);
        for (int i = 0; i < 3 * LAG_SEGMENTS; i++) {
            scenario.write(1);
        }
        standby.start();
        awaitProblem(Kind.CUT_OFF, standby);
        long bootstrapLength = primary.journal().logLength();

        standby.limitDisks(bootstrapLength + 4L * SiteScenario.SEGMENT_LENGTH);
        assertRejected(standby, SiteAgent::reseed, "no room for a seed");
        assertStandbyStoresNothing(Kind.CUT_OFF);

        standby.limitDisks(bootstrapLength + 14L * SiteScenario.SEGMENT_LENGTH);
        assertTrue(SimulatedSites.reseed(standby));
        scenario.assertSwitchesOver(primary);
    }
}
