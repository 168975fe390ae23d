package io.epona.journal.read;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.job.JobRetry;
import io.epona.journal.segment.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The durable bytes of the log that reader threads have loaded. Each read fills one <em>extent</em> of consecutive
 * pages in a ring buffer, and evicts the oldest ones. Reads start in a task of their own, so that all that a reader
 * asks for can be merged, and nothing is evicted between a fetch and its use.
 *
 * <p>A read may find its segment deleted or recycled. That needs no care: positions are never reused, and nobody asks
 * for those of a dropped segment. Owner thread only.
 */
public final class ReadCache {
    /** Segments begin and end at multiples of this. */
    private static final int PAGE_LENGTH = 4096;

    private static final int MAX_EXTENT_LENGTH = 128 * 1024;

    /** On common volumes, reading over such a gap costs less than another request. */
    private static final int MAX_GAP = 16 * 1024;

    /** The ring is allocated in pieces of this size, when it first needs them. */
    private static final int SLAB_LENGTH = 1024 * 1024;

    /** How often a page is read before its failure is reported. Only the first attempt is shared with neighbours. */
    private static final int MAX_ATTEMPTS = 3;

    /** An older failure says nothing about the disk as it is now. This is less than the pause of a failed job. */
    private static final long FAILURE_VALIDITY_NS = TimeUnit.MILLISECONDS.toNanos(JobRetry.MIN_PAUSE_MS / 2);

    private final StorageDirectory directory;
    private final PendingReads reads;
    private final LongSupplier durablePosition;
    private final ByteBuffer[] slabs;
    private final int slabLength;
    private final int capacity;
    private final Map<Long, Extent> byPage = new HashMap<>();
    private final ArrayDeque<Extent> waiting = new ArrayDeque<>();
    private final List<Extent> loading = new ArrayList<>();

    /** The extents that have a place in the ring, oldest first. */
    private final ArrayDeque<Extent> placed = new ArrayDeque<>();

    /** Where the next extent goes; it does not wrap around. */
    private long ringOffset;

    private long waitingLength;
    private long loadingLength;

    private static final class Extent {
        private final DiskRead read;
        private final long segmentBase;
        private final long start;
        private final int attempt;
        private long end;

        /** The durable position when the read started. Later bytes may not have been written yet. */
        private long validEnd = Long.MAX_VALUE;

        private long ringOffset;
        private ByteBuffer bytes;

        Extent(DiskRead read, long segmentBase, long start, int attempt) {
            this.read = read;
            this.segmentBase = segmentBase;
            this.start = start;
            this.end = start;
            this.attempt = attempt;
        }

        int length() {
            return (int) (end - start);
        }

        /** Whether its bytes, or its failure, are or will be valid up to a position or its own end. */
        boolean isValidTo(long position) {
            return Math.min(end, position) <= validEnd
                    && !(attempt == MAX_ATTEMPTS && read.hasFailedBefore(FAILURE_VALIDITY_NS));
        }
    }

    public ReadCache(StorageDirectory directory, int length, PendingReads reads, LongSupplier durablePosition) {
        this.directory = directory;
        this.reads = reads;
        this.durablePosition = durablePosition;
        slabLength = Math.min(SLAB_LENGTH, length);
        slabs = new ByteBuffer[length / slabLength];
        capacity = slabs.length * slabLength;
        reads.afterEachPoll(this::startWaiting);
    }

    /** The most that is loaded at a time, and the longest range that may be fetched. More could evict unused reads. */
    public int maxLoadLength() {
        return capacity / 4;
    }

    /** Whether a range of one segment is loaded, or has failed for good. If not, it is requested and awaited. */
    public boolean fetch(long segmentBase, long from, long to) {
        if (waitingLength > maxLoadLength() / 2 && lacksPage(from, to)) {
            return reads.await(requestWhole(segmentBase, from, to).read);
        }
        boolean isLoaded = true;
        for (long at = from; at < to; ) {
            Extent extent = byPage.get(at / PAGE_LENGTH);
            if (extent == null || !extent.isValidTo(to)) {
                extent = request(segmentBase, at, 1);
            } else if (extent.read.failure() != null && extent.attempt < MAX_ATTEMPTS) {
                extent = request(segmentBase, at, extent.attempt + 1);
            }
            isLoaded &= reads.await(extent.read);
            if (extent.attempt == MAX_ATTEMPTS && (!extent.read.isDone() || extent.read.failure() != null)) {
                // The failure of a last attempt could expire while later pages are awaited, and so on for ever.
                break;
            }
            at = extent.end;
        }
        return isLoaded;
    }

    private boolean lacksPage(long from, long to) {
        for (long at = from; at < to; at = byPage.get(at / PAGE_LENGTH).end) {
            if (!byPage.containsKey(at / PAGE_LENGTH)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Requests even the cached pages of a range, and returns the last read. Behind a long line of reads they would be
     * evicted before the others arrive, and so on for ever. They keep their present extents until the new read starts.
     */
    private Extent requestWhole(long segmentBase, long from, long to) {
        Extent last = waiting.getLast();
        for (long at = from; at < to; at = last.end) {
            if (at < last.start || at >= last.end) {
                Extent present = byPage.get(at / PAGE_LENGTH);
                last = request(segmentBase, at, 1);
                byPage.put(at / PAGE_LENGTH, present == null ? last : present);
            }
        }
        return last;
    }

    /** Requests a range of one segment, unless enough is being loaded. Returns the position up to which it did. */
    public long readAhead(long segmentBase, long from, long to) {
        long at = from;
        while (at < to && waitingLength + loadingLength < maxLoadLength()) {
            Extent extent = byPage.get(at / PAGE_LENGTH);
            at = (extent == null ? request(segmentBase, at, 1) : extent).end;
        }
        return at;
    }

    /** Adds the page of a position to the read that was requested last, or to a new one. */
    private Extent request(long segmentBase, long position, int attempt) {
        long start = position & -PAGE_LENGTH;
        Extent extent = waiting.peekLast();
        if (extent == null
                || extent.segmentBase != segmentBase
                || extent.attempt != attempt
                || !reaches(extent, start)) {
            extent = new Extent(reads.newRead(), segmentBase, start, attempt);
            waiting.add(extent);
            reads.requestPoll();
        }
        for (; extent.end <= start; extent.end += PAGE_LENGTH) {
            byPage.put(extent.end / PAGE_LENGTH, extent);
            waitingLength += PAGE_LENGTH;
        }
        return extent;
    }

    /** Whether an extent may grow up to a page. It must not take over pages that a fetch may just have found. */
    private boolean reaches(Extent extent, long page) {
        boolean isNear = page >= extent.end
                && page - extent.end <= (extent.attempt == 1 ? MAX_GAP : 0)
                && page - extent.start < Math.min(MAX_EXTENT_LENGTH, maxLoadLength() / 2);
        for (long at = extent.end; isNear && at < page; at += PAGE_LENGTH) {
            isNear = !byPage.containsKey(at / PAGE_LENGTH);
        }
        return isNear;
    }

    private void startWaiting() {
        loading.removeIf(extent -> extent.read.isDone());
        loadingLength = 0;
        for (Extent extent : loading) {
            loadingLength += extent.length();
        }
        while (!waiting.isEmpty() && loadingLength < maxLoadLength() && place(waiting.peek())) {
            Extent extent = waiting.remove();
            waitingLength -= extent.length();
            loadingLength += extent.length();
            loading.add(extent);
            for (long at = extent.start; at < extent.end; at += PAGE_LENGTH) {
                byPage.put(at / PAGE_LENGTH, extent);
            }
            extent.validEnd = durablePosition.getAsLong();
            reads.start(extent.read, extent.length(), () -> load(extent));
        }
    }

    /** Gives an extent its part of the ring. Returns false if the unfinished reads leave no gap for it. */
    private boolean place(Extent extent) {
        for (int skipped = 0; !makeRoom(extent.length()); skipped++) {
            if (skipped == loading.size()) {
                return false;
            }
            // A slow read keeps its bytes for another lap, so that it delays nobody else.
            Extent slow = placed.remove();
            slow.ringOffset += capacity;
            ringOffset = slow.ringOffset + slow.length();
            placed.add(slow);
        }
        int slab = (int) (ringOffset % capacity / slabLength);
        if (slabs[slab] == null) {
            slabs[slab] = ByteBuffer.allocateDirect(slabLength);
        }
        extent.bytes = slabs[slab].slice((int) (ringOffset % slabLength), extent.length());
        extent.ringOffset = ringOffset;
        ringOffset += extent.length();
        placed.add(extent);
        return true;
    }

    /** Evicts what is in the way of the next extent. Returns false if a reader thread may still write there. */
    private boolean makeRoom(int length) {
        int leftInSlab = slabLength - (int) (ringOffset % slabLength);
        ringOffset += leftInSlab < length ? leftInSlab : 0;
        while (!placed.isEmpty() && placed.peek().ringOffset + capacity < ringOffset + length) {
            if (!placed.peek().read.isDone()) {
                return false;
            }
            forget(placed.remove());
        }
        return true;
    }

    private void forget(Extent extent) {
        for (long page = extent.start / PAGE_LENGTH; page < extent.end / PAGE_LENGTH; page++) {
            if (byPage.get(page) == extent) {
                byPage.remove(page);
            }
        }
    }

    /** Runs on a reader thread. It opens the file itself, because closing a shared one would wait for the read. */
    private void load(Extent extent) throws IOException {
        try (DiskFile file = directory.openToRead(SegmentHeader.fileName(extent.segmentBase))) {
            file.read(extent.start - extent.segmentBase, extent.bytes);
        }
        // What a truncated file lacks reads as zeros, which the records' checksums reject.
        extent.bytes.put(new byte[extent.bytes.remaining()]);
    }

    /**
     * Copies a range to the start of a buffer, and returns whether all of it was loaded.
     *
     * @throws IOException if every attempt to load a part has failed
     */
    public boolean copy(long from, int length, ByteBuffer destination) throws IOException {
        long to = from + length;
        for (long at = from; at < to; ) {
            Extent extent = byPage.get(at / PAGE_LENGTH);
            if (extent == null || !extent.read.isDone() || !extent.isValidTo(to)) {
                return false;
            }
            Throwable failure = extent.read.failure();
            if (failure != null && extent.attempt < MAX_ATTEMPTS) {
                return false;
            } else if (failure != null) {
                throw failure instanceof IOException cause ? cause : new IOException(failure);
            }
            int count = (int) (Math.min(to, extent.end) - at);
            destination.put((int) (at - from), extent.bytes, (int) (at - extent.start), count);
            at += count;
        }
        return true;
    }

    /** Forgets the finished reads that overlap a range, so that the next fetch reads the file again. */
    public void discard(long from, long to) {
        for (Extent extent : placed) {
            if (extent.start < to && from < extent.end && extent.read.isDone()) {
                forget(extent);
            }
        }
    }
}
