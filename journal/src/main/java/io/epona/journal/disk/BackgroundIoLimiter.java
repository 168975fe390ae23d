package io.epona.journal.disk;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Bounds the bytes that all I/O other than the log's own writes has in flight on the journal's volume. A volume serves
 * requests in order, so this bounds how long a commit queues behind them: 8 ms at 125 MiB/s. While commits keep the
 * volume busy, requests count double. They are admitted in the order of their arrival, so none starves.
 *
 * <p>Thread-safe. Requests block, so they are not for an event loop, and they must not be nested.
 */
public final class BackgroundIoLimiter {
    /** Longer reads and writes are split. */
    public static final int MAX_REQUEST_LENGTH = 512 * 1024;

    private static final int IN_FLIGHT_LIMIT = 2 * MAX_REQUEST_LENGTH;

    /** After this wait a request exceeds the limit. Otherwise a read that hangs would stop the next segment, too. */
    private static final long MAX_WAIT_MS = 200;

    private final Semaphore freeBytes = new Semaphore(IN_FLIGHT_LIMIT, true);
    private final BooleanSupplier isVolumeBusy;
    private final long maxWaitMs;

    /** Blocks until the volume has done the work. */
    @FunctionalInterface
    public interface Request<E extends Exception> {
        void run() throws E;
    }

    public BackgroundIoLimiter(BooleanSupplier isVolumeBusy) {
        this(isVolumeBusy, MAX_WAIT_MS);
    }

    BackgroundIoLimiter(BooleanSupplier isVolumeBusy, long maxWaitMs) {
        this.isVolumeBusy = isVolumeBusy;
        this.maxWaitMs = maxWaitMs;
    }

    /** Runs a request of about this size on the calling thread, when its turn has come. */
    public <E extends Exception> void run(int length, Request<E> request) throws E {
        int acquired = acquire(length);
        try {
            request.run();
        } finally {
            freeBytes.release(acquired);
        }
    }

    private int acquire(int length) {
        // No request takes the whole limit, or reads from the page cache would wait for a checkpoint's fsync.
        int cost = (int) Math.min(MAX_REQUEST_LENGTH, length * (isVolumeBusy.getAsBoolean() ? 2L : 1L));
        try {
            return freeBytes.tryAcquire(cost, maxWaitMs, TimeUnit.MILLISECONDS) ? cost : 0;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    /** Limits a file's reads and writes. Each write is synced, or the kernel would later flush them all at once. */
    public DiskFile limit(DiskFile file) {
        return new LimitedFile(file);
    }

    /** Limits the bulk reads of a file's stream. */
    public InputStream limit(InputStream file) {
        return new FilterInputStream(file) {
            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                int acquired = acquire(length);
                try {
                    return super.read(bytes, offset, Math.min(length, MAX_REQUEST_LENGTH));
                } finally {
                    freeBytes.release(acquired);
                }
            }
        };
    }

    private final class LimitedFile implements DiskFile {
        private final DiskFile file;

        LimitedFile(DiskFile file) {
            this.file = file;
        }

        @Override
        public int read(long offset, ByteBuffer destination) throws IOException {
            int start = destination.position();
            boolean isAtEnd = false;
            while (destination.hasRemaining() && !isAtEnd) {
                ByteBuffer slice = nextSlice(destination);
                run(slice.remaining(), () -> file.read(offset + destination.position() - start, slice));
                destination.position(destination.position() + slice.position());
                isAtEnd = slice.hasRemaining();
            }
            return destination.position() - start;
        }

        @Override
        public void write(long offset, ByteBuffer source) throws IOException {
            int start = source.position();
            while (source.hasRemaining()) {
                ByteBuffer slice = nextSlice(source);
                run(slice.remaining(), () -> {
                    file.write(offset + source.position() - start, slice);
                    file.force();
                });
                source.position(source.position() + slice.capacity());
            }
        }

        private static ByteBuffer nextSlice(ByteBuffer buffer) {
            return buffer.slice(buffer.position(), Math.min(buffer.remaining(), MAX_REQUEST_LENGTH));
        }

        @Override
        public void force() {
            // Each write was synced.
        }

        @Override
        public long length() throws IOException {
            return file.length();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
