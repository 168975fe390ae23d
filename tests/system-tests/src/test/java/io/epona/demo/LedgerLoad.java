package io.epona.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.harness.ledger.SentMessages;
import io.epona.harness.ledger.VerificationResult;
import jakarta.jms.ConnectionFactory;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** Producers and consumers that work across faults. None may see an exception, and their ledger must balance. */
public final class LedgerLoad implements AutoCloseable {
    private static final int BODY_SIZE = 2048;
    private static final int BATCH = 10;
    private static final long SEND_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** More messages than can be in flight, so that some of them were sent after the wait began. */
    private static final int PROGRESS = 3 * BATCH;

    private final DeliveryLedger ledger = new DeliveryLedger();
    private final WorkerGroup workers = new WorkerGroup(ledger);
    private final AtomicLong longestPauseNs = new AtomicLong();

    /** Returns when all workers are connected. The names of their queues start with the prefix. */
    public LedgerLoad(ConnectionFactory factory, String prefix) throws InterruptedException {
        this(factory, prefix, 1);
    }

    /** @param keyCount the number of message groups of each producer; a transaction has room for eight */
    public LedgerLoad(ConnectionFactory factory, String prefix, int keyCount) throws InterruptedException {
        OutageTimer outage = new OutageTimer();
        DemoWorkload load = new DemoWorkload(
                factory, ledger, outage, new SendLatencies(outage), BODY_SIZE, SEND_INTERVAL_NS, BATCH);
        List<String> queues = Stream.concat(
                        Stream.of("auto", "transacted"), Collections.nCopies(keyCount, "groups").stream())
                .map(name -> "queue://" + prefix + name)
                .toList();
        // Without groups, a rollback may pass prefetched messages to a consumer that has got later ones.
        assertTrue(queues.get(2).endsWith(SentMessages.GROUPS), "prefix must end with a dot");
        workers.startConsumer("auto", new AutoAcknowledgeConsumer(load, queues.get(0)));
        workers.startConsumer("transacted", new TransactedConsumer(load, queues.get(1)));
        workers.startConsumer("group-1", new AutoAcknowledgeConsumer(load, queues.get(2)));
        workers.startConsumer("group-2", new TransactedConsumer(load, queues.get(2)));
        workers.startProducer("blocking", new BlockingProducer(load, load.streams("blocking", queues)));
        workers.startProducer("batches", new TransactedProducer(load, load.streams("batches", queues)));
        workers.startProducer("pauses", this::measurePauses);
        workers.awaitBegun();
    }

    private void measurePauses(BooleanSupplier isRunning) {
        long count = 0;
        long changedNs = System.nanoTime();
        while (isRunning.getAsBoolean()) {
            LockSupport.parkNanos(SAMPLE_INTERVAL_NS);
            long nowNs = System.nanoTime();
            longestPauseNs.accumulateAndGet(nowNs - changedNs, Math::max);
            if (ledger.confirmedCount() != count) {
                count = ledger.confirmedCount();
                changedNs = nowNs;
            }
        }
    }

    /** The longest time without a confirmed send since the last call. */
    public long takeLongestPauseMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNs.getAndSet(0));
    }

    /** A condition that holds once new messages were confirmed and consumed. It throws if a worker has failed. */
    public BooleanSupplier progress() {
        long confirmed = ledger.confirmedCount();
        long consumed = ledger.consumedCount();
        return () -> {
            assertEquals(List.of(), workers.failures(), "clients have failed");
            return ledger.confirmedCount() > confirmed + PROGRESS && ledger.consumedCount() > consumed + PROGRESS;
        };
    }

    /**
     * Stops the producers, consumes the rest, and checks the ledger.
     *
     * @return the number of confirmed messages
     */
    public long finish() throws InterruptedException {
        workers.stopProducers();
        workers.drain();
        workers.stopConsumers();
        VerificationResult findings = ledger.check();
        assertEquals(List.of(), workers.failures(), () -> "clients have failed: " + findings);
        assertTrue(findings.isClean(), () -> "ledger does not balance: " + findings);
        return findings.confirmed();
    }

    /** Stops the workers without checking the ledger. */
    @Override
    public void close() {
        try {
            workers.stopProducers();
            workers.stopConsumers();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
