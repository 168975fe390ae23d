package io.epona.system.simulation.world;

import io.epona.broker.core.BrokerCore;
import io.epona.broker.core.CoreRecovery;
import io.epona.broker.core.transport.BrokerTransport;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.replica.SimulatedCluster;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.settings.Budgets;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.users.Users;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SimulatedCrash;
import io.epona.journal.SimulatedReaders;
import io.epona.journal.SimulatedStore;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.SupervisedShard;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * The real transport, core and journal on a simulated loop and disk, as one broker or as the leader of a {@link
 * SimulatedCluster}. The journal's writer, its pipeline and the replication run as events of their own.
 */
public final class SimulatedBroker {
    /** So short that backlogs are sorted while a scenario runs. */
    private static final long SORT_DELAY_MS = 20;

    /**
     * One step of the journal's writer stops all other threads and the network for at most so long. The rest of its
     * disk time delays only its next step, or a burst of large messages would make every heartbeat time out.
     */
    private static final long MAX_WRITER_STEP_NS = VirtualScheduler.ms(50);

    private static final long MAX_PIPELINE_DELAY_NS = VirtualScheduler.ms(20);

    /** A read takes up to this many times as long as a write. */
    private static final int MAX_READ_FACTOR = 8;

    private final VirtualScheduler scheduler;
    private final SimulatedNetwork network;
    /** That of the first node; the second has the next. */
    private final int port;

    private final CoreSettings settings;
    private final JournalConfig config;
    private final long diskLatencyNs;
    private final List<SimulatedStore> nodes = new ArrayList<>();
    /** Null for a single broker. */
    private SimulatedCluster cluster;

    /** Null for none. */
    private SimulatedGateways gateways;

    /** Null without a second site. */
    private SimulatedSite site;

    private BiConsumer<SimulatedProcess, SupervisedShard> onStart = (_, _) -> {};
    private int node;
    private SimulatedProcess process;
    private SimulatedEventLoop loop;
    private BrokerTransport transport;

    /** Null unless the process serves. */
    private BrokerCore core;

    private Journal journal;
    private Users users;
    private boolean isWriterDue;
    private boolean isPipelineDue;
    private long diskStalledUntilNs;
    private long writerDelayNs;
    private long writerStepEndNs = Long.MAX_VALUE;
    private long diskOperationCount;
    private int operationsUntilCrash;
    /** Null unless a crash waits for a disk operation. */
    private Runnable crash;

    private boolean isDiskFull;
    /** 0 until it is set. */
    private long diskSize;

    /** How a broker's process ends. */
    public enum Stop {
        GRACEFUL,
        KILL,
        POWER_LOSS
    }

    /** @param diskLatencyNs of each write or fsync; on a slow disk the event loop leaves them to the writer */
    public SimulatedBroker(
            VirtualScheduler scheduler,
            SimulatedNetwork network,
            int port,
            CoreSettings settings,
            JournalConfig.Builder journalConfig,
            long diskLatencyNs,
            boolean isCluster) {
        this.scheduler = scheduler;
        this.network = network;
        this.port = port;
        this.settings = settings;
        this.users = settings.users();
        this.diskLatencyNs = diskLatencyNs;
        this.config = journalConfig.clock(() -> Instant.ofEpochMilli(nowMs())).build();
        newDisks(isCluster);
    }

    /** Restarts the broker with empty disks of the same size. */
    public void loseData() {
        stop(Stop.GRACEFUL);
        newDisks(cluster != null);
        if (diskSize != 0) {
            setDiskSize(diskSize);
        }
        start();
    }

    /**
     * Copies the disk of a single broker that is an idle shard. The result restores the stopped broker alone from that
     * copy.
     */
    public Runnable backUp() {
        SimulatedStore copy = new SimulatedStore(config, scheduler::readClock, () -> {});
        copy.copyDiskOf(store());
        SupervisedShard shard = core.supervisedShard();
        ShardMembership mark = new ShardMembership();
        mark.setRestoredFrom(nowMs());
        ShardMap map = shard.map();
        return () -> {
            JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC);
            try {
                Journal restored = copy.open(_ -> {}, new DurabilityListener() {
                    @Override
                    public void onDurable(long position) {
                        // The caller polls the writer.
                    }

                    @Override
                    public void onFailed(Throwable cause) {
                        scheduler.fail(cause);
                    }
                });
                effects.open(restored);
                effects.versions().activate(EffectsSchemaVersions.SUPPORTED, effects);
                mark.set(shard.shard(), map, effects);
                restored.flush(DurabilityLevel.FSYNC);
                copy.sync();
            } catch (JournalOpenException e) {
                throw new AssertionError("backup cannot be opened", e);
            }
            store().copyDiskOf(copy);
        };
    }

    /** Makes the stopped broker a single one with an empty disk, which is all that can be seeded. */
    void emptyForBootstrap() {
        newDisks(false);
        node = 0;
        if (diskSize != 0) {
            setDiskSize(diskSize);
        }
    }

    private void newDisks(boolean isCluster) {
        nodes.clear();
        cluster = isCluster ? new SimulatedCluster(this::nowMs, scheduler::readClock) : null;
        for (int i = 0; i < (isCluster ? 2 : 1); i++) {
            nodes.add(new SimulatedStore(config, scheduler::readClock, this::onDiskOperation));
            nodes.get(i).readers().delay(port + i, (int)
                    TimeUnit.NANOSECONDS.toMillis(MAX_READ_FACTOR * diskLatencyNs));
        }
    }

    private long nowMs() {
        return scheduler.nowMs();
    }

    /** Starts and stops these gateways with the broker. Call before the first start. */
    public void host(SimulatedGateways newGateways) {
        gateways = newGateways;
    }

    /** Runs a program in each process of the broker, once that listens. */
    public void onStart(BiConsumer<SimulatedProcess, SupervisedShard> program) {
        onStart = program;
    }

    private SimulatedStore store() {
        return nodes.get(node);
    }

    /** The reads of the disk in use. */
    public SimulatedReaders readers() {
        return store().readers();
    }

    /** See {@link BrokerCore#audit}. */
    public List<String> audit() {
        return core.audit();
    }

    public boolean isRunning() {
        return process != null && process.isAlive();
    }

    /** Whether it runs a core, which a site that is not the primary does not. */
    public boolean isServing() {
        return isRunning() && core != null;
    }

    /** The port of the node that runs now. */
    public int port() {
        return port + node;
    }

    /** Whether a failure now affects no client's work. */
    public boolean isStandby() {
        return site != null && site.isPassive();
    }

    boolean isCluster() {
        return cluster != null;
    }

    /** Lets a site decide when the broker serves. Call before the first start. */
    void join(SimulatedSite newSite) {
        site = newSite;
    }

    /** Recovers from the disk and, unless its site objects, listens; in a cluster, usually on the other node. */
    public void start() {
        startOn(cluster == null || scheduler.random().nextInt(4) == 0 ? node : 1 - node);
    }

    /** Like {@link #start}, for a cluster whose other node is elected. */
    public void startOnOtherNode() {
        startOn(1 - node);
    }

    /** Ends a cluster's leader without closing its sockets. */
    public void vanish() {
        network.kill(process, true);
        cluster.loseLeader(scheduler.random());
    }

    private void startOn(int nextNode) {
        node = nextNode;
        SimulatedProcess started = new SimulatedProcess(scheduler);
        process = started;
        core = null;
        isWriterDue = false;
        isPipelineDue = false;
        loop = new SimulatedEventLoop(started, this::wakeWriter);
        transport = new BrokerTransport(loop, Budgets.UNLIMITED, false, cause -> {
            if (started.isAlive()) {
                scheduler.fail(new AssertionError("broker has failed: " + cause, cause));
            }
        });
        // A real node does not stand for election until it has room to catch up, and a first segment needs room too.
        store().setFull(isDiskFull && cluster == null && !store().isEmpty());
        try {
            CoreRecovery recovery = new CoreRecovery(settings, this::openJournal, this::nowMs);
            if (site == null) {
                serve(recovery);
            } else {
                store().setFull(isDiskFull);
                site.onOpened(started, recovery);
            }
        } catch (JournalOpenException e) {
            throw new AssertionError("broker does not start: " + e, e);
        }
    }

    void serve(CoreRecovery recovery) throws JournalOpenException {
        core = new BrokerCore(recovery, transport);
        store().setFull(isDiskFull);
        core.sorter().setDelay(SORT_DELAY_MS);
        transport.start(core);
        changeUsers(users);
        network.listen(port(), transport.endpoint());
        if (gateways != null) {
            gateways.start(process, node, transport.endpoint(), () -> users);
        }
        onStart.accept(process, core.supervisedShard());
    }

    /** Runs a task on the event loop of the serving core, before a duty cycle. */
    void runInCore(Runnable task) {
        transport.schedule(0, task);
    }

    private Journal openJournal(JournalRecoveryHandler handler) throws JournalOpenException {
        journal = cluster == null ? store().open(handler, transport) : cluster.takeOver(store(), handler, transport);
        return journal;
    }

    /** A graceful stop also runs the broker's audit. */
    public void stop(Stop how) {
        crash = null;
        if (how == Stop.GRACEFUL) {
            shutDown();
        }
        network.kill(process, how == Stop.POWER_LOSS && scheduler.random().nextBoolean());
        if (how == Stop.POWER_LOSS) {
            store().losePower(scheduler.random());
        }
        if (cluster != null) {
            cluster.loseLeader(scheduler.random());
        }
    }

    /** Leaves the journal open. */
    void stopCore() {
        network.unlisten(process);
        loop.runTasksAtOnce();
        Runnable stopCore = () -> transport.stop(ErrorCode.BROKER_CLOSING, "");
        if (gateways == null) {
            stopCore.run();
        } else {
            gateways.stopAfter(stopCore);
        }
        core = null;
    }

    private void shutDown() {
        if (core != null) {
            stopCore();
        }
        if (journal.freeLength() < journal.segmentLength()) {
            // A shutdown keeps unconfirmed messages only if the operator makes room for them.
            store().setFull(false);
        }
        journal.close();
    }

    /** Runs a task that kills the broker just before one of its next disk operations; null cancels that. */
    public void crashAtDiskOperation(int count, Runnable kill) {
        operationsUntilCrash = count;
        crash = kill;
    }

    /** The writes, fsyncs and other operations so far. */
    public long diskOperationCount() {
        return diskOperationCount;
    }

    public long fsyncCount() {
        return store().fsyncCount();
    }

    private void onDiskOperation() {
        diskOperationCount++;
        if (scheduler.nowNs() < writerStepEndNs) {
            scheduler.pass(diskLatencyNs);
        } else {
            diskStalledUntilNs = Math.max(diskStalledUntilNs, scheduler.nowNs()) + diskLatencyNs;
        }
        if (crash != null && operationsUntilCrash-- == 0) {
            crash.run();
        }
        if (!process.isAlive()) {
            throw new SimulatedCrash();
        }
    }

    void wakeWriter() {
        if (!isWriterDue) {
            isWriterDue = true;
            long stallNs = Math.max(writerDelayNs, diskStalledUntilNs - scheduler.nowNs());
            process.after(stallNs + scheduler.wakeUpNs() + scheduler.random().nextLong(4 * diskLatencyNs + 1), () -> {
                isWriterDue = false;
                boolean hasWritten = pollWriter();
                if (cluster != null && cluster.commitNext() || hasWritten) {
                    wakeWriter();
                }
                wakePipeline();
            });
        }
    }

    private boolean pollWriter() {
        writerStepEndNs = scheduler.nowNs() + MAX_WRITER_STEP_NS;
        try {
            return store().pollWriter();
        } finally {
            writerStepEndNs = Long.MAX_VALUE;
        }
    }

    private void wakePipeline() {
        if (!isPipelineDue) {
            isPipelineDue = true;
            process.after(scheduler.random().nextLong(MAX_PIPELINE_DELAY_NS), () -> {
                isPipelineDue = false;
                if (pollPipeline()) {
                    wakeWriter();
                }
            });
        }
    }

    /** Steps without a disk operation take no time. A large message can leave a hundred of them ahead of an fsync. */
    private boolean pollPipeline() {
        long before = diskOperationCount;
        boolean isMoreDue = store().pollPipeline();
        while (isMoreDue && diskOperationCount == before) {
            isMoreDue = store().pollPipeline();
        }
        return isMoreDue;
    }

    public boolean serves(SimulatedSocket socket) {
        return socket.broker() == process;
    }

    public void pause(long durationNs) {
        process.pause(durationNs);
    }

    /** Delays the journal's writer and the replication, while the event loop goes on. */
    public void stallDisk(long durationNs) {
        diskStalledUntilNs = scheduler.nowNs() + durationNs;
    }

    /** Like {@link #stallDisk}, before each step of the writer. */
    public void setWriterDelay(long delayNs) {
        writerDelayNs = delayNs;
    }

    public void setDiskSize(long size) {
        diskSize = size;
        if (cluster == null) {
            store().setCapacity(size);
        } else {
            // The leader must keep within the smallest disk. The simulated standby reports none, and catches up all at
            // once.
            cluster.addSmallNode(size);
        }
    }

    public void setDiskFull(boolean isFull) {
        isDiskFull = isFull;
        store().setFull(isFull);
        if (isRunning()) {
            // The real writer and pipeline retry on timers.
            wakeWriter();
        }
    }

    public void changeUsers(Users newUsers) {
        users = newUsers;
        if (isServing() && newUsers.isConfigured()) {
            BrokerCore running = core;
            transport.schedule(0, () -> running.changeUsers(newUsers));
        }
    }
}
