package io.epona.journal.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class JobRetryTest {
    private static final IOException ERROR = new IOException("Input/output error");

    private long nowMs = 5_000_000;
    private final BackgroundJobs jobs = new BackgroundJobs(() -> TimeUnit.MILLISECONDS.toNanos(nowMs));
    private final JobRetry retry = jobs.newRetry("compaction");

    @Test
    void shouldDoubleThePauseUpToALimit() {
        List<Long> pauses = new ArrayList<>();

        for (int i = 0; i < 8; i++) {
            pauses.add(retry.onFailure(ERROR));
            nowMs += pauses.get(i);
        }

        assertEquals(List.of(1_000L, 1_000L, 2_000L, 4_000L, 8_000L, 16_000L, 30_000L, 30_000L), pauses);
    }

    @Test
    void shouldReportAFailureOnlyOnceItLasts() {
        retry.onFailure(ERROR);
        nowMs += JobRetry.LASTING_MS - 1;
        retry.onFailure(ERROR);
        assertEquals("", jobs.failures());

        nowMs++;
        retry.onFailure(new IllegalStateException("cannot read a record", new RuntimeException(ERROR)));

        assertEquals("compaction (cannot read a record: Input/output error)", jobs.failures());
    }

    @Test
    void shouldForgetOnlyTheFailuresOfTheJobThatSucceeds() {
        JobRetry other = jobs.newRetry("scrub");
        for (int i = 0; i < 2; i++) {
            retry.onFailure(ERROR);
            other.onFailure(ERROR);
            nowMs += JobRetry.LASTING_MS;
        }
        assertEquals("compaction (Input/output error), scrub (Input/output error)", jobs.failures());

        retry.onSuccess();

        assertFalse(retry.isFailing());
        assertEquals(JobRetry.MIN_PAUSE_MS, retry.onFailure(ERROR));
        assertEquals("scrub (Input/output error)", jobs.failures());
    }

    @Test
    void shouldStayPausedUntilItsTimerRuns() {
        List<Runnable> timers = new ArrayList<>();

        retry.pauseAfter(ERROR, (_, task) -> timers.add(task));
        assertTrue(retry.isPaused());
        timers.forEach(Runnable::run);

        assertFalse(retry.isPaused());
        assertTrue(retry.isFailing());
    }
}
