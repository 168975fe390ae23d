package io.epona.testing.driver;

/** A broker and its clients, for one run. */
public interface ModelTestBrokerDriver extends AutoCloseable {
    ModelTestClientDriver clients();

    ModelTestAdminDriver admin();

    ModelTestFaultDriver faults();

    @Override
    void close();
}
