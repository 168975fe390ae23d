package io.epona.journal;

import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.timing.RecoveryProgressLogger;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.util.List;

/**
 * Recovers a log from its checkpoint, if there is a usable one. A checkpoint may reflect records up to its end
 * position, so the log must be verified to reach that far before the checkpoint is used: a log that lost its tail
 * continues with different records.
 */
final class CheckpointRecovery {
    private static final AsyncLogger LOGGER = AsyncLogger.of(CheckpointRecovery.class);

    private final StorageDirectory directory;
    private final List<SegmentHeader> segments;
    private final JournalRecoveryHandler handler;
    private boolean isUnusable;
    private long startPosition;
    /** A checkpoint is renamed into place only once the log is synced this far. */
    private long syncedPosition;

    CheckpointRecovery(StorageDirectory directory, List<SegmentHeader> segments, JournalRecoveryHandler handler) {
        this.directory = directory;
        this.segments = segments;
        this.handler = handler;
        startPosition = oldest().basePosition();
    }

    private SegmentHeader oldest() {
        return segments.getFirst();
    }

    /**
     * Whether the checkpoint must be set aside: it is damaged, or it would wrongly appear to match once the log has
     * grown.
     */
    boolean isUnusable() {
        return isUnusable;
    }

    /** The position up to which the checkpoint proves the log to be synced; 0 without one. */
    long syncedPosition() {
        return syncedPosition;
    }

    /** The position of the first replayed record. */
    long startPosition() {
        return startPosition;
    }

    /**
     * Replays the checkpoint and the records after it, or all records if there is no usable checkpoint. Changes
     * nothing.
     *
     * @return the scan that replayed the records
     */
    JournalRecoveryScan read() throws IOException, JournalCorruptException {
        JournalRecoveryScan scan = run();
        if (scan == null) {
            scan = readAll();
        }
        if (scan.endPosition() < syncedPosition) {
            SegmentHeader last = segments.get(scan.endSegment());
            throw new JournalCorruptException(
                    "end of the log is missing: checkpointEndPosition=" + syncedPosition
                            + " remedy=\"restore the newest segments, or accept the loss and delete "
                            + CheckpointFormat.FILE + "\"",
                    last.fileName(),
                    scan.endPosition() - last.basePosition(),
                    scan.endPosition());
        }
        handler.onEnd(JournalSegment.of(oldest()));
        return scan;
    }

    private JournalRecoveryScan readAll() throws IOException, JournalCorruptException {
        long end = segments.getLast().nextBasePosition();
        RecoveryProgressLogger progress = new RecoveryProgressLogger(directory, oldest().basePosition(), end);
        JournalRecoveryScan scan = new JournalRecoveryScan(directory, segments, new RecoveredRecordHandler() {
            @Override
            public void onRecord(JournalRecordView view) {
                handler.onRecord(view);
                progress.reach(view.position());
            }

            @Override
            public boolean joinsNextGroup(int type) {
                return handler.joinsNextGroup(type);
            }
        });
        scan.run();
        return scan;
    }

    /** @return null if the whole log must be replayed instead */
    private JournalRecoveryScan run() throws IOException, JournalCorruptException {
        try (CheckpointFile file = open()) {
            return file == null || !isForThisLog(file) ? null : runFrom(file);
        }
    }

    private CheckpointFile open() {
        try {
            return CheckpointFile.open(directory);
        } catch (IOException e) {
            // Recovery without the checkpoint only takes longer.
            LOGGER.warn("checkpoint cannot be read: directory={}", directory, e);
            isUnusable = true;
            return null;
        }
    }

    private boolean isForThisLog(CheckpointFile file) {
        if (file.defect() != null) {
            reject(file.defect());
            return false;
        }
        CheckpointFormat.Header header = file.header();
        if (header.journalId() == oldest().journalId()) {
            syncedPosition = header.endPosition();
        }
        boolean isOutdated =
                header.journalId() != oldest().journalId() || header.startPosition() < oldest().firstRecordPosition();
        if (isOutdated) {
            LOGGER.info(
                    "checkpoint is outdated: directory={} startPosition={} oldestPosition={}",
                    directory,
                    header.startPosition(),
                    oldest().basePosition());
            return false;
        }
        if (header.startPosition() > header.endPosition()
                || header.endPosition() > segments.getLast().nextBasePosition()) {
            reject("log ends before the checkpoint: endPosition=" + header.endPosition());
            return false;
        }
        return true;
    }

    private void reject(String reason) {
        LOGGER.warn("checkpoint is not used: directory={} reason={}", directory, reason);
        isUnusable = true;
    }

    private JournalRecoveryScan runFrom(CheckpointFile file) throws IOException, JournalCorruptException {
        long start = file.header().startPosition();
        long end = file.header().endPosition();
        if (!new JournalRecoveryScan(directory, segments, _ -> {}).reaches(indexOf(start), start, end)) {
            reject("log ends before the checkpoint: endPosition=" + end);
            return null;
        }
        if (!handler.onCheckpoint(file)) {
            LOGGER.info("checkpoint was not accepted: directory={} startPosition={}", directory, start);
            return null;
        }
        startPosition = start;
        JournalRecoveryScan scan = new JournalRecoveryScan(directory, segments, handler);
        scan.run(indexOf(start), start);
        return scan;
    }

    private int indexOf(long position) {
        int index = segments.size() - 1;
        while (index > 0 && position < segments.get(index).basePosition()) {
            index--;
        }
        return index;
    }
}
