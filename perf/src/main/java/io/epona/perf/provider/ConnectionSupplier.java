package io.epona.perf.provider;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;

/** Creates connections from a ConnectionFactory or an XAConnectionFactory. Thread-safe. */
@FunctionalInterface
public interface ConnectionSupplier {
    /** Returns a new connection, which is an XAConnection if the factory is an XAConnectionFactory. */
    Connection connect() throws JMSException;
}
