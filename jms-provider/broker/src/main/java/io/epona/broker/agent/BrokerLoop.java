package io.epona.broker.agent;

/** The event loop that owns the core. */
public interface BrokerLoop {
    /** Runs a task on the loop after a time. */
    Timer schedule(long delayMs, Runnable task);

    /** Has another duty cycle follow this one. */
    void requestCycle();

    /** Lets go what was written for clients, although the duty cycle has not ended. */
    default void flush() {}

    /** A clock that counts up, for short times. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** How much of their budgets the sockets use; all 0 for a loop without sockets. */
    default SocketUsage socketUsage() {
        return new SocketUsage(0, 0, 0, 0);
    }

    /** Established sockets, and the direct memory of frames that are partly received or not sent yet. */
    record SocketUsage(long sockets, long socketBudget, long bufferBytes, long bufferBudgetBytes) {}

    /** A task that is due later. */
    @FunctionalInterface
    interface Timer {
        /** Makes sure that it does not run any more. */
        void cancel();
    }
}
