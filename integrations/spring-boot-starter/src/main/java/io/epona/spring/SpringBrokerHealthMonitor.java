package io.epona.spring;

import io.epona.jms.EponaJms;
import io.epona.protocol.ErrorCode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Holds an idle connection, for the startup check and the health indicator. The application's own connections cannot
 * serve: pools wrap them, and hand them out while they reconnect. Thread-safe.
 */
final class SpringBrokerHealthMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpringBrokerHealthMonitor.class);
    private static final Set<String> WRONG_PEER =
            Set.of(ErrorCode.NOT_EPONA.label(), ErrorCode.UNSUPPORTED_VERSION.label());

    private final ConnectionFactory factory;
    private final String address;
    private final ReentrantLock connecting = new ReentrantLock();
    private volatile Connection connection;
    /** Why there is no usable connection; null while there is one, even if it is reconnecting. */
    private volatile String failure = "not connected yet";

    private boolean isClosed;

    /** @param details for the health endpoint */
    record State(boolean isConnected, Map<String, String> details) {}

    SpringBrokerHealthMonitor(SpringBrokerConnectionSettings settings) {
        factory = settings.monitorFactory();
        address = settings.address();
    }

    /**
     * Connects for the first time. An unreachable broker may just be starting, so by default that is only logged.
     *
     * @throws SpringConfigurationException if retrying cannot help, or if no broker can be reached and
     *     {@code isFailFast} is set
     */
    void checkAtStartup(boolean isFailFast) {
        connecting.lock();
        try {
            connect();
        } catch (JMSException e) {
            String problem = "cannot connect to " + address + ": " + e.getMessage();
            if (ErrorCode.TLS_FAILED.label().equals(e.getErrorCode())) {
                throw new SpringConfigurationException(problem, "Check epona.url and epona.ssl.bundle.", e);
            } else if (e instanceof JMSSecurityException) {
                throw new SpringConfigurationException(problem, "Check epona.user and epona.password.", e);
            } else if (isFailFast || WRONG_PEER.contains(e.getErrorCode())) {
                throw new SpringConfigurationException(problem, "Check epona.url, and that the broker is running.", e);
            }
            LOG.warn("{}. Check epona.url. The application starts anyway, since epona.fail-fast is false", problem);
        } finally {
            connecting.unlock();
        }
    }

    /**
     * Does not block while the client reconnects. Once that has given up, one caller at a time tries a new connection.
     */
    State state() {
        if (failure != null && connecting.tryLock()) {
            try {
                if (failure != null && !isClosed) {
                    connect();
                }
            } catch (JMSException e) {
                LOG.debug("health check cannot connect: url={}", address, e);
            } finally {
                connecting.unlock();
            }
        }
        Connection current = connection;
        String error = failure;
        boolean isConnected = current != null && EponaJms.isConnected(current);
        Map<String, String> details = new LinkedHashMap<>();
        details.put("provider", "Epona");
        details.put("url", address);
        if (!isConnected) {
            details.put("error", error == null ? "connection lost, reconnecting" : error);
        }
        return new State(isConnected, details);
    }

    private void connect() throws JMSException {
        disconnect();
        try {
            connection = factory.createConnection();
            // Cleared before the listener is set, so that a failure right after the start is not overwritten.
            failure = null;
            connection.setExceptionListener(e -> failure = e.getMessage());
            connection.start();
        } catch (JMSException e) {
            failure = e.getMessage();
            disconnect();
            throw e;
        }
    }

    private void disconnect() {
        Connection closing = connection;
        connection = null;
        try {
            if (closing != null) {
                closing.close();
            }
        } catch (JMSException e) {
            LOG.debug("monitor connection did not close cleanly: url={}", address, e);
        }
    }

    @Override
    public void close() {
        connecting.lock();
        try {
            isClosed = true;
            failure = "application is shut down";
            disconnect();
        } finally {
            connecting.unlock();
        }
    }
}
