package io.epona.gateway;

import io.epona.gateway.budget.SocketBudget;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.gateway.GatewayUsage;

/** Runs the budget's periodic checks, publishes its usage, and logs lasting backpressure. Runs on the event loop. */
final class BackpressureMonitor implements Runnable {
    private static final AsyncLogger LOGGER = AsyncLogger.of(BackpressureMonitor.class);
    /** So many consecutive ticks must agree, which keeps a burst out of the log. */
    private static final int TICKS_TO_REPORT = 5;

    private final String protocol;
    private final SocketBudget budget;
    private volatile GatewayUsage usage;
    private boolean isReported;
    private int ticks;

    BackpressureMonitor(String protocol, SocketBudget budget) {
        this.protocol = protocol;
        this.budget = budget;
        this.usage = budget.tick();
    }

    /** As of the last tick. Any thread. */
    GatewayUsage usage() {
        return usage;
    }

    @Override
    public void run() {
        try {
            usage = budget.tick();
        } catch (RuntimeException e) {
            // The event loop would cancel all later ticks.
            LOGGER.error("gateway budget check failed: protocol={} cause={}", protocol, e.toString(), e);
        }
        boolean isActive = usage.pausedSenders() + usage.pausedReceivers() > 0;
        ticks = isActive == isReported ? 0 : ticks + 1;
        if (ticks == TICKS_TO_REPORT) {
            ticks = 0;
            isReported = isActive;
            report();
        }
    }

    private void report() {
        if (isReported) {
            LOGGER.warn(
                    "gateway applies backpressure: protocol={} pausedSenders={} pausedReceivers={} bufferBytes={}",
                    protocol,
                    usage.pausedSenders(),
                    usage.pausedReceivers(),
                    usage.bufferBytes());
        } else {
            LOGGER.info("gateway backpressure has ended: protocol={}", protocol);
        }
    }
}
