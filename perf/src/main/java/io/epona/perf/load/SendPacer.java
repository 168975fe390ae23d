package io.epona.perf.load;

import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Decides when a producer sends its next message. Confined to the producer's thread. */
public interface SendPacer {
    /**
     * Waits until the next message is due. An interrupt ends the wait.
     *
     * @return the intended send time, in {@link System#nanoTime} units, from which latencies are measured
     */
    long awaitNext();

    /**
     * Sends each message as soon as the previous one is confirmed or accepted.
     *
     * @param startNs time of the first message
     */
    static SendPacer closedLoop(long startNs) {
        return () -> {
            long nowNs = System.nanoTime();
            if (nowNs - startNs >= 0) {
                return nowNs;
            }
            awaitTime(startNs);
            return System.nanoTime();
        };
    }

    /**
     * Sends on a fixed schedule. A late producer sends at once, and the delay counts as latency, which avoids
     * coordinated omission. Only messages still unsent at the end of the warm-up are skipped, because a cold JVM is
     * slow.
     *
     * @param startNs time of the first message
     * @param warmUpEndNs end of the warm-up, which moves if the measured interval is restarted
     * @param ratePerS messages per second
     */
    static SendPacer openLoop(long startNs, LongSupplier warmUpEndNs, double ratePerS) {
        double intervalNs = 1e9 / ratePerS;
        return new SendPacer() {
            private long count;

            @Override
            public long awaitNext() {
                long measuredNs = warmUpEndNs.getAsLong();
                long firstMeasured = (long) Math.ceil((measuredNs - startNs) / intervalNs);
                // Branch-free: a branch first taken at the start of the measured interval would cause a deoptimization.
                long isLeftOut = (count - firstMeasured & measuredNs - 1 - System.nanoTime()) >> Long.SIZE - 1;
                count += firstMeasured - count & isLeftOut;
                long dueNs = startNs + (long) (count++ * intervalNs);
                awaitTime(dueNs);
                return dueNs;
            }
        };
    }

    /**
     * Follows one schedule until the given time, and the other afterwards.
     *
     * @param untilNs the time of the change, which may move until it has passed
     * @param then creates the second schedule once that time has passed
     */
    static SendPacer switchingAt(LongSupplier untilNs, SendPacer first, Supplier<SendPacer> then) {
        return new SendPacer() {
            private SendPacer second;

            @Override
            public long awaitNext() {
                if (second == null && System.nanoTime() - untilNs.getAsLong() >= 0) {
                    second = then.get();
                }
                return (second == null ? first : second).awaitNext();
            }
        };
    }

    private static void awaitTime(long timeNs) {
        long leftNs = timeNs - System.nanoTime();
        while (leftNs > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(leftNs);
            leftNs = timeNs - System.nanoTime();
        }
    }
}
