package io.epona.bridge.flow;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The counts and the health of a flow. Written by its thread, read by any. */
public final class FlowStatus {
    /** A flow waits for a message for much less, so it is blocked in a client's call. */
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(30);

    private final LongAdder moved = new LongAdder();
    private final LongAdder parked = new LongAdder();
    private final LongAdder failures = new LongAdder();
    private volatile String problem = "not connected yet";
    private volatile String haltReason;
    private volatile boolean hasFailedAtMessage;
    private volatile long progressNs = System.nanoTime();

    FlowStatus() {}

    /** Restarts the clock of {@link #stalledNs}, for a flow that has waited for its turn. */
    public void onStarted() {
        progressNs = System.nanoTime();
    }

    /** A batch has been committed, or the source was found empty. */
    void onProgress(int movedCount, int parkedCount) {
        moved.add(movedCount);
        parked.add(parkedCount);
        progressNs = System.nanoTime();
        problem = null;
        haltReason = null;
    }

    /** @return whether it differs from the current problem */
    boolean onFailure(String reason) {
        failures.increment();
        boolean isNew = !reason.equals(problem);
        problem = reason;
        return isNew;
    }

    void onHalted(String reason) {
        onFailure(reason);
        haltReason = reason;
    }

    /**
     * Why the flow has halted at a message that it can neither move nor park. That one and those behind it stay in the
     * source.
     */
    public Optional<String> haltReason() {
        return Optional.ofNullable(haltReason);
    }

    void onFailedAtMessage() {
        hasFailedAtMessage = true;
    }

    /**
     * Whether receiving or parking a message has ever failed. That costs delivery attempts, so the source may have
     * given it up.
     */
    public boolean hasFailedAtMessage() {
        return hasFailedAtMessage;
    }

    boolean hasFailed() {
        return problem != null && failures() > 0;
    }

    public long moved() {
        return moved.sum();
    }

    public long parked() {
        return parked.sum();
    }

    public long failures() {
        return failures.sum();
    }

    /** The time since the flow last committed a batch, or found the source empty. */
    public long stalledNs() {
        return System.nanoTime() - progressNs;
    }

    /** Why the flow moves no messages; empty if it is healthy. */
    public Optional<String> problem() {
        return Optional.ofNullable(problem)
                .or(() -> stalledNs() > STALL_NS
                        ? Optional.of("a broker does not respond, or blocks the bridge")
                        : Optional.empty());
    }
}
