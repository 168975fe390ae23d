package io.epona.perf.load;

import jakarta.jms.JMSException;

/** A strategy for sending messages and detecting their confirmation. Confined to the producer's thread. */
interface BenchmarkSendStrategy {
    /** Sends a message. Whether this blocks depends on the strategy. */
    void send(long sequence, long intendedNs) throws JMSException, InterruptedException;

    /** Waits until every send has been confirmed or has failed. */
    void finish() throws JMSException, InterruptedException;
}
