package io.epona.system.simulation.site;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.site.SiteRole;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.SimulatedSite;
import io.epona.system.simulation.world.SimulatedSitePair;
import io.epona.system.simulation.world.VirtualScheduler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Starts the standbys of a trial, disturbs their links and switches over, and checks that replication recovers by
 * itself.
 */
public final class SiteOperator {
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(3);
    private static final long STEP_NS = VirtualScheduler.ms(200);
    private static final int MAX_ACTIONS = 12;
    private static final int MAX_FAULT_MS = 15_000;
    private static final Set<SiteProblem.Kind> BUGS = EnumSet.of(
            SiteProblem.Kind.OTHER_DEPLOYMENT,
            SiteProblem.Kind.SAME_SITE,
            SiteProblem.Kind.FENCED,
            SiteProblem.Kind.OLDER_VERSION,
            SiteProblem.Kind.DIVERGED,
            SiteProblem.Kind.UNREADABLE_LOG,
            SiteProblem.Kind.INTERVAL_TOO_LONG);

    private final VirtualScheduler scheduler;
    private final Random random;
    private final BiConsumer<String, String> events;
    private final Consumer<SimulatedBroker> beforeCoreStops;
    private final boolean mayBeCutOff;
    private final List<SimulatedSitePair> pairs = new ArrayList<>();
    private int remainingCount;

    /** The index of the site to which the shards switch next. */
    private int shardTarget = 1;

    private int shardSwitchoverCount;
    private boolean areShardsSwitching;

    /**
     * @param events takes the kind of each event, and its details
     * @param mayBeCutOff whether a disk may fill up, so that the primary gives up its standby
     */
    public SiteOperator(
            VirtualScheduler scheduler,
            BiConsumer<String, String> events,
            Consumer<SimulatedBroker> beforeCoreStops,
            boolean mayBeCutOff) {
        this.scheduler = scheduler;
        this.random = scheduler.random();
        this.events = events;
        this.beforeCoreStops = beforeCoreStops;
        this.mayBeCutOff = mayBeCutOff;
    }

    /** Gives the next shard a standby. Neither broker has started. */
    public void add(SimulatedBroker primary, SimulatedBroker standby) {
        SimulatedSitePair pair =
                new SimulatedSitePair(scheduler, primary, standby, VirtualScheduler.ms(random.nextBoolean() ? 1 : 25));
        pairs.add(pair);
        pair.sites().forEach(site -> site.onPhase(phase -> onPhase(pair, site, phase)));
    }

    public List<SimulatedSitePair> pairs() {
        return pairs;
    }

    private void onPhase(SimulatedSitePair pair, SimulatedSite site, SitePhase phase) {
        SiteStatus status = site.status();
        String details =
                "shard=" + pairs.indexOf(pair) + " site=" + pair.sites().indexOf(site) + " role=" + status.role()
                        + " epoch=" + status.state().epoch().number();
        events.accept("site " + phase, details);
        if (phase == SitePhase.WAITING) {
            // The standby may start much later, so that it is bootstrapped under load.
            site.command(SiteAgent::promote, reason -> events.accept("first start not forced", reason));
        } else if (phase == SitePhase.STOPPING) {
            beforeCoreStops.accept(site.broker());
        } else if (phase == SitePhase.SERVING && status.state().epoch().forced().timeMs() == 0) {
            assertFalse(pair.partnerOf(site).broker().isServing(), "two primaries: " + details);
        } else if (phase == SitePhase.DEMOTED && remainingCount > 0) {
            events.accept(site == pair.sites().getFirst() ? "switchover under load" : "switchback under load", "");
        } else if (phase == SitePhase.RESTART && status.role() == SiteRole.PRIMARY) {
            events.accept("switchover cancelled", "");
        }
    }

    /** Starts the bootstraps. */
    public void startStandbys() {
        pairs.forEach(pair -> pair.sites().get(1).broker().start());
    }

    /** Starts a series of switchovers and link faults. */
    public void startFaults() {
        if (!pairs.isEmpty()) {
            remainingCount = MAX_ACTIONS;
            actSoon();
        }
    }

    private void actSoon() {
        scheduler.after(random.nextLong(VirtualScheduler.ms(random.nextInt(4) == 0 ? 8_000 : 1_000)), () -> {
            if (remainingCount > 0) {
                remainingCount--;
                act(pairs.get(random.nextInt(pairs.size())));
                actSoon();
            }
        });
    }

    private void act(SimulatedSitePair pair) {
        pairs.forEach(this::attend);
        if (random.nextInt(4) > 0) {
            pairs.forEach(this::beginSwitchover);
        }
        long durationNs = random.nextLong(VirtualScheduler.ms(random.nextBoolean() ? MAX_FAULT_MS : 500));
        int kind = random.nextInt(6);
        if (kind == 0) {
            events.accept("sites partitioned", "");
            scheduler.after(random.nextLong(STEP_NS), () -> pair.partition(durationNs));
        } else if (kind == 1) {
            events.accept("site link disturbed", "");
            pair.disturb(durationNs);
        }
    }

    private static boolean isShard(SimulatedSitePair pair) {
        return pair.sites().stream().anyMatch(site -> site.status().shard().exists());
    }

    private static boolean isDrained(SimulatedSitePair pair) {
        return pair.sites().stream().map(SimulatedSite::status).anyMatch(ShardedSites::isDrained);
    }

    /** Under faults, every other command dies. */
    private void beginShardSwitchover() {
        List<SimulatedSitePair> shards =
                pairs.stream().filter(pair -> isShard(pair) && !isDrained(pair)).toList();
        if (areShardsSwitching || shards.isEmpty()) {
            return;
        }
        areShardsSwitching = true;
        int diesAfter = remainingCount > 0 ? random.nextInt(6 * shards.size()) : ShardCommands.NEVER;
        Coroutine.start(new SimulatedProcess(scheduler), "switchover", () -> {
            try {
                new ShardCommands(scheduler, shards, shardTarget, diesAfter)
                        .switchover()
                        .run();
                shardTarget = 1 - shardTarget;
                shardSwitchoverCount++;
            } catch (IOException | RequestRejectedException e) {
                events.accept("switchover of shards failed", e.getMessage());
            }
            areShardsSwitching = false;
        });
    }

    private void beginSwitchover(SimulatedSitePair pair) {
        if (isShard(pair)) {
            beginShardSwitchover();
            return;
        }
        pair.primary()
                .ifPresent(site ->
                        site.command(SiteAgent::switchOver, reason -> events.accept("switchover rejected", reason)));
    }

    /** Reacts to the alarms. */
    private void attend(SimulatedSitePair pair) {
        for (SimulatedSite site : pair.sites()) {
            SiteStatus status = site.status();
            SiteProblem.Kind kind = status.problem().kind();
            assertFalse(BUGS.contains(kind) || kind == SiteProblem.Kind.CUT_OFF && !mayBeCutOff, status.toString());
            if (kind == SiteProblem.Kind.CUT_OFF
                    && status.phase() == SitePhase.PASSIVE
                    && pair.primary().isPresent()) {
                events.accept("standby cut off", status.problem().message());
                site.reseed(reason -> events.accept("reseed rejected", reason));
            }
        }
    }

    /** Ends the faults, and runs until each shard has a primary. */
    public void stopFaults() {
        if (!pairs.isEmpty()) {
            remainingCount = 0;
            scheduler.run(VirtualScheduler.ms(MAX_FAULT_MS));
            await("command does not end", _ -> !areShardsSwitching);
            awaitPrimaries();
        }
    }

    public void awaitPrimaries() {
        await("no site serves", pair -> pair.primary().isPresent());
    }

    public void awaitReplication() {
        await("standby does not follow", pair -> isDrained(pair) || pair.isReplicating());
    }

    /** Runs until all shards have changed sites. */
    public void switchOver() {
        await("standby does not follow", pair -> isShard(pair) || pair.isReplicating());
        List<SimulatedBroker> former = primaries();
        int formerCount = shardSwitchoverCount;
        await("switchover does not succeed", pair -> {
            if (isDrained(pair)) {
                return true;
            }
            boolean isDone = isShard(pair)
                    ? shardSwitchoverCount > formerCount
                    : pair.primary()
                            .filter(site -> !former.contains(site.broker()))
                            .isPresent();
            if (!isDone) {
                beginSwitchover(pair);
            }
            return isDone;
        });
    }

    /** Runs until these sites serve. They reject the command for as long as they may have a primary. */
    public void promote(List<SimulatedSite> standbys) {
        await("promotion does not succeed", pair -> {
            SimulatedSite site = standbys.get(pairs.indexOf(pair));
            if (!site.broker().isServing()) {
                site.command(SiteAgent::promote, reason -> events.accept("promotion rejected", reason));
            }
            return site.broker().isServing();
        });
    }

    /** The site of each shard that does not serve. */
    public List<SimulatedSite> standbys() {
        return pairs.stream()
                .map(pair -> pair.partnerOf(pair.primary().orElseThrow()))
                .toList();
    }

    /** The serving broker of each shard. */
    public List<SimulatedBroker> primaries() {
        return pairs.stream().map(pair -> pair.primary().orElseThrow().broker()).toList();
    }

    private void await(String problem, Predicate<SimulatedSitePair> condition) {
        long startNs = scheduler.nowNs();
        while (!pairs.stream().filter(condition.negate()).toList().isEmpty()) {
            pairs.forEach(this::attend);
            assertTrue(
                    scheduler.nowNs() - startNs < TIMEOUT_NS,
                    () -> problem + ": "
                            + pairs.stream()
                                    .flatMap(pair -> pair.sites().stream())
                                    .map(SimulatedSite::status)
                                    .toList());
            scheduler.run(STEP_NS);
        }
    }
}
