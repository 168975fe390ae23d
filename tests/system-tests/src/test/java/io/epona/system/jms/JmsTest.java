package io.epona.system.jms;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cluster.LeaderFollowerPair;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A broker on a directory of its own, over TCP and within this JVM, which a test can restart. */
public abstract class JmsTest {
    protected static final long TIMEOUT_MS = 10_000;

    /** A new journal zero-fills two spare segments: at the default size, more disk work than most tests cause. */
    private static final int SHORT_SEGMENT_LENGTH = 4 * 1024 * 1024;

    private static final AtomicInteger BROKERS = new AtomicInteger();

    @TempDir
    protected Path directory;

    private final String vmName = "jms-test-" + BROKERS.incrementAndGet();
    private final LeaderFollowerPair twin = new LeaderFollowerPair();
    private final int port = Ports.next();
    private EponaBroker broker;

    @BeforeEach
    protected void startBroker() throws Exception {
        BrokerBuilder brokerBuilder = store(EponaBroker.builder()).port(port).vmName(vmName);
        broker = isTwin()
                ? twin.start(
                        brokerBuilder, directory, store(EponaBroker.builder()).port(0), directory.resolve("twin"))
                : brokerBuilder.start();
    }

    private boolean isTwin() {
        return LeaderFollowerPair.IS_ON && canHaveTwin();
    }

    /** Whether a follower could replicate this broker: not if it has no journal, or the test replaces the journal. */
    protected boolean canHaveTwin() {
        return true;
    }

    /** Where the broker keeps its messages. */
    protected BrokerBuilder store(BrokerBuilder builder) {
        return builder.dataDirectory(directory).journal(journal -> journal.segmentLength(SHORT_SEGMENT_LENGTH));
    }

    @AfterEach
    protected void stopBroker() throws Exception {
        if (isTwin()) {
            twin.stop();
        }
        broker.close();
        broker.failure().ifPresent(failure -> {
            throw new AssertionError("broker failed", failure);
        });
    }

    /** Stops the broker and starts it again on the same port and directory. */
    protected void restartBroker() throws Exception {
        stopBroker();
        startBroker();
    }

    protected String uri() {
        return broker.uri();
    }

    /** Returns a started connection whose exception listener also gets warnings. */
    protected Connection connectWithWarnings() throws JMSException {
        Connection connection = new EponaConnectionFactory(uri() + "?reportWarnings=1").createConnection();
        connection.start();
        return connection;
    }

    protected String vmUri() {
        return broker.vmUri();
    }

    /** The wall clock, which governs delays and expiration. It may run faster or slower than System.nanoTime(). */
    protected static long nowMs() {
        return Clock.systemUTC().millis();
    }

    /** A started connection. */
    protected Connection connect() throws Exception {
        Connection connection = new EponaConnectionFactory(uri()).createConnection();
        connection.start();
        return connection;
    }

    /** A started connection with a client id. */
    protected Connection connect(String clientId) throws Exception {
        Connection connection = new EponaConnectionFactory(uri()).createConnection();
        connection.setClientID(clientId);
        connection.start();
        return connection;
    }
}
