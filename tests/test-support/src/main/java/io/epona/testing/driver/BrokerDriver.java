package io.epona.testing.driver;

/** A broker and its clients, for one trial. */
public interface BrokerDriver extends AutoCloseable {
    ClientDriver clients();

    AdminDriver admin();

    FaultDriver faults();

    /** Only for a driver that has {@link ModelTestFeature#GATEWAYS}. */
    default GatewayDriver gateways() {
        throw new UnsupportedOperationException("driver has no gateways");
    }

    @Override
    void close();
}
