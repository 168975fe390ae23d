package io.epona.perf.load;

import io.epona.harness.ledger.SentMessages;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.machine.TimedWaitPrecision;
import io.epona.perf.workload.ProducerSettings;

/** One producer of a load measurement. Sends until the measurement ends or it has sent its share of the messages. */
final class BenchmarkProducer {

    private final SendStrategy sender;
    private final InFlightLimiter limiter;
    private final long share;

    private BenchmarkProducer(SendStrategy sender, InFlightLimiter limiter, long share) {

        this.sender = sender;
        this.limiter = limiter;
        this.share = share;
    }

    /** The recorders that a producer updates and the limiter that it obeys. */
    record ProducerTracking(SentMessages sent, LatencyRecorder latencies, InFlightLimiter limiter) {}

    static BenchmarkProducer of(
            BenchmarkDriverProducer client,
            MeasurementContext context,
            BodyPool bodies,
            int number,
            ProducerTracking tracking) {
        ProducerSettings producerSettings = context.workload().producerSettings();
        MessageEmitter outlet = new MessageEmitter(client, context, bodies, number);
        SentMessages sent = tracking.sent();
        LatencyRecorder latencies = tracking.latencies();
        SendStrategy sender;
        if (producerSettings.batch() > 0) {
            sender = new TransactedSender(client, outlet, sent, latencies, producerSettings.batch());
        } else if (producerSettings.window() > 0) {
            sender = new AsyncSender(outlet, sent, latencies, producerSettings.window());
        } else {
            sender = new BlockingSender(outlet, sent, latencies);
        }
        return new BenchmarkProducer(
                sender,
                tracking.limiter(),
                share(context.workload().durations().messageLimit(), number, producerSettings));
    }

    private static long share(long messageLimit, int number, ProducerSettings producerSettings) {
        if (messageLimit == 0) {
            return Integer.MAX_VALUE;
        }
        return messageLimit / producerSettings.producers()
                + (number < messageLimit % producerSettings.producers() ? 1 : 0);
    }

    /**
     * Sends, and returns once all sends are confirmed.
     *
     * @param dropsOverdueSends whether to stop at the end of the measurement even if sends that were due earlier are
     *     left
     */
    void run(SendPacer pace, Timeline timeline, boolean dropsOverdueSends) throws Exception {
        TimedWaitPrecision.minimise();
        for (long sequence = 0; sequence < share; sequence++) {
            limiter.await(sequence);
            long intendedNs = pace.awaitNext();
            long endNs = timeline.endNs();
            if (intendedNs - endNs >= 0 || dropsOverdueSends && System.nanoTime() - endNs >= 0) {
                break;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("producer interrupted: sequence=" + sequence);
            }
            sender.send(sequence, intendedNs);
        }
        sender.finish();
    }
}
