package io.epona.perf.load;

/**
 * Sends synchronously. A message is confirmed when the send returns; the guarantee depends on the delivery mode and the
 * provider.
 */
final class BlockingSender implements SendStrategy {
    private final MessageEmitter emitter;
    private final SendLedger ledger;
    private final LatencyRecorder latencies;

    BlockingSender(MessageEmitter emitter, SendLedger ledger, LatencyRecorder latencies) {
        this.emitter = emitter;
        this.ledger = ledger;
        this.latencies = latencies;
    }

    @Override
    public void send(long sequence, long intendedNs) throws Exception {
        ledger.sent();
        try {
            emitter.send(sequence, intendedNs);
        } catch (Exception e) {
            ledger.inDoubt(sequence);
            throw e;
        }
        latencies.confirmed(intendedNs, System.nanoTime());
        ledger.confirmed(1);
    }

    @Override
    public void finish() {
        // Every send was confirmed when it returned.
    }
}
