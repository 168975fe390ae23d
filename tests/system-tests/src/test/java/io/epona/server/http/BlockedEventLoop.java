package io.epona.server.http;

import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.epona.logging.AsyncLogger;
import java.io.IOException;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;

/**
 * Blocks a broker's event loop in a log call until it is closed, as a full pipe on standard error would in the server.
 */
public final class BlockedEventLoop implements AutoCloseable {
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.epona.broker");
    private final CountDownLatch blocked = new CountDownLatch(1);
    private final Semaphore release = new Semaphore(0);
    private final UnsynchronizedAppenderBase<ILoggingEvent> appender = new UnsynchronizedAppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getMessage().startsWith("connection rejected") && blocked.getCount() > 0) {
                blocked.countDown();
                release.acquireUninterruptibly();
            }
        }
    };

    /** @param uri of the broker, which logs a warning about a client that speaks another protocol */
    public BlockedEventLoop(String uri) throws IOException, InterruptedException {
        System.setProperty(AsyncLogger.SYNCHRONOUS_PROPERTY, "true");
        appender.start();
        logger.addAppender(appender);
        try (Socket socket = HttpBrokerFixture.send(uri, "GET / HTTP/1.1\r\n\r\n")) {
            assertTrue(blocked.await(30, TimeUnit.SECONDS), "broker logs the client: " + socket);
        } finally {
            System.clearProperty(AsyncLogger.SYNCHRONOUS_PROPERTY);
        }
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        release.release();
    }
}
