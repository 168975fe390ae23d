package io.epona.journal.timing;

import io.epona.logging.AsyncLogger;
import java.util.concurrent.TimeUnit;

/** Logs the progress of recovering a large log every few seconds. */
public final class RecoveryProgressLogger {
    private static final AsyncLogger LOGGER = AsyncLogger.of(RecoveryProgressLogger.class);
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(3);
    /** The clock is checked only after this many bytes. */
    private static final long STEP_LENGTH = 16L * 1024 * 1024;

    private final Object directory;
    private final long startPosition;
    private final long endPosition;
    private long nextPosition;
    private long loggedNs = System.nanoTime();

    /** @param endPosition an upper bound on the end of the log */
    public RecoveryProgressLogger(Object directory, long startPosition, long endPosition) {
        this.directory = directory;
        this.startPosition = startPosition;
        this.endPosition = endPosition;
        nextPosition = startPosition + STEP_LENGTH;
    }

    /** Notes that everything before the position has been read. */
    public void reach(long position) {
        if (position >= nextPosition) {
            nextPosition = position + STEP_LENGTH;
            long nowNs = System.nanoTime();
            if (nowNs - loggedNs >= INTERVAL_NS) {
                loggedNs = nowNs;
                log(position);
            }
        }
    }

    private void log(long position) {
        LOGGER.info(
                "reading the log: directory={} position={} endPosition={} percent={}",
                directory,
                position,
                endPosition,
                100 * (position - startPosition) / (endPosition - startPosition));
    }
}
