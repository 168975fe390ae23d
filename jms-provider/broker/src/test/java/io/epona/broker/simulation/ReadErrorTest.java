package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.SimulatedReaders;
import io.epona.journal.SimulatedStore;
import io.epona.journal.job.JobRetry;
import io.epona.protocol.report.ReportType;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The broker's background jobs on a disk that fails for a while. */
class ReadErrorTest {
    private static final ModelDestinationName KEPT = ModelDestinationName.queue("kept");
    private static final ModelDestinationName GARBAGE = ModelDestinationName.queue("garbage");
    private static final ModelDestinationName QUARANTINE = ModelDestinationName.queue("epona.quarantine");
    private static final ModelDestinationName TOPIC = ModelDestinationName.topic("prices");

    /** Long enough for an attempt that makes a failure count as lasting. */
    private static final long OUTAGE_MS = 2 * JobRetry.LASTING_MS + JobRetry.MIN_PAUSE_MS;

    private FullDiskScenario disk;
    private SimulatedNode broker;

    private void start(boolean isCluster) {
        disk = new FullDiskScenario(Seeds.any(), 100, isCluster);
        broker = disk.simulation().broker;
        broker.core().sorter().setDelay(0);
    }

    private SimulatedReaders readers() {
        return broker.site().store().readers();
    }

    private String failures() {
        return disk.journal().jobs().failures();
    }

    /** Makes reads fail just when compaction has a reason to copy all that the log has so far, and returns its end. */
    private long compactWhileReadsFail() {
        long end = disk.journal().appendPosition();
        disk.store(List.of(GARBAGE), 5_000, 5 * end + 3L * SEGMENT_LENGTH);
        readers().fail(true);
        disk.delete(GARBAGE);
        broker.await(() -> readers().failedCount() > 0, "failed read");
        return end;
    }

    private void assertReportedUntilReadsWork(String job) {
        broker.idle(OUTAGE_MS);
        assertTrue(failures().matches(job + " \\(cannot read a record: .*: Input/output error\\)"), this::failures);

        readers().fail(false);
        broker.idle(JobRetry.MAX_PAUSE_MS);

        assertEquals("", failures());
    }

    @Test
    void shouldCompactAfterABriefFailureWithoutReportingIt() {
        start(false);
        disk.send(List.of(KEPT), 40, 5_000);
        long end = compactWhileReadsFail();
        broker.idle(JobRetry.LASTING_MS / 2);
        assertEquals("", failures());

        readers().fail(false);

        broker.await(() -> disk.journal().oldestPosition() >= end, "compaction");
        disk.assertLedgerBalances();
    }

    @ParameterizedTest(name = "cluster {0}, {1} messages of {2} bytes")
    @CsvSource({"false, 100, 5000", "true, 100, 5000", "false, 1, 2000000"})
    void shouldKeepAnUnreadableSegmentAndReportThatUntilItIsCompacted(boolean isCluster, int count, int length) {
        start(isCluster);
        disk.send(List.of(KEPT), count, length);
        long end = compactWhileReadsFail();
        broker.idle(OUTAGE_MS);
        assertTrue(disk.journal().oldestPosition() < end - (long) count * length);

        assertReportedUntilReadsWork("compaction");

        assertTrue(disk.journal().oldestPosition() >= end);
        disk.assertLedgerBalances();
    }

    @Test
    void shouldCopyAnExternalBodyAfterAFailure() {
        disk = new FullDiskScenario(Seeds.any(), 100, false, 0, 20_000);
        broker = disk.simulation().broker;
        disk.send(List.of(KEPT), 1, 2 * SEGMENT_LENGTH);
        long end = compactWhileReadsFail();
        broker.idle(OUTAGE_MS);
        assertEquals(0, disk.journal().oldestPosition());

        assertReportedUntilReadsWork("compaction");

        assertTrue(disk.journal().oldestPosition() >= end);
        disk.assertLedgerBalances();
    }

    @Test
    void shouldArchiveAllHistoryAfterAFailure() {
        start(false);
        disk.retain(TOPIC);
        disk.publishHistory(TOPIC, 2);
        long end = compactWhileReadsFail();

        assertReportedUntilReadsWork("compaction");

        assertTrue(disk.journal().oldestPosition() >= end);
        List<String> cells = new WireAdmin(disk.simulation()).readReport("pastMessages", "topic://prices 0 0");
        assertEquals(32, Collections.frequency(cells, "topic://prices"), cells::toString);
    }

    @Test
    void shouldReportThatRetainedMessagesCannotBeCountedUntilTheyAre() {
        start(false);
        disk.store(List.of(KEPT), 5_000, 2L * SEGMENT_LENGTH);
        readers().fail(true);

        disk.retain(KEPT);

        assertReportedUntilReadsWork("retention");
        disk.assertLedgerBalances();
    }

    private String statusOf(String column) {
        return new WireAdmin(disk.simulation())
                .readReport("status", "")
                .get(ReportType.STATUS.rowType().names().indexOf(column));
    }

    @Test
    void shouldScrubAgainWhatWasUnreadableAndFindItsDamage() {
        start(false);
        disk.store(List.of(KEPT), 5_000, 3L * SEGMENT_LENGTH);
        broker.site().store().flipBit(SEGMENT_LENGTH, SEGMENT_LENGTH / 2);
        readers().fail(true);
        broker.core().startScrubber(10 * SEGMENT_LENGTH);
        broker.await(() -> !failures().isEmpty(), "a report");
        assertEquals(failures(), statusOf("failingJobs"));

        assertReportedUntilReadsWork("scrub");

        assertEquals("", statusOf("failingJobs"));
        assertTrue(new WireAdmin(disk.simulation()).destinations().containsKey(QUARANTINE));
    }

    @Test
    void shouldSortAWholeBacklogAfterAFailure() {
        start(false);
        List<ModelDestinationName> queues = IntStream.range(0, 10)
                .mapToObj(i -> ModelDestinationName.queue("q" + i))
                .toList();
        disk.send(queues, 800, 1_000);
        readers().fail(true);
        broker.core().sorter().setDelay(SimulatedSite.SORT_DELAY_MS);
        disk.poll(1);

        assertReportedUntilReadsWork("sorting");

        assertTrue(broker.core().sorter().copiedLength() >= 800 * 1_000);
        disk.assertLedgerBalances();
    }

    @Test
    void shouldRepeatAFailedCheckpointOnAnIdleBroker() {
        start(false);
        SimulatedStore store = broker.site().store();
        store.failCheckpoints(true);
        disk.store(List.of(KEPT), 5_000, 3L * SEGMENT_LENGTH);
        broker.await(() -> failures().equals("checkpoint (Input/output error)"), "a report");
        assertFalse(store.hasCheckpoint());

        store.failCheckpoints(false);

        broker.await(store::hasCheckpoint, "a checkpoint");
        assertEquals("", failures());
        disk.assertLedgerBalances();
    }

    @Test
    void shouldReadOnlyOnceForEachPauseWhileAFailureLasts() {
        start(false);
        disk.send(List.of(KEPT), 40, 5_000);
        compactWhileReadsFail();
        broker.idle(2 * JobRetry.MAX_PAUSE_MS);
        long before = readers().failedCount();
        broker.await(() -> readers().failedCount() > before, "retry");
        broker.idle(JobRetry.MIN_PAUSE_MS);
        long failed = readers().failedCount();

        disk.send(List.of(KEPT), 10, 10);
        broker.idle(JobRetry.MAX_PAUSE_MS / 2);

        assertEquals(failed, readers().failedCount());
    }
}
