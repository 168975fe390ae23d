package io.epona.journal;

import static io.epona.journal.Await.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.QuotaDisk.Fault;
import io.epona.journal.disk.BackgroundIoLimiter;
import io.epona.journal.disk.DiskFile;
import io.epona.journal.disk.OutOfSpaceException;
import io.epona.journal.disk.WriteFailureClassifier;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.segment.DiskFullSegmentReserve;
import io.epona.journal.segment.JournalCapacity;
import io.epona.journal.segment.SegmentHeader;
import io.epona.journal.segment.SpareSegmentPool;
import io.epona.journal.timing.JournalThreading;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal tells a quota from an I/O error by what the disk does, whatever the error's text is. */
class DiskQuotaTest {
    private final QuotaDisk directory = new QuotaDisk();
    private long nowNs;
    private final WriteFailureClassifier classifier = new WriteFailureClassifier(directory, () -> nowNs);

    private TestJournal open() throws JournalOpenException {
        TestJournal test = TestJournal.open(directory);
        test.waitsForSpace = true;
        await(() -> test.journal().maintenance().spareCount() == DiskFullSegmentReserve.COUNT, "spare segments");
        return test;
    }

    private void exhaust(TestJournal test, Fault quota) {
        directory.fault = quota;
        for (int i = 0; i < DiskFullSegmentReserve.COUNT + 3; i++) {
            test.appendGroup(40_000);
            test.journal().flush(DurabilityLevel.FSYNC);
        }
        await(() -> test.journal().isWaitingForSpace() || test.heardFailure != null, "the end of the space");
        assertNull(test.heardFailure);
    }

    private boolean isOutOfSpace(Fault fault) {
        directory.fault = fault;
        return classifier.classify(new IOException("No space left on device"), 1) instanceof OutOfSpaceException;
    }

    @ParameterizedTest
    @EnumSource(names = {"GROWTH", "NEW_FILES"})
    void shouldWaitAtAQuotaAndStoreEveryRecordOnce(Fault quota) throws Exception {
        TestJournal test = open();
        try (test) {
            exhaust(test, quota);
            await(() -> test.journal().maintenance().isFull(), "a full disk");

            directory.fault = Fault.NONE;
            test.flushAndAwait();
        }
        assertEquals(test.appended, TestJournal.recover(directory));
    }

    @Test
    void shouldNotOfferTheFreeSpaceForGarbageOnceAQuotaWasReached() throws Exception {
        try (TestJournal test = open()) {
            assertTrue(test.journal().isFreeSpaceExpendable());
            exhaust(test, Fault.GROWTH);
            await(() -> test.journal().maintenance().isFull(), "a full disk");

            directory.fault = Fault.NONE;
            await(() -> !test.journal().isFull(), "room");

            assertFalse(test.journal().isFreeSpaceExpendable());
        }
    }

    @Test
    void shouldGiveUpOnlyOneSpareForAWriteThatStaysRefused() throws Exception {
        try (TestJournal test = open()) {
            SegmentFileMaintenanceThread maintenance = test.journal().maintenance();
            maintenance.keepExtraSpares(true);
            await(() -> maintenance.spareCount() == 10, "extra spares");
            directory.fault = Fault.GROWTH;

            for (int attempt = 0; attempt < 5; attempt++) {
                maintenance.onWriteRefused(4_096);
            }

            CompletableFuture<Integer> count = new CompletableFuture<>();
            maintenance.execute(() -> count.complete(maintenance.spareCount()));
            assertEquals(9, count.get(1, TimeUnit.MINUTES));
            directory.fault = Fault.NONE;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"OPENS", "WRITES", "FSYNCS"})
    void shouldFailIfTheDiskBreaksWhileItWaits(Fault fault) throws Exception {
        TestJournal test = open();
        exhaust(test, Fault.GROWTH);

        directory.fault = fault;

        await(() -> test.heardFailure != null, "failure");
        assertThrows(JournalFailedException.class, test::close);
    }

    @ParameterizedTest
    @EnumSource(names = {"WRITES", "SEGMENT_WRITES", "FSYNCS"})
    void shouldFailOnAnIoErrorAlthoughItWouldWaitForSpace(Fault fault) throws Exception {
        TestJournal test = open();
        directory.fault = fault;

        assertNextRecordFails(test);
    }

    @Test
    void shouldNotRetryAnFsyncThatFailsAtAQuota() throws Exception {
        TestJournal test = open();
        directory.fault = Fault.GROWTH;
        directory.disk.failForcesOf(SegmentHeader.fileName(0), new IOException("Disk quota exceeded"));

        assertNextRecordFails(test);
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000, 2 * TestJournal.SEGMENT_LENGTH})
    void shouldStoreARecordOnceIfSpaceReturnsBeforeTheProbe(int length) throws Exception {
        TestJournal test = open();
        try (test) {
            directory.briefShortages.set(2);

            test.appendGroup(length);
            test.flushAndAwait();

            assertEquals(0, directory.briefShortages.get());
        }
        assertEquals(test.appended, TestJournal.recover(directory));
    }

    @Test
    void shouldTryAWriteThreeTimesOnADiskThatHasRoom() throws Exception {
        assertEquals(3, attemptsOfAFailingWrite());
    }

    @Test
    void shouldNotRepeatAWriteThatMayReportTheLossOfAnEarlierOne() throws Exception {
        directory.type = "nfs4";

        assertEquals(1, attemptsOfAFailingWrite());
    }

    private int attemptsOfAFailingWrite() throws IOException {
        directory.briefShortages.set(10);
        try (DiskFile file = directory.open("segment")) {
            IOException e = assertThrows(IOException.class, () -> classifier.write(file, 0, ByteBuffer.allocate(8)));
            assertFalse(e instanceof OutOfSpaceException);
        }
        return 10 - directory.briefShortages.get();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldReportAnIoErrorOfTheReserveOnlyAfterThreeAttempts(int failureCount) {
        DiskFullSegmentReserve reserve = new DiskFullSegmentReserve(
                directory,
                new BackgroundIoLimiter(() -> false),
                TestJournal.SEGMENT_LENGTH,
                new SpareSegmentPool(List.of(), 0),
                new JournalCapacity(directory, TestJournal.SEGMENT_LENGTH),
                classifier,
                () -> 0,
                false,
                new BackgroundJobs(System::nanoTime),
                JournalThreading.THREADED);
        directory.briefShortages.set(failureCount);

        await(() -> reserve.step(false) > 0, "the last step");

        assertEquals(failureCount == 3, reserve.lastFailure() != null);
    }

    private static void assertNextRecordFails(TestJournal test) {
        long durable = test.journal().durablePosition();
        test.appendGroup(100);
        test.journal().flush(DurabilityLevel.FSYNC);
        await(() -> test.heardFailure != null, "failure");
        assertEquals(durable, test.journal().durablePosition());
        assertThrows(JournalFailedException.class, test::close);
    }

    @ParameterizedTest
    @EnumSource
    void shouldIgnoreTheTextAndLeaveTheFilesAsTheyWere(Fault fault) {
        assertEquals(fault == Fault.GROWTH || fault == Fault.NEW_FILES, isOutOfSpace(fault));

        assertEquals(List.of("journal.pid"), directory.list());
        assertArrayEquals(new byte[] {'4', '2'}, directory.disk.content("journal.pid"));
    }

    @Test
    void shouldAllowOnlyBrieflyForSpaceThatReturnsBeforeTheProbe() {
        assertTrue(isOutOfSpace(Fault.GROWTH));

        nowNs += TimeUnit.SECONDS.toNanos(3) - 1;
        assertTrue(isOutOfSpace(Fault.NONE));
        nowNs++;
        assertFalse(isOutOfSpace(Fault.NONE));
    }

    @Test
    void shouldExpectNoRewriteOfACopyOnWriteFileSystem() {
        directory.type = "btrfs";

        assertTrue(isOutOfSpace(Fault.WRITES));
        assertFalse(isOutOfSpace(Fault.OPENS));
        assertFalse(isOutOfSpace(Fault.FSYNCS));
    }

    @Test
    void shouldFindAQuotaOnAFileSystemThatCompresses() {
        directory.compressesZeros = true;

        assertTrue(isOutOfSpace(Fault.GROWTH));
    }

    @Test
    void shouldNotTakeAMissingPermissionForAQuota() {
        directory.fault = Fault.NEW_FILES;
        IOException denied = new AccessDeniedException("prepared.tmp");

        assertSame(denied, classifier.classify(denied, 1));
    }
}
