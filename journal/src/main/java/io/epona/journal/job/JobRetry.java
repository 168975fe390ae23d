package io.epona.journal.job;

import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The failures of one background job since it last succeeded. A job never gives up: after a failure it pauses for as
 * long as it has been failing, within bounds, and tries again. A failure that lasts is
 * {@linkplain BackgroundJobs#failures reported} until the job succeeds. The log shows the first failure, the start of
 * that report and the recovery, but no retries.
 *
 * <p>This is only for work that is safe to repeat, which an fsync of the log is not. Confined to the job's thread.
 */
public final class JobRetry {
    public static final long MIN_PAUSE_MS = 1_000;
    public static final long MAX_PAUSE_MS = 30_000;

    /** A failure lasts if an attempt fails this long after the first one. */
    public static final long LASTING_MS = 10_000;

    private static final AsyncLogger LOGGER = AsyncLogger.of(JobRetry.class);

    private final String job;
    private final LongSupplier nanoTime;
    private final Map<String, String> lastingCauses;

    private long failureCount;
    private long firstFailureNs;
    private boolean isPaused;
    private long pauseEndNs;

    JobRetry(String job, LongSupplier nanoTime, Map<String, String> lastingCauses) {
        this.job = job;
        this.nanoTime = nanoTime;
        this.lastingCauses = lastingCauses;
    }

    /** Notes a failed attempt, and returns the milliseconds for which the job {@link #isPaused}. */
    public long onFailure(Throwable failure) {
        long nowNs = nanoTime.getAsLong();
        String cause = describe(failure);
        if (failureCount++ == 0) {
            firstFailureNs = nowNs;
            LOGGER.warn("background job has failed, and will be retried: job={} cause={}", job, cause);
        }
        long failingMs = TimeUnit.NANOSECONDS.toMillis(nowNs - firstFailureNs);
        if (failingMs >= LASTING_MS && lastingCauses.put(job, cause) == null) {
            LOGGER.error("background job keeps failing: job={} failures={} cause={}", job, failureCount, cause);
        }
        long pauseMs = Math.max(MIN_PAUSE_MS, Math.min(MAX_PAUSE_MS, failingMs));
        isPaused = true;
        pauseEndNs = nowNs + TimeUnit.MILLISECONDS.toNanos(pauseMs);
        return pauseMs;
    }

    /**
     * Like {@link #onFailure}, for a job that takes its steps in duty cycles, of which an idle broker has none.
     *
     * @param loop runs a task on the job's thread after a delay in milliseconds, and then a duty cycle
     */
    public void pauseAfter(Throwable failure, BiConsumer<Long, Runnable> loop) {
        long pauseMs = onFailure(failure);
        long endNs = pauseEndNs;
        // The timer may run a little before the clock reaches the end, or after the next pause has begun.
        loop.accept(pauseMs, () -> isPaused &= pauseEndNs != endNs);
    }

    public boolean isPaused() {
        isPaused = isPaused && nanoTime.getAsLong() - pauseEndNs < 0;
        return isPaused;
    }

    /** Whether the job has failed, and has not succeeded since. */
    public boolean isFailing() {
        return failureCount > 0;
    }

    /** Notes that the work is done, or no longer needed. Costs nothing unless the job was failing. */
    public void onSuccess() {
        if (isFailing()) {
            lastingCauses.remove(job);
            LOGGER.info("background job has recovered: job={} failures={}", job, failureCount);
            failureCount = 0;
            isPaused = false;
        }
    }

    /** The outermost exception says what the job was doing, and the innermost what the operating system said. */
    static String describe(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return FileErrors.describe(failure) + (root == failure ? "" : ": " + FileErrors.describe(root));
    }
}
