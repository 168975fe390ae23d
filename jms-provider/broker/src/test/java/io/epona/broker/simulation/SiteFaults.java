package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.site.LinkFailure;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.journal.SimulatedStore;
import io.epona.testing.driver.RestartKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Injects overlapping faults and operator commands between any two turns of two sites, and checks their roles there.
 */
final class SiteFaults {
    /** Many polls, since some are lost. */
    private static final long MEETING_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int FAULT_ONE_IN = 400;
    private static final int REPAIR_ONE_IN = 150;

    private final SimulatedSites sites;
    private final SiteLedger ledger;
    private final Random random;
    private final Set<String> coverage;
    private final List<Consumer<SimulatedSite>> faults = new ArrayList<>();
    private final Map<SimulatedSite, SitePhase> phases = new HashMap<>();
    private final Map<SimulatedSite, Runnable> rollbacks = new HashMap<>();
    private boolean isActive;
    private boolean isForced;
    private boolean isEmptied;
    private boolean isRolledBack;
    private long apartNs;

    SiteFaults(SiteScenario scenario, Random random, Set<String> coverage) {
        sites = scenario.sites;
        ledger = scenario.ledger;
        this.random = random;
        this.coverage = coverage;
        sites.beforeEachTurn(this::beforeTurn);
        for (SimulatedSite site : sites.all()) {
            site.expectStartFailure(message -> isRolledBack && message.startsWith("the standby has records"));
        }
    }

    /** Starts a round with a random choice of faults. The sites must have converged. */
    void begin() {
        isActive = true;
        isForced = false;
        isEmptied = false;
        isRolledBack = false;
        faults.clear();
        faults.addAll(List.of(this::stop, this::crashSoon, this::cut, this::stall, this::switchOver, this::switchOver));
        if (random.nextBoolean()) {
            faults.addAll(List.of(this::partition, this::promote, this::promote, this::promote, this::reseed));
        }
        if (random.nextBoolean()) {
            faults.addAll(List.of(this::shutDown, this::refuse, this::changeUsers, this::scrub));
        }
        if (random.nextInt(3) == 0) {
            faults.addAll(List.of(this::empty, this::rollBack, this::rollBack));
        }
        sites.all().forEach(this::growOrCopy);
        sites.setFaultPercent(random.nextInt(3) * 3);
    }

    /**
     * Repairs everything, and returns the primary once its standby follows. The operator acts only where the faults
     * call for it.
     */
    SimulatedSite converge() {
        isActive = false;
        sites.setFaultPercent(0);
        sites.setPartitioned(false);
        for (SimulatedSite site : sites.all()) {
            site.crashAfter(0);
            sites.linkFrom(site).stall(0);
            site.setUsersHash(0);
            sites.await(() -> site.status().phase() != SitePhase.DRAINING, "the end of a shutdown");
            start(site);
        }
        sites.idle(500);
        long promotionNs = sites.nowNs() + TimeUnit.SECONDS.toNanos(20);
        sites.await(
                () -> {
                    sites.all().forEach(this::reseed);
                    // A primary that is behind its standby stays down until that is promoted.
                    sites.all().stream()
                            .filter(site -> sites.partnerOf(site).isServing())
                            .forEach(SiteFaults::start);
                    // Promoting a site that was just fenced would fence the other, and so on for ever.
                    boolean hasPrimary = sites.all().stream().anyMatch(SimulatedSite::isServing);
                    if ((isEmptied || isRolledBack) && sites.nowNs() > promotionNs && !hasPrimary) {
                        promote(anySite());
                    }
                    return sites.all().stream().anyMatch(sites::isFollowed);
                },
                "convergence");
        return sites.first.isServing() ? sites.first : sites.second;
    }

    /**
     * Whether this round may have lost confirmed work, or have two primaries. A site cannot know that its disk is an
     * older copy.
     */
    boolean mayHaveDiverged() {
        return isForced || isRolledBack;
    }

    SimulatedSite anySite() {
        return random.nextBoolean() ? sites.first : sites.second;
    }

    private void beforeTurn() {
        checkPrimaries();
        boolean isPhaseNew = false;
        for (SimulatedSite site : sites.all()) {
            SitePhase phase = site.status().phase();
            if (phases.put(site, phase) != phase) {
                isPhaseNew = true;
                checkShippedMark(site);
            }
            assertTrue(
                    isEmptied || mayHaveDiverged() || !SimulatedSites.needsBootstrap(site),
                    () -> "site needs a new seed" + sites);
            assertNotEquals(SiteProblem.Kind.DAMAGED_JOURNAL, site.problem());
            // This phase lasts one turn of the site, which the other faults rarely hit.
            if (isActive && phase == SitePhase.STOPPING && random.nextInt(8) == 0) {
                stop(site);
            } else if (isActive
                    && (phase == SitePhase.DRAINING || phase == SitePhase.DEMOTED)
                    && random.nextInt(32) == 0) {
                stop(site);
            }
        }
        // The steps of a switchover take only a few turns.
        if (isActive && random.nextInt(isPhaseNew ? 3 : FAULT_ONE_IN) == 0) {
            faults.get(random.nextInt(faults.size())).accept(anySite());
        }
        if (isActive && random.nextInt(REPAIR_ONE_IN) == 0) {
            start(anySite());
            if (random.nextInt(4) == 0) {
                sites.linkFrom(anySite()).cut(false, false);
            }
        }
    }

    /** The loss report would otherwise reject the right mark. */
    private void checkShippedMark(SimulatedSite site) {
        SiteStatus standby = sites.partnerOf(site).status();
        if (mayHaveDiverged() || isEmptied || !site.isServing() || standby.role() != SiteRole.STANDBY) {
            return;
        }
        long limit = site.lastDurableMark().map(SiteMark::maxStandbySequence).orElse(Long.MAX_VALUE);
        assertTrue(standby.mark().sequence() <= limit, () -> "standby has a mark that was not shipped" + sites);
    }

    private void checkPrimaries() {
        boolean isSplit = sites.first.isServing() && sites.second.isServing();
        if (isSplit) {
            coverage.add("two primaries");
            assertTrue(mayHaveDiverged(), () -> "both sites serve" + sites);
        }
        if (!isSplit
                || !sites.linkFrom(sites.first).isOpen()
                        && !sites.linkFrom(sites.second).isOpen()) {
            apartNs = sites.nowNs();
        }
        assertTrue(sites.nowNs() - apartNs < MEETING_NS, () -> "both sites serve after they have met" + sites);
    }

    private static void start(SimulatedSite site) {
        if (!site.isUp()) {
            site.start();
        }
    }

    private void stop(SimulatedSite site) {
        coverage.add("stop when " + site.status().phase());
        site.stop(List.of(RestartKind.GRACEFUL, RestartKind.KILL, RestartKind.POWER_LOSS)
                .get(random.nextInt(3)));
    }

    private void crashSoon(SimulatedSite site) {
        site.crashAfter(1 + random.nextInt(1 << random.nextInt(6)));
    }

    private void cut(SimulatedSite site) {
        sites.linkFrom(site).cut(random.nextBoolean(), true);
    }

    private void shutDown(SimulatedSite site) {
        (site.isServing() ? site : sites.partnerOf(site)).shutDown();
    }

    private void refuse(SimulatedSite site) {
        sites.linkFrom(site).refuse(anyResponse());
        sites.linkFrom(anySite()).refuse(anyResponse());
    }

    LinkFailure.Kind anyResponse() {
        return random.nextBoolean() ? LinkFailure.Kind.REJECTION : LinkFailure.Kind.NO_STATUS;
    }

    private void changeUsers(SimulatedSite site) {
        site.setUsersHash(random.nextInt(2));
    }

    /** A slow pass is overtaken by the drops of segments. */
    private void scrub(SimulatedSite site) {
        site.call(agent -> {
            agent.scrub().setRate(1L << random.nextInt(10, 20));
            if (random.nextBoolean()) {
                agent.scrub().request();
            }
        });
    }

    private void partition(SimulatedSite site) {
        sites.linkFrom(sites.partnerOf(site)).cut(true, true);
        cut(site);
    }

    private void stall(SimulatedSite site) {
        sites.linkFrom(site).stall(random.nextInt(1 << random.nextInt(8, 15)));
    }

    private void switchOver(SimulatedSite site) {
        (site.isServing() ? site : sites.partnerOf(site)).command(SiteAgent::switchOver);
    }

    private void promote(SimulatedSite site) {
        SiteRole role = site.status().role();
        if (site.command(SiteAgent::promote).isEmpty()) {
            isForced = true;
            coverage.add("promotion of " + role);
        }
    }

    private void reseed(SimulatedSite site) {
        if (SimulatedSites.needsBootstrap(site) && sites.partnerOf(site).isServing()) {
            coverage.add("reseed when " + site.problem());
            SimulatedSites.reseed(site);
        }
    }

    private static boolean hasData(SimulatedSite site) {
        SiteStatus status = site.status();
        return status.state().deploymentId() != 0 && !status.phase().isFinal();
    }

    private void empty(SimulatedSite site) {
        if (hasData(sites.partnerOf(site))) {
            isEmptied = true;
            site.empty();
        }
    }

    private void growOrCopy(SimulatedSite site) {
        if (site.cluster() != null || !hasData(site)) {
            return;
        }
        if (random.nextInt(5) == 0) {
            site.growIntoCluster();
        } else if (!rollbacks.containsKey(site) || random.nextBoolean()) {
            SimulatedStore copy = site.copyDisk();
            Set<SiteLedger.Contents> contents = ledger.at(site);
            rollbacks.put(site, () -> {
                site.replaceDisk(copy);
                site.setStartsAsStandby(false);
                ledger.set(site, contents);
            });
        }
    }

    private void rollBack(SimulatedSite site) {
        if (rollbacks.containsKey(site)) {
            isRolledBack = true;
            rollbacks.get(site).run();
        }
    }
}
