package io.epona.cluster.raft;

import io.aeron.Aeron;
import io.aeron.CncFileDescriptor;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.checksum.Checksums;
import io.aeron.archive.client.AeronArchive;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.StaticDelayGenerator;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.reports.LossReport;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.clock.SteadyClock;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.consensus.CorrectedArchiveContext;
import io.epona.consensus.CorrectedContext;
import io.epona.consensus.LogRecorder;
import io.epona.journal.disk.PrivateFileModes;
import io.epona.shaded.io.aeron.archive.Archive;
import io.epona.shaded.io.aeron.archive.ArchiveThreadingMode;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.service.ClusteredServiceContainer;
import io.epona.shaded.io.aeron.cluster.service.RecoveryState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.UnsafeBuffer;

/** Configures, launches and closes Aeron's agents for an {@link AeronAgentLoop}. Confined to the Raft thread. */
final class AeronAgentLauncher {
    static final String INGRESS_CHANNEL = "aeron:ipc?term-length=16m|mtu=" + NodeSettings.MAX_LOG_MTU;
    static final int CLUSTER_ID = 0;

    private static final String LOCAL_CHANNEL = "aeron:ipc?term-length=64k";
    private static final int CONTROL_TERM_LENGTH = 64 << 10;
    private static final int DEFAULT_TERM_LENGTH = 1 << 20;
    private static final int ERROR_COUNTER_TYPE = 1001;

    /**
     * With less free space the archive starts no recording, so the node can neither join a term nor take the snapshot
     * that lets it purge. Aeron's default is 128 MiB; the {@link NodeDiskBudget} keeps the disk from filling instead.
     */
    private static final long LOW_STORAGE_THRESHOLD = 1 << 20;

    /** For the mark files. They are sparse and mapped, so a write that finds no space is a fault of the JVM. */
    private static final long LAUNCH_SPACE = 4L << 20;

    /** The minimum time for which the nodes of a new cluster wait for the last one. */
    private static final long FIRST_CANVASS_MS = 5_000;

    /**
     * The agents share a thread, so none can miss another. But they watch each other by the clock, and a paused process
     * must not look as if they had.
     */
    private static final Duration LIVENESS_TIMEOUT = Duration.ofDays(36_500);

    /** The end of the log reaches the others with a heartbeat; without it they would wait for their timeout. */
    private static final long SHUTDOWN_LINGER_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long CLOSE_LIMIT_NS = TimeUnit.SECONDS.toNanos(2);

    /** Aeron's mark files, which claim that a process is running for a while after it has been killed. */
    private static final List<String> MARK_FILES =
            List.of("archive/archive-mark.dat", "agreement/cluster-mark.dat", "agreement/cluster-mark-service-0.dat");

    private final NodeSettings settings;
    private final AeronAgentLoop loop;
    private final DiskWaitHeartbeats heartbeats;
    private final AeronErrorLogger errors;
    private final LogRecorder recorder;

    private final NodeSharedMemory sharedMemory;
    private final String memory;
    private final SteadyClock clock;
    private final List<AgentInvoker> invokers = new ArrayList<>();
    private final List<Aeron> clients = new ArrayList<>();
    private PrivateLogBuffers buffers;
    private MediaDriver driver;
    private Archive archive;
    private AgentInvoker service;
    private ConsensusModule consensus;
    private boolean hasWriteFailed;

    AeronAgentLauncher(
            NodeSettings settings,
            AeronAgentLoop loop,
            DiskWaitHeartbeats heartbeats,
            AeronErrorLogger errors,
            LogRecorder recorder,
            SteadyClock clock) {
        this.recorder = recorder;
        this.clock = clock;
        this.settings = settings;
        this.loop = loop;
        this.heartbeats = heartbeats;
        this.errors = errors;
        sharedMemory = new NodeSharedMemory(settings);
        memory = sharedMemory.driverDirectory().toString();
    }

    /** The caller has locked the node's data. {@link #close} must follow, also after a failure. */
    void launch(MediaDriver.Context network, RaftCommitReceiver log, CorrectedContext module, boolean isNewCluster)
            throws IOException {
        for (String mark : MARK_FILES) {
            Files.deleteIfExists(settings.directory().resolve(mark));
        }
        if (Files.getFileStore(PrivateFileModes.createDirectories(settings.directory()))
                        .getUsableSpace()
                < LAUNCH_SPACE) {
            throw new IOException("disk is full: required=" + LAUNCH_SPACE + " directory=" + settings.directory());
        }
        buffers = sharedMemory.create();
        launchDriver(network);
        PrivateFileModes.createDirectories(RaftLogStartupRepair.archive(settings.directory()));
        launchArchive(module.logStreamId());
        PrivateFileModes.createDirectories(RaftLogStartupRepair.agreement(settings.directory()));
        launchService(log);
        launchConsensus(module, isNewCluster ? FIRST_CANVASS_MS : 0);
    }

    /** Frees the memory of the streams that have ended. */
    void reclaimBuffers() {
        buffers.reclaim();
    }

    private IntSupplier dutyCycle(AgentInvoker invoker) {
        invokers.add(invoker);
        return () -> {
            invoker.start();
            return invoker.invoke();
        };
    }

    /**
     * Aeron only stops a recording that it cannot write. A leader would then go on sending heartbeats, but commit
     * nothing.
     */
    private ErrorHandler endingAtWriteFailure(ErrorHandler logger) {
        return cause -> {
            hasWriteFailed |= AeronErrorLogger.isWriteFailure(cause);
            logger.onError(cause);
        };
    }

    /** Whether an agent has terminated by itself, or could not write one of its files. */
    boolean hasEnded() {
        for (int i = 0; i < invokers.size(); i++) {
            if (invokers.get(i).isClosed()) {
                return true;
            }
        }
        return hasWriteFailed;
    }

    /**
     * A client whose conductor the caller invokes. Only at the launch, since shared memory may be deleted afterwards.
     */
    Aeron connect() {
        // Aeron would wait for the file for as long as the liveness timeout.
        if (!Files.isReadable(Path.of(memory, CncFileDescriptor.CNC_FILE))) {
            throw new IllegalStateException(
                    "shared memory was deleted; does another node on this machine have the same address? directory="
                            + memory);
        }
        Aeron.Context context = new Aeron.Context()
                .aeronDirectoryName(memory)
                .epochClock(clock)
                .nanoClock(clock)
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(exclusiveDriver())
                .driverTimeoutMs(LIVENESS_TIMEOUT.toMillis())
                .clientLock(NoOpLock.INSTANCE)
                .subscriberErrorHandler(RethrowingErrorHandler.INSTANCE)
                .errorHandler(errors);
        AeronInternals.setLogBuffersFactory(context, name -> heartbeats.exclusively(() -> buffers.open(name)));
        Aeron client = Aeron.connect(context);
        clients.add(client);
        return client;
    }

    /** A client runs the driver while it waits for a response. The archive's client does so within a disk wait. */
    private AgentInvoker exclusiveDriver() {
        AgentInvoker invoker = new AgentInvoker(errors, null, new Agent() {
            @Override
            public int doWork() {
                return heartbeats.exclusively(driver.sharedAgentInvoker()::invoke);
            }

            @Override
            public String roleName() {
                return "driver";
            }
        });
        invoker.start();
        return invoker;
    }

    private void launchDriver(MediaDriver.Context network) {
        AeronInternals.setLogFactory(network, buffers);
        // Nothing reads this report, and its file would be sparse.
        AeronInternals.setLossReport(network, new LossReport(new UnsafeBuffer(ByteBuffer.allocateDirect(0))));
        driver = MediaDriver.launch(network.aeronDirectoryName(memory)
                .epochClock(clock)
                .nanoClock(clock)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .counterValuesBufferLength(Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN)
                .threadingMode(ThreadingMode.INVOKER)
                .asyncExecutorEnabled(false)
                .mtuLength(Math.min(settings.mtu(), NodeSettings.MAX_CONTROL_MTU))
                .publicationTermBufferLength(DEFAULT_TERM_LENGTH)
                .ipcTermBufferLength(DEFAULT_TERM_LENGTH)
                .imageLivenessTimeoutNs(TimeUnit.SECONDS.toNanos(1))
                .clientLivenessTimeoutNs(LIVENESS_TIMEOUT.toNanos())
                .publicationUnblockTimeoutNs(2 * LIVENESS_TIMEOUT.toNanos())
                // The log counts as multicast, whose default delays a retransmission by up to 10 ms.
                .multicastFeedbackDelayGenerator(
                        new StaticDelayGenerator(TimeUnit.MICROSECONDS.toNanos(1), TimeUnit.MILLISECONDS.toNanos(2)))
                .retransmitUnicastLingerNs(TimeUnit.MILLISECONDS.toNanos(1))
                .warnIfDirectoryExists(false)
                .errorHandler(errors));
        loop.driver.set(dutyCycle(driver.sharedAgentInvoker()));
    }

    private void launchArchive(int logStreamId) {
        Aeron client = connect();
        archive = Archive.launch(new CorrectedArchiveContext(recorder, logStreamId)
                .aeron(client)
                .ownsAeronClient(true)
                .errorCounter(client.addCounter(ERROR_COUNTER_TYPE, "archive errors"))
                .aeronDirectoryName(memory)
                .archiveDir(RaftLogStartupRepair.archive(settings.directory()).toFile())
                .epochClock(clock)
                .nanoClock(clock)
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.INVOKER)
                .controlChannel(udp(settings.own().archive()))
                .localControlChannel(LOCAL_CHANNEL)
                .controlTermBufferLength(CONTROL_TERM_LENGTH)
                .replicationChannel(udp(settings.own().text()))
                .archiveClientContext(new AeronArchive.Context()
                        .controlResponseChannel(udp(settings.own().text())))
                .segmentFileLength(NodeSettings.LOG_FILE_LENGTH)
                .lowStorageSpaceThreshold(LOW_STORAGE_THRESHOLD)
                .fileSyncLevel(1)
                .catalogFileSyncLevel(1)
                .recordChecksum(Checksums.crc32c())
                .replayChecksum(Checksums.crc32c())
                .errorHandler(endingAtWriteFailure(errors::onArchiveError)));
        IntSupplier cycle = dutyCycle(archive.invoker());
        loop.archive.set(() -> heartbeats.during(cycle));
    }

    private static String udp(String endpoint) {
        return "aeron:udp?endpoint=" + endpoint;
    }

    /** For a client of this node's archive. */
    AeronArchive.Context archiveClient() {
        return new AeronArchive.Context()
                .aeronDirectoryName(memory)
                .controlRequestChannel(LOCAL_CHANNEL)
                .controlRequestStreamId(archive.context().localControlStreamId())
                .controlResponseChannel(LOCAL_CHANNEL)
                .idleStrategy(loop);
    }

    private void launchService(RaftCommitReceiver log) {
        Aeron client = connect();
        ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeron(client)
                .ownsAeronClient(true)
                .errorCounter(client.addCounter(ERROR_COUNTER_TYPE, "service errors"))
                // The container has no invoker mode, but hands its runner to the thread factory.
                .threadFactory(runner -> {
                    service = new AgentInvoker(errors, null, ((AgentRunner) runner).agent());
                    return new Thread(() -> {});
                })
                .aeronDirectoryName(memory)
                .clusterDir(RaftLogStartupRepair.agreement(settings.directory()).toFile())
                .archiveContext(archiveClient())
                .epochClock(clock)
                .nanoClock(clock)
                .clusteredService(log)
                .controlChannel(PrivateLogBuffers.SHARED_CHANNEL)
                .idleStrategySupplier(() -> loop)
                .errorHandler(errors));
        IntSupplier work = dutyCycle(service);
        loop.service.set(() -> {
            // Do not run the service before the recovery counter exists. It would block inside the duty cycle of the
            // consensus module, which has yet to create that counter.
            boolean isDue = service.isStarted()
                    ? log.hasRoom()
                    : RecoveryState.findCounterId(client.countersReader(), CLUSTER_ID) >= 0;
            return isDue ? work.getAsInt() : client.conductorAgentInvoker().invoke();
        });
    }

    private void launchConsensus(CorrectedContext module, long minCanvassMs) {
        long timeoutMs = settings.heartbeatTimeoutMs();
        Aeron client = connect();
        module.aeron(client)
                .ownsAeronClient(true)
                .errorCounter(client.addCounter(ERROR_COUNTER_TYPE, "consensus errors"))
                .epochClock(clock)
                .clusterClock(clock)
                .aeronDirectoryName(memory)
                .clusterDir(RaftLogStartupRepair.agreement(settings.directory()).toFile())
                .clusterMemberId(settings.node())
                .clusterMembers(settings.describe())
                .archiveContext(archiveClient())
                // Shares a socket, which lets no ingress through.
                .ingressChannel(udp(settings.own().archive()) + "|term-length=16m")
                .isIpcIngressAllowed(true)
                .controlChannel(PrivateLogBuffers.SHARED_CHANNEL)
                .logChannel("aeron:udp?term-length=16m|mtu=" + settings.mtu())
                .consensusChannel("aeron:udp?term-length=64k")
                .replicationChannel(udp(settings.own().text()))
                .fileSyncLevel(1)
                .leaderHeartbeatTimeoutNs(TimeUnit.MILLISECONDS.toNanos(timeoutMs))
                .leaderHeartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
                .electionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(300))
                .electionStatusIntervalNs(TimeUnit.MILLISECONDS.toNanos(30))
                .startupCanvassTimeoutNs(TimeUnit.MILLISECONDS.toNanos(Math.max(minCanvassMs, 2 * timeoutMs)))
                .idleStrategySupplier(() -> loop)
                .errorHandler(endingAtWriteFailure(errors));
        module.waitForDiskIn(heartbeats);
        consensus = module.launch();
        heartbeats.setHeartbeat(() -> {
            module.repeatHeartbeat();
            loop.turnNetwork();
        });
    }

    /** The duty cycle of the consensus module, which the caller puts into the loop. */
    IntSupplier consensusCycle() {
        return dutyCycle(consensus.conductorAgentInvoker());
    }

    /** Its counters are valid until {@link #hasEnded}. */
    CorrectedContext module() {
        return (CorrectedContext) consensus.context();
    }

    long archiveId() {
        return archive.context().archiveId();
    }

    /** Closes what was launched. */
    void close() {
        heartbeats.setHeartbeat(() -> {});
        // A resignation overtakes the log's last entries, and a preferred leader that lacks them loses the election.
        // Without one, each follower canvasses when it has reached the end of the log.
        boolean isHandover = !settings.preferredLeaders().isEmpty()
                && !settings.preferredLeaders().contains(settings.node());
        if (consensus != null && !consensus.conductorAgentInvoker().isClosed() && !isHandover) {
            CloseHelper.close(errors, () -> {
                module().resign();
                loop.turnNetwork();
            });
        }
        loop.consensus.clear();
        loop.service.clear();
        loop.abortAfter(CLOSE_LIMIT_NS);
        CloseHelper.close(errors, consensus);
        CloseHelper.close(errors, service);
        long startNs = clock.nanoTime();
        while (consensus != null && clock.nanoTime() - startNs < SHUTDOWN_LINGER_NS) {
            if (!loop.turn(false)) {
                loop.await(1);
            }
        }
        loop.archive.clear();
        CloseHelper.close(errors, archive);
        CloseHelper.closeAll(errors, clients);
        loop.driver.clear();
        CloseHelper.close(errors, driver);
        if (buffers != null) {
            CloseHelper.close(errors, buffers);
            CloseHelper.close(errors, sharedMemory::delete);
        }
    }
}
