package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.harness.Ports;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.URI;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The XAResource error codes that are caused by failures. Those for invalid or late calls are in {@link
 * XaContractTest}; heuristic ones are tested with the operator's commands, and a full disk with the other disk
 * failures.
 */
class XaErrorCodesTest extends XaTest {
    private static final int GRACE_MS = 300;

    private XAConnection connection;
    private XASession session;
    private XAResource resource;
    private FrameProxy proxy;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).resumeGraceMs(GRACE_MS);
    }

    @BeforeEach
    void openSession() throws Exception {
        connection = connectXa();
        session = connection.createXASession();
        resource = session.getXAResource();
        proxy = new FrameProxy(URI.create(uri()).getPort());
    }

    @AfterEach
    void closeConnection() throws Exception {
        proxy.close();
        connection.close();
    }

    private XASession openThroughProxy(XAConnection proxied) throws Exception {
        proxied.start();
        return proxied.createXASession();
    }

    @Test
    void shouldReportALostConnection() throws Exception {
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        XAConnection lost = new EponaXAConnectionFactory(
                        proxy.uri() + "?resumeForever=0&resumeTimeoutMs=200&connectTimeoutMs=200")
                .createXAConnection();
        XASession lostSession = openThroughProxy(lost);
        lostSession.getXAResource().start(xid, XAResource.TMJOIN);
        send(lostSession, "out", "a");
        lostSession.getXAResource().end(xid, XAResource.TMSUCCESS);
        proxy.leadTo(Ports.next());

        proxy.cut();

        assertEquals(XAException.XA_RBCOMMFAIL, codeOncePreparedAfterLoss(xid));
        assertEquals(List.of(), browse(session, "out"));
        lost.close();
    }

    /**
     * Called while a session is still associated, so that the branch cannot be prepared before the broker abandons it.
     */
    private int codeOncePreparedAfterLoss(Xid xid) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        int code;
        do {
            code = assertThrows(XAException.class, () -> resource.prepare(xid)).errorCode;
            assertTrue(System.nanoTime() < deadlineNs, "branch is not rolled back");
        } while (code == XAException.XAER_PROTO || code == XAException.XAER_RMFAIL);
        return code;
    }

    @Test
    void shouldRollBackABranchWhoseStartWasInterrupted() throws Exception {
        Xid xid = newXid();
        Thread.currentThread().interrupt();
        assertCode(XAException.XAER_RMFAIL, () -> resource.start(xid, XAResource.TMNOFLAGS));
        assertTrue(Thread.interrupted());

        resource.rollback(xid);

        assertCode(XAException.XA_RBROLLBACK, () -> resource.prepare(xid));
    }

    @Test
    void shouldReportThatItsSessionContinuedWithoutIt() throws Exception {
        Xid abandoned = newXid();
        Thread.currentThread().interrupt();
        assertCode(XAException.XAER_RMFAIL, () -> resource.start(abandoned, XAResource.TMNOFLAGS));
        assertTrue(Thread.interrupted());
        Xid next = newXid();

        resource.start(next, XAResource.TMNOFLAGS);

        assertCode(XAException.XA_RBROLLBACK, () -> resource.prepare(abandoned));
        send(session, "out", "a");
        resource.end(next, XAResource.TMSUCCESS);
        resource.commit(next, true);
        assertEquals(List.of("a"), drain("out", 1));
    }
}
