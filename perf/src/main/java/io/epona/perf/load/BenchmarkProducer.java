package io.epona.perf.load;

import io.epona.harness.ledger.SentMessages;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.machine.TimedWaitPrecision;
import io.epona.perf.workload.BenchmarkWorkload;
import io.epona.perf.workload.ProducerSettings;
import java.util.concurrent.TimeUnit;

/** One producer of a load measurement. Sends until the measurement ends or it has sent its share of the messages. */
final class BenchmarkProducer {

    /** Abandoned messages are recorded in groups, since an impossible rate can leave billions of them. */
    private static final int ABANDON_STEPS = 100_000;

    private final SendStrategy sender;
    private final BenchmarkWorkload workload;
    private final LatencyRecorder latencies;
    private final InFlightLimiter limiter;
    private final long share;
    private volatile long overdueCount;

    private BenchmarkProducer(SendStrategy sender, BenchmarkWorkload workload, ProducerTracking tracking, long share) {
        this.sender = sender;
        this.workload = workload;
        this.latencies = tracking.latencies();
        this.limiter = tracking.limiter();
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
                context.workload(),
                tracking,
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
     * Sends every message that is due before the end of the measurement, and returns once all are confirmed. Messages
     * that are overdue at the end are still sent, for up to the drain timeout.
     */
    void run(SendPacer pace, Timeline timeline) throws Exception {
        TimedWaitPrecision.minimise();
        long catchUpNs = TimeUnit.MILLISECONDS.toNanos(workload.durations().drainMs());
        long catchUpStartNs = 0;
        for (long sequence = 0; sequence < share; sequence++) {
            limiter.await(sequence);
            long intendedNs = pace.awaitNext();
            long endNs = timeline.endNs();
            if (intendedNs - endNs >= 0) {
                break;
            }
            if (Thread.interrupted()) {
                throw new InterruptedException("producer interrupted: sequence=" + sequence);
            }
            if (workload.producerSettings().isOpenLoop() && System.nanoTime() - endNs >= 0) {
                catchUpStartNs = overdueCount == 0 ? System.nanoTime() : catchUpStartNs;
                if (System.nanoTime() - catchUpStartNs >= catchUpNs) {
                    abandon(intendedNs, endNs, share - sequence);
                    break;
                }
                overdueCount++;
            }
            try {
                sender.send(sequence, intendedNs);
            } catch (Exception e) {
                if (workload.producerSettings().isOpenLoop()) {
                    abandon(intendedNs, Math.min(endNs, System.nanoTime()), share - sequence);
                }
                throw e;
            }
        }
        sender.finish();
    }

    /** Gives the messages that will never be sent the latency that they have reached, which is a lower bound. */
    private void abandon(long firstNs, long endNs, long maxCount) {
        ProducerSettings settings = workload.producerSettings();
        double intervalNs = 1e9 * settings.producers() / settings.ratePerS();
        long count = Math.min(maxCount, (long) Math.ceil((endNs - firstNs) / intervalNs));
        double deliveriesEach = workload.durations().isBacklog() ? 0 : workload.deliveriesPerMessage();
        long nowNs = System.nanoTime();
        long step = 1 + count / ABANDON_STEPS;
        for (long done = 0; done < count; done += step) {
            long part = Math.min(step, count - done);
            long lastNs = Math.min(endNs - 1, firstNs + (long) ((done + part - 1) * intervalNs));
            latencies.abandoned(lastNs, nowNs, part, Math.round(part * deliveriesEach));
        }
        overdueCount += count;
    }

    /** The number of messages that were due before the end of the measurement, but not sent by then. */
    long overdueCount() {
        return overdueCount;
    }
}
