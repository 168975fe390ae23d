package io.epona.journal;

import io.epona.buffer.NioBuffer;
import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.read.DiskRead;
import io.epona.journal.read.LongRecordPreloader;
import io.epona.journal.read.PendingReads;
import io.epona.journal.read.ReadCache;
import io.epona.journal.read.ReadExecutor;
import io.epona.journal.read.ReadStatistics;
import io.epona.journal.read.ReaderThreads;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.journal.segment.JournalSegmentCatalog;
import io.epona.journal.segment.JournalTailCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** Finds out which bytes of the segment files a record needs, and gets them into memory. Owner thread only. */
final class SegmentReads implements JournalReads {
    private static final int HEADER_LENGTH = JournalRecordFormat.HEADER_LENGTH;

    private final StorageDirectory directory;
    private final JournalSegmentCatalog catalog;
    private final JournalTailCache hotTail;
    private final int cacheLength;
    private final LongSupplier durablePosition;
    private final LongSupplier nanoTime;
    private final ByteBuffer headerBytes =
            ByteBuffer.allocateDirect(HEADER_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final NioBuffer header = new NioBuffer();

    private Function<Scheduler, ReadExecutor> executors;

    // These are null until an owner is attached.
    private volatile PendingReads pending;
    private ReadCache cache;
    private LongRecordPreloader longRecords;

    SegmentReads(
            StorageDirectory directory,
            BackgroundIoLimiter limiter,
            JournalSegmentCatalog catalog,
            JournalTailCache hotTail,
            int cacheLength,
            LongSupplier durablePosition,
            LongSupplier nanoTime) {
        this.directory = directory;
        this.catalog = catalog;
        this.hotTail = hotTail;
        this.cacheLength = cacheLength;
        this.durablePosition = durablePosition;
        this.nanoTime = nanoTime;
        executors = _ -> new ReaderThreads(limiter);
        header.wrap(headerBytes.duplicate());
    }

    /** Replaces the reader threads of the owners that are attached later, for a simulation. */
    void setExecutors(Function<Scheduler, ReadExecutor> factory) {
        executors = factory;
    }

    @Override
    public void attach(Scheduler owner) {
        close();
        pending = new PendingReads(task -> owner.schedule(0, task), executors.apply(owner), nanoTime);
        cache = new ReadCache(directory, cacheLength, pending, durablePosition);
        longRecords = new LongRecordPreloader(directory, pending, nanoTime);
    }

    @Override
    public void detach() {
        close();
        cache = null;
        longRecords = null;
    }

    boolean isAttached() {
        return cache != null;
    }

    @Override
    public boolean fetch(long position, int expectedLength) {
        int segment = segmentToLoad(position);
        return segment < 0 || fetchFromFile(segment, position, expectedLength);
    }

    @Override
    public boolean isInTail(long position) {
        return position >= hotTail.start();
    }

    /** The segment of a record that is only in its file, otherwise -1. */
    private int segmentToLoad(long position) {
        return isInTail(position) || !isAttached() ? -1 : catalog.indexOf(position);
    }

    /** As {@link #fetch}, even if the record is still in the tail's buffers. */
    boolean fetchFromFile(int segment, long position, int expectedLength) {
        long base = catalog.base(segment);
        long end = readableEnd(segment);
        if (!cache.fetch(base, position, Math.min(end, position + HEADER_LENGTH))) {
            cache.fetch(base, position, Math.min(end, position + lengthToCache(expectedLength)));
            return false;
        } else if (!copyHeader(position) || !JournalRecordFormat.hasValidLength(header, 0)) {
            // The read will report the failure or the damage.
            return true;
        }
        int length = JournalRecordFormat.recordLength(JournalRecordFormat.bodyLength(header, 0));
        if (position + length > end) {
            return true;
        }
        return length > cache.maxLoadLength()
                ? longRecords.fetch(base, position, length)
                : cache.fetch(base, position, position + length);
    }

    private int lengthToCache(int expectedLength) {
        return expectedLength > cache.maxLoadLength() ? HEADER_LENGTH : Math.max(HEADER_LENGTH, expectedLength);
    }

    private boolean copyHeader(long position) {
        try {
            return cache.copy(position, HEADER_LENGTH, headerBytes);
        } catch (IOException _) {
            return false;
        }
    }

    /** The size of a record that was just fetched from its file if it is one that cursors skip, otherwise 0. */
    int internalLength(long position) {
        return copyHeader(position) ? JournalRecordFormat.internalLength(header, 0) : 0;
    }

    @Override
    public boolean readAhead(long position, int expectedLength) {
        int segment = segmentToLoad(position);
        if (segment < 0) {
            return isAttached();
        }
        long to = Math.min(readableEnd(segment), position + lengthToCache(expectedLength));
        return cache.readAhead(catalog.base(segment), position, to) >= to;
    }

    /** Reads a range ahead, as far as it lies in one segment. */
    void readAhead(int segment, long from, long to) {
        cache.readAhead(catalog.base(segment), from, Math.min(readableEnd(segment), to));
    }

    @Override
    public int maxReadAheadLength() {
        return isAttached() ? cache.maxLoadLength() / 2 : 0;
    }

    /** The end of a segment's durable records. */
    long readableEnd(int segment) {
        return Math.min(catalog.recordEnd(segment), durablePosition.getAsLong());
    }

    /** Copies a range to the start of a buffer if it has been fetched, and returns whether it has. */
    boolean copyFetched(int segment, long position, int length, ByteBuffer destination) throws IOException {
        if (!isAttached()) {
            return false;
        } else if (length > cache.maxLoadLength()) {
            return longRecords.has(position) && copyPreloaded(segment, position, destination.slice(0, length));
        }
        try {
            return cache.copy(position, length, destination);
        } catch (IOException e) {
            // The disk may have recovered when the next reader comes.
            discard(position, position + length);
            throw e;
        }
    }

    private boolean copyPreloaded(int segment, long position, ByteBuffer destination) throws IOException {
        catalog.read(segment, position - catalog.base(segment), destination);
        return !destination.hasRemaining();
    }

    /** Makes the next readers of a range see what the files hold now. */
    void discard(long from, long to) {
        if (isAttached()) {
            cache.discard(from, to);
        }
    }

    @Override
    public Pending start(int length, Runnable read) {
        if (!isAttached()) {
            return JournalReads.super.start(length, read);
        }
        PendingReads reads = pending;
        DiskRead started = reads.start(length, read::run);
        return () -> reads.await(started);
    }

    @Override
    public void park(Runnable resume) {
        pending.park(resume);
    }

    @Override
    public ReadStatistics statistics() {
        return pending == null ? JournalReads.super.statistics() : pending.statistics();
    }

    void close() {
        if (pending != null) {
            pending.close();
        }
    }
}
