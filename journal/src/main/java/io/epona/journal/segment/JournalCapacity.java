package io.epona.journal.segment;

import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.AsyncLogger;
import java.io.IOException;

/**
 * How far the log can grow, in whole segments: those that exist, the spares, and as many as fit on the disk. The
 * pipeline thread measures that, and the owner compares it with what it has appended, so records that are still in
 * memory count. Thread-safe.
 *
 * <p>The last {@value DiskFullSegmentReserve#COUNT} segments are the reserve. The owner may enlarge it. It is also
 * larger while the log has records near or above the segment size, since compaction must be able to copy those too.
 */
public final class JournalCapacity {
    private static final int NEARLY_FULL_SEGMENTS = 5;

    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalCapacity.class);

    /** This fraction of a segment is left to other files. */
    private static final int MARGIN_FRACTION = 8;

    /** Two segments allow for a copy that leaves this fraction of a segment unused. */
    private static final int UNUSED_FRACTION = 4;

    /** More than any disk has, and far from overflow. */
    private static final long UNLIMITED = 1L << 60;

    private final StorageDirectory directory;
    private final int segmentLength;

    private volatile long allocatedEnd;
    private volatile long end;
    private volatile long length;
    private volatile long newestEnd;
    private volatile long oversize;
    private volatile long addedReserve;
    private volatile long wantedFreeSpace;
    private volatile boolean mayHaveQuota;

    public JournalCapacity(StorageDirectory directory, int segmentLength) {
        this.directory = directory;
        this.segmentLength = segmentLength;
    }

    /** Owner thread: called at the start, and when a segment was added or dropped. */
    public void onSegmentsChanged(JournalSegmentCatalog catalog) {
        long unused = Math.min(segmentLength, catalog.largestUnusedLength());
        long largest = catalog.largestLength();
        // Reserve room to copy an oversized record. Its copy cannot use a spare segment, and needs free space while
        // another spare is being created.
        oversize = (largest > segmentLength ? largest + segmentLength : 0)
                + Math.max(0, unused - segmentLength / UNUSED_FRACTION);
        newestEnd = catalog.newestBase() + catalog.newestLength();
    }

    /**
     * Pipeline thread: publishes a measurement.
     *
     * @param start where the oldest segment file starts, which may be dropped already
     * @param newAllocatedEnd where the log would end with all spares
     * @param unallocated the size of the segments that could be created beyond that
     */
    void update(long start, long newAllocatedEnd, long unallocated) {
        allocatedEnd = newAllocatedEnd;
        end = newAllocatedEnd + unallocated;
        length = end - start;
    }

    /**
     * The size of the whole segments that fit into the free space and this many bytes more. Queries the file system.
     */
    public long unallocated(long extraSpace) {
        long usable;
        try {
            usable = Math.min(UNLIMITED, directory.usableSpace()) + extraSpace;
        } catch (IOException e) {
            LOGGER.warn("cannot determine free disk space: directory={}", directory, e);
            usable = UNLIMITED;
        }
        return Math.max(0, usable - segmentLength / MARGIN_FRACTION) / segmentLength * segmentLength;
    }

    /** Asks the file system whether it may have a quota. Called at the start. */
    public void detectQuota() {
        try {
            mayHaveQuota = directory.mayHaveQuota();
        } catch (IOException e) {
            LOGGER.warn("cannot determine whether the disk has a quota: directory={}", directory, e);
        }
    }

    /** Pipeline thread: the disk has refused a file although it reports plenty of free space. */
    void onQuotaReached() {
        mayHaveQuota = true;
    }

    /** Whether the log may be unable to reach its {@link #end}, because the free space does not show a quota. */
    public boolean mayHaveQuota() {
        return mayHaveQuota;
    }

    /** The free space required for another segment, and for the part of the reserve that has no spares. */
    public long requiredSpace() {
        long beyondSpares = oversize + addedReserve + segmentLength - 1;
        return beyondSpares / segmentLength * segmentLength + segmentLength + segmentLength / MARGIN_FRACTION;
    }

    /** The position up to which the log can grow without dropping a segment. */
    public long end() {
        return end;
    }

    /** The size that the log can have once its dropped segments are removed. */
    public long length() {
        return length;
    }

    public long reserveLength() {
        return (long) DiskFullSegmentReserve.COUNT * segmentLength + oversize + addedReserve;
    }

    /** Owner thread. */
    public void setAddedReserve(long bytes) {
        addedReserve = bytes;
    }

    /**
     * Whether another file may grow by this much: the spares that the reserve lacks come first. Queries the file
     * system.
     */
    public boolean hasRoomForFile(long bytes) {
        return allocatedEnd + unallocated(-bytes) - newestEnd >= reserveLength();
    }

    /** Whether the segment after the newest would be part of the reserve. */
    public boolean isFull() {
        return end - newestEnd < reserveLength() + segmentLength;
    }

    /** Whether optional files must be removed. That is earlier than a broker shortens its history. */
    public boolean isNearlyFull() {
        return end - newestEnd < reserveLength() + (long) NEARLY_FULL_SEGMENTS * segmentLength + wantedFreeSpace;
    }

    /** Makes the disk {@linkplain #isNearlyFull nearly full} this much earlier. */
    public void setWantedFreeSpace(long bytes) {
        wantedFreeSpace = bytes;
    }

    /**
     * Whether this many bytes after a position stay out of the reserve. For more than fits into a segment, queries the
     * file system: spares are of no use to a record that needs a larger file.
     *
     * @param durablePosition the files up to it have taken their space, even if no measurement has counted them yet
     */
    public boolean hasRoomFor(long position, long durablePosition, long bytes) {
        long limit = end;
        if (bytes > segmentLength - SegmentHeader.LENGTH - JournalRecordFormat.BATCH_LENGTH) {
            long sparesEnd = newestEnd + (long) DiskFullSegmentReserve.COUNT * segmentLength;
            limit = Math.max(durablePosition, Math.min(allocatedEnd, sparesEnd)) + unallocated(0);
        }
        return bytes == 0 || position + bytes <= limit - reserveLength();
    }
}
