package io.epona.perf.load;

import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/** Sends asynchronously with a CompletionListener, with a limit on unconfirmed messages. */
final class BenchmarkAsyncSender implements BenchmarkSendStrategy {
    private static final long FINISH_LIMIT_S = 30;

    private final BenchmarkMessageEmitter emitter;
    private final BenchmarkSendLedger ledger;
    private final BenchmarkLatencyRecorder latencies;
    private final int window;
    private final Semaphore permits;
    private final AtomicReference<Exception> failure = new AtomicReference<>();

    BenchmarkAsyncSender(
            BenchmarkMessageEmitter emitter,
            BenchmarkSendLedger ledger,
            BenchmarkLatencyRecorder latencies,
            int window) {
        this.emitter = emitter;
        this.ledger = ledger;
        this.latencies = latencies;
        this.window = window;
        permits = new Semaphore(window);
    }

    @Override
    public void send(long sequence, long intendedNs) throws JMSException, InterruptedException {
        permits.acquire();
        ledger.sent();
        try {
            emitter.send(sequence, intendedNs, new Confirmation(sequence, intendedNs));
        } catch (JMSException | RuntimeException e) {
            ledger.inDoubt(sequence);
            permits.release();
            throw e;
        }
        throwFailure();
    }

    @Override
    public void finish() throws JMSException, InterruptedException {
        if (!permits.tryAcquire(window, FINISH_LIMIT_S, TimeUnit.SECONDS)) {
            throw new JMSException("sends were not confirmed: unconfirmed=" + (window - permits.availablePermits())
                    + " waitedS=" + FINISH_LIMIT_S);
        }
        permits.release(window);
        throwFailure();
    }

    private void throwFailure() throws JMSException {
        Exception first = failure.get();
        if (first != null) {
            JMSException e = new JMSException("an asynchronous send failed: " + first.getMessage());
            e.initCause(first);
            throw e;
        }
    }

    private final class Confirmation implements CompletionListener {
        private final long sequence;
        private final long intendedNs;

        private Confirmation(long sequence, long intendedNs) {
            this.sequence = sequence;
            this.intendedNs = intendedNs;
        }

        @Override
        public void onCompletion(Message message) {
            latencies.confirmed(intendedNs, System.nanoTime());
            ledger.confirmed(1);
            permits.release();
        }

        @Override
        public void onException(Message message, Exception e) {
            ledger.inDoubt(sequence);
            failure.compareAndSet(null, e);
            permits.release();
        }
    }
}
