package io.epona.broker.simulation;

import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.model.ModelViolation;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * The second site of a trial of the model-based test, and its operator. To the model, a switchover is just a restart.
 */
final class ModelStandby {
    /** The sites' segments end at different records, and a drop follows at an indexed mark. */
    private static final int EXTRA_SEGMENTS = 2;

    private final SimulatedNode broker;
    private final SimulatedSites sites;
    private final Set<Event> coverage;
    private final boolean mayBeCluster;
    private final int startOneIn;

    /** Whether the standby has a complete bootstrap, which must last. */
    private boolean isBootstrapped;

    /** The coverage that the trials must reach together. */
    enum Event {
        BOOTSTRAP_OF_COMPACTED_LOG,
        SWITCHOVER,
        PROMOTION,
        CLUSTER_TAKES_OVER,
        CLUSTER_HANDS_OVER,
        RESEED,
        STANDBY_DROPS_SEGMENTS
    }

    ModelStandby(SimulatedNode broker, BrokerSetup setup, Set<Event> coverage) {
        this.broker = broker;
        this.coverage = coverage;
        SplittableRandom random = new SplittableRandom(setup.seed() * 31);
        sites = broker.addSite(SiteSettings.DEFAULT);
        sites.setFaultPercent(random.nextBoolean() ? 0 : 4);
        mayBeCluster = random.nextInt(3) == 0 && !setup.has(ModelTestFeature.MAXIMUM_BODIES);
        startOneIn = random.nextBoolean() ? 3 : 60;
        if (random.nextInt(4) > 0 || !setup.has(ModelTestFeature.RESTARTS)) {
            // The other trials add the site settings to a journal that has been in use.
            broker.restart(RestartKind.GRACEFUL);
        }
    }

    private SimulatedSite standby() {
        return sites.partnerOf(broker.site());
    }

    void beforeOperation() {
        Random random = broker.random();
        SimulatedSite standby = standby();
        reseedIfNeeded();
        if (!standby.isUp()) {
            if (random.nextInt(startOneIn) == 0) {
                standby.crashAfter(random.nextInt(4) == 0 ? random.nextInt(12) : 0);
                standby.start();
            }
        } else if (mayBeCluster && standby.cluster() == null && standby.status().role() == SiteRole.STANDBY) {
            standby.growIntoCluster();
        } else if (random.nextInt(25) == 0) {
            standby.crashAfter(1 + random.nextInt(1 << random.nextInt(7)));
        } else if (random.nextInt(100) == 0) {
            standby.stop(RestartKind.values()[random.nextInt(3)]);
        }
    }

    /** After a restore or with a full disk, the primary may lack the standby's mark. */
    void allowReseed() {
        isBootstrapped = false;
    }

    private void reseedIfNeeded() {
        SiteStatus status = standby().status();
        if (SimulatedSites.needsBootstrap(standby())) {
            ModelViolation.unless(!isBootstrapped, "standby needs a new seed", sites::toString);
            note(Event.RESEED, SimulatedSites.reseed(standby()));
        } else if (status.role() == SiteRole.SEEDING) {
            ModelViolation.unless(!isBootstrapped, "standby is seeded again", sites::toString);
            note(Event.BOOTSTRAP_OF_COMPACTED_LOG, broker.journal().oldestPosition() > 0);
        } else if (!broker.isDiskFull() && sites.isFollowed(broker.site())) {
            isBootstrapped = true;
        }
    }

    private void note(Event event, boolean hasHappened) {
        if (hasHappened) {
            coverage.add(event);
        }
    }

    private void awaitFollowing() {
        standby().crashAfter(0);
        if (!standby().isUp()) {
            standby().start();
        }
        sites.await(
                () -> {
                    reseedIfNeeded();
                    return sites.isFollowed(broker.site());
                },
                "a standby that follows");
    }

    /** Moves the broker to the other site in place of a restart, or returns false. */
    boolean trySwitchover() {
        return tryTakeover(Event.SWITCHOVER, () -> {
            sites.await(() -> broker.site().command(SiteAgent::switchOver).isEmpty(), "the start of a switchover");
            isBootstrapped = true;
        });
    }

    /** Likewise, by force. The former primary returns later, and is fenced. */
    boolean tryPromotion(RestartKind how) {
        return tryTakeover(Event.PROMOTION, () -> {
            sites.catchUp(broker.site());
            broker.site().stop(how);
            sites.await(() -> standby().command(SiteAgent::promote).isEmpty(), "a promotion");
            allowReseed();
        });
    }

    private boolean tryTakeover(Event kind, Runnable commands) {
        if (broker.isDiskFull() || !broker.site().hasAgent() || broker.random().nextBoolean()) {
            return false;
        }
        if (!isBootstrapped || !standby().isUp()) {
            awaitFollowing();
        }
        standby().crashAfter(0);
        commands.run();
        coverage.add(kind);
        note(Event.CLUSTER_TAKES_OVER, standby().cluster() != null);
        note(Event.CLUSTER_HANDS_OVER, broker.cluster() != null);
        broker.moveTo(standby());
        return true;
    }

    /** The primary keeps its log for a standby that is down. */
    void catchUp() {
        if (broker.site().hasAgent()) {
            awaitFollowing();
            sites.catchUp(broker.site());
        }
    }

    /** @param bound of the primary's log */
    void checkLogLength(long bound) {
        if (broker.site().hasAgent()) {
            catchUp();
            Journal journal = standby().journal();
            note(Event.STANDBY_DROPS_SEGMENTS, journal.oldestPosition() > 0);
            ModelViolation.unless(
                    journal.logLength()
                            <= bound + longestInterval(journal) + (long) EXTRA_SEGMENTS * journal.segmentLength(),
                    "standby's log does not shrink",
                    () -> "logLength=" + journal.logLength() + " primary="
                            + broker.journal().logLength() + sites);
        }
    }

    /** The standby drops only whole intervals between marks, and one duty cycle may write many segments. */
    private static long longestInterval(Journal journal) {
        JournalCursor cursor = journal.cursor(journal.oldestPosition(), journal.appendPosition());
        JournalRecordView record = new JournalRecordView();
        long start = journal.oldestPosition();
        long longest = 0;
        while (cursor.next(record)) {
            if (record.type() == SiteMark.TYPE) {
                longest = Math.max(longest, record.position() - start);
                start = record.position();
            }
        }
        return longest;
    }
}
