package io.epona.broker.destination.flow;

/** A reason to withhold the credit of the messages that are sent to a queue. */
interface BackpressureSource {
    Bottleneck bottleneck();

    /** Whether the reason still holds. Polled in each duty cycle while credit is withheld. */
    boolean poll(long nowNs);

    /** Drops what is known about a producer, without repaying it. */
    default void forget(ProducerCredit producer) {
        bottleneck().forget(producer);
    }
}
