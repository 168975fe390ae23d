package io.epona.perf.load;

import io.epona.harness.ledger.SendOutcome;
import io.epona.harness.ledger.SentMessages;
import io.epona.perf.driver.BenchmarkDriverProducer;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/** Sends asynchronously, with a limit on unconfirmed messages. */
final class AsyncSender implements SendStrategy {
    private static final long FINISH_LIMIT_S = 30;

    private final MessageEmitter emitter;
    private final SentMessages sent;
    private final LatencyRecorder latencies;
    private final int window;
    private final Semaphore permits;
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    /** Permits are taken all at once, so that the producer seldom contends with the confirming thread. */
    private int takenPermits;

    AsyncSender(MessageEmitter emitter, SentMessages sent, LatencyRecorder latencies, int window) {
        this.emitter = emitter;
        this.sent = sent;
        this.latencies = latencies;
        this.window = window;
        permits = new Semaphore(window);
    }

    @Override
    public void send(long sequence, long intendedNs) throws Exception {
        if (takenPermits == 0) {
            permits.acquire();
            takenPermits = 1 + permits.drainPermits();
        }
        throwFailure();
        takenPermits--;
        sent.next();
        try {
            emitter.send(sequence, intendedNs, new Confirmation(sequence, intendedNs));
        } catch (Exception e) {
            sent.settle((int) sequence, SendOutcome.UNKNOWN);
            permits.release();
            throw e;
        }
    }

    @Override
    public void finish() throws Exception {
        permits.release(takenPermits);
        takenPermits = 0;
        if (!permits.tryAcquire(window, FINISH_LIMIT_S, TimeUnit.SECONDS)) {
            throw new TimeoutException("sends were not confirmed: unconfirmed=" + (window - permits.availablePermits())
                    + " waitedS=" + FINISH_LIMIT_S);
        }
        permits.release(window);
        throwFailure();
    }

    private void throwFailure() throws Exception {
        Exception first = failure.get();
        if (first != null) {
            throw new ExecutionException("an asynchronous send failed: " + first.getMessage(), first);
        }
    }

    private final class Confirmation implements BenchmarkDriverProducer.SendCompletion {
        private final long sequence;
        private final long intendedNs;

        private Confirmation(long sequence, long intendedNs) {
            this.sequence = sequence;
            this.intendedNs = intendedNs;
        }

        @Override
        public void onConfirmed() {
            latencies.confirmed(intendedNs, System.nanoTime());
            sent.countConfirmed(1);
            permits.release();
        }

        @Override
        public void onFailed(Exception e) {
            sent.settle((int) sequence, SendOutcome.UNKNOWN);
            latencies.abandoned(intendedNs, System.nanoTime(), 1, 0);
            failure.compareAndSet(null, e);
            permits.release();
        }
    }
}
