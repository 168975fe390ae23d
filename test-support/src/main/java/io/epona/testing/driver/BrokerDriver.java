package io.epona.testing.driver;

/** A broker and its clients, for one run. */
public interface BrokerDriver extends AutoCloseable {
    ClientDriver clients();

    AdminDriver admin();

    FaultDriver faults();

    @Override
    void close();
}
