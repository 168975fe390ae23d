package io.epona.broker.simulation;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.replica.SimulatedCluster;
import io.epona.broker.settings.SiteSettings;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.journal.SimulatedCrash;
import io.epona.protocol.Durability;
import io.epona.testing.driver.BrokerSetup;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.driver.RestartKind;
import io.epona.testing.production.Login;
import io.epona.tools.backup.BackupReader;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.agrona.concurrent.EpochClock;

/**
 * The real core on the real journal, on one thread. Sockets, event loop, journal writer, segment pipeline and
 * replication take turns in an order that a seed decides, and the process can be ended between any two turns or disk
 * operations.
 */
final class SimulatedNode {
    /** On a full second, and shortly before a full minute. */
    private static final long START_MS = 1_800_000_050_000L;

    /** The wall clock advances with each restart, so that message numbers are not reused. */
    private static final long RESTART_MS = 5;

    /** Longer than any wait that the broker imposes on a client. */
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(60);

    private static final int MAX_BUSY_TURNS = 200_000;
    /** An idle broker may write this multiple of its log size, plus a fixed allowance. */
    private static final int IDLE_WRITE_FACTOR = 4;

    private static final long IDLE_WRITE_LENGTH = 40 * 1024 * 1024;
    private static final int UNARMED = -1;

    private final SimulatedSettings settings;
    private final boolean hasPasswordLogins;

    private final List<SimulatedPeer> sockets = new ArrayList<>();
    private final Queue<Runnable> toClients = new ArrayDeque<>();

    private final Map<Long, String> deliveredIds = new HashMap<>();
    private Random random;

    /** Null without a second site. */
    private SimulatedSites sites;

    /** The site that has the clients, with its loop, journal and core. */
    private SimulatedSite site;

    private SimulatedLoop loop;
    private Journal journal;
    private BrokerCore core;
    private long nowMs = START_MS;

    private long mostBufferedBytes;
    private int socketCount;

    private boolean areCommitsHeld;
    private boolean isPipelineHeld;
    private long longestWriteNs;
    private boolean isDiskFull;
    private int eventsUntilCrash = UNARMED;

    SimulatedNode(BrokerSetup setup, Function<EpochClock, SimulatedSettings> choice) {
        random = new Random(setup.seed());
        settings = choice.apply(this::nowMs);
        hasPasswordLogins = setup.has(ModelTestFeature.USERS);
        select(new SimulatedSite(settings, this::nowMs, setup.has(ModelTestFeature.REPLICATION), setup.seed()));
        site.start();
        attach();
    }

    /** Ends a client's call, because the site has stopped its core or crashed by itself. */
    static final class SiteLostException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Adds a second site, which is down. The broker learns of it at its next restart. */
    SimulatedSites addSite(SiteSettings siteSettings) {
        sites = new SimulatedSites(site, siteSettings, random.nextLong());
        return sites;
    }

    private void select(SimulatedSite next) {
        site = next;
        loop = next.loop;
        next.onDiskOperation(this::onDiskOperation);
    }

    private void attach() {
        if (sites != null) {
            sites.awaitServing(site);
        }
        sockets.clear();
        toClients.clear();
        core = site.core();
        journal = site.journal();
    }

    /** Drops all sockets, and opens further ones at a site, once that serves. */
    void moveTo(SimulatedSite next) {
        site.onDiskOperation(() -> {});
        select(next);
        nowMs += RESTART_MS;
        attach();
    }

    /** Stops the process and starts a new one; in a cluster, usually on the other node. */
    void restart(RestartKind how) {
        eventsUntilCrash = UNARMED;
        site.stop(how, random, !isDiskFull);
        startAgain();
    }

    /** Discards the broker and its disks, and starts one from a backup; a cluster starts anew. */
    void restore(BackupReader backup) throws IOException, JournalOpenException {
        site.restore(backup);
        startAgain();
    }

    private void startAgain() {
        nowMs += RESTART_MS;
        site.start();
        attach();
    }

    /** A number belongs to one message, whatever restarts and clock steps lie between its deliveries. */
    void checkNumber(long number, String id) {
        String former = deliveredIds.putIfAbsent(number, id);
        if (former != null && !former.equals(id)) {
            throw new AssertionError("message number is reused: number=" + number + " ids=" + former + "," + id);
        }
    }

    /** Picks a kind of crash that the durability level is guaranteed to survive. */
    RestartKind anyCrash() {
        boolean isSynced = settings.core().durability() == Durability.FSYNC || cluster() != null;
        return isSynced && random.nextInt(4) > 0 ? RestartKind.POWER_LOSS : RestartKind.KILL;
    }

    /**
     * Syncs data that the broker writes without an fsync, such as delivery counts, because the model does not allow
     * losing it.
     */
    void sync() {
        site.store().sync();
    }

    /** Crashes the process after this many turns and disk operations; never, if negative. */
    void crashAfter(int events) {
        eventsUntilCrash = events;
    }

    boolean isArmed() {
        return eventsUntilCrash >= 0;
    }

    private void onEvent() {
        if (eventsUntilCrash >= 0 && eventsUntilCrash-- == 0) {
            throw new SimulatedCrash();
        }
    }

    private void onDiskOperation() {
        loop.pass(settings.diskLatencyNs());
        onEvent();
    }

    /**
     * Opens a socket. A certificate logs its client in without a frame, so a seed takes the same turns with and without
     * logins.
     *
     * @param client receives the broker's frames, in global order across all clients
     */
    SimulatedPeer connect(SimulatedPeer.FrameSink client, boolean isGateway, Login login) {
        List<String> certificateNames = hasPasswordLogins ? List.of() : List.of(login.user());
        SimulatedPeer socket =
                new SimulatedPeer(loop, toClients::add, client, ++socketCount % 3 != 0, isGateway, certificateNames);
        socket.bind(core.accept(socket));
        sockets.removeIf(SimulatedPeer::isClosed);
        sockets.add(socket);
        return socket;
    }

    /** Runs until a condition holds. */
    void await(BooleanSupplier condition, String what) {
        if (!runUntil(condition, loop.nowNs() + DEADLINE_NS)) {
            throw new AssertionError("broker does not answer: " + what);
        }
    }

    /** Runs until idle and until this much loop time has passed. */
    void idle(long ms) {
        long limit = journal.appendPosition() + IDLE_WRITE_FACTOR * journal.logLength() + IDLE_WRITE_LENGTH;
        BooleanSupplier isSpinning = () -> journal.appendPosition() > limit;
        if (runUntil(isSpinning, loop.nowNs())
                || runUntil(isSpinning, loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(ms))) {
            throw new AssertionError("broker writes without end: logLength=" + journal.logLength());
        }
    }

    private boolean runUntil(BooleanSupplier condition, long endNs) {
        int busyTurns = 0;
        while (!condition.getAsBoolean()) {
            long durablePosition = journal.durablePosition();
            if (turn()) {
                mostBufferedBytes = Math.max(mostBufferedBytes, journal.appendPosition() - durablePosition);
                onEvent();
                if (++busyTurns > MAX_BUSY_TURNS) {
                    throw new AssertionError("broker never rests: logLength=" + journal.logLength());
                }
            } else if (loop.nowNs() >= endNs) {
                return false;
            } else {
                loop.skipTo(sites == null ? endNs : Math.min(endNs, loop.nowNs() + SimulatedSites.IDLE_NS));
            }
        }
        return true;
    }

    /** Runs one of the components that have work; returns whether there was one. */
    private boolean turn() {
        if (random.nextInt(settings.pipelineOneIn()) == 0 && !isPipelineHeld) {
            site.runPipeline();
        }
        int actors = sites == null ? 5 : 6;
        int first = random.nextInt(actors);
        for (int i = 0; i < actors; i++) {
            if (site.core() != core) {
                throw new SiteLostException();
            }
            boolean hasWorked = switch ((first + i) % actors) {
                case 0 -> carryFrames();
                case 1 -> runLoop();
                case 2 -> runWriter();
                case 3 -> cluster() != null && !areCommitsHeld && cluster().commitNext();
                case 4 -> deliverFrames();
                default -> sites.turn(site);
            };
            if (hasWorked) {
                return true;
            }
        }
        return false;
    }

    private boolean carryFrames() {
        int left = 1 << random.nextInt(8);
        boolean isAny = false;
        for (int i = 0; i < sockets.size() && !core.isSaturated(); i++) {
            while (left > 0 && sockets.get(i).carry()) {
                left--;
                isAny = true;
            }
        }
        return isAny;
    }

    /** Keeps the journal's pipeline from taking turns, and so from removing or creating segments. */
    void setPipelineHeld(boolean isHeld) {
        isPipelineHeld = isHeld;
    }

    /** Lets the journal's writer take a turn; returns whether it had work. */
    boolean runWriter() {
        long startNs = loop.nowNs();
        boolean hasWorked = site.runWriter();
        longestWriteNs = Math.max(longestWriteNs, loop.nowNs() - startNs);
        return hasWorked;
    }

    /** The duration of the writer's longest turn since the last call. */
    long takeLongestWriteMs() {
        long longestMs = TimeUnit.NANOSECONDS.toMillis(longestWriteNs);
        longestWriteNs = 0;
        return longestMs;
    }

    /** Lets the event loop take a turn; returns whether it had work. */
    boolean runLoop() {
        return site.runLoop();
    }

    private boolean deliverFrames() {
        boolean isAny = !toClients.isEmpty();
        for (int left = 1 << random.nextInt(10); left > 0 && !toClients.isEmpty(); left--) {
            toClients.remove().run();
        }
        return isAny;
    }

    /** Drains the pipeline, which otherwise runs at random. */
    void drainPipeline() {
        while (site.runPipeline()) {
            site.runWriter();
        }
        loop.requestCycle();
    }

    boolean isPipelineSlow() {
        return settings.pipelineOneIn() == SimulatedSettings.SLOW_PIPELINE_ONE_IN;
    }

    /** Gives each disk a size, so that clients can fill it. */
    void limitDisks(long length) {
        site.limitDisks(length);
        drainPipeline();
    }

    boolean setDiskFull(boolean isFull) {
        drainPipeline();
        isDiskFull = isFull;
        site.store().setFull(isFull);
        drainPipeline();
        return journal.isFull();
    }

    SimulatedSite site() {
        return site;
    }

    /** Null for a single broker. */
    SimulatedCluster cluster() {
        return site.cluster();
    }

    /** Keeps a cluster's proposals uncommitted, as a slow quorum does. */
    void holdCommits(boolean isToHold) {
        areCommitsHeld = isToHold;
    }

    int replicatedBatchCount() {
        return cluster().batchCount();
    }

    void reseed(long seed) {
        random = new Random(seed);
    }

    Random random() {
        return random;
    }

    SimulatedLoop loop() {
        return loop;
    }

    long nowMs() {
        return nowMs;
    }

    /** The time of the event loop, which {@link #setClock} does not change. */
    long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(loop.nowNs());
    }

    void setClock(long newNowMs) {
        nowMs = newNowMs;
    }

    BrokerCore core() {
        return core;
    }

    /** The most that the journal has held in memory because it was not durable. */
    long mostBufferedBytes() {
        return mostBufferedBytes;
    }

    Journal journal() {
        return journal;
    }

    boolean isDiskFull() {
        return isDiskFull;
    }

    boolean hasPasswordLogins() {
        return hasPasswordLogins;
    }
}
