package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The fully allocated files that can become segments: recycled ones, which are fastest to write, and zero-filled ones.
 * Thread-safe; no method blocks.
 */
public final class SpareSegmentPool {
    private static final Pattern FILE_NAME = Pattern.compile("spare-\\d{1,9}\\.tmp");

    private final ArrayDeque<Spare> recycled = new ArrayDeque<>();
    private final ArrayDeque<Spare> zeroed = new ArrayDeque<>();
    /** The spare that is already named as the next segment, or null. It counts as a spare until that segment starts. */
    private Spare named;

    /** Up to where the segments that have started have their disk space. */
    private long begunEnd;

    private int extraCount;
    private int lastNumber;

    public SpareSegmentPool(List<Spare> found, long begunEnd) {
        this.begunEnd = begunEnd;
        found.forEach(this::add);
    }

    public static boolean isFileName(String name) {
        return FILE_NAME.matcher(name).matches();
    }

    /**
     * Finds the usable spares that an earlier process left.
     *
     * @param journalId spares of another journal are ignored
     */
    public static List<Spare> find(StorageDirectory directory, int segmentLength, long journalId) throws IOException {
        List<Spare> found = new ArrayList<>();
        for (String name :
                directory.list().stream().filter(SpareSegmentPool::isFileName).toList()) {
            byte[] bytes = new byte[SegmentHeader.MAX_LENGTH];
            try (DiskFile file = directory.openToRead(name)) {
                file.read(0, ByteBuffer.wrap(bytes));
                if (file.length() != segmentLength) {
                    continue;
                }
            }
            if (Arrays.equals(bytes, new byte[bytes.length])) {
                found.add(new Spare(name, SegmentHeader.NO_FORMER));
            } else if (SegmentHeader.isIntact(bytes)
                    && SegmentHeader.decode(bytes).journalId() == journalId) {
                SegmentHeader header = SegmentHeader.decode(bytes);
                found.add(new Spare(name, header.hasBegun() ? header.basePosition() : header.formerBase()));
            }
        }
        return found;
    }

    public synchronized void add(Spare spare) {
        (spare.isRecycled() ? recycled : zeroed).add(spare);
        lastNumber = Math.max(lastNumber, spare.number());
    }

    /** How many {@linkplain DiskFullSegmentReserve#setExtraSpares extra spares} the pool should have. */
    public synchronized int extraCount() {
        return extraCount;
    }

    synchronized void setExtraCount(int count) {
        extraCount = count;
    }

    /** Removes and returns a zero-filled spare if the pool exceeds a limit; null if it does not, or has none. */
    public synchronized Spare takeSurplus(int limit) {
        return count() > limit ? zeroed.poll() : null;
    }

    /** Takes out a recycled spare, or else a zero-filled one if the pool exceeds a limit; null if there is neither. */
    public synchronized Spare take(int limit) {
        return recycled.isEmpty() ? takeSurplus(limit) : recycled.poll();
    }

    /** Notes which spare is named as the next segment; null if none is. */
    public synchronized void name(Spare spare) {
        named = spare;
    }

    /** Notes that the named segment has started, and has its disk space up to a position. */
    public synchronized void onBegun(long end) {
        named = null;
        begunEnd = end;
    }

    /** Notes that the newest segment has its disk space up to a position, and returns whether that is further. */
    public synchronized boolean onAllocated(long end) {
        boolean isFurther = end > begunEnd;
        begunEnd = Math.max(begunEnd, end);
        return isFurther;
    }

    /** Where the log would end if it used all spares. */
    public synchronized long allocatedEnd(int segmentLength) {
        return begunEnd + (long) count() * segmentLength;
    }

    public synchronized int count() {
        return recycled.size() + zeroed.size() + (named == null ? 0 : 1);
    }

    public synchronized int recycledCount() {
        return recycled.size() + (named == null || !named.isRecycled() ? 0 : 1);
    }

    /** A name that no file has. */
    public synchronized String nextName() {
        lastNumber++;
        return "spare-" + lastNumber + ".tmp";
    }

    /**
     * A fully allocated file of the segment size.
     *
     * @param formerBase the base of its previous segment, or {@link SegmentHeader#NO_FORMER} if it holds only zeros
     */
    public record Spare(String name, long formerBase) {
        public boolean isRecycled() {
            return formerBase != SegmentHeader.NO_FORMER;
        }

        private int number() {
            return Integer.parseInt(name.substring(name.indexOf('-') + 1, name.indexOf('.')));
        }
    }
}
