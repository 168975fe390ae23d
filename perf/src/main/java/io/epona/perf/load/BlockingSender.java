package io.epona.perf.load;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;

/**
 * Sends synchronously. A message is confirmed when the send returns; the guarantee depends on the delivery mode and the
 * provider.
 */
final class BlockingSender implements SendStrategy {
    private final MessageEmitter emitter;
    private final SentMessages sent;
    private final LatencyRecorder latencies;

    BlockingSender(MessageEmitter emitter, SentMessages sent, LatencyRecorder latencies) {
        this.emitter = emitter;
        this.sent = sent;
        this.latencies = latencies;
    }

    @Override
    public void send(long sequence, long intendedNs) throws Exception {
        sent.next();
        try {
            emitter.send(sequence, intendedNs);
        } catch (Exception e) {
            sent.settle((int) sequence, SendOutcome.UNKNOWN);
            throw e;
        }
        latencies.confirmed(intendedNs, System.nanoTime());
        sent.countConfirmed(1);
    }

    @Override
    public void finish() {
        // Every send was confirmed when it returned.
    }
}
