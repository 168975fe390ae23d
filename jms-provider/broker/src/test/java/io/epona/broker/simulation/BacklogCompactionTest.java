package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.journal.SegmentJournal;
import io.epona.protocol.wire.InspectedDecoder;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.RestartKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When compaction copies a standing backlog, and in which order. */
class BacklogCompactionTest {
    private static final List<ModelDestinationName> QUEUES = IntStream.range(0, 10)
            .mapToObj(i -> ModelDestinationName.queue("q" + i))
            .toList();
    private static final ModelDestinationName STREAM = ModelDestinationName.queue("stream");
    private static final int LENGTH = 1_000;
    private static final int COUNT = 800;

    /** The size that the manual assumes for the headers of a message. */
    private static final int HEADERS_LENGTH = 100;

    /** Each queue has one run for each of the segments that the backlog took. */
    private static final int SORTED_RUNS = 5 * QUEUES.size();

    private FullDiskScenario disk;
    private SimulatedNode broker;

    /** Starts a broker that does not sort yet. */
    private void start(long seed, int segments, boolean isCluster) {
        disk = new FullDiskScenario(seed, segments, isCluster);
        broker = disk.simulation().broker;
        broker.core().sorter().setDelay(0);
    }

    private void startWithBacklog(int segments) {
        start(Seeds.any(), segments, false);
        assertTrue(disk.send(QUEUES, COUNT, LENGTH));
    }

    private void enableSorting(long delayMs) {
        broker.core().sorter().setDelay(delayMs);
        disk.poll(1);
    }

    private void sort() {
        enableSorting(SimulatedSite.SORT_DELAY_MS);
        disk.settle();
    }

    private void setBusy(boolean isBusy) {
        broker.site().store().setVolumeBusy(isBusy);
        broker.idle(isBusy ? 1_000 : 20_000);
    }

    private void stream(int segments) {
        disk.stream(STREAM, segments);
    }

    /** The simulated pipeline takes one task at a time and gets one for each fsync, so removals would lag. */
    private void removeDroppedSegments() {
        IntStream.range(0, 20).forEach(_ -> broker.drainPipeline());
    }

    /** The first queue of each copy in the log. */
    private List<Integer> copies() {
        Journal journal = disk.journal();
        JournalCursor cursor = journal.cursor(journal.oldestPosition(), journal.appendPosition());
        JournalRecordView record = new JournalRecordView();
        JournalMessageRecord message = new JournalMessageRecord();
        List<Integer> queues = new ArrayList<>();
        while (cursor.next(record)) {
            if (message.wrap(record) && message.isRelocated()) {
                queues.addAll(
                        Collections.nCopies(message.count(), message.targets().queue(0)));
            }
        }
        return queues;
    }

    private void assertSorted(int count) {
        List<Integer> queues = copies();
        long runs = 1
                + IntStream.range(1, queues.size())
                        .filter(i -> !queues.get(i).equals(queues.get(i - 1)))
                        .count();
        assertEquals(count, queues.size());
        assertTrue(runs <= SORTED_RUNS, () -> "runs=" + runs);
    }

    @ParameterizedTest(name = "cluster {0}")
    @ValueSource(booleans = {false, true})
    void shouldSortAWholeBacklogOnlyOnce(boolean isCluster) {
        start(Seeds.any(), 40, isCluster);
        disk.send(QUEUES, COUNT, LENGTH);

        sort();
        assertSorted(COUNT);
        assertTrue(reportedSortedBytes() >= COUNT * LENGTH);
        disk.kill();
        sort();

        assertEquals(0, broker.core().sorter().copiedLength());
        disk.assertLedgerBalances();
    }

    private long reportedSortedBytes() {
        WireConnection.Frame frame =
                new WireAdmin(disk.simulation()).inspect("waits", "", 0).accepted();
        InspectedDecoder page = new InspectedDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header());
        List<String> columns = new ArrayList<>();
        page.columns().forEach(column -> columns.add(column.name()));
        List<Long> numbers = new ArrayList<>();
        page.cells().forEach(cell -> {
            numbers.add(cell.number());
            cell.text();
        });
        return numbers.get(columns.indexOf("sortedBytes"));
    }

    static LongStream seeds() {
        return Seeds.soakOr(Seeds.series(1, 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldKeepEveryMessageInOrderAcrossCrashesWhileSorting(long seed) {
        start(seed, 40, seed % 2 == 0);
        disk.send(QUEUES, 3 * COUNT, LENGTH);
        enableSorting(SimulatedSite.SORT_DELAY_MS);

        broker.await(() -> broker.core().sorter().copiedLength() > 0, "first copies");
        disk.drain(QUEUES.getFirst(), 100);
        for (int i = 0; i < 3; i++) {
            long copied = broker.core().sorter().copiedLength();
            disk.send(QUEUES, COUNT, LENGTH);
            broker.await(() -> broker.core().sorter().copiedLength() > copied, "more copies");
            disk.restart();
        }

        disk.assertLedgerBalances();
    }

    @Test
    void shouldCopyARecordOnceForAllItsSubscriptions() {
        start(Seeds.any(), 40, false);
        List<ModelDestinationName> topics = QUEUES.stream()
                .map(queue -> ModelDestinationName.topic("t" + queue.name()))
                .toList();
        topics.forEach(topic -> disk.subscribe(topic, 3));
        disk.send(topics, COUNT, LENGTH);

        sort();

        assertSorted(COUNT);
        disk.assertLedgerBalances();
    }

    @ParameterizedTest(name = "cluster {0}")
    @ValueSource(booleans = {false, true})
    void shouldReleaseADeletedBacklogInStepsAndThenDropItsSegments(boolean isCluster) {
        start(Seeds.any(), 40, isCluster);
        ModelDestinationName deleted = QUEUES.get(0);
        List<ModelDestinationName> backlogs = new ArrayList<>(Collections.nCopies(9, deleted));
        backlogs.add(QUEUES.get(1));
        disk.send(backlogs, 5 * COUNT, LENGTH);
        long end = disk.journal().appendPosition();

        disk.delete(deleted);
        broker.await(() -> disk.journal().oldestPosition() > end / 2, "compaction");

        disk.assertLedgerBalances();
    }

    private int countFound(String state) {
        return Collections.frequency(new WireAdmin(disk.simulation()).readReport("pastMessages", "* 0 0"), state);
    }

    @Test
    void shouldFindEachMessageOnceBesideItsOriginal() {
        start(Seeds.any(), 40, false);
        disk.send(List.of(STREAM), 1, SEGMENT_LENGTH / 2);
        disk.send(QUEUES, COUNT, LENGTH);

        sort();

        assertSorted(COUNT);
        assertEquals(0, disk.journal().oldestPosition());
        assertEquals(COUNT + 1, countFound("waiting"));
    }

    @Test
    void shouldLocateMessagesInAStretchOfCopiesThatOneRequestDoesNotCover() {
        start(Seeds.any(), 40, false);
        disk.send(QUEUES, 2 * COUNT, LENGTH);
        sort();
        disk.send(List.of(STREAM), 40, SEGMENT_LENGTH / 9);

        assertTrue(disk.journal().oldestPosition() > 5L * SEGMENT_LENGTH);
        for (int number = 1; number < 2 * COUNT; number += COUNT / 4) {
            assertTrue(disk.isStored(QUEUES.getFirst(), number), "number=" + number);
        }
        assertTrue(disk.isStored(STREAM, 2 * COUNT + 40));
        assertFalse(disk.isStored(STREAM, 1));
    }

    @Test
    void shouldFindAConsumedMessageOnceIfTheLogBeginsWithinATransaction() {
        start(Seeds.any(), 100, false);
        disk.sendLarge(List.of(STREAM), 5_000);
        disk.send(List.of(ModelDestinationName.queue("kept")), 1, 4 * SEGMENT_LENGTH);
        disk.commit();
        disk.send(QUEUES, COUNT, LENGTH);
        disk.drain(STREAM, 100);
        sort();
        assertTrue(copies().size() > COUNT / 2);
        int foundCount = countFound("waiting") + countFound("gone");
        long start = disk.journal().oldestPosition();

        disk.drain(QUEUES.getFirst(), 100);

        assertTrue(start > 0);
        assertEquals(start, disk.journal().oldestPosition());
        assertEquals(foundCount, countFound("waiting") + countFound("gone"));
    }

    @Test
    void shouldFindTheMessagesOfATransactionThatWasCopiedWhileOpen() {
        start(Seeds.any(), 40, false);
        int count = disk.sendLarge(QUEUES, 5_000);
        long end = disk.journal().appendPosition();
        while (disk.journal().oldestPosition() < end) {
            stream(1);
        }

        disk.commit();

        assertEquals(count, countFound("waiting"));
    }

    @Test
    void shouldSortOnlyOnceNoReaderPinsTheOriginals() {
        startWithBacklog(40);
        new WireAdmin(disk.simulation()).inspect("pastMessages", "* 0 0", 0).accepted();

        sort();
        assertEquals(0, copies().size());
        // The pin of the unfinished search expires.
        broker.idle(30_000);

        assertSorted(COUNT);
    }

    @Test
    void shouldSortOnlyOnceNoResyncPinsTheFiles() {
        startWithBacklog(40);
        BooleanSupplier release = ((SegmentJournal) disk.journal()).pinSegments();

        sort();
        assertEquals(0, copies().size());

        assertTrue(release.getAsBoolean());
        disk.settle();
        assertSorted(COUNT);
    }

    @Test
    void shouldLeaveBacklogsThatArrivedInLongRuns() {
        start(Seeds.any(), 40, false);
        for (int round = 0; round < 2; round++) {
            QUEUES.forEach(queue -> disk.send(List.of(queue), 40, LENGTH));
        }

        sort();

        assertEquals(List.of(), copies());
    }

    private static ModelMessage with(ModelMessage message, int priority, long expirationMs, String color) {
        var properties = new ModelMessageProperties(null, null, color, null);
        return new ModelMessage(
                message.id(), message.destination(), true, priority, 0, expirationMs, properties, message.body());
    }

    @ParameterizedTest(name = "{0} queues")
    @ValueSource(ints = {1, 3})
    void shouldLeaveQueuesWhosePrioritiesAreMixed(int queueCount) {
        start(Seeds.any(), 40, false);
        disk.vary((number, message) -> with(message, number % 10, 0, ""));
        disk.send(QUEUES.subList(0, queueCount), COUNT, LENGTH);

        sort();

        assertEquals(List.of(), copies());
    }

    @Test
    void shouldSortWholeQueuesThatHaveSomeUrgentMessages() {
        start(Seeds.any(), 40, false);
        disk.vary((number, message) -> with(message, number % 7 == 0 ? 9 : 4, 0, ""));
        disk.send(QUEUES, COUNT, LENGTH);

        sort();

        assertSorted(COUNT);
    }

    @Test
    void shouldLeaveASubscriptionThatSelectsAFewMessagesOfEachBatch() {
        start(Seeds.any(), 40, false);
        ModelDestinationName topic = ModelDestinationName.topic("events");
        disk.subscribe(topic, 1, ModelSelector.RED);
        disk.retain(topic);
        disk.vary((number, message) -> with(message, 4, 0, number % 5 == 0 ? "red" : "blue"));
        disk.send(List.of(topic), 2 * COUNT, LENGTH);

        sort();

        assertEquals(0, broker.core().sorter().copiedLength());
    }

    @Test
    void shouldLeaveAQueueWhoseMessagesAreSeparatedOnlyByThoseThatExpireSoon() {
        start(Seeds.any(), 80, false);
        long soonMs = disk.simulation().nowMs() + 50_000;
        disk.vary((number, message) -> with(message, 4, number % 5 == 0 ? 0 : soonMs, ""));
        // Another queue's messages widen the span of each chunk, so that its entries are examined.
        for (int i = 0; i < 4; i++) {
            disk.send(List.of(QUEUES.getFirst()), COUNT / 4, LENGTH);
            disk.send(List.of(STREAM), 8, SEGMENT_LENGTH / 2);
        }

        sort();

        assertEquals(List.of(), copies());
    }

    @Test
    void shouldLeaveScatteredMessagesThatExpireSoon() {
        start(Seeds.any(), 40, false);
        long soonMs = disk.simulation().nowMs() + 50_000;
        disk.vary((_, message) -> with(message, 4, soonMs, ""));
        disk.send(QUEUES, COUNT, LENGTH);

        sort();

        assertEquals(List.of(), copies());
    }

    @Test
    void shouldLeaveAQueueThatWillSoonBeDrained() {
        startWithBacklog(40);
        enableSorting(1_000);

        for (int i = 0; i < 8; i++) {
            new WireAdmin(disk.simulation()).purge(QUEUES.getFirst(), ModelSelector.ALL, 5);
            broker.idle(500);
        }

        assertSorted(COUNT - COUNT / QUEUES.size());
    }

    @Test
    void shouldNotSortWithoutAmpleRoom() {
        startWithBacklog(12);

        sort();

        assertEquals(List.of(), copies());
    }

    @Test
    void shouldSortOnlyOnceTheVolumeIsNoLongerBusy() {
        startWithBacklog(40);
        setBusy(true);

        sort();
        assertEquals(List.of(), copies());
        setBusy(false);

        assertSorted(COUNT);
    }

    @Test
    void shouldSortOnlyOnceAMemberHasCaughtUp() {
        start(Seeds.any(), 40, true);
        disk.send(QUEUES, COUNT, LENGTH);
        disk.setMemberBehind(true);

        sort();
        assertEquals(List.of(), copies());
        disk.setMemberBehind(false);
        disk.settle();

        assertSorted(COUNT);
    }

    @Test
    void shouldSortOnlyOnceTheStandbyHasCaughtUp() {
        start(Seeds.any(), 40, false);
        SimulatedSites sites = disk.addStandby(0);
        sites.second.stop(RestartKind.KILL);
        disk.send(QUEUES, COUNT, LENGTH);

        sort();
        assertEquals(List.of(), copies());
        sites.second.start();
        sites.catchUp(sites.first);
        disk.settle();

        assertSorted(COUNT);
        disk.switchOver(sites);
        QUEUES.forEach(queue -> disk.drain(queue, 100));
    }

    @Test
    void shouldCompactInTheOrderOfQueuesOnceTheLogHasFiveTimesTheLiveData() {
        startWithBacklog(60);

        stream(13);
        assertEquals(0, disk.journal().oldestPosition());
        stream(6);
        disk.settle();

        assertSorted(COUNT);
    }

    @ParameterizedTest(name = "cluster {0}, bodies of {1} bytes")
    @CsvSource({"false, 1000", "true, 8000"})
    void shouldWriteLittleMoreThanIsSentBesideABacklogIfTheRoomIsAmple(boolean isCluster, int length) {
        start(Seeds.any(), 100, isCluster);
        disk.store(QUEUES, 5_000, 6L * SEGMENT_LENGTH);
        long start = disk.journal().appendPosition();
        long longest = 0;

        int count = 200_000 / length;
        int rounds = 150;
        for (int i = 0; i < rounds; i++) {
            assertTrue(disk.send(List.of(STREAM), count, length));
            disk.drain(STREAM, count);
            longest = Math.max(longest, disk.journal().logLength());
        }
        disk.settle();

        double written =
                (disk.journal().appendPosition() - start) / ((double) rounds * count * (length + HEADERS_LENGTH));
        assertTrue(written <= 1.35, "written=" + written);
        assertTrue(longest <= 5 * disk.journal().liveLength() + 4L * SEGMENT_LENGTH, "longest=" + longest);
        disk.assertLedgerBalances();
    }

    @Test
    void shouldKeepTheLogWithinTwiceTheLiveDataOnceANodeHasNoSpareRoom() {
        start(Seeds.any(), 100, true);
        disk.send(QUEUES, COUNT, LENGTH);
        stream(10);
        assertEquals(0, disk.journal().oldestPosition());

        broker.cluster().setSpareRoom(false);
        stream(1);
        disk.settle();

        assertTrue(disk.journal().logLength() <= 2 * disk.journal().liveLength() + 2L * SEGMENT_LENGTH);
    }

    @Test
    void shouldKeepTheLogWithinTwiceTheLiveDataOnAMountWithQuotas() {
        start(Seeds.any(), 100, false);
        broker.site().store().enableQuotas();
        disk.kill();

        assertLogGrowsTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    void shouldLetTheLogGrowByTheConfiguredFactor(int factor) {
        start(Seeds.any(), 100, false);
        broker.core().compactor().setAmpleLengthFactor(factor);

        assertLogGrowsTo(factor);
    }

    private void assertLogGrowsTo(int factor) {
        disk.store(QUEUES, 5_000, 4L * SEGMENT_LENGTH);
        long liveLength = disk.journal().liveLength();
        long longest = 0;
        for (int i = 0; i < 40; i++) {
            stream(1);
            longest = Math.max(longest, disk.journal().logLength());
        }
        long excess = longest - factor * liveLength;
        assertTrue(excess > -SEGMENT_LENGTH && excess <= 4L * SEGMENT_LENGTH, "excess=" + excess);
    }

    @Test
    void shouldNotFillAStandbyOfTheRecommendedSize() {
        start(Seeds.any(), 100, false);
        SimulatedSites sites = disk.addStandby(2 * 6 + 6 + 2 - 100);
        disk.store(QUEUES, 5_000, 6L * SEGMENT_LENGTH);

        for (int i = 0; i < 16; i++) {
            stream(1);
            sites.catchUp(sites.first);
        }

        disk.switchOver(sites);
        QUEUES.forEach(queue -> disk.drain(queue, 100));
    }

    /** The backlog grows to its largest size just when a smaller one has let the most garbage collect. */
    @ParameterizedTest(name = "first {0} of 24 segments")
    @ValueSource(ints = {4, 6, 8, 10, 12, 16})
    @Extended
    void shouldAcceptAGrowingBacklogBehindGarbageOnADiskOfTheRecommendedSize(int segments) {
        int diskSegments = 2 * 24 + 6;
        start(Seeds.any(), diskSegments, false);
        disk.store(QUEUES, 5_000, (long) segments * SEGMENT_LENGTH);
        stream(Math.min(4 * segments - 1, diskSegments - 2 * segments - 6));

        while (disk.journal().liveLength() < 24L * SEGMENT_LENGTH) {
            assertTrue(disk.send(QUEUES, 20, 5_000), disk.journal()::describeSpace);
            removeDroppedSegments();
        }

        disk.assertLedgerBalances();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldSlowSendersInsteadOfRejectingThemWhileCompactionWaitsForReads(long seed) {
        start(seed, 24, false);
        disk.store(QUEUES, 5_000, 12L * SEGMENT_LENGTH);
        broker.site().store().readers().delay(seed, 200);

        for (int i = 0; i < 60; i++) {
            assertTrue(disk.send(List.of(STREAM), 2, SEGMENT_LENGTH / 9), disk.journal()::describeSpace);
            disk.delete(STREAM);
            removeDroppedSegments();
        }
    }

    @Test
    @Extended
    void shouldAcceptEverySendOnADiskOfTheRecommendedSize() {
        start(Seeds.any(), 2 * 24 + 6, false);
        disk.store(QUEUES, 5_000, 24L * SEGMENT_LENGTH);

        stream(66);

        disk.assertLedgerBalances();
    }
}
