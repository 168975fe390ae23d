package io.epona.journal.segment;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import io.epona.logging.AsyncLogger;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Arrays;

/**
 * The segments of the log with their reference counts, and a bounded cache of files open for reading. Owner thread
 * only. Indexes count from the oldest segment and shift when it is dropped.
 */
public final class JournalSegmentCatalog implements Closeable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(JournalSegmentCatalog.class);
    private static final int OPEN_LIMIT = 64;

    private final StorageDirectory directory;
    private final OpenFile[] open = new OpenFile[OPEN_LIMIT];
    private Segment[] segments = new Segment[16];
    private int count;
    private long useCount;
    private long liveLength;
    private long referenceCount;

    public JournalSegmentCatalog(StorageDirectory directory) {
        this.directory = directory;
    }

    /**
     * Adds the segment that follows all others.
     *
     * @param firstRecord where its records start
     * @param previousEnd where those of the segment before end
     * @param createdMs when it was begun, in milliseconds since 1970
     */
    public void add(long base, int length, long firstRecord, long previousEnd, long createdMs) {
        if (count == segments.length) {
            segments = Arrays.copyOf(segments, count * 2);
        }
        if (count > 0) {
            segments[count - 1].recordEnd = previousEnd;
        }
        segments[count] = new Segment(base, length, firstRecord, createdMs);
        count++;
    }

    public int count() {
        return count;
    }

    public long newestBase() {
        return segments[count - 1].base;
    }

    public int newestLength() {
        return segments[count - 1].length;
    }

    /** Index of the segment that a position lies in, or -1. */
    public int indexOf(long position) {
        // Most lookups are for the newest or the oldest segment.
        if (position >= segments[count - 1].base) {
            return position < segments[count - 1].end() ? count - 1 : -1;
        }
        int low = 0;
        int high = count - 1;
        while (low < high) {
            int middle = low + high >>> 1;
            if (position < segments[middle].end()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return position >= segments[low].base ? low : -1;
    }

    public long base(int index) {
        return segments[index].base;
    }

    public int length(int index) {
        return segments[index].length;
    }

    /** The base position of the following segment. */
    public long end(int index) {
        return segments[index].end();
    }

    public long firstRecord(int index) {
        return segments[index].firstRecord;
    }

    /** When the segment was begun, in milliseconds since 1970. */
    public long createdMs(int index) {
        return segments[index].createdMs;
    }

    /** The end of the segment's records; for the newest segment, the end of the segment. */
    public long recordEnd(int index) {
        return segments[index].recordEnd;
    }

    /** As {@link #indexOf}, but throws {@link IllegalArgumentException} if the position lies in no segment. */
    public int requireIndexOf(long position) {
        int index = indexOf(position);
        if (index < 0) {
            throw new IllegalArgumentException("position lies in no segment: position=" + position);
        }
        return index;
    }

    /** Adds references to a segment or, with negative values, removes them. */
    public void addReferences(long position, int references, long length) {
        Segment segment = segments[requireIndexOf(position)];
        if (segment.referenceCount + references < 0) {
            throw new IllegalStateException("more references released than retained: position=" + position
                    + " references=" + segment.referenceCount + " released=" + -references);
        }
        segment.referenceCount += references;
        segment.liveLength += length;
        referenceCount += references;
        liveLength += length;
    }

    public long liveLength() {
        return liveLength;
    }

    /** The most that any segment has left unused at its end, because the next record did not fit. */
    public long largestUnusedLength() {
        long largest = 0;
        for (int i = 0; i < count; i++) {
            largest = Math.max(largest, segments[i].end() - segments[i].recordEnd);
        }
        return largest;
    }

    public long referenceCount() {
        return referenceCount;
    }

    public long liveLength(int index) {
        return segments[index].liveLength;
    }

    public int largestLength() {
        int largest = 0;
        for (int i = 0; i < count; i++) {
            largest = Math.max(largest, segments[i].length);
        }
        return largest;
    }

    public long referenceCount(int index) {
        return segments[index].referenceCount;
    }

    /** How many segments end at or before a position; never the newest. */
    public int countBefore(long position) {
        int before = 0;
        while (before < count - 1 && segments[before].end() <= position) {
            before++;
        }
        return before;
    }

    /** Forgets the oldest segments and closes their files. */
    public void dropOldest(int dropped) {
        long end = segments[dropped].base;
        System.arraycopy(segments, dropped, segments, 0, count - dropped);
        Arrays.fill(segments, count - dropped, count, null);
        count -= dropped;
        for (int i = 0; i < OPEN_LIMIT; i++) {
            if (open[i] != null && open[i].base < end) {
                closeDropped(i);
            }
        }
    }

    /** Reads from a segment whose file is known to exist, up to its end. */
    public int read(int index, long offset, ByteBuffer destination) throws IOException {
        int start = destination.position();
        try {
            return file(index).file.read(offset, destination);
        } catch (ClosedChannelException _) {
            // An interrupt of the owner's thread closed the channel. The owner still needs the file, so reopen it.
            boolean wasInterrupted = Thread.interrupted();
            close(slot(index));
            destination.position(start);
            int length = file(index).file.read(offset, destination);
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
            return length;
        }
    }

    private OpenFile file(int index) throws IOException {
        int slot = slot(index);
        OpenFile file = open[slot];
        long base = segments[index].base;
        if (file == null || file.base != base) {
            close(slot);
            file = new OpenFile(base, directory.openToRead(SegmentHeader.fileName(base)));
            open[slot] = file;
        }
        file.lastUse = ++useCount;
        return file;
    }

    /** The slot of the segment's open file or, if it is not open, the slot to use for it. */
    private int slot(int index) {
        int best = 0;
        for (int i = 0; i < OPEN_LIMIT; i++) {
            if (open[i] != null && open[i].base == segments[index].base) {
                return i;
            }
            if (lastUse(i) < lastUse(best)) {
                best = i;
            }
        }
        return best;
    }

    private long lastUse(int slot) {
        return open[slot] == null ? 0 : open[slot].lastUse;
    }

    private void closeDropped(int slot) {
        try {
            close(slot);
        } catch (IOException e) {
            LOGGER.warn("segment cannot be closed: directory={}", directory, e);
        }
    }

    private void close(int slot) throws IOException {
        OpenFile file = open[slot];
        if (file != null) {
            open[slot] = null;
            file.file.close();
        }
    }

    @Override
    public void close() throws IOException {
        for (int i = 0; i < OPEN_LIMIT; i++) {
            close(i);
        }
    }

    private static final class Segment {
        private final long base;
        private final int length;
        private final long firstRecord;
        private final long createdMs;
        private long recordEnd;
        private long referenceCount;
        private long liveLength;

        Segment(long base, int length, long firstRecord, long createdMs) {
            this.base = base;
            this.length = length;
            this.firstRecord = firstRecord;
            this.createdMs = createdMs;
            recordEnd = base + length;
        }

        long end() {
            return base + length;
        }
    }

    private static final class OpenFile {
        private final long base;
        private final DiskFile file;
        private long lastUse;

        OpenFile(long base, DiskFile file) {
            this.base = base;
            this.file = file;
        }
    }
}
