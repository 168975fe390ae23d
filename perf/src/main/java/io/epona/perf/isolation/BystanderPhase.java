package io.epona.perf.isolation;

import io.epona.perf.machine.MachineCpuTime;
import io.epona.perf.result.LatencySummary;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * The bystander's messages in one phase, which starts when this is created. A message is complete once it is both
 * confirmed and received. Thread-safe.
 */
final class BystanderPhase {
    private static final double NS_PER_S = 1e9;
    private static final long LONGEST_NS = TimeUnit.DAYS.toNanos(1);
    private static final int DIGITS = 3;

    /** Time for the sending thread to wake up before the first message is due. */
    private static final long LEAD_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Histogram latencies = new Histogram(LONGEST_NS, DIGITS);
    private final BitSet confirmed = new BitSet();
    private final BitSet received = new BitSet();
    private final BitSet failed = new BitSet();
    private final long stolenAtStartNs = MachineCpuTime.read().stealPerCpuNs();
    private final long startNs = System.nanoTime() + LEAD_NS;
    private final double intervalNs;
    private final int size;
    private int completed;
    private String firstFailure;
    private volatile boolean hasEnded;

    BystanderPhase(int ratePerS, double durationS) {
        intervalNs = NS_PER_S / ratePerS;
        size = (int) Math.ceil(ratePerS * durationS);
    }

    long startNs() {
        return startNs;
    }

    /** The number of messages in the schedule. */
    int size() {
        return size;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    synchronized void onConfirmed(int index) {
        advance(index, confirmed, received);
    }

    synchronized void onReceived(int index) {
        advance(index, received, confirmed);
    }

    private void advance(int index, BitSet step, BitSet otherStep) {
        if (!step.get(index) && otherStep.get(index)) {
            latencies.recordValue(ageNs(index, System.nanoTime()));
            completed++;
            notifyIfDone();
        }
        step.set(index);
    }

    synchronized void onFailed(int index, Exception e) {
        failed.set(index);
        firstFailure = firstFailure == null ? String.valueOf(e.getMessage()) : firstFailure;
        notifyIfDone();
    }

    private void notifyIfDone() {
        if (isDone()) {
            notifyAll();
        }
    }

    private boolean isDone() {
        return completed + failed.cardinality() >= size;
    }

    private long ageNs(int index, long nowNs) {
        return Math.max(0, nowNs - intendedNs(index));
    }

    private long intendedNs(int index) {
        return startNs + (long) (index * intervalNs);
    }

    /**
     * Waits until each message is complete or has failed, but for at most the timeout after the schedule's end. An
     * incomplete message counts with its age by then, because leaving it out would hide the worst latencies.
     */
    synchronized BystanderResult awaitResult(long drainTimeoutNs) throws InterruptedException {
        long deadlineNs = intendedNs(size) + drainTimeoutNs;
        long nowNs = System.nanoTime();
        for (; !isDone() && deadlineNs - nowNs > 0; nowNs = System.nanoTime()) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNs - nowNs);
        }
        hasEnded = true;
        Histogram all = latencies.copy();
        for (int index = 0; index < size; index++) {
            if (!confirmed.get(index) || !received.get(index)) {
                all.recordValue(ageNs(index, nowNs));
            }
        }
        double elapsedNs = Math.max(nowNs - startNs, size * intervalNs);
        return new BystanderResult(
                LatencySummary.of(all),
                completed * NS_PER_S / elapsedNs,
                size - completed,
                failed.cardinality(),
                firstFailure,
                (MachineCpuTime.read().stealPerCpuNs() - stolenAtStartNs) / elapsedNs);
    }
}
