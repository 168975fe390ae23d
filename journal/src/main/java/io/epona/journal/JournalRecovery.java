package io.epona.journal;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.OutOfSpaceException;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.disk.WriteFailureClassifier;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalCapacity;
import io.epona.journal.segment.RecoveredJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.journal.segment.TruncatedJournalDataBackup;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Opens a log after a shutdown or a crash. If the scan rejects the log, it does so before any file is changed.
 *
 * <p>Everything after the last complete group is zeroed before appending resumes. Otherwise a later crash could tear
 * the log exactly where old valid records continue, and resurrect them. In a recycled file, a torn tail cannot be
 * distinguished from older content, so all of it is zeroed.
 */
final class JournalRecovery {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalRecovery.class);
    private static final int ZEROS_LENGTH = 128 * 1024;
    /** The maximum size of the first segment, because startup waits until it is zero-filled. */
    private static final int FIRST_LENGTH = 4 * 1024 * 1024;

    private static final List<String> TEMPORARY_FILES = List.of(
            DiskFullSegmentReserve.PREPARED_FILE,
            NextJournalSegmentPreparer.SPARSE_FILE,
            FsyncLatencyProbe.FILE,
            WriteFailureClassifier.PROBE_FILE,
            CheckpointFormat.TEMPORARY_FILE);

    private final StorageDirectory directory;
    private final JournalConfig config;
    private final JournalRecoveryHandler handler;
    private final TruncatedJournalDataBackup backup;

    JournalRecovery(StorageDirectory directory, JournalConfig config, JournalRecoveryHandler handler) {
        this.directory = directory;
        this.config = config;
        this.handler = handler;
        backup = new TruncatedJournalDataBackup(directory);
    }

    RecoveredJournal run() throws IOException, JournalOpenException {
        JournalSegmentListing listing = new JournalSegmentListing(directory);
        List<SegmentHeader> segments = listing.load();
        boolean hasNextRecords = listing.checkNext();
        if (segments.isEmpty()) {
            clearFiles(listing, false, new ArrayList<>());
            return create();
        }
        long startNs = System.nanoTime();
        CheckpointRecovery checkpoint = new CheckpointRecovery(directory, segments, handler);
        JournalRecoveryScan scan = checkpoint.read();
        LOGGER.info(
                "journal read: directory={} segments={} startPosition={} endPosition={} tookMs={}",
                directory,
                segments.size(),
                checkpoint.startPosition(),
                scan.endPosition(),
                TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
        if (checkpoint.isUnusable()) {
            backup.rename(CheckpointFormat.FILE);
        }
        List<SpareSegmentPool.Spare> spares = SpareSegmentPool.find(
                directory, config.segmentLength(), segments.getFirst().journalId());
        clearFiles(listing, hasNextRecords, spares);
        return truncateAndSync(segments, scan, checkpoint.syncedPosition(), spares);
    }

    private void clearFiles(JournalSegmentListing listing, boolean hasNextRecords, List<SpareSegmentPool.Spare> spares)
            throws IOException {
        if (listing.headlessFile() != null) {
            LOGGER.info("segment without header set aside: directory={} segment={}", directory, listing.headlessFile());
            backup.rename(listing.headlessFile());
        }
        if (listing.next() != null) {
            clearNext(listing.next().fileName(), hasNextRecords, spares);
        }
        List<String> kept = new ArrayList<>(
                spares.stream().map(SpareSegmentPool.Spare::name).toList());
        if (isWhole(DiskFullSegmentReserve.PREPARED_FILE)) {
            kept.add(DiskFullSegmentReserve.PREPARED_FILE);
        }
        for (String name : directory.list()) {
            boolean isTemporary = TEMPORARY_FILES.contains(name) || SpareSegmentPool.isFileName(name);
            if (isTemporary && !kept.contains(name)) {
                directory.delete(name);
            }
        }
    }

    /**
     * Removes a segment that had not started before anything is appended, or the log might continue there over the
     * remains of an unsynced write. It is zero-filled and reused as a spare, since a full disk may have no space for
     * another.
     */
    private void clearNext(String name, boolean hasRecords, List<SpareSegmentPool.Spare> spares) throws IOException {
        if (hasRecords) {
            setAside(name, "segment that had not begun", spares);
        } else if (isWhole(DiskFullSegmentReserve.PREPARED_FILE) && isNeededAsSpare(name)) {
            recycle(name, spares);
        } else {
            directory.rename(name, DiskFullSegmentReserve.PREPARED_FILE);
        }
    }

    /** Takes a segment with only unconfirmed records out of the log. */
    private void setAside(String name, String what, List<SpareSegmentPool.Spare> spares) throws IOException {
        if (isNeededAsSpare(name)) {
            LOGGER.warn("{} discarded, the disk is full: directory={} segment={}", what, directory, name);
            recycle(name, spares);
        } else {
            LOGGER.info("{} set aside: directory={} segment={}", what, directory, name);
            backup.rename(name);
        }
    }

    /** Otherwise each crash on a full disk could take a segment from the reserve for good. */
    private boolean isNeededAsSpare(String name) throws IOException {
        return new JournalCapacity(directory, config.segmentLength()).unallocated(0) == 0 && isWhole(name);
    }

    private void recycle(String name, List<SpareSegmentPool.Spare> spares) throws IOException {
        String temporary = NextJournalSegmentPreparer.SPARSE_FILE;
        directory.rename(name, temporary);
        directory.sync();
        try (DiskFile file = directory.open(temporary)) {
            fill(file, 0, config.segmentLength());
            file.force();
        } catch (IOException e) {
            LOGGER.warn("spare segment cannot be written: directory={} file={}", directory, temporary, e);
            directory.delete(temporary);
            return;
        }
        String spare = new SpareSegmentPool(spares, 0).nextName();
        directory.rename(temporary, spare);
        directory.sync();
        spares.add(new SpareSegmentPool.Spare(spare, SegmentHeader.NO_FORMER));
    }

    private boolean isWhole(String name) throws IOException {
        if (!directory.list().contains(name)) {
            return false;
        }
        try (DiskFile file = directory.openToRead(name)) {
            return file.length() == config.segmentLength();
        }
    }

    private RecoveredJournal create() throws IOException {
        int length = Math.min(FIRST_LENGTH, config.segmentLength());
        SegmentHeader header = SegmentHeader.create(
                new SecureRandom().nextLong(), 0, config.clock().millis(), length);
        DiskFile file = NextJournalSegmentPreparer.createSparseFile(directory, length);
        try {
            if (config.level() == DurabilityLevel.FSYNC) {
                // Allocate the blocks, so that later fsyncs need not update metadata.
                fill(file, 0, length);
            }
            NextJournalSegmentPreparer.installAsSegment(
                    directory, file, NextJournalSegmentPreparer.SPARSE_FILE, header);
        } catch (IOException e) {
            file.close();
            throw e;
        }
        LOGGER.info("journal created: directory={} segmentLength={}", directory, config.segmentLength());
        return new RecoveredJournal(List.of(header), file, header.firstRecordPosition(), false, List.of(), false);
    }

    private RecoveredJournal truncateAndSync(
            List<SegmentHeader> segments,
            JournalRecoveryScan scan,
            long checkpointEnd,
            List<SpareSegmentPool.Spare> spares)
            throws IOException, JournalCorruptException {
        // Newest first, so that a crash in between leaves no gap.
        for (int index = segments.size() - 1; index > scan.endSegment(); index--) {
            setAside(segments.get(index).fileName(), "segment of an incomplete group", spares);
        }
        List<SegmentHeader> kept = List.copyOf(segments.subList(0, scan.endSegment() + 1));
        SegmentHeader last = kept.get(scan.endSegment());
        long syncedPosition = Math.max(checkpointEnd, Math.max(last.syncedPosition(), scan.syncedPosition()));
        new UnsyncedTailRewriter(directory, kept).run(Math.min(syncedPosition, scan.endPosition()), scan.endPosition());
        DiskFile file = directory.open(last.fileName());
        try {
            clearTail(file, last, scan);
            fill(file, file.length(), last.segmentLength());
            file.force();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        directory.sync();
        LOGGER.info(
                "journal recovered: directory={} segments={} endPosition={}",
                directory,
                scan.endSegment() + 1,
                scan.endPosition());
        return new RecoveredJournal(
                kept,
                file,
                scan.endPosition(),
                scan.endsWithCloseMarker(),
                spares,
                isWhole(DiskFullSegmentReserve.PREPARED_FILE));
    }

    /**
     * Zeroes all that follows the log. The last non-zero word stays until the other zeros are synced. If that fsync
     * fails, they may be only in the page cache, and the word makes the next recovery write them again. The word alone
     * is no record, so nothing depends on its own fsync.
     */
    private void clearTail(DiskFile file, SegmentHeader segment, JournalRecoveryScan scan) throws IOException {
        long offset = scan.endPosition() - segment.basePosition();
        long length = scan.tornEnd() - scan.endPosition();
        if (length > 0) {
            copyTail(file, segment, offset, length);
        }
        long lastWord = scan.contentEnd() - segment.basePosition() - Long.BYTES;
        if (lastWord >= offset) {
            fill(file, offset, lastWord);
            file.force();
            fill(file, lastWord, lastWord + Long.BYTES);
        }
    }

    private void copyTail(DiskFile file, SegmentHeader segment, long offset, long length) throws IOException {
        try {
            String copy = backup.copy(file, segment.fileName(), offset, length);
            LOGGER.info(
                    "torn tail set aside: directory={} segment={} offset={} length={} copy={}",
                    directory,
                    segment.fileName(),
                    offset,
                    length,
                    copy);
        } catch (OutOfSpaceException _) {
            // Start without saving the torn tail: it was never confirmed, and only a running broker can be drained to
            // free the disk.
            LOGGER.warn(
                    "torn tail discarded, the disk is full: directory={} segment={} offset={} length={}",
                    directory,
                    segment.fileName(),
                    offset,
                    length);
        }
    }

    private static void fill(DiskFile file, long from, long to) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(ZEROS_LENGTH);
        for (long offset = from; offset < to; offset += zeros.capacity()) {
            file.write(offset, zeros.clear().limit((int) Math.min(zeros.capacity(), to - offset)));
        }
    }
}
