package io.epona.perf.load;

import io.epona.perf.load.BenchmarkConsumer.ConsumerAssignment;
import io.epona.perf.provider.BenchmarkConnectionSupplier;
import io.epona.perf.workload.BenchmarkDestinationSettings;
import io.epona.perf.workload.BenchmarkMessagePlan;
import io.epona.perf.workload.BenchmarkWorkload;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** All producers and consumers of a run, with their send and receive records. Confined to the run's thread. */
final class BenchmarkClients implements AutoCloseable {
    private final BenchmarkConnectionSupplier connector;
    private final BenchmarkConnectionSupplier consumerConnector;
    private final BenchmarkRunContext scope;
    private final BenchmarkErrorCollector faults;
    private final List<BenchmarkSendLedger> ledgers;
    private final List<BenchmarkReceiveLedger> receipts;
    private final List<BenchmarkProducer> producers = new ArrayList<>();
    private final List<BenchmarkConsumer> consumers = new ArrayList<>();

    /**
     * @param connector creates the producers' connections
     * @param consumerConnector creates the consumers' connections
     */
    BenchmarkClients(
            BenchmarkConnectionSupplier connector,
            BenchmarkConnectionSupplier consumerConnector,
            BenchmarkRunContext scope,
            BenchmarkErrorCollector faults) {
        this.connector = connector;
        this.consumerConnector = consumerConnector;
        this.scope = scope;
        this.faults = faults;
        BenchmarkWorkload workload = scope.workload();
        int count = workload.sending().producers();
        ledgers = IntStream.range(0, count)
                .mapToObj(i -> new BenchmarkSendLedger())
                .toList();
        receipts = IntStream.range(0, workload.consuming().consumers())
                .mapToObj(i -> new BenchmarkReceiveLedger(new BenchmarkMessagePlan(workload), part(i), count))
                .toList();
    }

    /** Opens all producers without starting them. */
    void openProducers(BenchmarkLatencyRecorder latencies, BenchmarkInFlightLimiter flow) throws JMSException {
        for (int number = 0; number < ledgers.size(); number++) {
            BenchmarkProducer.ProducerTracking books =
                    new BenchmarkProducer.ProducerTracking(ledgers.get(number), latencies, flow);
            producers.add(BenchmarkProducer.open(connect(connector), scope, number, books));
        }
    }

    /** Opens and starts all consumers. */
    void startConsumers(BenchmarkLatencyRecorder latencies) throws JMSException {
        BenchmarkWorkload workload = scope.workload();
        int first = consumers.size();
        for (int number = 0; number < receipts.size(); number++) {
            String selector = workload.partitions() > 1 ? BenchmarkMessageEmitter.PART + " = " + part(number) : null;
            ConsumerAssignment seat = new ConsumerAssignment(places(number, workload), selector);
            BenchmarkDeliveryRecorder intake =
                    new BenchmarkDeliveryRecorder(scope.run(), receipts.get(number), latencies);
            consumers.add(BenchmarkConsumer.open(connect(consumerConnector), scope, seat, intake, faults));
        }
        for (BenchmarkConsumer consumer : consumers.subList(first, consumers.size())) {
            consumer.start();
        }
    }

    private Connection connect(BenchmarkConnectionSupplier way) throws JMSException {
        Connection connection = way.connect();
        connection.setExceptionListener(e -> faults.add("connection", e));
        return connection;
    }

    /** The partition of a destination's messages that a consumer selects. */
    private int part(int consumer) {
        BenchmarkDestinationSettings places = scope.workload().destinations();
        return places.isTopic()
                ? consumer
                : consumer / places.count() % scope.workload().partitions();
    }

    private static List<Integer> places(int consumer, BenchmarkWorkload workload) {
        int count = workload.destinations().count();
        int consumers = workload.consuming().consumers();
        if (workload.destinations().isTopic()) {
            return IntStream.range(0, count).boxed().toList();
        }
        if (count <= consumers) {
            return List.of(consumer % count);
        }
        return IntStream.iterate(consumer, place -> place < count, place -> place + consumers)
                .boxed()
                .toList();
    }

    List<BenchmarkProducer> producers() {
        return producers;
    }

    List<BenchmarkSendLedger> ledgers() {
        return ledgers;
    }

    List<BenchmarkReceiveLedger> receipts() {
        return receipts;
    }

    long confirmedCount() {
        return ledgers.stream().mapToLong(BenchmarkSendLedger::confirmedCount).sum();
    }

    long receivedCount() {
        return receipts.stream().mapToLong(BenchmarkReceiveLedger::received).sum();
    }

    /** The number of deliveries expected by the end of the run. */
    long expectedCount() {
        long sure = ledgers.stream()
                .mapToLong(ledger -> ledger.sentCount() - ledger.inDoubtCount())
                .sum();
        return Math.round(sure * scope.workload().deliveriesPerMessage());
    }

    @Override
    public void close() {
        producers.forEach(this::close);
        consumers.forEach(this::close);
    }

    private void close(AutoCloseable worker) {
        try {
            worker.close();
        } catch (Exception e) {
            faults.add("close", e);
        }
    }
}
