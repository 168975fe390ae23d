package io.epona.broker.simulation;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.core.CoreRecovery;
import io.epona.broker.replica.SimulatedCluster;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.site.SiteAgent;
import io.epona.broker.site.SiteConfiguration;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteProblem;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.SimulatedCrash;
import io.epona.journal.SimulatedStore;
import io.epona.protocol.ErrorCode;
import io.epona.testing.driver.RestartKind;
import io.epona.tools.backup.BackupReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.concurrent.EpochClock;

/**
 * The disks and the process of a simulated broker or cluster. With site settings, it does what its agent's phase asks,
 * like a {@code BrokerNode}.
 */
final class SimulatedSite implements DurabilityListener {
    /** So short that backlogs are sorted between the operations of a test. */
    static final long SORT_DELAY_MS = 10;

    final SimulatedLoop loop = new SimulatedLoop();
    private final SimulatedSettings settings;
    private final EpochClock clock;
    private final List<SimulatedStore> nodes = new ArrayList<>();
    private final Random random;

    /** Null for a single broker. */
    private SimulatedCluster cluster;

    /** Null without a second site. */
    private SiteSettings siteSettings;

    private SimulatedStore store;
    private Journal journal;
    private CoreRecovery recovery;
    private SiteAgent agent;
    private BrokerCore core;
    private Runnable onDiskOperation = () -> {};
    private Runnable observer = () -> {};
    private Predicate<String> isExpectedFailure = _ -> false;
    private int effectsVersion = EffectsSchemaVersions.SUPPORTED;
    private SiteConfiguration configuration = SiteConfiguration.UNKNOWN;
    private int operationsUntilCrash;
    private boolean isCrashing;
    private boolean isDurableDue;
    private long recoveryCompactionCount;
    private int recoveryPageCount;

    SimulatedSite(SimulatedSettings settings, EpochClock clock, boolean isCluster, long seed) {
        this.settings = settings;
        this.clock = clock;
        random = new Random(seed);
        cluster = isCluster ? new SimulatedCluster(clock, loop::nowNs) : null;
        nodes.add(newStore());
        nodes.add(newStore());
        store = nodes.getFirst();
    }

    private SimulatedStore newStore() {
        return new SimulatedStore(settings.journal(), loop::nowNs, () -> {
            if (isCrashing || operationsUntilCrash > 0 && --operationsUntilCrash == 0) {
                isCrashing = true;
                throw new SimulatedCrash();
            }
            onDiskOperation.run();
        });
    }

    /** An empty single broker with the same settings, which has not started. */
    SimulatedSite newPartner() {
        return new SimulatedSite(settings, clock, false, random.nextLong());
    }

    /** Takes effect at the next start; null for none. */
    void configure(SiteSettings newSettings) {
        siteSettings = newSettings;
    }

    void setStartsAsStandby(boolean isStandby) {
        configure(new SiteSettings(isStandby, siteSettings.maxLagBytes(), siteSettings.historyMs()));
    }

    /** The highest version that the agent believes this site to support. */
    void setEffectsVersion(int version) {
        effectsVersion = version;
    }

    /** Replaces the users, which takes effect at once. */
    void setUsersHash(int hash) {
        configuration = new SiteConfiguration(Map.of("users", hash), Map.of());
        call(running -> running.setConfiguration(configuration));
    }

    void onDiskOperation(Runnable listener) {
        onDiskOperation = listener;
    }

    /** The observer runs after each step of a process that has an agent, including the step in which it crashes. */
    void observe(Runnable newObserver) {
        observer = newObserver;
    }

    /** A failure to start whose message matches ends only the process, and not the test. */
    void expectStartFailure(Predicate<String> isExpected) {
        isExpectedFailure = isExpected;
    }

    void start() {
        run(() -> {
            recovery = new CoreRecovery(
                    settings.core(),
                    handler -> journal =
                            cluster == null ? store.open(handler, this) : cluster.takeOver(store, handler, this),
                    clock);
            if (siteSettings == null) {
                startCore();
            } else {
                agent = recovery.openSite(
                        siteSettings, () -> effectsVersion, loop::nowNs, () -> random.nextLong(1, Long.MAX_VALUE));
                agent.setConfiguration(configuration);
                agent.attach(loop::schedule);
            }
            return true;
        });
    }

    private void startCore() throws JournalOpenException {
        core = new BrokerCore(recovery, loop);
        recoveryCompactionCount = core.queueMemory().compactor().compactionCount();
        recoveryPageCount =
                core.queueMemory().isPaged() ? core.queueMemory().pager().pageCount() : 0;
        core.setReloader((_, onDone) -> {
            core.changeUsers(settings.core().users());
            onDone.accept(null);
        });
        core.sorter().setDelay(SORT_DELAY_MS);
        core.compactor().setAmpleLengthFactor(settings.compactionFactor());
        core.start();
        loop.requestCycle();
    }

    void stop(RestartKind how) {
        stop(how, random, true);
    }

    /** @param mayFailOver whether the next start of a cluster is usually on its other node */
    void stop(RestartKind how, Random choices, boolean mayFailOver) {
        crashAfter(0);
        if (how == RestartKind.GRACEFUL && isUp()) {
            if (core != null) {
                core.stop(ErrorCode.BROKER_CLOSING, "");
            }
            journal.close();
        } else if (how == RestartKind.POWER_LOSS) {
            store.losePower(choices);
        }
        if (cluster != null) {
            cluster.loseLeader(choices);
            store = !mayFailOver || choices.nextInt(4) == 0 ? store : otherNode();
        }
        exit();
    }

    private SimulatedStore otherNode() {
        return nodes.get(1 - nodes.indexOf(store));
    }

    private void exit() {
        loop.clear();
        isDurableDue = false;
        core = null;
        agent = null;
    }

    /** Ends the process before the disk operation with this number, from 1; never, if it is 0. It then stays down. */
    void crashAfter(int operations) {
        operationsUntilCrash = operations;
        isCrashing = false;
    }

    /** Discards the process and its disks, and restores a backup; a cluster starts anew. */
    void restore(BackupReader backup) throws IOException, JournalOpenException {
        SiteState original = status().state();
        exit();
        backup.restoreTo(store.replaceDisk());
        if (siteSettings != null) {
            leaveDeployment(original);
        }
        if (cluster != null) {
            startHistory();
        }
        isDurableDue = false;
    }

    /** As {@code epona restore} does, and as its operator must. */
    private void leaveDeployment(SiteState original) throws JournalOpenException {
        try (Journal restored = store.open(_ -> {}, this)) {
            SiteStore.override(original.restored(), restored);
        }
        setStartsAsStandby(false);
    }

    private void startHistory() throws JournalOpenException {
        cluster.restartHistory(store, this);
        otherNode().copyDiskOf(store);
    }

    /** Restarts a single broker as a cluster. */
    void growIntoCluster() {
        stop(RestartKind.GRACEFUL);
        cluster = new SimulatedCluster(clock, loop::nowNs);
        cluster.tearBatches(random);
        run(() -> {
            startHistory();
            return true;
        });
        start();
    }

    /** Leaves a stopped single broker with an empty disk, which starts as a standby. */
    void empty() {
        exit();
        cluster = null;
        store.replaceDisk();
        store.setFull(false);
        setStartsAsStandby(true);
    }

    /** A copy of a single broker's disk. */
    SimulatedStore copyDisk() {
        SimulatedStore copy = newStore();
        copy.copyDiskOf(store);
        return copy;
    }

    /** Leaves a stopped single broker with a copy of this disk. */
    void replaceDisk(SimulatedStore copy) {
        exit();
        cluster = null;
        store.copyDiskOf(copy);
    }

    void limitDisks(long length) {
        nodes.forEach(node -> node.setCapacity(length));
    }

    private interface Step {
        boolean run() throws JournalOpenException;
    }

    /** Returns whether the step had work. Handles only the crashes of {@link #crashAfter}. */
    private boolean run(Step step) {
        boolean hasWorked = true;
        try {
            hasWorked = step.run();
        } catch (JournalOpenException e) {
            if (!isExpectedFailure.test(e.getMessage())) {
                throw new AssertionError("broker does not start: " + e, e);
            }
            stop(RestartKind.KILL);
        } catch (SimulatedCrash crash) {
            if (!isCrashing) {
                throw crash;
            }
        }
        if (agent != null && hasWorked) {
            observer.run();
        }
        if (isCrashing) {
            stop(random.nextBoolean() ? RestartKind.KILL : RestartKind.POWER_LOSS);
        }
        return hasWorked;
    }

    /** Calls the agent, if the process has one. */
    void call(Consumer<SiteAgent> call) {
        if (agent != null) {
            run(() -> {
                call.accept(agent);
                if (core != null) {
                    loop.requestCycle();
                }
                return true;
            });
        }
    }

    /** An operator's command. */
    interface Command {
        void on(SiteAgent agent) throws RequestRejectedException;
    }

    /** Returns the reason if the command is rejected. */
    Optional<String> command(Command command) {
        List<String> rejections = new ArrayList<>(agent == null ? List.of("site is down") : List.of());
        call(running -> {
            try {
                command.on(running);
            } catch (RequestRejectedException e) {
                rejections.add(e.getMessage());
            }
        });
        return rejections.stream().findAny();
    }

    /** Runs one of the components that have work; returns whether there was one. */
    boolean turn() {
        int actors = 5;
        int first = random.nextInt(actors);
        for (int i = 0; i < actors && isUp(); i++) {
            boolean hasWorked = switch ((first + i) % actors) {
                case 0 -> followPhase();
                case 1 -> runLoop();
                case 2 -> runWriter();
                case 3 -> cluster != null && cluster.commitNext();
                default -> runPipeline();
            };
            if (hasWorked) {
                return true;
            }
        }
        return false;
    }

    /** Does what the agent's phase asks; returns whether that was anything. */
    boolean followPhase() {
        return agent != null
                && run(() -> {
                    SitePhase phase = agent.phase();
                    if (phase.isFinal()) {
                        reopen(phase);
                    } else if (phase == SitePhase.STOPPING) {
                        stopCore();
                    } else if (agent.isDrained()) {
                        stop(RestartKind.GRACEFUL);
                    } else if (core != null) {
                        return false;
                    } else {
                        return tick(phase);
                    }
                    return true;
                });
    }

    /** Begins a graceful shutdown of a serving site, which stays up while it ships the end of its log. */
    void shutDown() {
        if (isServing()) {
            call(_ -> stopCore());
        }
    }

    private void stopCore() {
        core.stop(ErrorCode.BROKER_CLOSING, "");
        core = null;
        loop.clear();
        agent.attach(loop::schedule);
        agent.onCoreStopped();
    }

    private boolean tick(SitePhase before) throws JournalOpenException {
        long position = journal.appendPosition();
        boolean hasRunTasks = loop.runDueTasks();
        agent.tick();
        if (agent.phase() == SitePhase.SERVING) {
            observer.run();
            startCore();
        }
        return hasRunTasks || agent.phase() != before || journal.appendPosition() != position;
    }

    private void reopen(SitePhase phase) {
        journal.close();
        int armed = operationsUntilCrash;
        stop(RestartKind.KILL);
        crashAfter(armed);
        if (phase != SitePhase.RESTART) {
            empty();
        }
        start();
    }

    boolean runLoop() {
        return core != null && (agent == null ? runCycle() : run(this::runCycle));
    }

    private boolean runCycle() {
        if (isDurableDue) {
            isDurableDue = false;
            core.onDurable();
            loop.requestCycle();
        }
        boolean isCycleDue = loop.runDueTasks();
        if (isCycleDue) {
            core.endCycle();
        }
        return isCycleDue;
    }

    boolean runWriter() {
        return isUp() && run(store::pollWriter);
    }

    boolean runPipeline() {
        return isUp() && run(store::pollPipeline);
    }

    @Override
    public void onDurable(long position) {
        isDurableDue = true;
    }

    @Override
    public void onFailed(Throwable cause) {
        if (isCrashing) {
            // A journal that is closing catches errors, too.
            throw new SimulatedCrash();
        }
        throw new AssertionError("journal has failed: " + cause, cause);
    }

    boolean isUp() {
        return agent != null || core != null;
    }

    boolean hasAgent() {
        return agent != null;
    }

    boolean isServing() {
        return core != null && (agent == null || agent.phase() == SitePhase.SERVING);
    }

    SiteStatus status() {
        return agent == null ? SiteStatus.UNKNOWN : agent.status();
    }

    SiteProblem.Kind problem() {
        return status().problem().kind();
    }

    /** Null unless it runs. */
    BrokerCore core() {
        return core;
    }

    Journal journal() {
        return journal;
    }

    SimulatedStore store() {
        return store;
    }

    /** Null for a single broker. */
    SimulatedCluster cluster() {
        return cluster;
    }

    /** The multiple of its live data that the log may reach. A primary does not know whether its standby has room. */
    int compactionFactor() {
        return hasAgent() ? 2 : settings.compactionFactor();
    }

    /** How many chunks the last recovery has left with a page. */
    int recoveryPageCount() {
        return recoveryPageCount;
    }

    /** How many chunks the last recovery has compacted. */
    long recoveryCompactionCount() {
        return recoveryCompactionCount;
    }

    Optional<SiteMark> lastDurableMark() {
        Journal log = journal();
        JournalRecordView view = new JournalRecordView();
        JournalCursor cursor = log.cursor(log.oldestPosition(), log.durablePosition());
        Optional<SiteMark> last = Optional.empty();
        while (cursor.next(view)) {
            if (view.type() == SiteMark.TYPE) {
                last = Optional.of(SiteMark.decode(view.buffer(), view.offset()));
            }
        }
        return last;
    }
}
