package io.epona.perf.load;

import io.epona.perf.driver.BenchmarkDeliveryListener;

/** Verifies the whole body of each message that one consumer receives, and records the receipt and its latency. */
final class DeliveryRecorder implements BenchmarkDeliveryListener {
    private final int measurement;
    private final BodyPool bodies;
    private final ReceiptCheck receipts;
    private final LatencyRecorder latencies;
    private final ErrorCollector errors;
    private final MessageHeader header = new MessageHeader();

    /** @param latencies null to record no latencies, as when draining a backlog */
    DeliveryRecorder(
            int measurement, BodyPool bodies, ReceiptCheck receipts, LatencyRecorder latencies, ErrorCollector errors) {
        this.measurement = measurement;
        this.bodies = bodies;
        this.receipts = receipts;
        this.latencies = latencies;
        this.errors = errors;
    }

    @Override
    public void onMessage(byte[] body, int length, int destination) {
        if (!header.read(body, length) || header.measurement() != measurement) {
            receipts.acceptForeign();
            return;
        }
        if (latencies != null) {
            latencies.received(header.intendedNs(), System.nanoTime());
        }
        if (length != header.length() || !bodies.matches(body, length, header.producer(), header.sequence())) {
            receipts.acceptDamaged();
        }
        receipts.accept(header.producer(), header.sequence(), destination);
    }

    @Override
    public void onCommit() {
        receipts.commit();
    }

    @Override
    public boolean onRollback() {
        return receipts.rollBack();
    }

    @Override
    public void onFailure(Exception cause) {
        errors.add("consumer", cause);
    }
}
