package io.epona.perf.load;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.perf.driver.BenchmarkDriverProducer;

/** Sends in fixed-size transactions. A message is confirmed when its commit returns. */
final class TransactedSender implements SendStrategy {
    private final BenchmarkDriverProducer producer;
    private final MessageEmitter emitter;
    private final SentMessages sent;
    private final LatencyRecorder latencies;
    private final long[] intended;
    private int count;
    private long nextSequence;

    TransactedSender(
            BenchmarkDriverProducer producer,
            MessageEmitter emitter,
            SentMessages sent,
            LatencyRecorder latencies,
            int batch) {
        this.producer = producer;
        this.emitter = emitter;
        this.sent = sent;
        this.latencies = latencies;
        intended = new long[batch];
    }

    @Override
    public void send(long sequence, long intendedNs) throws Exception {
        if (count == 0) {
            producer.begin();
        }
        sent.next();
        intended[count++] = intendedNs;
        nextSequence = sequence + 1;
        try {
            emitter.send(sequence, intendedNs);
        } catch (Exception e) {
            markBatchInDoubt();
            throw e;
        }
        if (count == intended.length) {
            commit();
        }
    }

    @Override
    public void finish() throws Exception {
        if (count > 0) {
            commit();
        }
    }

    private void commit() throws Exception {
        try {
            producer.commit();
        } catch (Exception e) {
            markBatchInDoubt();
            throw e;
        }
        long nowNs = System.nanoTime();
        for (int i = 0; i < count; i++) {
            latencies.confirmed(intended[i], nowNs);
        }
        sent.countConfirmed(count);
        count = 0;
    }

    private void markBatchInDoubt() {
        for (long sequence = nextSequence - count; sequence < nextSequence; sequence++) {
            sent.settle((int) sequence, SendOutcome.UNKNOWN);
        }
        count = 0;
    }
}
