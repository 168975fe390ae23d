package io.epona.demo;

import io.epona.harness.ledger.DeliveryLedger;
import io.epona.protocol.WaitTimeouts;
import java.util.ArrayList;
import java.util.List;

/** Starts the producers and consumers of a load, and stops them in the right order. Confined to one thread. */
final class WorkerGroup {
    private static final long JOIN_LIMIT_MS = 90_000;
    /** How long consumers may receive nothing, while messages are missing, before the drain gives up. */
    private static final long STALL_LIMIT_MS = 15_000;
    /** How long to wait for duplicates after the last expected message. */
    private static final long QUIET_MS = 300;

    private final DeliveryLedger ledger;
    private final List<WorkerThread> producers = new ArrayList<>();
    private final List<WorkerThread> consumers = new ArrayList<>();

    WorkerGroup(DeliveryLedger ledger) {
        this.ledger = ledger;
    }

    void startProducer(String name, WorkerThread.Job job) {
        producers.add(WorkerThread.start(name, job));
    }

    void startConsumer(String name, WorkerThread.Job job) {
        consumers.add(WorkerThread.start(name, job));
    }

    /**
     * Waits until every worker has connected: a client reconnects transparently, but its first connect must succeed.
     */
    void awaitBegun() throws InterruptedException {
        ConditionPoller.expect(
                "workersStart", () -> hasBegun(producers) && hasBegun(consumers) || hasFailed(), JOIN_LIMIT_MS);
    }

    private static boolean hasBegun(List<WorkerThread> workers) {
        return workers.stream().allMatch(WorkerThread::hasBegun);
    }

    boolean hasFailed() {
        return !failures().isEmpty();
    }

    /** Asks all workers to end after their current call, and does not wait for that. */
    void requestStop() {
        producers.forEach(WorkerThread::stop);
        consumers.forEach(WorkerThread::stop);
    }

    void stopProducers() throws InterruptedException {
        stop(producers);
    }

    /** Waits until all confirmed messages are consumed and no more arrive, or until the consumers stall. */
    void drain() throws InterruptedException {
        boolean isMoving = true;
        while (isMoving) {
            long count = ledger.settlementCount();
            long limitMs = ledger.isDrained() ? QUIET_MS : STALL_LIMIT_MS;
            isMoving = ConditionPoller.await(() -> ledger.settlementCount() != count, limitMs);
        }
        if (!ledger.isDrained()) {
            WaitTimeouts.warn("queueDrain", STALL_LIMIT_MS);
        }
    }

    void stopConsumers() throws InterruptedException {
        stop(consumers);
    }

    /** The exceptions that ended workers early. */
    List<String> failures() {
        List<String> failures = new ArrayList<>();
        for (List<WorkerThread> workers : List.of(producers, consumers)) {
            for (WorkerThread worker : workers) {
                worker.failure().ifPresent(e -> failures.add(worker.name() + ": " + e));
            }
        }
        return failures;
    }

    private static void stop(List<WorkerThread> workers) throws InterruptedException {
        workers.forEach(WorkerThread::stop);
        for (WorkerThread worker : workers) {
            worker.join(JOIN_LIMIT_MS);
        }
    }
}
