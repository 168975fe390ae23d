package io.epona.perf.load;

import io.epona.perf.driver.BenchmarkDriverProducer;

/** Sends in fixed-size transactions. A message is confirmed when its commit returns. */
final class TransactedSender implements SendStrategy {
    private final BenchmarkDriverProducer producer;
    private final MessageEmitter emitter;
    private final SendLedger ledger;
    private final LatencyRecorder latencies;
    private final long[] intended;
    private int count;
    private long nextSequence;

    TransactedSender(
            BenchmarkDriverProducer producer,
            MessageEmitter emitter,
            SendLedger ledger,
            LatencyRecorder latencies,
            int batch) {
        this.producer = producer;
        this.emitter = emitter;
        this.ledger = ledger;
        this.latencies = latencies;
        intended = new long[batch];
    }

    @Override
    public void send(long sequence, long intendedNs) throws Exception {
        if (count == 0) {
            producer.begin();
        }
        ledger.sent();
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
        ledger.confirmed(count);
        count = 0;
    }

    private void markBatchInDoubt() {
        for (long sequence = nextSequence - count; sequence < nextSequence; sequence++) {
            ledger.inDoubt(sequence);
        }
        count = 0;
    }
}
