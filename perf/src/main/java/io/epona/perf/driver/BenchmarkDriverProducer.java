package io.epona.perf.driver;

import io.epona.perf.workload.MessagePlan;

/**
 * A driver's producer. It derives a message's destination from its sequence number, by the workload's {@link
 * MessagePlan}. The caller reuses the body's array once a send returns. Used by one thread at a time.
 */
public interface BenchmarkDriverProducer {
    /** Sends the first {@code length} bytes, and blocks until the provider confirms them, except in a transaction. */
    void send(long sequence, byte[] body, int length) throws Exception;

    /** Sends without waiting for the confirmation. Unless this throws, one method of the callback is called once. */
    void send(long sequence, byte[] body, int length, SendCompletion completion) throws Exception;

    /** Starts a transaction. Called only if the workload has transactions. */
    default void begin() throws Exception {
        throw new UnsupportedOperationException("driver has no transactions");
    }

    /** Blocks until the transaction is committed. */
    default void commit() throws Exception {
        throw new UnsupportedOperationException("driver has no transactions");
    }

    /** Closes the connection and stops its threads. */
    void close() throws Exception;

    /** Receives the outcome of an asynchronous send, on any thread. */
    interface SendCompletion {
        /** The provider has confirmed the message. */
        void onConfirmed();

        /** The message may or may not be delivered. */
        void onFailed(Exception cause);
    }
}
