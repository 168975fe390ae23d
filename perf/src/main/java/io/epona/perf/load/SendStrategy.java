package io.epona.perf.load;

/** A strategy for sending messages and detecting their confirmation. Confined to the producer's thread. */
interface SendStrategy {
    /** Sends a message. Whether this blocks depends on the strategy. */
    void send(long sequence, long intendedNs) throws Exception;

    /** Waits until every send has been confirmed or has failed. */
    void finish() throws Exception;
}
