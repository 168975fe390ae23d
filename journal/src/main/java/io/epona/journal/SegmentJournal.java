package io.epona.journal;

import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DirectoryLock;
import io.epona.journal.disk.FileSystemDirectory;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.job.JobRetry;
import io.epona.journal.segment.JournalCapacity;
import io.epona.journal.segment.JournalDamageMonitor;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.JournalSegmentRecycler;
import io.epona.journal.segment.JournalTailCache;
import io.epona.journal.segment.RecoveredJournal;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.timing.DurationHistogram;
import io.epona.journal.timing.JournalThreading;
import io.epona.logging.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.agrona.MutableDirectBuffer;

/**
 * The file-based journal: segment files in one directory, which one journal locks at a time.
 *
 * <p>See {@link Journal} for threading, blocking and failure. The journal owns a writer thread, which parks when idle,
 * and reader threads while it needs them. In the steady state, neither appending nor reading the tail allocates.
 */
public final class SegmentJournal implements Journal {
    private final JournalConfig config;
    private final JournalTailCache hotTail;
    private final JournalSegmentCatalog catalog;
    private final JournalCapacity capacity;
    private final JournalRecordAppender appender;
    private final SegmentReads reads;
    private final JournalRecordReader reader;
    private final JournalWriter writer;
    private final SegmentFileMaintenanceThread maintenance;
    private final StorageDirectory directory;
    private final long journalId;
    private final long syncLatencyNs;
    private final Closeable lock;
    private final JournalThreading threading;
    private final Queue<BackgroundCheckpointWriter.Chunk> checkpointChunks = new ConcurrentLinkedQueue<>();
    private final JobRetry checkpointRetry;
    private final JournalDamageMonitor damage = new JournalDamageMonitor();
    private BackgroundCheckpointWriter checkpoint;
    private boolean isClosed;

    private SegmentJournal(
            JournalConfig config,
            StorageDirectory directory,
            RecoveredJournal recoveredJournal,
            Closeable lock,
            DurabilityListener listener,
            JournalThreading threading) {
        this.config = config;
        this.threading = threading;
        this.directory = directory;
        this.lock = lock;
        journalId = recoveredJournal.newest().journalId();
        hotTail = new JournalTailCache(config.writeBufferLength(), config.hotTailLength(), config.saturationLength());
        catalog = new JournalSegmentCatalog(directory);
        recoveredJournal
                .segments()
                .forEach(segment -> catalog.add(
                        segment.basePosition(),
                        segment.segmentLength(),
                        segment.firstRecordPosition(),
                        segment.previousEnd(),
                        segment.createdMs()));
        capacity = new JournalCapacity(directory, config.segmentLength());
        capacity.detectQuota();
        capacity.onSegmentsChanged(catalog);
        appender = new JournalRecordAppender(config, hotTail, catalog, capacity, recoveredJournal.endPosition());
        syncLatencyNs = new FsyncLatencyProbe(directory).run(config.level());
        maintenance = new SegmentFileMaintenanceThread(directory, config, recoveredJournal, capacity, threading);
        checkpointRetry = maintenance.jobs().newRetry("checkpoint");
        reads = new SegmentReads(
                directory,
                limiter(),
                catalog,
                hotTail,
                config.readCacheLength(),
                this::durablePosition,
                threading.clock());
        reader = new JournalRecordReader(catalog, hotTail, appender, reads, journalId, damage);
        writer = new JournalWriter(config, recoveredJournal, maintenance, hotTail.newest(), listener, threading);
        maintenance.start(writer::wake);
        writer.start();
    }

    /**
     * Opens and recovers a journal, or creates an empty one. Blocks while it is read.
     *
     * <p>A torn tail is set aside in a separate file, and appending resumes before it. If this method throws, the
     * caller must discard any records that it has received.
     *
     * @param onRecovered receives every record of every complete group, in order, before this returns
     * @param listener is called from the writer thread, possibly before this returns
     * @throws JournalLockedException if another journal holds the directory, in this process or another
     * @throws JournalCorruptException if durable data is damaged
     * @throws JournalOpenException if the directory is unusable or has an unknown format
     */
    public static SegmentJournal open(
            JournalConfig config, JournalRecoveryHandler onRecovered, DurabilityListener listener)
            throws JournalOpenException {
        DirectoryLock lock = JournalDirectoryLocks.acquire(config.directory());
        return open(
                config,
                new FileSystemDirectory(config.directory()),
                lock,
                onRecovered,
                listener,
                JournalThreading.THREADED);
    }

    /**
     * Opens a journal on any {@link StorageDirectory}. Closes the lock when the journal is closed or cannot be opened.
     */
    static SegmentJournal open(
            JournalConfig config,
            StorageDirectory directory,
            Closeable lock,
            JournalRecoveryHandler onRecovered,
            DurabilityListener listener,
            JournalThreading threading)
            throws JournalOpenException {
        boolean isOpen = false;
        try {
            RecoveredJournal recoveredJournal = new JournalRecovery(directory, config, onRecovered).run();
            SegmentJournal journal = new SegmentJournal(config, directory, recoveredJournal, lock, listener, threading);
            isOpen = true;
            return journal;
        } catch (IOException | UncheckedIOException e) {
            throw new JournalOpenException(
                    "journal cannot be recovered: directory=" + directory + " cause=" + FileErrors.describe(e), e);
        } finally {
            if (!isOpen) {
                JournalDirectoryLocks.release(lock);
            }
        }
    }

    @Override
    public MutableDirectBuffer claim(int type, int version, int length) {
        checkUsable();
        return appender.claim(type, version, length, writer.durablePosition());
    }

    private void checkUsable() {
        if (isClosed) {
            throw new IllegalStateException("journal is closed: directory=" + config.directory());
        }
        throwIfFailed();
    }

    private void throwIfFailed() {
        JournalFailedException failure = writer.failure();
        if (failure != null) {
            throw new JournalFailedException("journal has failed: directory=" + config.directory(), failure);
        }
    }

    @Override
    public int claimOffset() {
        return appender.claimOffset();
    }

    @Override
    public long commit(boolean endsGroup) {
        return appender.commit(endsGroup);
    }

    @Override
    public void endGroup() {
        appender.endGroup();
    }

    @Override
    public void finishSegment() {
        appender.finishSegment();
    }

    @Override
    public void flush(DurabilityLevel level) {
        releaseReads();
        long position = appender.completePosition();
        if (position != writer.publishedPosition() || !isSyncAskedFor(position, level)) {
            appender.endBatch();
            writer.publish(position, level);
        }
    }

    /**
     * Ends a batch without passing it to the writer, for an owner that must replicate it first and may then call {@link
     * #writeTo}. Such an owner must not call {@link #flush} or {@link #close}, which write everything; it closes with
     * {@link #abandon}.
     *
     * @return the end of the batch, after the last complete group
     */
    public long seal() {
        appender.endBatch();
        return appender.completePosition();
    }

    /** Ends the validity of what was read, as {@link #flush} does, for an owner that uses {@link #seal} instead. */
    public void releaseReads() {
        hotTail.transients().release();
    }

    /**
     * Passes the batches before a position to the writer. All calls come from one thread, which need not be the owner.
     *
     * @param position as returned by {@link #seal}, and higher than in earlier calls
     */
    public void writeTo(long position, DurabilityLevel level) {
        writer.publish(position, level);
    }

    @Override
    public boolean flushInline(DurabilityLevel level) {
        releaseReads();
        long position = appender.completePosition();
        if (position == writer.publishedPosition() && isSyncAskedFor(position, level)) {
            return writer.durablePosition() == position;
        }
        appender.endBatch();
        boolean isDurable = writer.writeInline(position, level);
        if (!isDurable) {
            writer.publish(position, level);
        }
        return isDurable;
    }

    /** False if records that were flushed at a lower level now need an fsync that has not been requested yet. */
    private boolean isSyncAskedFor(long position, DurabilityLevel level) {
        return level != DurabilityLevel.FSYNC || writer.syncTarget() >= position;
    }

    @Override
    public long appendPosition() {
        return appender.appendPosition();
    }

    @Override
    public long durablePosition() {
        return writer.durablePosition();
    }

    @Override
    public long syncedPosition() {
        return maintenance.syncedGroupsPosition();
    }

    @Override
    public void requestSync() {
        maintenance.requestSync(durablePosition());
    }

    /**
     * Keeps the files of dropped segments so that they can be copied, unless the disk is full. Any thread.
     *
     * @return an action to call once, which releases the pin and returns whether all files were kept
     */
    public BooleanSupplier pinSegments() {
        return maintenance.pinSegments();
    }

    /** A replica is behind while it copies the {@linkplain #pinSegments pinned} files. */
    @Override
    public boolean isReplicaBehind() {
        return maintenance.areSegmentsPinned();
    }

    /** The limit for background I/O on this volume. Any thread. */
    public BackgroundIoLimiter limiter() {
        return maintenance.limiter();
    }

    /** Whether a write {@linkplain DurabilityListener#waitsForSpace waits for disk space}. Any thread. */
    public boolean isWaitingForSpace() {
        return writer.isWaitingForSpace();
    }

    /** How long a sync took when the journal was opened, in nanoseconds; 0 if that could not be measured. */
    public long syncLatencyNs() {
        return syncLatencyNs;
    }

    /** For tests. */
    SegmentFileMaintenanceThread maintenance() {
        return maintenance;
    }

    /** For tests. */
    JournalWriter writer() {
        return writer;
    }

    @Override
    public void addReferences(long position, int count, long length) {
        catalog.addReferences(position, count, length);
    }

    @Override
    public long referenceCount(long position) {
        return catalog.referenceCount(catalog.requireIndexOf(position));
    }

    @Override
    public long liveLength() {
        return catalog.liveLength();
    }

    @Override
    public long logLength() {
        return appendPosition() - oldestPosition();
    }

    @Override
    public int segmentLength() {
        return config.segmentLength();
    }

    @Override
    public long oldestPosition() {
        return catalog.base(0);
    }

    @Override
    public long oldestEndPosition() {
        return catalog.count() == 1 ? oldestPosition() : catalog.end(0);
    }

    @Override
    public JournalSegment segment(long position) {
        int index = catalog.indexOf(position);
        if (index < 0) {
            throw new IllegalArgumentException("position lies in no segment: position=" + position + " oldestPosition="
                    + oldestPosition() + " appendPosition=" + appendPosition());
        }
        long base = catalog.base(index);
        return new JournalSegment(SegmentHeader.fileName(base), base, catalog.length(index), catalog.createdMs(index));
    }

    @Override
    public SegmentRecords records(long position) {
        JournalSegment segment = segment(position);
        int index = catalog.indexOf(position);
        long first = catalog.firstRecord(index);
        boolean isNewest = index == catalog.count() - 1;
        long end = isNewest ? Math.max(first, syncedPosition()) : catalog.recordEnd(index);
        return new SegmentRecords(directory, limiter(), journalId, segment, first, end, damage);
    }

    @Override
    public boolean isOldestRetained() {
        return catalog.referenceCount(0) != 0;
    }

    @Override
    public long oldestLiveLength() {
        return catalog.liveLength(0);
    }

    @Override
    public long totalReferenceCount() {
        return catalog.referenceCount();
    }

    @Override
    public void dropBefore(long position) {
        checkUsable();
        int count = catalog.countBefore(position);
        List<JournalSegmentRecycler.DroppedSegment> dropped = new ArrayList<>(count);
        long nowNs = threading.nanoTime();
        for (int i = 0; i < count; i++) {
            if (catalog.referenceCount(i) != 0) {
                throw new IllegalStateException("segment is retained: segment="
                        + SegmentHeader.fileName(catalog.base(i)) + " references=" + catalog.referenceCount(i));
            }
            dropped.add(new JournalSegmentRecycler.DroppedSegment(
                    catalog.base(i), catalog.length(i), catalog.recordEnd(i), appendPosition(), nowNs));
        }
        if (count > 0) {
            catalog.dropOldest(count);
            capacity.onSegmentsChanged(catalog);
            maintenance.drop(dropped);
        }
    }

    @Override
    public void keepFilesFor(long position) {
        maintenance.keepFilesFor(position);
    }

    /** Sets the disk space that {@linkplain #keepFilesFor kept files} must leave to others, such as a Raft log. */
    public void setWantedFreeSpace(long length) {
        capacity.setWantedFreeSpace(length);
    }

    @Override
    public JournalCursor cursor(long position, long limit) {
        return reader.cursor(position, limit);
    }

    @Override
    public JournalCursor fileCursor(long position, long limit) {
        return reader.fileCursor(position, limit, writer::durablePosition);
    }

    @Override
    public void onDamage(LongConsumer listener) {
        damage.listen(listener);
    }

    @Override
    public BackgroundJobs jobs() {
        return maintenance.jobs();
    }

    /** The damage that the owner has read. */
    public JournalDamageMonitor damage() {
        return damage;
    }

    @Override
    public boolean isFull() {
        return capacity.isFull();
    }

    @Override
    public boolean hasRoomFor(long length) {
        return capacity.hasRoomFor(appendPosition(), durablePosition(), length);
    }

    @Override
    public boolean isFreeSpaceExpendable() {
        return !capacity.mayHaveQuota();
    }

    @Override
    public boolean keepExtraSpares(boolean areWanted) {
        return maintenance.keepExtraSpares(areWanted);
    }

    @Override
    public long freeLength() {
        return capacity.end() - appendPosition();
    }

    @Override
    public long capacity() {
        return capacity.length();
    }

    @Override
    public void setAddedReserve(long length) {
        boolean wasFull = capacity.isFull();
        capacity.setAddedReserve(length);
        if (capacity.isFull() != wasFull) {
            // The pipeline watches the free space only while the disk is full.
            maintenance.execute(() -> {});
        }
    }

    @Override
    public long reserveLength() {
        return capacity.reserveLength();
    }

    @Override
    public boolean isVolumeBusy() {
        return maintenance.load().isBusy();
    }

    @Override
    public void discountCopies(long length) {
        maintenance.load().discount(length);
    }

    @Override
    public DurationHistogram syncTimes() {
        return writer.syncTimes();
    }

    @Override
    public long writtenNs() {
        return writer.writtenNs();
    }

    @Override
    public long durableNs() {
        return writer.durableNs();
    }

    @Override
    public long usableSpace() {
        return maintenance.usableSpace();
    }

    @Override
    public String describeSpace() {
        return maintenance.describeSpace();
    }

    @Override
    public CheckpointWriter beginCheckpoint() {
        checkUsable();
        if (appender.isClaimed() || appender.isGroupOpen()) {
            throw new IllegalStateException("a group is open: position=" + appendPosition());
        }
        if (checkpoint != null && !checkpoint.isDone()) {
            throw new IllegalStateException("a checkpoint is being written: length=" + checkpoint.length());
        }
        checkpoint = new BackgroundCheckpointWriter(
                directory,
                maintenance,
                checkpointRetry,
                appender::appendPosition,
                checkpointChunks,
                journalId,
                config.clock().millis());
        maintenance.begin(checkpoint);
        return checkpoint;
    }

    @Override
    public boolean isSaturated() {
        return appender.appendPosition() - writer.durablePosition() > config.saturationLength();
    }

    @Override
    public void read(long position, JournalRecordView view) {
        reader.read(position, view);
    }

    @Override
    public JournalReads reads() {
        return reads;
    }

    @Override
    public byte[] readUnchecked(long position, int length) {
        return reader.readUnchecked(position, length);
    }

    @Override
    public int maxRecordLength() {
        return JournalRecordFormat.MAX_BODY_LENGTH;
    }

    /** Blocks until all is synced; further calls do nothing. */
    @Override
    public void close() {
        if (!isClosed) {
            flush(DurabilityLevel.FSYNC);
            abandon();
        }
    }

    /**
     * Closes the journal, discarding what was not passed to the writer. Blocks until the rest is synced; further calls
     * do nothing.
     */
    public void abandon() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        writer.close();
        reads.close();
        try {
            releaseFiles();
        } catch (IOException e) {
            throw new JournalFailedException("journal cannot be released: directory=" + config.directory(), e);
        }
        throwIfFailed();
    }

    private void releaseFiles() throws IOException {
        try {
            catalog.close();
        } finally {
            lock.close();
        }
    }
}
