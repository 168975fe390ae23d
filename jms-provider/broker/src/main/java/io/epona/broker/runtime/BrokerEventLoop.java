package io.epona.broker.runtime;

import io.epona.protocol.gateway.GatewayUsage;
import java.util.function.Supplier;

/** The event loop on which the broker core runs. */
public interface BrokerEventLoop {
    /** Runs a task on the event loop after a delay. */
    Timer schedule(long delayMs, Runnable task);

    /**
     * Runs blocking work on a background thread, one at a time, and then the task that it returns on the event loop.
     * A loop without threads runs both itself.
     */
    default void offload(Supplier<Runnable> work) {
        schedule(0, () -> schedule(0, work.get()));
    }

    /** Requests another duty cycle after the current one. */
    void requestCycle();

    /** Sends the frames written so far, without waiting for the end of the duty cycle. */
    default void flush() {}

    /**
     * Sends a cut's token to each client ahead of its next frames.
     *
     * @param token 0 ends that
     */
    default void setCutToken(long token) {}

    /** Returns a monotonic time, for measuring intervals. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** Returns the duration of the longest duty cycle in the last one to two minutes. */
    default long longestStallNs() {
        return 0;
    }

    /** Returns the sockets' usage of their budgets; all 0 for a loop without sockets. */
    default SocketUsage socketUsage() {
        return new SocketUsage(0, 0, 0, 0, GatewayUsage.NONE);
    }

    /** Established sockets, and the direct memory of frames that are partly received or not sent yet. */
    record SocketUsage(
            long sockets, long socketBudget, long bufferBytes, long bufferBudgetBytes, GatewayUsage gateways) {}

    /** A scheduled task. */
    @FunctionalInterface
    interface Timer {
        /** Prevents the task from running. */
        void cancel();
    }
}
