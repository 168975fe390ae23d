package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.journal.disk.StorageDirectory;
import io.epona.journal.job.JobRetry;
import io.epona.journal.segment.CheckpointFormat;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.journal.timing.JournalThreading;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The pipeline's jobs on a directory whose operations fail for a while. The test polls the journal, and owns its clock.
 */
class BackgroundFailureTest implements DurabilityListener {
    private static final String FIRST = SegmentHeader.fileName(0);

    private final SimulatedDisk disk = new SimulatedDisk();
    private final IOException error = new IOException("Input/output error");

    /** Selects the calls that fail, by their method's name and their arguments. */
    private Predicate<String> isFailing = _ -> false;

    private long nowNs;
    private SegmentJournal journal;

    @Override
    public void onDurable(long position) {
        // The test polls until there is nothing left to do.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    private void open() throws JournalOpenException {
        StorageDirectory directory = (StorageDirectory) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {StorageDirectory.class}, (_, method, arguments) -> {
                    if (isFailing.test(method.getName() + (arguments == null ? "" : " " + arguments[0]))) {
                        throw error;
                    }
                    try {
                        return method.invoke(disk, arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        JournalConfig config = TestJournal.config().spareSegments(1).build();
        journal = SegmentJournal.open(
                config, directory, () -> {}, _ -> {}, this, new JournalThreading(false, () -> nowNs));
    }

    @AfterEach
    void close() {
        if (journal != null) {
            journal.close();
        }
    }

    private void runFor(long ms) {
        for (long passedMs = 0; passedMs <= ms; passedMs += JobRetry.MIN_PAUSE_MS) {
            nowNs += TimeUnit.MILLISECONDS.toNanos(JobRetry.MIN_PAUSE_MS);
            await(() -> !journal.writer().poll() && !journal.maintenance().poll(), "an idle journal");
        }
    }

    private void append(int count) {
        for (int i = 0; i < count; i++) {
            journal.claim(1, 0, 40_000);
            journal.commit(true);
            journal.flush(DurabilityLevel.FSYNC);
            runFor(JobRetry.MIN_PAUSE_MS);
        }
    }

    private void assertReportedUntilRepaired(String job) {
        runFor(2 * JobRetry.LASTING_MS);
        String failures = journal.jobs().failures();
        assertTrue(failures.contains(job + " (Input/output error)"), failures);

        isFailing = _ -> false;
        runFor(JobRetry.MAX_PAUSE_MS);

        assertEquals("", journal.jobs().failures());
    }

    /** One of the pool's spares has the name of the next segment. */
    private void assertNoSpareIsLost() {
        List<String> spares =
                disk.list().stream().filter(SpareSegmentPool::isFileName).toList();
        assertEquals(DiskFullSegmentReserve.COUNT, journal.maintenance().spareCount());
        assertEquals(DiskFullSegmentReserve.COUNT - 1, spares.size(), spares::toString);
    }

    /** The deletion is that of the surplus spare, when the segment's own file has long been renamed. */
    @ParameterizedTest
    @ValueSource(strings = {"rename", "sync", "delete"})
    void shouldRemoveADroppedSegmentOnceThatSucceeds(String operation) throws Exception {
        open();
        append(2);
        isFailing = call -> call.startsWith(operation);

        journal.dropBefore(journal.oldestEndPosition());

        assertReportedUntilRepaired("segment removal");
        assertFalse(disk.list().contains(FIRST));
        assertNoSpareIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "rename", "sync"})
    void shouldFillTheSparesOnceThatSucceeds(String operation) throws Exception {
        open();

        isFailing = call -> call.startsWith(operation);

        assertReportedUntilRepaired("spare segments");
        assertNoSpareIsLost();
    }

    @ParameterizedTest
    @ValueSource(strings = {"open", "rename"})
    void shouldPrepareTheNextSegmentOnceThatSucceeds(String operation) throws Exception {
        open();

        isFailing = call ->
                call.startsWith(operation + " ") && SpareSegmentPool.isFileName(call.substring(operation.length() + 1));

        assertReportedUntilRepaired("segment preparation");
        assertNoSpareIsLost();
        append(3);
    }

    private CheckpointWriter checkpoint(long durationMs) {
        CheckpointWriter checkpoint = journal.beginCheckpoint();
        checkpoint.write(NioBuffer.growable(8), 0, 8);
        checkpoint.commit();
        runFor(durationMs);
        return checkpoint;
    }

    @Test
    void shouldReportFailingCheckpointsUntilOneIsWritten() throws Exception {
        open();
        isFailing = ("rename " + CheckpointFormat.TEMPORARY_FILE)::equals;
        CheckpointWriter first = checkpoint(JobRetry.LASTING_MS);
        assertSame(error, first.failure());
        assertEquals(JobRetry.MIN_PAUSE_MS, first.retryDelayMs());
        checkpoint(0);
        assertEquals("checkpoint (Input/output error)", journal.jobs().failures());

        isFailing = _ -> false;

        assertNull(checkpoint(0).failure());
        assertEquals("", journal.jobs().failures());
    }

    @Test
    void shouldNotRepeatACheckpointThatTheFullDiskHasNoRoomFor() throws Exception {
        open();
        runFor(0);
        disk.limitTo(0);

        CheckpointWriter checkpoint = checkpoint(0);

        assertTrue(checkpoint.failure() instanceof IOException);
        assertEquals(0, checkpoint.retryDelayMs());
        disk.limitTo(Long.MAX_VALUE);
    }

    @Test
    void shouldReportADeadPipelineAndEndItsCheckpoint() throws Exception {
        try (TestJournal test = TestJournal.open(disk)) {
            SegmentJournal threaded = test.journal();
            CheckpointWriter checkpoint = threaded.beginCheckpoint();

            threaded.maintenance().execute(() -> {
                throw new IllegalStateException("planted");
            });

            await(checkpoint::isDone, "the end of the checkpoint");
            assertEquals(
                    "segment pipeline (has stopped, restart the broker: planted)",
                    threaded.jobs().failures());
        }
    }
}
