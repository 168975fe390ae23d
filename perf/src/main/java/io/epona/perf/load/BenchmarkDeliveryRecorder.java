package io.epona.perf.load;

import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.Message;

/**
 * Checks the stamp of each message that one consumer receives, and records the receipt and its latency. Used by one
 * thread at a time.
 */
final class BenchmarkDeliveryRecorder {
    private final int run;
    private final BenchmarkReceiveLedger receipts;
    private final BenchmarkLatencyRecorder latencies;
    private final BenchmarkMessageHeader stamp = new BenchmarkMessageHeader();

    /** @param latencies null to record no latencies, as when draining a backlog */
    BenchmarkDeliveryRecorder(int run, BenchmarkReceiveLedger receipts, BenchmarkLatencyRecorder latencies) {
        this.run = run;
        this.receipts = receipts;
        this.latencies = latencies;
    }

    /** As {@link BenchmarkReceiveLedger#commit}. */
    void commit() {
        receipts.commit();
    }

    /** As {@link BenchmarkReceiveLedger#rollBack}. */
    boolean rollBack() {
        return receipts.rollBack();
    }

    /** @param place index of the destination that delivered the message */
    void accept(Message message, int place) throws JMSException {
        long nowNs = System.nanoTime();
        if (!stamp.read(message) || !stamp.isValid() || stamp.run() != run) {
            receipts.acceptForeign();
            return;
        }
        if (latencies != null) {
            latencies.received(stamp.intendedNs(), nowNs);
        }
        if (((BytesMessage) message).getBodyLength() != stamp.length()) {
            receipts.acceptDamaged();
        }
        receipts.accept(stamp.producer(), stamp.sequence(), place);
    }
}
