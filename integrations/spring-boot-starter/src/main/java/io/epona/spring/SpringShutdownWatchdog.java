package io.epona.spring;

import io.epona.protocol.ErrorCode;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;

/**
 * Closes all connections if the broker stays unreachable for {@code connectTimeoutMs} during shutdown (twice that at
 * most). Spring waits for listeners before it closes any connection, and a listener in a commit or an XA call would
 * wait for the broker until {@code requestTimeoutMs}.
 */
final class SpringShutdownWatchdog implements ApplicationListener<ContextClosedEvent>, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpringShutdownWatchdog.class);
    private static final long PROBE_INTERVAL_MS = 500;

    private final ApplicationContext context;
    private final SpringBrokerConnectionSettings settings;
    private final CountDownLatch finished = new CountDownLatch(1);
    private volatile boolean wasReached;

    SpringShutdownWatchdog(ApplicationContext context, SpringBrokerConnectionSettings settings) {
        this.context = context;
        this.settings = settings;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        // The events of child contexts arrive here too.
        if (event.getApplicationContext() == context) {
            startDaemon(this::probe, "epona-shutdown-probe");
            startDaemon(this::watch, "epona-shutdown-watchdog");
        }
    }

    private static void startDaemon(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
    }

    /** On its own thread, because one attempt on a frozen broker takes several connect timeouts. */
    private void probe() {
        ConnectionFactory factory = settings.monitorFactory();
        while (!awaitFinished(PROBE_INTERVAL_MS)) {
            if (isReachable(factory)) {
                wasReached = true;
            }
        }
    }

    private void watch() {
        do {
            wasReached = false;
            if (awaitFinished(PROBE_INTERVAL_MS + settings.connectTimeoutMs())) {
                return;
            }
        } while (wasReached);
        LOG.warn("broker is unreachable during shutdown, closing all connections: url={}", settings.address());
        try {
            settings.closeConnections();
        } catch (JMSException e) {
            LOG.warn("connection did not close cleanly, messages may be redelivered: cause={}", e.getMessage());
        }
    }

    private boolean awaitFinished(long timeoutMs) {
        try {
            return finished.await(timeoutMs, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** A handshake, because an existing connection to a frozen broker looks healthy for three heartbeats. */
    private static boolean isReachable(ConnectionFactory factory) {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            return true;
        } catch (JMSException e) {
            // A broker that rejects a new connection may still serve the existing ones.
            return !ErrorCode.CONNECT_FAILED.label().equals(e.getErrorCode());
        }
    }

    @Override
    public void close() {
        finished.countDown();
    }
}
