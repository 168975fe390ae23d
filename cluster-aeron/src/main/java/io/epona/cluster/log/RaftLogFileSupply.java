package io.epona.cluster.log;

import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.StorageDirectory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the files of the Raft log. An fsync is fastest in a file whose blocks were written before, since it then
 * commits no metadata. So the next file is prepared in the background, from a purged file or from zeros. If it is not
 * ready in time, the log continues in a sparse file.
 *
 * <p>No spare outlives an incarnation of Aeron, so a recycled file is always from an earlier part of the same log. One
 * background thread calls {@link #step} and {@link #close}. The other methods are for any thread.
 */
public final class RaftLogFileSupply {
    /** There is nothing to do until the next wake-up. */
    public static final long NOTHING_TO_DO = Long.MAX_VALUE;

    static final String SPARE_FILE = "spare.tmp";

    private static final Logger LOGGER = LoggerFactory.getLogger(RaftLogFileSupply.class);

    /** Zero-filling is not worth its bandwidth while writes have this size: it only speeds up short fsyncs. */
    private static final int BIG_WRITE_LENGTH = 128 * 1024;

    private static final long BUSY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A longer step has waited for the disk. */
    private static final long CACHED_STEP_NS = TimeUnit.MICROSECONDS.toNanos(300);

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    /** The next file is prepared this much faster than the log fills its last one. */
    private static final int PACE = 2;

    private final StorageDirectory directory;
    private final RaftLogSpare.Layout layout;
    private final int purgedLimit;
    private final NanoClock clock;
    private final Runnable wake;

    // Guarded by this
    private final ArrayDeque<String> purged = new ArrayDeque<>();
    private boolean isSpareReady;
    private OptionalLong key = OptionalLong.empty();

    private volatile boolean hasRoom = true;
    private volatile boolean isRecyclingAllowed;
    private volatile long wantedLength;
    private volatile long preparedLength;
    private volatile long busyUntilNs;

    // Background thread
    private RaftLogSpare spare;
    private long pausedUntilNs;
    private boolean isMarked;

    /**
     * @param directory the archive's
     * @param maxPurgedLength how much of the purged files may wait to be recycled
     * @param wake causes {@link #step} to be called soon
     */
    public RaftLogFileSupply(
            StorageDirectory directory,
            RaftLogSpare.Layout layout,
            long maxPurgedLength,
            NanoClock clock,
            Runnable wake) {
        this.directory = directory;
        this.layout = layout;
        this.clock = clock;
        this.wake = wake;
        purgedLimit = (int) (maxPurgedLength / layout.segmentLength()) + 1;
        busyUntilNs = clock.nanoTime();
        pausedUntilNs = busyUntilNs;
    }

    /**
     * @param hasDiskRoom whether the disk has room for spares; if not, they are deleted
     * @param mayRecycle whether no release will open this log that expects zeros after its end
     */
    public void configure(boolean hasDiskRoom, boolean mayRecycle) {
        if (hasDiskRoom != hasRoom || mayRecycle != isRecyclingAllowed) {
            hasRoom = hasDiskRoom;
            isRecyclingAllowed = mayRecycle;
            wake.run();
        }
    }

    /** Takes over the files between two segment boundaries, which Aeron's catalog no longer has. */
    public void addPurged(long recording, long start, long end) {
        synchronized (this) {
            for (long base = start; base < end; base += layout.segmentLength()) {
                purged.add(AeronArchiveRecording.segmentName(recording, base));
            }
        }
        wake.run();
    }

    /** The key that the {@link RecyclingMarker} has, or will have. */
    synchronized long key() throws IOException {
        if (key.isEmpty()) {
            key = OptionalLong.of(RecyclingMarker.read(directory).orElseGet(new SecureRandom()::nextLong));
        }
        return key.getAsLong();
    }

    /** Opens the file that begins at a position. A new one has a durable name when this returns. */
    DiskFile open(long recording, long base, int segmentLength) throws IOException {
        String name = AeronArchiveRecording.segmentName(recording, base);
        if (segmentLength == layout.segmentLength() && !directory.list().contains(name)) {
            installSpare(name);
        }
        DiskFile file = directory.open(name);
        try {
            if (file.length() < segmentLength) {
                file.write(segmentLength - 1L, ByteBuffer.allocate(1));
                // Recovery takes a short file for damage, so its size must be durable before a write can be torn.
                file.force();
            }
            directory.sync();
            return file;
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    private synchronized void installSpare(String name) throws IOException {
        if (isSpareReady) {
            directory.rename(SPARE_FILE, name);
            isSpareReady = false;
            preparedLength = 0;
            wantedLength = 0;
        }
    }

    /** Called after each write, with the space that is left in the log's last file. */
    void onWritten(long length, long remainingLength) {
        if (length >= BIG_WRITE_LENGTH) {
            busyUntilNs = clock.nanoTime() + BUSY_NS;
        }
        wantedLength = Math.min(layout.segmentLength(), PACE * (layout.segmentLength() - remainingLength));
        if (hasRoom && wantedLength - preparedLength >= RaftLogSpare.STEP_LENGTH) {
            wake.run();
        }
    }

    /** Prepares a whole spare at once, for a log that has no file yet. Before the background thread starts. */
    public void prepareFirst() {
        wantedLength = layout.segmentLength();
        step(layout.segmentLength());
    }

    /** Performs one short step, and returns the nanoseconds until the next, or {@link #NOTHING_TO_DO}. */
    public long step() {
        return step(RaftLogSpare.STEP_LENGTH);
    }

    private long step(int length) {
        try {
            String surplus = takeSurplus();
            if (surplus != null) {
                directory.deleteGradually(surplus);
                return 0;
            } else if (!hasRoom) {
                discardSpare();
                return NOTHING_TO_DO;
            }
            return prepare(length);
        } catch (IOException | UncheckedIOException e) {
            // The log works without spares, and its writer reports a failing disk.
            LOGGER.warn("spare file of the Raft log cannot be prepared or deleted: cause={}", e.toString());
            pausedUntilNs = clock.nanoTime() + RETRY_NS;
            discardQuietly();
            return 0;
        }
    }

    private synchronized String takeSurplus() {
        return purged.size() > (hasRoom && isRecyclingAllowed ? purgedLimit : 0) ? purged.poll() : null;
    }

    private long prepare(int length) throws IOException {
        if (wantedLength - preparedLength < RaftLogSpare.STEP_LENGTH || isSpareReady()) {
            return NOTHING_TO_DO;
        }
        long nowNs = clock.nanoTime();
        boolean isRecycling = spare == null ? hasPurged() : spare.isRecycled();
        long waitNs = Math.max(pausedUntilNs - nowNs, isRecycling ? 0 : busyUntilNs - nowNs);
        if (spare != null && !isRecycling && hasPurged()) {
            discardSpare();
            return 0;
        } else if (waitNs > 0) {
            return waitNs;
        } else if (spare == null) {
            if (!isRecycling && !RaftLogSpare.isAffordable(directory.usableSpace(), layout.segmentLength())) {
                pausedUntilNs = nowNs + RETRY_NS;
                return RETRY_NS;
            }
            spare = beginSpare();
        }
        preparedLength = spare.step(length);
        long endNs = clock.nanoTime();
        if (endNs - nowNs > CACHED_STEP_NS && busyUntilNs - endNs > 0) {
            // A purged file that has left the page cache takes as much of the volume's bandwidth as zeros do.
            pausedUntilNs = endNs + BUSY_NS;
        }
        if (preparedLength == layout.segmentLength()) {
            spare.close();
            spare = null;
            synchronized (this) {
                isSpareReady = true;
            }
        }
        return 0;
    }

    private synchronized boolean isSpareReady() {
        return isSpareReady;
    }

    private synchronized boolean hasPurged() {
        return isRecyclingAllowed && !purged.isEmpty();
    }

    private synchronized String takePurged() {
        return isRecyclingAllowed ? purged.poll() : null;
    }

    private RaftLogSpare beginSpare() throws IOException {
        String former = takePurged();
        if (former != null) {
            directory.rename(former, SPARE_FILE);
            if (!isMarked) {
                RecyclingMarker.write(directory, key());
                isMarked = true;
            }
        }
        return new RaftLogSpare(directory.open(SPARE_FILE), layout, former != null);
    }

    private void discardSpare() throws IOException {
        synchronized (this) {
            isSpareReady = false;
        }
        preparedLength = 0;
        RaftLogSpare open = spare;
        spare = null;
        if (open != null) {
            open.close();
        }
        if (directory.list().contains(SPARE_FILE)) {
            directory.deleteGradually(SPARE_FILE);
        }
    }

    private void discardQuietly() {
        try {
            discardSpare();
        } catch (IOException e) {
            LOGGER.debug("spare file of the Raft log is left until the next start: cause={}", e.toString());
        }
    }

    /** Deletes the spare and the purged files, whose space a node that has stopped may need. */
    public void close() {
        hasRoom = false;
        discardQuietly();
        try {
            for (String name = takeSurplus(); name != null; name = takeSurplus()) {
                directory.delete(name);
            }
        } catch (IOException e) {
            LOGGER.debug("purged files of the Raft log are left until the next start: cause={}", e.toString());
        }
    }
}
