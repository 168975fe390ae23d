package io.epona.protocol.gateway;

/** A running gateway. Thread-safe. */
public interface Gateway extends AutoCloseable {
    /** The port, which the system chose if the settings have 0. */
    int port();

    /** Its memory and backpressure, about a second ago at most. */
    GatewayUsage usage();

    /** Closes the port and all connections. Blocks until the gateway's threads have stopped. */
    @Override
    void close();
}
