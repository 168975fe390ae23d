package io.epona.broker.simulation;

import static io.epona.broker.simulation.FullDiskScenario.SEGMENT_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import io.epona.testing.driver.ModelDestinationName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Whatever clients do, a broker that has filled its disk keeps running, restarts, can be emptied, and accepts sends
 * again.
 */
class FullDiskSimulationTest {
    private static final ModelDestinationName KEPT = ModelDestinationName.queue("kept");
    private static final ModelDestinationName FORGOTTEN = ModelDestinationName.queue("forgotten");
    private static final ModelDestinationName TOPIC = ModelDestinationName.topic("prices");
    private static final int[] LENGTHS = {8, 300, 5_000, 40_000, 140_000};

    static LongStream seeds() {
        return Seeds.soakOr(Seeds.series(1, 12));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldRecoverFromAFullDiskWhateverClientsDo(long seed) {
        fillAndRecover(seed, false);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Extended
    void shouldStayWithinTheDiskOfASmallerFollower(long seed) {
        fillAndRecover(seed, true);
    }

    private static void fillAndRecover(long seed, boolean isFollowerSmall) {
        SplittableRandom random = new SplittableRandom(seed).split();
        FullDiskScenario disk = new FullDiskScenario(seed, random.nextInt(14, 24), isFollowerSmall);
        disk.subscribe(TOPIC, random.nextInt(1, 6));
        disk.store(List.of(KEPT), LENGTHS[random.nextInt(3)], SEGMENT_LENGTH * random.nextInt(1, 3));
        disk.store(List.of(TOPIC), LENGTHS[random.nextInt(4)], SEGMENT_LENGTH * random.nextInt(1, 3));
        int length = LENGTHS[random.nextInt(LENGTHS.length)];
        disk.fill(random.nextBoolean() ? List.of(FORGOTTEN) : List.of(FORGOTTEN, FORGOTTEN, KEPT), length);

        for (int step = 0; step < 12; step++) {
            switch (random.nextInt(6)) {
                case 0 -> disk.rollBack(KEPT, 10);
                case 1 -> disk.commitSends(1_500);
                case 2 -> disk.poll(1_500);
                case 3 -> disk.createQueues(100);
                default -> disk.restart();
            }
        }
        switch (random.nextInt(4)) {
            case 0 -> disk.delete(FORGOTTEN);
            case 1 -> disk.purge(FORGOTTEN);
            default -> disk.drain(FORGOTTEN, random.nextBoolean() ? 1 : 100);
        }
        disk.restart();

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    /** No restart comes between the last error and the check, since that would revive a job that has given up. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldRecoverFromAFullDiskAcrossReadErrors(long seed) {
        SplittableRandom random = new SplittableRandom(seed).split();
        FullDiskScenario disk = new FullDiskScenario(seed, random.nextInt(14, 24), random.nextInt(3) == 0);
        disk.subscribe(TOPIC, random.nextInt(1, 4));
        disk.store(List.of(KEPT, TOPIC), LENGTHS[random.nextInt(1, 4)], SEGMENT_LENGTH * random.nextInt(1, 3));

        for (int round = 0; round < 3; round++) {
            int length = LENGTHS[random.nextInt(2, LENGTHS.length)];
            disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH / 2);
            disk.fill(List.of(FORGOTTEN), length);
            Consumer<ModelDestinationName> remove = random.nextBoolean() ? disk::purge : disk::delete;
            disk.withReadErrors(random, () -> {
                remove.accept(FORGOTTEN);
                disk.poll(random.nextInt(300));
            });
            disk.assertAcceptsSends();
            assertEquals("", disk.journal().jobs().failures());
        }

        disk.assertLedgerBalances();
    }

    @Test
    void shouldFlagARedeliveryWhoseCountTheFullDiskHadNoRoomFor() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 14);
        disk.send(List.of(KEPT), 600, 8);
        disk.fill(List.of(FORGOTTEN), 5_000);
        disk.rollBack(FORGOTTEN, 14);
        disk.rollBack(KEPT, 1);
        disk.settle();

        disk.kill();

        assertEquals(0, disk.countFirstDeliveries(KEPT));
    }

    @Test
    void shouldFlagARedeliveryThatCompactionHasCopiedWithoutItsCount() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 14);
        disk.send(List.of(KEPT), 2_000, 8);
        disk.rollBack(KEPT, 1);
        disk.fill(List.of(FORGOTTEN), 5_000);
        disk.purge(FORGOTTEN);
        disk.settle();

        disk.kill();

        assertEquals(0, disk.countFirstDeliveries(KEPT));
    }

    @Test
    @Extended
    void shouldAcceptEverySendOnAHalfFullDisk() {
        flowBesideBacklog(false, 5_000, 20, 4);
    }

    @ParameterizedTest(name = "small follower {0}, messages of {1} bytes in {2} segments")
    @CsvSource({"true, 5000, 20, 6", "false, 5000, 28, 13", "true, 5000, 24, 13", "false, 100, 20, 5"})
    @Extended
    void shouldCompactBeforeTheDiskIsFullButNotForEver(boolean isFollowerSmall, int length, int segments, int copies) {
        flowBesideBacklog(isFollowerSmall, length, segments, copies);
    }

    /**
     * @param maxCopies how many bytes compaction may copy per byte sent: twice the backlog over the room, plus a margin
     */
    private static void flowBesideBacklog(boolean isFollowerSmall, int length, int backlogSegments, int maxCopies) {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 40, isFollowerSmall, SEGMENT_LENGTH / 4);
        disk.store(List.of(KEPT), length, (long) backlogSegments * SEGMENT_LENGTH);
        disk.settle();
        assertEquals(0, disk.journal().oldestPosition(), "a backlog without garbage is not copied");
        long start = disk.journal().appendPosition();

        flow(disk, 40);
        disk.settle();

        long written = (disk.journal().appendPosition() - start) / SEGMENT_LENGTH;
        assertTrue(written <= 40L * (1 + maxCopies), () -> "segments=" + written);
        disk.assertLedgerBalances();
    }

    @ParameterizedTest(name = "backlog of {0} segments")
    @ValueSource(ints = {20, 27})
    @Full
    void shouldShortenHistoryBehindABacklogBeforeTheDiskIsFull(int backlogSegments) {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 40);
        disk.retain(TOPIC);
        disk.store(List.of(KEPT), 5_000, (long) backlogSegments * SEGMENT_LENGTH);

        disk.publishHistory(TOPIC, 30);
        disk.settle();

        long written = disk.journal().appendPosition() / SEGMENT_LENGTH;
        assertTrue(written < 300, () -> "segments=" + written);
        disk.assertLedgerBalances();
    }

    private static void flow(FullDiskScenario disk, int segments) {
        for (int i = 0; i < 8 * segments; i++) {
            assertTrue(disk.send(List.of(FORGOTTEN), 2, SEGMENT_LENGTH / 16), disk.journal()::describeSpace);
            disk.drain(FORGOTTEN, 2);
        }
    }

    @Test
    @Extended
    void shouldNotFillTheDiskWithEarlyCopiesWhileABackupKeepsDroppedSegments() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 60);
        disk.store(List.of(KEPT), 5_000, 30L * SEGMENT_LENGTH);
        disk.delayRemovals();

        flow(disk, 14);
        disk.settle();

        long dropped = disk.journal().oldestPosition() / SEGMENT_LENGTH;
        assertTrue(dropped > 0 && dropped < 10, () -> "segments=" + dropped);
    }

    @ParameterizedTest(name = "history of {0} segments, and {1} of garbage")
    @CsvSource({"24, 18", "18, 23"})
    @Extended
    void shouldNotFillTheDiskWithCopiesOfHistoryWhileDroppedSegmentsStay(int history, int garbage) {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 60);
        disk.retain(TOPIC);
        disk.publishHistory(TOPIC, history);
        disk.delayRemovals();

        flow(disk, garbage);
        disk.settle();

        long dropped = disk.journal().oldestPosition() / SEGMENT_LENGTH;
        assertTrue(dropped > 0 && dropped < history, () -> "segments=" + dropped);
    }

    @Test
    @Extended
    void shouldDeferAnEarlyPassUntilAMemberHasCaughtUp() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 40, true);
        disk.store(List.of(KEPT), 5_000, 20L * SEGMENT_LENGTH);
        disk.setMemberBehind(true);

        flow(disk, 10);
        assertEquals(0, disk.journal().oldestPosition());
        disk.setMemberBehind(false);
        disk.settle();

        assertTrue(disk.journal().oldestPosition() > 20L * SEGMENT_LENGTH);
    }

    @Test
    void shouldCopyNothingOnAFullDiskUntilAMemberHasCaughtUp() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 20, true);
        disk.store(List.of(KEPT), 5_000, 8L * SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN, KEPT), 5_000);
        long oldest = disk.journal().oldestPosition();
        disk.setMemberBehind(true);

        disk.purge(FORGOTTEN);

        disk.settle();
        assertEquals(oldest, disk.journal().oldestPosition());
        disk.setMemberBehind(false);
        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    void shouldDropEmptySegmentsAndCompactADiskWithRoomWhileAMemberIsBehind() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 20, true);
        disk.store(List.of(FORGOTTEN), 5_000, 5L * SEGMENT_LENGTH);
        disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH);
        long keptEnd = disk.journal().appendPosition();
        disk.fill(List.of(FORGOTTEN), 5_000);
        disk.setMemberBehind(true);

        disk.purge(FORGOTTEN);

        disk.assertAcceptsSends();
        assertTrue(disk.journal().oldestPosition() > keptEnd);
        disk.assertLedgerBalances();
    }

    @Test
    void shouldNotKeepClientsWaitingForAMemberThatIsBehind() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 40, true);
        disk.store(List.of(KEPT), 5_000, 5L * SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 8);
        disk.setMemberBehind(true);

        disk.purge(FORGOTTEN);

        disk.setMemberBehind(false);
        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @ParameterizedTest(name = "{0} segments later")
    @ValueSource(ints = {0, 7})
    void shouldNotCopyTheStateAgainForDroppedSegmentsThatACrashBringsBack(int laterSegments) {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 80);
        int stateLength = 200 * disk.createQueues(200);
        disk.store(List.of(FORGOTTEN), 5_000, 20L * SEGMENT_LENGTH);
        disk.delayRemovals();
        disk.delete(FORGOTTEN);
        disk.settle();
        disk.store(List.of(KEPT), 5_000, (long) laterSegments * SEGMENT_LENGTH);
        disk.settle();
        long start = disk.journal().oldestPosition();
        long end = disk.journal().appendPosition();

        disk.kill();

        disk.settle();
        assertTrue(start > 0);
        assertEquals(start, disk.journal().oldestPosition());
        assertTrue(disk.journal().appendPosition() - end < stateLength);
        disk.assertLedgerBalances();
    }

    /** Depending on the share that is kept, the last copy that fits leaves more or less. */
    @ParameterizedTest(name = "one in {0} kept")
    @ValueSource(ints = {2, 3, 4})
    void shouldNotCopyIntoTheLastOfTheReserveWhileDroppedSegmentsAwaitRemoval(int keptOneIn) {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 30);
        List<ModelDestinationName> mix = new ArrayList<>(Collections.nCopies(keptOneIn - 1, FORGOTTEN));
        mix.add(KEPT);
        disk.fill(mix, 5_000);

        disk.deleteWithoutRemovals(FORGOTTEN);

        assertTrue(disk.journal().freeLength() >= SEGMENT_LENGTH / 8, disk.journal()::describeSpace);
    }

    @Test
    void shouldNotSpendTheLastOfTheReserveOnNearlyEmptySegmentsWhileOthersAwaitRemoval() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.fixed(1), 100);
        List<ModelDestinationName> mix = new ArrayList<>(Collections.nCopies(24, FORGOTTEN));
        mix.add(KEPT);
        disk.fill(mix, 5_000);

        disk.deleteWithoutRemovals(FORGOTTEN);

        assertTrue(disk.journal().freeLength() >= SEGMENT_LENGTH / 8, disk.journal()::describeSpace);
    }

    @Test
    void shouldDropSegmentsThatACrashBringsBackToAFullDiskDuringTheGracePeriod() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 30);
        disk.store(List.of(FORGOTTEN), 5_000, 10L * SEGMENT_LENGTH);
        disk.fill(List.of(KEPT), 5_000);
        disk.attachConsumer(KEPT);
        long filledStart = disk.journal().oldestPosition();
        disk.deleteWithoutRemovals(FORGOTTEN);
        assertTrue(disk.journal().oldestPosition() > filledStart, "segments are dropped");

        disk.killAndAwaitConsumer();

        assertTrue(disk.journal().oldestPosition() > filledStart, "segments are dropped again");
    }

    @Test
    void shouldFreeASmallPartAtTheEndOfTheLog() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 40);
        disk.store(List.of(KEPT), 5_000, 33L * SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 5_000);

        disk.delete(FORGOTTEN);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldPurgeMoreThanTheReserveCanRecordBehindOlderMessages() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 80);
        disk.store(List.of(KEPT), 5_000, 10L * SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 8);

        disk.purge(FORGOTTEN);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldExpireMoreThanTheReserveCanRecordBehindOlderMessages() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 80);
        disk.store(List.of(KEPT), 5_000, 10L * SEGMENT_LENGTH);

        disk.fillAndExpire(FORGOTTEN, 8);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldEvictMoreThanTheReserveCanRecordBehindOlderMessages() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 80);
        disk.store(List.of(KEPT), 5_000, 10L * SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 8);

        disk.evict(FORGOTTEN);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldCopyALargeTransactionToManySubscriptions() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 30);
        disk.subscribe(TOPIC, 150);
        disk.commitLarge(TOPIC, 300);
        disk.fill(List.of(FORGOTTEN), 5_000);

        disk.delete(FORGOTTEN);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldCopyAnOldMessageThatIsLargerThanASegment() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 30);
        assertTrue(disk.send(List.of(KEPT), 1, 9 * SEGMENT_LENGTH / 2));
        disk.fill(List.of(FORGOTTEN), 300);
        disk.poll(5_000);

        disk.purge(FORGOTTEN);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldServeAnOperatorWhileAClientIsPausedThatOnlyAddsState() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 12);
        disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 5_000);
        disk.commitUntilPaused();

        disk.delete(FORGOTTEN);

        disk.assertAcceptsSends();
    }

    @Test
    void shouldDeliverNonPersistentMessagesWhileTheReserveIsLow() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 12);
        disk.fill(List.of(FORGOTTEN), 5_000);
        disk.createQueues(4_000);

        assertEquals(10, disk.exchangeNonPersistent(10));
    }

    /**
     * The first pass on a full disk measures the garbage. Depending on the disk's size, the sends or the first
     * rollbacks start it.
     */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsWithAnEarlyAndALatePass")
    @Extended
    void shouldSpendLittleOnRollbacksAndCompactOnlyOnce(long seed) {
        FullDiskScenario disk = new FullDiskScenario(seed, 12);
        disk.store(List.of(KEPT), 2_000, SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 5_000);
        long filledEnd = disk.journal().appendPosition();
        long filledLength = disk.journal().logLength();
        disk.rollBack(KEPT, 100);
        disk.settle();
        long oldest = disk.journal().oldestPosition();

        disk.rollBack(KEPT, 400);

        disk.settle();
        assertEquals(oldest, disk.journal().oldestPosition());
        assertTrue(oldest < filledEnd + SEGMENT_LENGTH);
        assertTrue(disk.journal().logLength() - filledLength < SEGMENT_LENGTH / 3);
    }

    static LongStream seedsWithAnEarlyAndALatePass() {
        return Seeds.each(LongStream.of(1, 7, Seeds.any()));
    }

    @Test
    @Extended
    void shouldStopCompactingWhenAPassGainsNothing() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 30);
        disk.subscribe(TOPIC, 5);
        disk.fill(List.of(TOPIC, KEPT), 8);
        long end = disk.journal().appendPosition();

        disk.settle();

        assertEquals(end, disk.journal().appendPosition());
        disk.drain(KEPT, 1);
        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    @Extended
    void shouldNotFillTheReserveWithTheRejectionsThatItRemembers() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 12);
        disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 5_000);

        disk.commitSends(20_000);

        disk.purge(FORGOTTEN);
        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @ParameterizedTest(name = "{0} queues")
    @ValueSource(ints = {300, 1_500})
    void shouldReserveRoomToRewriteQueuesWithLongNames(int count) {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 40);
        disk.createQueues(count);
        disk.restart();
        disk.fill(List.of(FORGOTTEN), 5_000);

        disk.purge(FORGOTTEN);

        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }

    @Test
    void shouldRejectNewQueuesBeforeTheyTakeTheRoomToCompact() {
        FullDiskScenario disk = new FullDiskScenario(Seeds.any(), 12);
        disk.store(List.of(KEPT), 5_000, SEGMENT_LENGTH);
        disk.fill(List.of(FORGOTTEN), 5_000);

        int created = disk.createQueues(4_000);

        assertTrue(created > 0 && created < 4_000, () -> "created=" + created);
        disk.purge(FORGOTTEN);
        disk.assertAcceptsSends();
        disk.assertLedgerBalances();
    }
}
