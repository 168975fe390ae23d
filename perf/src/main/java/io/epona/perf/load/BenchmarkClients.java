package io.epona.perf.load;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.workload.BenchmarkWorkload;
import java.util.ArrayList;
import java.util.List;

/**
 * All producers and consumers of a measurement, with their send and receive records. Confined to the measurement's
 * thread.
 */
final class BenchmarkClients implements AutoCloseable {
    private final BenchmarkDriver driver;
    private final MeasurementContext context;
    private final ErrorCollector errors;
    private final BodyPool bodies;
    private final DeliveryVerifier verifier;
    private final List<SentMessages> streams;
    private final List<ReceiptCheck> receipts;
    private final List<BenchmarkProducer> producers = new ArrayList<>();
    /** Closed in this order. */
    private final List<AutoCloseable> resources = new ArrayList<>();

    BenchmarkClients(BenchmarkDriver driver, MeasurementContext context, ErrorCollector errors) {
        this.driver = driver;
        this.context = context;
        this.errors = errors;
        BenchmarkWorkload workload = context.workload();
        bodies = new BodyPool(workload.messageSettings());
        verifier = new DeliveryVerifier(workload, context::selectedPartOf);
        streams = verifier.streams();
        receipts = verifier.receipts();
    }

    void createDestinations() throws Exception {
        driver.createDestinations(context);
        resources.add(() -> driver.deleteDestinations(context));
    }

    /** Opens all producers without starting them. */
    void openProducers(LatencyRecorder latencies, InFlightLimiter limiter) throws Exception {
        for (int number = 0; number < streams.size(); number++) {
            BenchmarkDriverProducer client = driver.openProducer(context, e -> errors.add("connection", e));
            resources.add(0, client::close);
            producers.add(BenchmarkProducer.of(
                    client,
                    context,
                    bodies,
                    number,
                    new BenchmarkProducer.ProducerTracking(streams.get(number), latencies, limiter)));
        }
    }

    /** Opens and starts all consumers. */
    void startConsumers(LatencyRecorder latencies) throws Exception {
        List<BenchmarkDriverConsumer> consumers = new ArrayList<>();
        for (int number = 0; number < receipts.size(); number++) {
            BenchmarkDriverConsumer consumer = driver.openConsumer(
                    context,
                    number,
                    new DeliveryRecorder(context.measurement(), bodies, receipts.get(number), latencies, errors));
            resources.add(0, consumer::close);
            consumers.add(consumer);
        }
        for (BenchmarkDriverConsumer consumer : consumers) {
            consumer.start();
        }
    }

    List<BenchmarkProducer> producers() {
        return producers;
    }

    List<SentMessages> streams() {
        return streams;
    }

    List<ReceiptCheck> receipts() {
        return receipts;
    }

    DeliveryVerifier verifier() {
        return verifier;
    }

    long confirmedCount() {
        return streams.stream().mapToLong(SentMessages::confirmedCount).sum();
    }

    long receivedCount() {
        return receipts.stream().mapToLong(ReceiptCheck::received).sum();
    }

    /** The number of deliveries expected by the end of the measurement. */
    long expectedCount() {
        long sure = streams.stream()
                .mapToLong(sent -> sent.count() - sent.count(SendOutcome.UNKNOWN))
                .sum();
        return Math.round(sure * context.workload().deliveriesPerMessage());
    }

    @Override
    public void close() {
        resources.forEach(this::close);
    }

    private void close(AutoCloseable worker) {
        try {
            worker.close();
        } catch (Exception e) {
            errors.add("close", e);
        }
    }
}
