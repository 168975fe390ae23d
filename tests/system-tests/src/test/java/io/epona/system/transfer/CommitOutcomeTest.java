package io.epona.system.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.ExpectsBackgroundFailure;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.example.OutcomeSample;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an application learns, according to the manual, when a commit gets no response. */
@Extended
class CommitOutcomeTest {
    private static final String OUTCOME_UNKNOWN = "EPONA-4003";
    private static final String CONNECT_FAILED = "EPONA-1013";

    @TempDir
    private Path directory;

    private EponaBroker broker;
    private FrameProxy proxy;
    private EponaConnectionFactory factory;

    @BeforeEach
    void start() throws Exception {
        broker = EponaBroker.builder().dataDirectory(directory).port(0).start();
        proxy = new FrameProxy(URI.create(broker.uri()).getPort());
        factory = new EponaConnectionFactory(proxy.uri() + "?requestTimeoutMs=500&resumeTimeoutMs=1000");
    }

    @AfterEach
    void stop() throws Exception {
        proxy.close();
        broker.close();
    }

    private static void assertCode(String code, Session session) {
        assertEquals(code, assertThrows(JMSException.class, session::commit).getErrorCode());
    }

    private int orderCount() throws Exception {
        int count = 0;
        try (Connection connection = new EponaConnectionFactory(broker.uri()).createConnection();
                Session session = connection.createSession()) {
            var orders = session.createBrowser(session.createQueue("orders")).getEnumeration();
            for (; orders.hasMoreElements(); orders.nextElement()) {
                count++;
            }
        }
        return count;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReportTheOutcomeWhenCommitIsCalledAgain(boolean isResponseLost) throws Exception {
        CommitGap gap = new CommitGap(isResponseLost);
        proxy.rule(gap);
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            session.createProducer(session.createQueue("orders")).send(session.createMessage());
            assertCode(OUTCOME_UNKNOWN, session);
            gap.release();
            session.commit();
            assertEquals(1, orderCount());
        }
    }

    @Test
    void shouldNotKnowTheOutcomeWhenTheConnectionHasFailedPermanently() throws Exception {
        CommitGap gap = new CommitGap(true);
        proxy.rule(gap);
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            session.createProducer(session.createQueue("orders")).send(session.createMessage());
            assertCode(OUTCOME_UNKNOWN, session);
            proxy.close();
            gap.release();
            assertCode(OUTCOME_UNKNOWN, session);
            assertCode(OUTCOME_UNKNOWN, session);
        }
    }

    @Test
    void shouldReportNoCommitWhenTheConnectionHadFailedBefore() throws Exception {
        factory = new EponaConnectionFactory(proxy.uri() + "?resumeTimeoutMs=1000&resumeForever=0");
        try (Connection connection = factory.createConnection();
                Session session = connection.createSession(true, Session.SESSION_TRANSACTED)) {
            session.createProducer(session.createQueue("orders")).send(session.createMessage());
            CountDownLatch failed = new CountDownLatch(1);
            connection.setExceptionListener(_ -> failed.countDown());
            proxy.close();
            assertTrue(failed.await(60, TimeUnit.SECONDS));
            assertCode(CONNECT_FAILED, session);
            assertEquals(0, orderCount());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @ExpectsBackgroundFailure("wait timed out:")
    void shouldFindTheOutcomeByAMessage(boolean isCommitted) throws Exception {
        CommitGap gap = new CommitGap(isCommitted);
        proxy.rule(gap);
        assertEquals(isCommitted, OutcomeSample.sendAll(factory, "1", List.of("a", "b")));
        assertTrue(gap.isHolding());
        gap.release();
        assertEquals(isCommitted ? 2 : 0, orderCount());
    }

    /** Drops the first commit or its response. */
    private static final class CommitGap implements FrameProxy.Rule {
        private final boolean isResponseLost;
        private final CountDownLatch released = new CountDownLatch(1);
        private boolean isSeen;
        private boolean isHolding;

        CommitGap(boolean isResponseLost) {
            this.isResponseLost = isResponseLost;
        }

        @Override
        public int pass(boolean isToBroker, int template, ByteBuffer frame) {
            if (!isToBeLost(isToBroker, template)) {
                return frame.limit();
            }
            try {
                released.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return 0;
        }

        private synchronized boolean isToBeLost(boolean isToBroker, int template) {
            isSeen |= isToBroker && template == CommitDecoder.TEMPLATE_ID;
            boolean isLost = isSeen && !isHolding && isToBroker != isResponseLost;
            isHolding |= isLost;
            return isLost;
        }

        synchronized boolean isHolding() {
            return isHolding;
        }

        void release() {
            released.countDown();
        }
    }
}
