package io.epona.cluster.raft;

import io.aeron.Aeron;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.client.ArchiveException;
import io.aeron.archive.status.RecordingPos;
import io.aeron.exceptions.AeronException;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.MembershipStore;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.files.ResyncedNodeFile;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogFileSupply;
import io.epona.cluster.log.RaftLogRoom.Pressure;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.files.FileStatus;
import io.epona.shaded.io.aeron.cluster.ConsensusModule;
import io.epona.shaded.io.aeron.cluster.RecordingLog;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.status.CountersReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft log in the running archive: how far it reaches, purging, and pinning for a copy. Confined to the Raft
 * thread.
 */
final class RaftLogArchive {
    private static final Logger LOGGER = LoggerFactory.getLogger(RaftLogArchive.class);

    private final NodeSettings settings;
    private final AeronAgentLauncher agents;
    private final Aeron client;
    private final AtomicInteger pinCount = new AtomicInteger();
    private final Set<Long> purgedSnapshots = new HashSet<>();
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private NavigableMap<Long, Long> termBases = new TreeMap<>();
    private final RaftLogFileSupply supply;
    private long purgedBefore = -1;
    private long start;
    private long end;

    /** @param recovered the log as it was before Aeron started */
    RaftLogArchive(
            NodeSettings settings,
            AeronAgentLauncher agents,
            Aeron client,
            RaftLogFileSupply supply,
            RaftLogExtent recovered) {
        this.settings = settings;
        this.agents = agents;
        this.client = client;
        this.supply = supply;
        start = recovered.start();
        end = recovered.end();
    }

    private RecordingLog terms() {
        return agents.module().recordingLog();
    }

    RaftLogExtent extent() {
        RecordingLog.Entry last = terms().findLastTerm();
        if (last == null) {
            return RaftLogExtent.EMPTY;
        }
        CountersReader counters = client.countersReader();
        int positionCounter = RecordingPos.findCounterIdByRecording(counters, last.recordingId, agents.archiveId());
        end = positionCounter >= 0
                ? counters.getCounterValue(positionCounter)
                : agents.module()
                        .logEndInElection()
                        .orElse(Math.max(
                                end, agents.module().commitPositionCounter().get()));
        return new RaftLogExtent(last.leadershipTermId, start, end);
    }

    /** Never changed afterwards. */
    NavigableMap<Long, Long> termBases() {
        RecordingLog.Entry last = terms().findLastTerm();
        if (last != null && !termBases.containsKey(last.leadershipTermId)) {
            termBases = new TreeMap<>();
            for (RecordingLog.Entry entry : terms().entries()) {
                if (entry.type == RecordingLog.ENTRY_TYPE_TERM && entry.isValid) {
                    termBases.put(entry.leadershipTermId, entry.termBaseLogPosition);
                }
            }
        }
        return termBases;
    }

    private AeronArchive connect() {
        return AeronArchive.connect(agents.archiveClient().aeron(client).ownsAeronClient(false));
    }

    /**
     * Deletes the whole files of the log that lie before a snapshot, and earlier snapshots. May be repeated until it
     * succeeds.
     */
    void purgeBefore(long snapshot, Pressure pressure) {
        if (snapshot <= purgedBefore || pinCount.get() > 0 && pressure != Pressure.CRITICAL || !isRecorded(snapshot)) {
            return;
        }
        try (AeronArchive archive = connect()) {
            purgeLog(archive, snapshot, pressure);
            for (RecordingLog.Entry entry : terms().entries()) {
                if (entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT
                        && entry.logPosition < snapshot
                        && purgedSnapshots.add(entry.recordingId)) {
                    purge(archive, entry.recordingId);
                }
            }
            purgedBefore = snapshot;
        } catch (AeronException | IOException | NodeResyncRequiredException e) {
            // A follower may be replaying it.
            if (failureLogger.isDue(Long.toString(snapshot))) {
                LOGGER.info("Raft log is not purged yet: snapshot={} cause={}", snapshot, e.getMessage());
            }
        }
    }

    /** The service reports a snapshot before the consensus module has written its own part, and listed both. */
    private boolean isRecorded(long snapshot) {
        return terms().entries().stream()
                .anyMatch(entry -> entry.type == RecordingLog.ENTRY_TYPE_SNAPSHOT
                        && entry.isValid
                        && entry.serviceId == ConsensusModule.Configuration.SERVICE_ID
                        && entry.logPosition == snapshot);
    }

    private void purgeLog(AeronArchive archive, long snapshot, Pressure pressure) throws IOException {
        long log = terms().findLastTermRecordingId();
        int segmentLength = RaftLogStartupRepair.segmentLength(settings.directory(), log);
        long newStart =
                AeronArchive.segmentFileBasePosition(start, snapshot, NodeSettings.LOG_TERM_LENGTH, segmentLength);
        if (newStart > start) {
            if (pressure == Pressure.NONE) {
                // Freeing a file takes tens of milliseconds, so even those that are not recycled leave this thread.
                archive.detachSegments(log, newStart);
                supply.addPurged(log, start, newStart);
            } else {
                archive.purgeSegments(log, newStart);
            }
            LOGGER.info("Raft log purged: start={} end={} snapshot={}", start, newStart, snapshot);
            start = newStart;
        }
    }

    private static void purge(AeronArchive archive, long recording) {
        try {
            archive.purgeRecording(recording);
        } catch (ArchiveException e) {
            if (e.errorCode() != ArchiveException.UNKNOWN_RECORDING) {
                throw e;
            }
        }
    }

    /** The files as far as they are written. Nothing is purged until they are released, unless the disk runs out. */
    ResyncPinnedFiles pin() throws IOException {
        long log = terms().findLastTermRecordingId();
        long recorded;
        try (AeronArchive archive = connect()) {
            recorded = archive.getMaxRecordedPosition(log);
        }
        List<ResyncedNodeFile> files = new ArrayList<>();
        for (Path file : RaftLogStartupRepair.indexFiles(settings.directory())) {
            files.add(ResyncedNodeFile.copy(file.getParent().getFileName().toString(), file));
        }
        Path membership = MembershipStore.file(settings.directory());
        if (FileStatus.exists(membership)) {
            files.add(ResyncedNodeFile.copy(membership.getParent().getFileName().toString(), membership));
        }
        Map<Long, Long> snapshotLengths = RaftLogStartupRepair.closedLengths(settings.directory());
        try (DirectoryStream<Path> list =
                Files.newDirectoryStream(RaftLogStartupRepair.archive(settings.directory()), "*.rec")) {
            for (Path file : list) {
                String[] parts =
                        file.getFileName().toString().replace(".rec", "").split("-", 2);
                long id = Long.parseLong(parts[0]);
                long base = Long.parseLong(parts[1]);
                if (id == log && base < start) {
                    // This purged file may be deleted or recycled at any moment.
                    continue;
                }
                long length =
                        id == log ? Math.min(Files.size(file), recorded - base) : snapshotLengths.getOrDefault(id, 0L);
                if (length > 0) {
                    files.add(ResyncedNodeFile.of("archive", file, length));
                }
            }
        }
        pinCount.incrementAndGet();
        return new ResyncPinnedFiles(files, recorded, () -> pinCount.decrementAndGet() >= 0);
    }
}
