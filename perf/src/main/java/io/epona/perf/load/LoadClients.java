package io.epona.perf.load;

import io.epona.perf.load.LoadConsumer.ConsumerAssignment;
import io.epona.perf.provider.JmsConnectionSupplier;
import io.epona.perf.workload.MessagePlan;
import io.epona.perf.workload.Workload;
import io.epona.perf.workload.WorkloadDestinations;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** All producers and consumers of a run, with their send and receive records. Confined to the run's thread. */
final class LoadClients implements AutoCloseable {
    private final JmsConnectionSupplier connector;
    private final JmsConnectionSupplier consumerConnector;
    private final LoadRunContext scope;
    private final LoadErrors faults;
    private final List<SendLedger> ledgers;
    private final List<ReceiveLedger> receipts;
    private final List<LoadProducer> producers = new ArrayList<>();
    private final List<LoadConsumer> consumers = new ArrayList<>();

    /**
     * @param connector creates the producers' connections
     * @param consumerConnector creates the consumers' connections
     */
    LoadClients(
            JmsConnectionSupplier connector,
            JmsConnectionSupplier consumerConnector,
            LoadRunContext scope,
            LoadErrors faults) {
        this.connector = connector;
        this.consumerConnector = consumerConnector;
        this.scope = scope;
        this.faults = faults;
        Workload workload = scope.workload();
        int count = workload.sending().producers();
        ledgers = IntStream.range(0, count).mapToObj(i -> new SendLedger()).toList();
        receipts = IntStream.range(0, workload.consuming().consumers())
                .mapToObj(i -> new ReceiveLedger(new MessagePlan(workload), part(i), count))
                .toList();
    }

    /** Opens all producers without starting them. */
    void openProducers(LatencyRecorder latencies, InFlightLimiter flow) throws JMSException {
        for (int number = 0; number < ledgers.size(); number++) {
            LoadProducer.ProducerTracking books =
                    new LoadProducer.ProducerTracking(ledgers.get(number), latencies, flow);
            producers.add(LoadProducer.open(connect(connector), scope, number, books));
        }
    }

    /** Opens and starts all consumers. */
    void startConsumers(LatencyRecorder latencies) throws JMSException {
        Workload workload = scope.workload();
        int first = consumers.size();
        for (int number = 0; number < receipts.size(); number++) {
            String selector = workload.partitions() > 1 ? MessageEmitter.PART + " = " + part(number) : null;
            ConsumerAssignment seat = new ConsumerAssignment(places(number, workload), selector);
            DeliveryRecorder intake = new DeliveryRecorder(scope.run(), receipts.get(number), latencies);
            consumers.add(LoadConsumer.open(connect(consumerConnector), scope, seat, intake, faults));
        }
        for (LoadConsumer consumer : consumers.subList(first, consumers.size())) {
            consumer.start();
        }
    }

    private Connection connect(JmsConnectionSupplier way) throws JMSException {
        Connection connection = way.connect();
        connection.setExceptionListener(e -> faults.add("connection", e));
        return connection;
    }

    /** The partition of a destination's messages that a consumer selects. */
    private int part(int consumer) {
        WorkloadDestinations places = scope.workload().destinations();
        return places.isTopic()
                ? consumer
                : consumer / places.count() % scope.workload().partitions();
    }

    private static List<Integer> places(int consumer, Workload workload) {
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

    List<LoadProducer> producers() {
        return producers;
    }

    List<SendLedger> ledgers() {
        return ledgers;
    }

    List<ReceiveLedger> receipts() {
        return receipts;
    }

    long confirmedCount() {
        return ledgers.stream().mapToLong(SendLedger::confirmedCount).sum();
    }

    long receivedCount() {
        return receipts.stream().mapToLong(ReceiveLedger::received).sum();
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
