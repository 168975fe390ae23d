package io.epona.broker.storage.index;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.effects.MessageAddedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.SelectorSyntaxException;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.buffer.NioBuffer;
import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.SegmentJournal;
import io.epona.journal.job.JobRetry;
import io.epona.protocol.MessageChecksum;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.MessageEncoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesEncoder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log of real segments with their indexes. The loop is the test's own thread, and waits for no time. */
class IndexedJournalTest implements BrokerEventLoop, DurabilityListener {
    private static final int SEGMENT_LENGTH = 64 * 1024;
    private static final int COUNT = 3_000;
    private static final int RARE = 1_000;
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(20);

    @TempDir
    Path directory;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private List<String> declared = List.of("customer");
    private SegmentJournal journal;
    private IndexedJournal indexedJournal;
    private long passedNs;
    private volatile boolean isRetryScheduled;

    @Override
    public Timer schedule(long delayMs, Runnable task) {
        tasks.add(task);
        if (delayMs == JobRetry.MIN_PAUSE_MS) {
            isRetryScheduled = true;
        }
        return () -> tasks.remove(task);
    }

    @Override
    public long nanoTime() {
        return passedNs;
    }

    @Override
    public void requestCycle() {
        // The test runs them.
    }

    @Override
    public void onDurable(long position) {
        // The test requests it explicitly.
    }

    @Override
    public void onFailed(Throwable cause) {
        throw new AssertionError(cause);
    }

    @BeforeEach
    void open() throws Exception {
        JournalConfig config =
                JournalConfig.builder(directory).segmentLength(SEGMENT_LENGTH).build();
        journal = SegmentJournal.open(config, _ -> {}, this);
        indexedJournal = new IndexedJournal(journal, () -> declared, this);
        indexedJournal.open(directory);
    }

    @AfterEach
    void close() {
        indexedJournal.close();
        journal.close();
    }

    private void append() {
        write(COUNT, DurabilityLevel.FSYNC);
        await(() -> journal.syncedPosition() == journal.appendPosition());
    }

    private void write(int count, DurabilityLevel level) {
        for (int number = 1; number <= count; number++) {
            byte[] message = message(number);
            int length = Protocol.HEADER_LENGTH
                    + MessageAddedEncoder.BLOCK_LENGTH
                    + MessageAddedEncoder.TargetsEncoder.HEADER_SIZE
                    + MessageAddedEncoder.messageHeaderLength()
                    + message.length;
            MutableDirectBuffer buffer = journal.claim(MessageAddedEncoder.TEMPLATE_ID, 6, length);
            MessageAddedEncoder added = new MessageAddedEncoder()
                    .wrapAndApplyHeader(buffer, journal.claimOffset(), new MessageHeaderEncoder())
                    .number(number);
            added.targetsCount(0);
            added.checksum(MessageChecksum.of(message, 0, message.length)).putMessage(message, 0, message.length);
            journal.commit(true);
        }
        journal.flush(level);
    }

    private static byte[] message(int number) {
        NioBuffer buffer = NioBuffer.growable(512);
        ValuesEncoder values =
                new ValuesEncoder().wrapAndApplyHeader(buffer, 0, new io.epona.protocol.wire.MessageHeaderEncoder());
        values.entriesCount(2)
                .next()
                .kind(ValueKind.INT)
                .bits(number / RARE)
                .name("customer")
                .putContent(new byte[0], 0, 0)
                .next()
                .kind(ValueKind.INT)
                .bits(number)
                .name("order")
                .putContent(new byte[0], 0, 0);
        byte[] properties = new byte[Protocol.HEADER_LENGTH + values.encodedLength()];
        buffer.getBytes(0, properties);
        MessageEncoder message = new MessageEncoder();
        message.wrapAndApplyHeader(buffer, 0, new io.epona.protocol.wire.MessageHeaderEncoder())
                .destinationKind(DestinationKind.QUEUE);
        message.flags().clear().persistent(true).hasMessageId(true);
        message.destination("orders")
                .messageId("ID:" + number)
                .correlationId("")
                .jmsType("")
                .replyTo("")
                .putProperties(properties, 0, properties.length)
                .putBody(new byte[0], 0, 0);
        byte[] bytes = new byte[Protocol.HEADER_LENGTH + message.encodedLength()];
        buffer.getBytes(0, bytes);
        return bytes;
    }

    private void await(BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - startNs < DEADLINE_NS, "waited for too long");
            indexedJournal.endCycle();
            runTasks();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    private void runTasks() {
        // Tasks scheduled by these tasks run next time.
        for (Runnable task : List.copyOf(tasks)) {
            tasks.remove(task);
            task.run();
        }
    }

    private List<Path> indexes() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.toString().endsWith(".epx"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Waits until nothing but the end of the newest segment has to be read. */
    private void awaitIndexes() {
        long unindexed = newest().stream()
                .filter(position -> position > journal.appendPosition() - SEGMENT_LENGTH / 4)
                .count();
        await(() -> records("JMSMessageID = 'ID:0'") <= unindexed);
    }

    /** The positions of the records in the newest segment. */
    private List<Long> newest() {
        long base = journal.segment(journal.appendPosition()).basePosition();
        return positions(indexedJournal.walk(base, journal.appendPosition(), null));
    }

    /** Number of records scanned to evaluate the selector. */
    private int records(String selector) {
        return positions(selector).size();
    }

    private List<Long> positions(String selector) {
        try {
            return positions(indexedJournal.walk(
                    journal.oldestPosition(),
                    journal.appendPosition(),
                    indexedJournal.queryFor(MessageSelector.parse(selector))));
        } catch (SelectorSyntaxException e) {
            throw new AssertionError(selector, e);
        }
    }

    private static List<Long> positions(IndexedJournalScan scan) {
        List<Long> positions = new ArrayList<>();
        JournalReadBudget budget = new JournalReadBudget();
        JournalRecordView record = new JournalRecordView();
        while (!scan.isAtEnd()) {
            budget.refill(1);
            if (scan.next(record, budget)) {
                positions.add(record.position());
            }
        }
        return positions;
    }

    @Test
    void shouldIndexASegmentOnceItCanBeReadAgain() throws IOException {
        append();
        Path first = directory.resolve(journal.segment(0).file());
        Path away = Files.move(first, directory.resolve("away"));
        await(() -> isRetryScheduled);

        Files.move(away, first);

        awaitIndexes();
    }

    @Test
    void shouldNotPassMessagesBeyondItsLimit() {
        append();
        long second = positions("order = 0").get(1);
        awaitIndexes();
        IndexedJournalScan scan =
                indexedJournal.walk(journal.oldestPosition(), second, MessageIndexQuery.messageId("ID:none"));

        positions(scan);

        assertTrue(scan.passedNumber() <= 1, "passedNumber=" + scan.passedNumber());
    }

    @Test
    void shouldScanFewRecords() {
        append();
        assertEquals(COUNT, records("JMSMessageID = 'ID:17'"));

        awaitIndexes();

        int newest = records("JMSMessageID = 'ID:0'");
        assertEquals(newest + 1, records("JMSMessageID = 'ID:17'"));
        assertEquals(newest + 2, records("JMSMessageID IN ('ID:17', 'ID:18')"));
        assertEquals(newest + RARE, records("customer = 1"));
        assertEquals(newest + 1, records("customer = 1 AND JMSMessageID = 'ID:1001'"));
        assertEquals(COUNT, records("order = 17"));
    }

    @Test
    void shouldFindRecordsAppendedAfterAPartialIndex() {
        append();
        awaitIndexes();
        int before = records("customer = 1");

        append();

        assertTrue(records("customer = 1") >= before + RARE);
        awaitIndexes();
        int unindexed = records("JMSMessageID = 'ID:0'");
        assertEquals(unindexed + 2, records("JMSMessageID = 'ID:17'"));
    }

    /** The numbers of the messages in the log that pass the prefilter. */
    private List<Integer> sifted(SelectorIndexPrefilter prefilter) {
        List<Long> all = positions(indexedJournal.walk(journal.oldestPosition(), journal.appendPosition(), null));
        return IntStream.range(0, all.size())
                .filter(i -> prefilter.mayMatch(all.get(i), 100, new QueueScanBudget()))
                .mapToObj(i -> i + 1)
                .toList();
    }

    @Test
    void shouldUseIndexesNewerThanThePrefilter() throws Exception {
        SelectorIndexPrefilter prefilter = indexedJournal.prefilterFor(MessageSelector.parse("order = 1234"));
        append();
        awaitIndexes();
        assertEquals(COUNT, sifted(prefilter).size());

        declared = List.of("order");

        await(() -> sifted(prefilter).size() < COUNT / 3);
        assertTrue(sifted(prefilter).contains(1234));
    }

    @Test
    void shouldPassRecordsAppendedAfterThePrefilterQuery() throws Exception {
        append();
        awaitIndexes();
        SelectorIndexPrefilter prefilter = indexedJournal.prefilterFor(MessageSelector.parse("customer = 0"));
        sifted(prefilter);
        long end = journal.appendPosition();

        append();

        for (long position : positions(indexedJournal.walk(end, journal.appendPosition(), null))
                .subList(0, RARE - 1)) {
            assertTrue(prefilter.mayMatch(position, 100, new QueueScanBudget()), "position=" + position);
        }
        assertTrue(prefilter.mayMatch(-1, 100, new QueueScanBudget()), "a message in memory");
    }

    @Test
    void shouldInterruptASelectorUntilAReaderThreadHasQueriedTheIndex() throws Exception {
        append();
        awaitIndexes();
        long position = positions("customer = 0").getFirst();
        journal.reads().attach(this::schedule);
        SelectorIndexPrefilter prefilter = indexedJournal.prefilterFor(MessageSelector.parse("customer = 2"));
        QueueScanBudget budget = new QueueScanBudget();

        assertTrue(prefilter.mayMatch(position, SEGMENT_LENGTH, budget));
        assertTrue(budget.isAwaitingRead());
        awaitRead();

        assertFalse(prefilter.mayMatch(position, SEGMENT_LENGTH, budget));
    }

    @Test
    void shouldFailAScanWhoseSegmentIsDroppedDuringTheIndexLookup() {
        append();
        awaitIndexes();
        journal.reads().attach(this::schedule);
        IndexedJournalScan scan = indexedJournal.walk(0, journal.appendPosition(), MessageIndexQuery.messageId("ID:1"));
        JournalReadBudget budget = new JournalReadBudget();
        budget.refill(JournalReadBudget.STEP_LENGTH);
        assertFalse(scan.next(new JournalRecordView(), budget));
        assertTrue(budget.isAwaitingRead());

        journal.dropBefore(journal.oldestEndPosition());
        awaitRead();

        budget.refill(JournalReadBudget.STEP_LENGTH);
        assertThrows(JournalFailedException.class, () -> scan.next(new JournalRecordView(), budget));
    }

    private void awaitRead() {
        boolean[] isResumed = {false};
        journal.reads().park(() -> isResumed[0] = true);
        await(() -> isResumed[0]);
    }

    @Test
    void shouldFullyIndexAnIdleUnsyncedLog() {
        write(COUNT, DurabilityLevel.OS);

        awaitIndexes();

        assertEquals(records("JMSMessageID = 'ID:0'") + 1, records("JMSMessageID = 'ID:17'"));
        await(tasks::isEmpty);
    }

    @Test
    void shouldIndexTheSyncedPartOfABusyLogWithoutForcingASync() {
        long startNs = System.nanoTime();
        while (indexes().size() < 2) {
            assertTrue(System.nanoTime() - startNs < DEADLINE_NS, "waited for too long");
            indexedJournal.endCycle();
            write(20, DurabilityLevel.OS);
            runTasks();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }

        assertEquals(0, journal.syncTimes().sumNs());
    }

    @Test
    void shouldReindexWhenOtherPropertiesAreDeclared() {
        append();
        awaitIndexes();

        declared = List.of("customer", "order");

        await(() -> records("order = 17") == records("order = 0") + 1);
    }

    @Test
    void shouldReadASegmentWhoseIndexIsDamaged() throws Exception {
        append();
        awaitIndexes();
        List<Long> found = positions("JMSMessageID = 'ID:17'");
        for (Path index : indexes()) {
            byte[] bytes = Files.readAllBytes(index);
            bytes[bytes.length - 4096 + 100]++;
            Files.write(index, bytes);
        }

        assertTrue(positions("JMSMessageID = 'ID:17'").containsAll(found));
        await(() -> positions("JMSMessageID = 'ID:17'").equals(found));
    }

    @Test
    void shouldReuseIndexesOfAnEarlierIncarnationAndDropOrphans() throws Exception {
        append();
        awaitIndexes();
        long modified = Files.getLastModifiedTime(indexes().getFirst()).toMillis();
        close();
        Path orphan = Files.write(directory.resolve("00000000ffffffff.epx"), new byte[1]);

        open();

        await(() -> records("JMSMessageID = 'ID:17'") < COUNT / 2 && !Files.exists(orphan));
        assertEquals(modified, Files.getLastModifiedTime(indexes().getFirst()).toMillis());
    }

    @Test
    void shouldDeleteIndexesWithTheirSegments() {
        append();
        awaitIndexes();

        JournalSegment newest = journal.segment(journal.appendPosition());
        journal.dropBefore(newest.basePosition());

        String rest = newest.file().replace(".epj", ".epx");
        await(() -> indexes().stream().allMatch(file -> file.endsWith(rest)));
    }

    @Test
    void shouldSkipDroppedSegments() {
        append();
        awaitIndexes();
        append();
        indexedJournal.endCycle();

        // The next index is due before the duty cycle ends in which this happens.
        JournalSegment newest = journal.segment(journal.appendPosition());
        journal.dropBefore(newest.basePosition());
        runTasks();

        append();
        awaitIndexes();
    }

    @Test
    void shouldNotIndexSegmentsThatWillSoonBeDropped() {
        append();
        indexedJournal.endCycle();
        passedNs += TimeUnit.SECONDS.toNanos(3);
        journal.dropBefore(journal.segment(journal.appendPosition()).basePosition());
        indexedJournal.endCycle();

        append();
        passes(5);
        assertEquals(List.of(), indexes());

        passes(1);
        await(() -> !indexes().isEmpty());
    }

    /** Advances the broker by this many seconds and lets background threads catch up. */
    private void passes(int seconds) {
        passedNs += TimeUnit.SECONDS.toNanos(seconds);
        int[] turns = {0};
        await(() -> ++turns[0] > 100);
    }
}
