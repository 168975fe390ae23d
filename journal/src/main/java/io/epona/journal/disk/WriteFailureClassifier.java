package io.epona.journal.disk;

import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * Decides whether a write has failed for lack of space. Thread-safe; each failure blocks for up to two fsyncs.
 *
 * <p>Java reports no error number, the system's error text is translated, and the free space does not reflect quotas or
 * inodes. So this class probes the directory. A disk that is out of space still rewrites an existing file, but refuses
 * a new one. A broken disk refuses both, and if both work, either space has returned or the fault lies with the one
 * file.
 *
 * <p>The probes never sync that file or the directory, so they cannot consume an error that another fsync must see.
 */
public final class WriteFailureClassifier {
    /** Deleted at once, or at the next start. */
    public static final String PROBE_FILE = "space.tmp";

    /** How often a write is tried that fails although the disk has room. */
    public static final int MAX_ATTEMPTS = 3;

    private static final AsyncLogger LOGGER = AsyncLogger.of(WriteFailureClassifier.class);

    /** The space that a file system may need for its own metadata, in addition to the bytes of a write. */
    private static final int METADATA_LENGTH = 16 * 1024;

    /** The JDK copies each write to direct memory, which the thread then keeps. */
    private static final int CHUNK_LENGTH = 64 * 1024;

    private static final int MIN_PROBE_LENGTH = 256 * 1024;

    /** A file system allocates a longer write in parts, so that its failure leaves less space than this. */
    private static final int MAX_PROBE_LENGTH = 4 * 1024 * 1024;

    /**
     * How long a lack of space explains further failures. Space can return between a write and its probe, above all
     * because the thread that failed first deletes its unfinished file. This exceeds the intervals of the journal's
     * retries.
     */
    private static final long SHORTAGE_NS = TimeUnit.SECONDS.toNanos(3);

    /** These file systems need space even to rewrite a file. A network file system may be stored on such a one. */
    private static final Pattern COPY_ON_WRITE = Pattern.compile("(?i)btrfs|zfs|apfs|bcachefs|refs|nfs\\d?");

    /**
     * Here a write may report that an earlier one was lost, in place of the next fsync. Repeating it would hide that
     * loss.
     */
    private static final Pattern DEFERS_ERRORS =
            Pattern.compile("(?i)nfs\\d?|cifs|smb.*|9p|ceph|lustre|virtiofs|fuse.*");

    private final StorageDirectory directory;
    private final LongSupplier nanoTime;
    private long shortageEndNs;

    private enum Diagnosis {
        OUT_OF_SPACE,
        REPEATABLE,
        AS_REPORTED;

        IOException applyTo(IOException failure) {
            return this == OUT_OF_SPACE ? new OutOfSpaceException(failure.getMessage(), failure) : failure;
        }
    }

    /** @param directory is probed only if it has the pid file of a {@link DirectoryLock}, which the caller must hold */
    public WriteFailureClassifier(StorageDirectory directory, LongSupplier nanoTime) {
        this.directory = directory;
        this.nanoTime = nanoTime;
        shortageEndNs = nanoTime.getAsLong();
    }

    /**
     * Returns a failure as an {@link OutOfSpaceException} if it is for lack of space, and otherwise unchanged. Call
     * this before deleting anything. A failed fsync may be passed only if its file is then discarded.
     *
     * @param length the number of bytes that were to be written
     */
    public IOException classify(IOException failure, long length) {
        return diagnose(failure, length).applyTo(failure);
    }

    /** Like {@link #write(DiskFile, long, ByteBuffer, long)}, for a write that needs space only for its own bytes. */
    public void write(DiskFile file, long offset, ByteBuffer source) throws IOException {
        write(file, offset, source, source.remaining());
    }

    /**
     * Writes to a file, and {@linkplain #classify classifies} a failure. If the probes find a local disk that works and
     * has room, another program may just have freed space, so the same bytes are written to the same offset again.
     *
     * @param length the space that the write may need
     */
    public void write(DiskFile file, long offset, ByteBuffer source, long length) throws IOException {
        int start = source.position();
        for (int attempt = 1; ; attempt++) {
            try {
                file.write(offset, source.position(start));
                return;
            } catch (IOException e) {
                Diagnosis diagnosis = diagnose(e, length);
                if (diagnosis != Diagnosis.REPEATABLE || attempt == MAX_ATTEMPTS) {
                    throw diagnosis.applyTo(e);
                }
                LOGGER.warn("write failed on a disk that has room, and is repeated: cause={}", e.getMessage());
            }
        }
    }

    private synchronized Diagnosis diagnose(IOException failure, long length) {
        if (failure instanceof OutOfSpaceException || hasOtherCause(failure)) {
            return Diagnosis.AS_REPORTED;
        }
        try {
            boolean isFull = directory.usableSpace() < length + METADATA_LENGTH;
            boolean isProbed = !isFull && directory.list().contains(DirectoryLock.PID_FILE);
            if (isFull || isProbed && refusesOnlyGrowth(length)) {
                shortageEndNs = nanoTime.getAsLong() + SHORTAGE_NS;
            } else if (nanoTime.getAsLong() - shortageEndNs >= 0) {
                return isProbed && !DEFERS_ERRORS.matcher(directory.type()).matches()
                        ? Diagnosis.REPEATABLE
                        : Diagnosis.AS_REPORTED;
            }
            return Diagnosis.OUT_OF_SPACE;
        } catch (IOException e) {
            failure.addSuppressed(e);
            return Diagnosis.AS_REPORTED;
        }
    }

    private static boolean hasOtherCause(IOException failure) {
        return failure instanceof AccessDeniedException
                || failure instanceof NoSuchFileException
                || failure instanceof ClosedChannelException;
    }

    /** @throws IOException if the disk is broken or read-only, or the process can open no file */
    private boolean refusesOnlyGrowth(long length) throws IOException {
        // Growth is probed first, because the rewrite would give other threads and programs time to free space.
        boolean isRefused = !canGrow((int) Math.min(Math.max(length, MIN_PROBE_LENGTH), MAX_PROBE_LENGTH));
        rewritePidFile();
        return isRefused;
    }

    private boolean canGrow(int length) {
        try {
            DiskFile probe = directory.open(PROBE_FILE);
            try (probe) {
                appendNoise(probe, length);
                // A network file system reports its quota only now.
                probe.force();
            } finally {
                directory.delete(PROBE_FILE);
            }
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** Zeros would need no space on a file system that compresses. */
    private static void appendNoise(DiskFile file, int length) throws IOException {
        long start = file.length();
        SplittableRandom random = new SplittableRandom(start);
        byte[] chunk = new byte[CHUNK_LENGTH];
        for (int done = 0; done < length; done += CHUNK_LENGTH) {
            random.nextBytes(chunk);
            file.write(start + done, ByteBuffer.wrap(chunk, 0, Math.min(CHUNK_LENGTH, length - done)));
        }
    }

    /** The pid file already has its disk block, and no message depends on it. */
    private void rewritePidFile() throws IOException {
        try (DiskFile file = directory.open(DirectoryLock.PID_FILE)) {
            ByteBuffer first = ByteBuffer.allocate(1);
            file.read(0, first);
            if (!COPY_ON_WRITE.matcher(directory.type()).matches()) {
                file.write(0, first.flip());
            }
            file.force();
        }
    }
}
