package io.epona.protocol.gateway;

/** A running gateway. Thread-safe. */
public interface Gateway extends AutoCloseable {
    /** The port, which the system chose if the settings have 0. */
    int port();

    /** Its memory and backpressure, about a second ago at most. */
    GatewayUsage usage();

    /** Accepts no more clients, and goes on serving the connected ones. Does not block. */
    void closePort();

    /** Closes the port and all connections. Blocks until the gateway's threads have stopped. */
    @Override
    void close();
}
