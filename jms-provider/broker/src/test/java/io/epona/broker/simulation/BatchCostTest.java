package io.epona.broker.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.journal.timing.DurationHistogram;
import io.epona.protocol.wire.BranchVerb;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.SeededTestMessageBody;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The broker's costs for a batch of small messages, from the send to the acknowledgement. One thread, so the counts are
 * exact.
 */
class BatchCostTest {
    private static final ModelDestinationName QUEUE = ModelDestinationName.queue("orders");
    private static final ModelDestinationName TOPIC = new ModelDestinationName("prices", true);
    private static final int BATCH_SIZE = 50;
    private static final int ROUNDS = 20;
    /** Slow enough for the event loop to leave the disk, which allocates, to the writer. */
    private static final long DISK_LATENCY_NS = 400_000;

    private final BrokerSimulation simulation = BrokerSimulation.withDefaults(DISK_LATENCY_NS);
    private final WireAdmin admin = new WireAdmin(simulation);
    private final long[] acknowledgedCounts = new long[3];
    private MeteredClient client;
    private long acknowledgement;

    /**
     * The counts are per batch. A subscription selects every other message; a delivery frame needs consecutive numbers.
     */
    enum Workload {
        PLAIN(QUEUE, 1, BATCH_SIZE, 1, 190),
        TRANSACTED(QUEUE, 2, BATCH_SIZE, 1, 230),
        LIMITED(QUEUE, 1, BATCH_SIZE, 1, 190),
        SELECTORS(TOPIC, 1, BATCH_SIZE, BATCH_SIZE, 380),
        PARTLY_SELECTED(TOPIC, 1, BATCH_SIZE / 2, 1, 140);

        private final ModelDestinationName destination;
        private final int records;
        private final int deliveries;
        private final int deliveryFrames;
        private final int maxBytesPerMessage;

        Workload(
                ModelDestinationName destination,
                int records,
                int deliveries,
                int deliveryFrames,
                int maxBytesPerMessage) {
            this.destination = destination;
            this.records = records;
            this.deliveries = deliveries;
            this.deliveryFrames = deliveryFrames;
            this.maxBytesPerMessage = maxBytesPerMessage;
        }
    }

    private static byte[] message(ModelDestinationName destination, int index) {
        ModelMessageProperties color = new ModelMessageProperties(null, null, index % 2 == 0 ? "red" : "tan", null);
        return WireMessages.encode(
                new ModelMessage("m", destination, true, 4, 0, 0, color, new SeededTestMessageBody(index, 100)));
    }

    private static byte[] batch(ModelDestinationName destination, boolean isTransacted) {
        return WireBatches.of(
                IntStream.range(0, BATCH_SIZE)
                        .mapToObj(i -> message(destination, i))
                        .toList(),
                isTransacted);
    }

    @ParameterizedTest
    @EnumSource
    void shouldPayOncePerBatch(Workload workload) throws IOException {
        if (workload == Workload.LIMITED) {
            admin.setProperties(QUEUE, Map.of("maxMessages", "100", "maxBytes", "100000", "atLimit", "block"));
        }
        client = new MeteredClient(simulation.broker);
        client.openConsumer(
                1, workload.destination, workload.destination == TOPIC ? ModelSelector.RED : ModelSelector.ALL);
        if (workload == Workload.SELECTORS) {
            client.openConsumer(2, TOPIC, ModelSelector.NOT_RED);
        }
        for (int round = 0; round < ROUNDS; round++) {
            exchange(workload);
        }
        client.allocation.takeBytes();

        for (int round = 0; round < ROUNDS; round++) {
            assertEquals(
                    new Counts(workload.records, 1, 1, workload.deliveries, workload.deliveryFrames, 1),
                    exchange(workload));
        }

        long bytes = client.allocation.takeBytes() / (ROUNDS * BATCH_SIZE);
        assertTrue(bytes <= workload.maxBytesPerMessage, "bytesPerMessage=" + bytes);
    }

    /** @param removalRecords per consumer */
    private record Counts(
            long records, long fsyncs, long confirmations, long deliveries, long deliveryFrames, long removalRecords) {}

    private Counts exchange(Workload workload) throws IOException {
        int consumers = workload == Workload.SELECTORS ? 2 : 1;
        for (int consumer = 1; consumer <= consumers; consumer++) {
            client.wire.credit(consumer, BATCH_SIZE);
        }
        long start = simulation.broker.journal().appendPosition();
        long fsyncsBefore = fsyncCount();
        client.confirmationCount = 0;
        client.deliveryFrameCount = 0;
        if (workload == Workload.TRANSACTED) {
            client.commit(batch(workload.destination, true), BATCH_SIZE);
        } else {
            client.send(batch(workload.destination, false), BATCH_SIZE);
        }
        client.settle();
        assertTrue(client.isAllConfirmed());
        long records = recordsFrom(start);
        long fsyncs = fsyncCount() - fsyncsBefore;

        start = simulation.broker.journal().appendPosition();
        long deliveries = 0;
        for (int consumer = 1; consumer <= consumers; consumer++) {
            long delivered = client.deliveredCounts[consumer];
            client.wire.acknowledge(1, ++acknowledgement, consumer, acknowledgedCounts[consumer] + 1, delivered);
            deliveries += delivered - acknowledgedCounts[consumer];
            acknowledgedCounts[consumer] = delivered;
        }
        client.settle();
        simulation.settle();
        return new Counts(
                records,
                fsyncs,
                client.confirmationCount,
                deliveries,
                client.deliveryFrameCount,
                recordsFrom(start) / consumers);
    }

    /** The other records are the outcome and, unless the prepare has written it, the spent part. */
    @ParameterizedTest
    @CsvSource({"COMMIT_ONE_PHASE, 3", "COMMIT, 2"})
    void shouldCommitTheSendsOfAnXaBranchAsOneRecord(BranchVerb verb, int records) throws IOException {
        client = new MeteredClient(simulation.broker);
        client.send(WireBatches.of(List.of(message(QUEUE, 0)), false), 1);
        client.sendInBranch(batch(QUEUE, true), BATCH_SIZE);
        client.settle();
        if (verb == BranchVerb.COMMIT) {
            client.completeBranch(BranchVerb.PREPARE);
        }
        long start = simulation.broker.journal().appendPosition();

        client.completeBranch(verb);

        assertEquals(records, recordsFrom(start));
        assertEquals(1 + BATCH_SIZE, admin.destinations().get(QUEUE).messages());
    }

    private long recordsFrom(long position) {
        Journal journal = simulation.broker.journal();
        JournalCursor cursor = journal.cursor(position, journal.appendPosition());
        JournalRecordView record = new JournalRecordView();
        long count = 0;
        while (cursor.next(record)) {
            count++;
        }
        return count;
    }

    private long fsyncCount() {
        DurationHistogram times = simulation.broker.journal().syncTimes();
        return IntStream.range(0, times.size()).mapToLong(times::count).sum();
    }

    /**
     * The room is in messages, and in bytes beyond a multiple of their size. One that starts below the limit is
     * accepted.
     */
    @ParameterizedTest
    @CsvSource({
        "maxMessages, 49, 0, 49",
        "maxMessages, 50, 0, 50",
        "maxMessages, 51, 0, 50",
        "maxBytes, 20, -1, 20",
        "maxBytes, 20, 0, 20",
        "maxBytes, 20, 1, 21"
    })
    void shouldStoreThePartOfABatchThatIsWithinALimitAsOneRecord(String key, int room, int extraBytes, int accepted)
            throws IOException {
        long limit = (1L + room) * (key.equals("maxBytes") ? message(QUEUE, 0).length : 1) + extraBytes;
        admin.setProperties(QUEUE, Map.of(key, Long.toString(limit), "atLimit", "block"));
        client = new MeteredClient(simulation.broker);
        client.send(WireBatches.of(List.of(message(QUEUE, 0)), false), 1);
        client.settle();
        long start = simulation.broker.journal().appendPosition();

        client.send(batch(QUEUE, false), BATCH_SIZE);
        client.settle();

        assertEquals(1 + accepted, client.confirmedSequence);
        assertEquals(1, recordsFrom(start));
        assertEquals(1 + accepted, admin.destinations().get(QUEUE).messages());
    }
}
