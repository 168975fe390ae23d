package io.epona.perf.driver;

import java.util.function.Consumer;

/**
 * Sends and receives through a provider's client library. The load generator creates, times and verifies the bodies,
 * so every driver is measured in the same way. Confined to the measurement's thread.
 *
 * <p>A driver for a native client has a public constructor that takes the URL, and is loaded with the client's jars.
 */
public interface BenchmarkDriver {
    /** Returns if all of the broker's nodes are ready for clients, and throws otherwise. */
    void checkReady() throws Exception;

    /**
     * Whether the client confirms the measurement's sends before the broker has. Called before a measurement with
     * persistent sends outside transactions. It may use the first destination, and must leave it empty.
     */
    default boolean confirmsEarly(MeasurementContext context) throws Exception {
        return false;
    }

    /** Creates the measurement's destinations, unless the broker creates them on first use. */
    default void createDestinations(MeasurementContext context) throws Exception {}

    /**
     * Deletes the measurement's destinations, if they would burden the next measurement. All clients are closed by
     * then.
     */
    default void deleteDestinations(MeasurementContext context) throws Exception {}

    /**
     * Opens a producer with its own connection.
     *
     * @param onFailure receives connection failures, on any thread
     */
    BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure) throws Exception;

    /**
     * Opens a consumer with its own connection, on the destinations that {@link MeasurementContext#destinationsOf}
     * assigns to it.
     *
     * @param number the consumer's index
     */
    BenchmarkDriverConsumer openConsumer(MeasurementContext context, int number, BenchmarkDeliveryListener listener)
            throws Exception;
}
