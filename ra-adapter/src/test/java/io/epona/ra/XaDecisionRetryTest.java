package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.matrix.Eventually;
import io.epona.protocol.BranchXid;
import io.epona.testing.Extended;
import jakarta.jms.JMSContext;
import jakarta.jms.Queue;
import jakarta.jms.XAJMSContext;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A decision that a transaction manager sends only once, during an outage, reaches the broker afterwards. */
@Extended
class XaDecisionRetryTest {
    private static final long TIMEOUT_MS = 60_000;

    private final int port = Ports.next();
    private final FakeApplicationServer server =
            FakeApplicationServer.start("epona://127.0.0.1:" + port + "?resumeTimeoutMs=100");

    @TempDir
    private Path data;

    private LocalBroker broker;

    @BeforeEach
    void startBroker() throws Exception {
        broker = LocalBroker.onDisk(data, port);
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
    }

    private XAResource poolResource() throws Exception {
        return server.newFactory().createManagedConnection(null, null).getXAResource();
    }

    private XAResource beanResource() throws Exception {
        EponaActivationSpec spec = new EponaActivationSpec();
        spec.setResourceAdapter(server.adapter());
        spec.setDestination("idle");
        spec.setMaxSessions(1);
        FakeEndpointFactory bean = new FakeEndpointFactory(server.transactions(), 1, message -> {});
        server.adapter().endpointActivation(bean, spec);
        return Eventually.await("the bean's session", bean::resource, resource -> resource != null);
    }

    /** Prepares a branch after which the queue has one message, whose text says how the branch ended. */
    private Xid prepare(String queueName) throws Exception {
        Xid xid = BranchXid.of(port, queueName.getBytes(StandardCharsets.UTF_8), new byte[] {1});
        try (JMSContext plain = new EponaConnectionFactory(broker.uri()).createContext();
                XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            Queue queue = plain.createQueue(queueName);
            plain.createProducer().send(queue, "rolled back");
            context.getXAResource().start(xid, XAResource.TMNOFLAGS);
            assertNotNull(context.createConsumer(queue).receive(TIMEOUT_MS));
            context.createProducer().send(queue, "committed");
            context.getXAResource().end(xid, XAResource.TMSUCCESS);
            context.getXAResource().prepare(xid);
        }
        return xid;
    }

    private String outcome(String queue) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            return context.createConsumer(context.createQueue(queue)).receiveBody(String.class, TIMEOUT_MS);
        }
    }

    private static void assertUnreachable(Executable call) {
        assertEquals(XAException.XAER_RMFAIL, assertThrows(XAException.class, call).errorCode);
    }

    private static boolean isRetrying() {
        return Thread.getAllStackTraces().keySet().stream().map(Thread::getName).anyMatch("epona-xa-retry"::equals);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCompleteBranchesAfterAnOutage(boolean isBean) throws Exception {
        XAResource resource = isBean ? beanResource() : poolResource();
        Xid committed = prepare("commit");
        Xid rolledBack = prepare("rollback");
        Xid withLostVote = prepare("prepare");

        broker.close();
        assertUnreachable(() -> resource.commit(committed, false));
        assertUnreachable(() -> resource.rollback(rolledBack));
        assertUnreachable(() -> resource.prepare(withLostVote));
        assertEquals(
                XAException.XA_RBCOMMFAIL,
                assertThrows(XAException.class, () -> resource.prepare(withLostVote)).errorCode);
        startBroker();

        assertEquals("committed", outcome("commit"));
        assertEquals("rolled back", outcome("rollback"));
        assertEquals("rolled back", outcome("prepare"));
        Eventually.await("the thread's exit", XaDecisionRetryTest::isRetrying, isAlive -> !isAlive);
    }

    @Test
    void shouldRollBackOnceAJoinedResourceHasEnded() throws Exception {
        XAResource first = poolResource();
        XAResource joined = poolResource();
        Xid xid = BranchXid.of(port, new byte[] {1}, new byte[] {1});
        first.start(xid, XAResource.TMNOFLAGS);
        joined.start(xid, XAResource.TMJOIN);
        first.end(xid, XAResource.TMSUCCESS);

        first.rollback(xid);
        joined.end(xid, XAResource.TMSUCCESS);

        assertThrows(XAException.class, () -> first.commit(xid, true));
    }

    @Test
    void shouldStopRetryingWhenTheAdapterStops() throws Exception {
        XAResource resource = poolResource();
        Xid xid = prepare("abandoned");
        broker.close();
        assertUnreachable(() -> resource.commit(xid, false));
        assertTrue(isRetrying());

        server.adapter().stop();

        Eventually.await("the thread's exit", XaDecisionRetryTest::isRetrying, isAlive -> !isAlive);
    }
}
