package io.epona.cluster;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.checksum.Checksums;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.NodeStateFile;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.ClusterCounters;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.exceptions.AeronException;
import io.epona.broker.replica.LeftBehindException;
import io.epona.protocol.WaitTimeouts;
import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The parts of Aeron that make a node of a cluster, from their start to their end. */
final class AeronNode implements AutoCloseable {
    static final String INGRESS_CHANNEL = "aeron:ipc?term-length=16m";
    static final int CLUSTER_ID = 0;

    private static final Logger LOGGER = LoggerFactory.getLogger(AeronNode.class);
    private static final String LOCAL_CHANNEL = "aeron:ipc?term-length=64k";
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    /** Longest park of an idle thread: shorter ones cost a core more than they spare a message. */
    private static final long MAX_PARK_NS = 200_000;

    /** So long a start waits for a node that is missing. */
    private static final long MIN_CANVASS_MS = 5_000;

    /** The end of the log reaches the others with a heartbeat; without it they would wait until this node is missed. */
    private static final long FAREWELL_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final long CLOSE_LIMIT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long CLOSE_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** They say that a process is there, also for a while after it has been killed. */
    private static final List<String> MARKS =
            List.of("archive/archive-mark.dat", "agreement/cluster-mark.dat", "agreement/cluster-mark-service-0.dat");

    /** Of a packet between nodes. Networks carry the short ones whole. */
    private static final int MTU = 1408;

    private static final int LOOPBACK_MTU = 8 * KIB;
    private static final int LOG_TERM_LENGTH = 16 * MIB;
    private static final int MAX_FILE_LENGTH = 64 * MIB;
    private static final int FILES = 8;
    private static final long UNKNOWN = -1;
    /** So many files of the common log have to find room, or Aeron might fail in the middle of one. */
    private static final int RESERVE = 4;

    private final Deque<AutoCloseable> parts = new ArrayDeque<>();
    private final Path directory;
    private final String aeronDirectory;
    private final Runnable onEnded;
    private final int fileLength;
    private long logStart = UNKNOWN;
    private Aeron aeron;
    private AeronArchive.Context archiveClient;
    private AtomicCounter control;

    /** @param onEnded is told on a thread of Aeron's when one of the parts has ended by itself */
    private AeronNode(ClusterSettings settings, Runnable onEnded) {
        this.directory = settings.directory();
        this.onEnded = onEnded;
        this.fileLength = fileLength(settings);
        this.aeronDirectory = NodeMemory.directory(settings.own());
    }

    /**
     * Starts the parts. The caller has locked the node's data, so that nobody else uses this directory.
     *
     * @param logPosition how far the node's files reach
     */
    static AeronNode start(ClusterSettings settings, AgreedLog log, long logPosition, Runnable onEnded)
            throws IOException {
        AeronNode node = new AeronNode(settings, onEnded);
        boolean isStarted = false;
        try {
            node.prepare(logPosition);
            node.launch(settings, log);
            isStarted = true;
            return node;
        } catch (AeronException | IllegalStateException e) {
            throw new IOException("agreement cannot start: " + e.getMessage(), e);
        } finally {
            if (!isStarted) {
                node.close();
            }
        }
    }

    private static int fileLength(ClusterSettings settings) {
        // A power of two, since the least length of a log is one.
        return (int)
                Math.max(LOG_TERM_LENGTH, Math.min(MAX_FILE_LENGTH, Long.highestOneBit(settings.logLength()) / FILES));
    }

    /** How much room the common log needs on a disk. */
    static long reserve(ClusterSettings settings) {
        return (long) RESERVE * fileLength(settings);
    }

    private void prepare(long logPosition) throws IOException {
        for (String mark : MARKS) {
            Files.deleteIfExists(directory.resolve(mark));
        }
        if (!new File(agreement(), RecordingLog.RECORDING_LOG_FILE_NAME).exists()) {
            return;
        }
        try (RecordingLog recordings = new RecordingLog(agreement(), false)) {
            RecordingLog.Entry snapshot = recordings.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            while (snapshot != null && snapshot.logPosition > logPosition && recordings.invalidateLatestSnapshot()) {
                LOGGER.info(
                        "snapshot is not used, this node's files end before it: snapshot={} files={}",
                        snapshot.logPosition,
                        logPosition);
                snapshot = recordings.getLatestSnapshot(ConsensusModule.Configuration.SERVICE_ID);
            }
            if (snapshot == null && !isWhole(recordings.findLastTermRecordingId())) {
                throw new LeftBehindException(
                        "this node's journal ends before what is left of its common log: directory=" + directory
                                + " journalEnds=" + logPosition);
            }
        }
    }

    /** Whether the log is there from its beginning: the file that starts at position 0 is. */
    private boolean isWhole(long recording) {
        return Files.exists(directory.resolve("archive").resolve(recording + "-0.rec"));
    }

    private void launch(ClusterSettings settings, AgreedLog log) {
        launchDriver(settings.isOnOneMachine() ? LOOPBACK_MTU : MTU);
        launchArchive(settings);
        launchConsensus(settings);
        parts.push(ClusteredServiceContainer.launch(new ClusteredServiceContainer.Context()
                .aeronDirectoryName(aeronDirectory)
                .clusterDir(agreement())
                .archiveContext(archiveClient.clone())
                .clusteredService(log)
                .idleStrategySupplier(AeronNode::idle)
                .terminationHook(onEnded)
                .errorHandler(AeronNode::log)));
        aeron = Aeron.connect(
                new Aeron.Context().aeronDirectoryName(aeronDirectory).errorHandler(AeronNode::log));
        parts.push(aeron);
    }

    private static IdleStrategy idle() {
        return new BackoffIdleStrategy(10, 20, 1_000, MAX_PARK_NS);
    }

    private File agreement() {
        return directory.resolve("agreement").toFile();
    }

    private void launchDriver(int mtu) {
        parts.push(MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(aeronDirectory)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .threadingMode(ThreadingMode.SHARED)
                .sharedIdleStrategy(idle())
                .mtuLength(mtu)
                .initialWindowLength(2 * MIB)
                .socketRcvbufLength(2 * MIB)
                .socketSndbufLength(2 * MIB)
                .publicationTermBufferLength(MIB)
                .ipcTermBufferLength(MIB)
                .imageLivenessTimeoutNs(TimeUnit.SECONDS.toNanos(1))
                .warnIfDirectoryExists(false)
                .errorHandler(AeronNode::log)));
    }

    private void launchArchive(ClusterSettings settings) {
        Archive.Context archive = new Archive.Context()
                .aeronDirectoryName(aeronDirectory)
                .archiveDir(directory.resolve("archive").toFile())
                .recordingEventsEnabled(false)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(AeronNode::idle)
                .controlChannel("aeron:udp?endpoint=" + settings.own().archive())
                .localControlChannel(LOCAL_CHANNEL)
                .controlTermBufferLength(64 * KIB)
                .replicationChannel(replicationChannel(settings))
                .segmentFileLength(fileLength)
                .fileSyncLevel(1)
                .catalogFileSyncLevel(1)
                .recordChecksum(Checksums.crc32c())
                .replayChecksum(Checksums.crc32c())
                .errorHandler(AeronNode::log);
        parts.push(Archive.launch(archive));
        archiveClient = new AeronArchive.Context()
                .aeronDirectoryName(aeronDirectory)
                .controlRequestChannel(LOCAL_CHANNEL)
                .controlRequestStreamId(archive.localControlStreamId())
                .controlResponseChannel(LOCAL_CHANNEL);
    }

    private static String replicationChannel(ClusterSettings settings) {
        return "aeron:udp?endpoint=" + settings.own().host() + ":0";
    }

    private void launchConsensus(ClusterSettings settings) {
        long timeoutMs = settings.heartbeatTimeoutMs();
        ConsensusModule consensus = ConsensusModule.launch(new ConsensusModule.Context()
                .aeronDirectoryName(aeronDirectory)
                .clusterDir(agreement())
                .clusterMemberId(settings.node())
                .clusterMembers(settings.describe())
                .archiveContext(archiveClient.clone())
                .ingressChannel("aeron:udp?term-length=16m")
                .isIpcIngressAllowed(true)
                .logChannel("aeron:udp?term-length=16m")
                .consensusChannel("aeron:udp?term-length=64k")
                .replicationChannel(replicationChannel(settings))
                .fileSyncLevel(1)
                .leaderHeartbeatTimeoutNs(TimeUnit.MILLISECONDS.toNanos(timeoutMs))
                .leaderHeartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
                .electionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(300))
                .electionStatusIntervalNs(TimeUnit.MILLISECONDS.toNanos(30))
                .startupCanvassTimeoutNs(TimeUnit.MILLISECONDS.toNanos(Math.max(MIN_CANVASS_MS, 2 * timeoutMs)))
                .idleStrategySupplier(AeronNode::idle)
                .terminationHook(onEnded)
                .errorHandler(AeronNode::log));
        parts.push(consensus);
        control = consensus.context().controlToggleCounter();
    }

    private static void log(Throwable cause) {
        if (cause instanceof AeronException known && known.category() == AeronException.Category.WARN) {
            LOGGER.debug("agreement: {}", cause.getMessage());
        } else {
            LOGGER.warn("agreement: cause={}", cause.toString());
        }
    }

    /** A client of this node's own. */
    Aeron aeron() {
        return aeron;
    }

    /** Has all nodes note where they are; does nothing if that is under way, or this node does not lead. */
    void takeSnapshot() {
        if (ClusterControl.ToggleState.SNAPSHOT.toggle(control)) {
            LOGGER.debug("snapshot is taken");
        }
    }

    /** Drops this node's part of the common log before a snapshot, as far as whole files lie before it. Blocks shortly. */
    void dropLogBefore(long snapshot) {
        try (RecordingLog recordings = new RecordingLog(agreement(), false);
                AeronArchive archive = AeronArchive.connect(archiveClient.clone())) {
            long log = recordings.findLastTermRecordingId();
            long start = archive.getStartPosition(log);
            long end = AeronArchive.segmentFileBasePosition(start, snapshot, LOG_TERM_LENGTH, fileLength);
            if (end > start) {
                archive.purgeSegments(log, end);
                logStart = end;
                LOGGER.info("common log dropped: start={} end={} snapshot={}", start, end, snapshot);
            }
            for (RecordingLog.Entry entry : recordings.entries()) {
                if (entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT && entry.logPosition < snapshot) {
                    dropRecording(archive, entry.recordingId);
                }
            }
        } catch (AeronException e) {
            // Another node may be reading it just then. The next snapshot brings another attempt.
            LOGGER.info("common log is not dropped yet: snapshot={} cause={}", snapshot, e.getMessage());
        }
    }

    /** Where the common log begins that this node keeps. Blocks shortly when asked for the first time. */
    long logStart() {
        if (logStart != UNKNOWN) {
            return logStart;
        }
        try (RecordingLog recordings = new RecordingLog(agreement(), false);
                AeronArchive archive = AeronArchive.connect(archiveClient.clone())) {
            logStart = archive.getStartPosition(recordings.findLastTermRecordingId());
            return logStart;
        }
    }

    /** How much of the common log a majority is known to have. */
    long agreedPosition() {
        CountersReader counters = aeron.countersReader();
        int counter = ClusterCounters.find(counters, AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID, CLUSTER_ID);
        return counter == CountersReader.NULL_COUNTER_ID ? Long.MAX_VALUE : counters.getCounterValue(counter);
    }

    /**
     * This node's part of the agreement, for another that has none. What is being written is given as far as it is whole. Blocks
     * shortly.
     */
    NodePort.Held files() throws IOException {
        Path archives = directory.resolve("archive");
        List<NodeFile> files = new ArrayList<>();
        for (String name : List.of(RecordingLog.RECORDING_LOG_FILE_NAME, NodeStateFile.FILENAME)) {
            files.add(NodeFile.copy("agreement", agreement().toPath().resolve(name)));
        }
        files.add(NodeFile.copy("archive", archives.resolve("archive.catalog")));
        try (RecordingLog recordings = new RecordingLog(agreement(), false);
                AeronArchive archive = AeronArchive.connect(archiveClient.clone());
                DirectoryStream<Path> list = Files.newDirectoryStream(archives, "*.rec")) {
            long log = recordings.findLastTermRecordingId();
            long end = archive.getMaxRecordedPosition(log);
            for (Path file : list) {
                String[] parts =
                        file.getFileName().toString().replace(".rec", "").split("-", 2);
                long length = Files.size(file);
                if (Long.parseLong(parts[0]) == log) {
                    length = Math.min(length, end - Long.parseLong(parts[1]));
                }
                if (length > 0) {
                    files.add(NodeFile.of("archive", file, length));
                }
            }
            return new NodePort.Held(files, end);
        }
    }

    private static void dropRecording(AeronArchive archive, long recording) {
        try {
            archive.purgeRecording(recording);
        } catch (ArchiveException e) {
            if (e.errorCode() != ArchiveException.UNKNOWN_RECORDING) {
                throw e;
            }
        }
    }

    /** Whoever reads counters must have ended before. */
    @Override
    public void close() {
        while (!parts.isEmpty()) {
            if (parts.size() == 1) {
                LockSupport.parkNanos(FAREWELL_NS);
            }
            close(parts.pop());
        }
    }

    /**
     * Closes a part, or goes on without it: when Aeron has ended by itself, one of its threads may wait for another that is gone.
     */
    private static void close(AutoCloseable part) {
        Thread closer = new Thread(() -> CloseHelper.close(AeronNode::log, part), "epona-agreement-close");
        closer.setDaemon(true);
        closer.start();
        long startNs = System.nanoTime();
        while (closer.isAlive() && System.nanoTime() - startNs < CLOSE_LIMIT_NS) {
            LockSupport.parkNanos(CLOSE_PAUSE_NS);
        }
        if (closer.isAlive()) {
            closer.interrupt();
            WaitTimeouts.warn(
                    "aeronClose component=" + part.getClass().getSimpleName(),
                    TimeUnit.NANOSECONDS.toMillis(CLOSE_LIMIT_NS));
        }
    }
}
