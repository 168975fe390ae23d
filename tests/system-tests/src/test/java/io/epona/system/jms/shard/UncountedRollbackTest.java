package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Full;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A worker forwards to a queue on shard 1. Its input is dead-lettered by the first rollback that counts. */
@Full
class UncountedRollbackTest extends ShardedJmsTest {
    private static final Queue INPUT = new EponaQueue("input");
    private static final Queue OUTPUT = new EponaQueue("output");
    private static final String OPTIONS = "?resumeTimeoutMs=300&sendTimeoutMs=300";

    private FrameProxy proxy;
    private int branchCount;

    /** How the worker ends its transactions. */
    private enum Style {
        LOCAL,
        /** It closes the session after a failure, without a rollback. */
        CLOSING,
        ONE_PHASE,
        TWO_PHASES
    }

    @BeforeEach
    void placeOutput() throws Exception {
        place("queue://output", 1);
        admin.setQueueProperties("input", true, Map.of("maxDeliveries", "1"));
        proxy = new FrameProxy(port(1));
    }

    @AfterEach
    void closeProxy() throws Exception {
        proxy.close();
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotCountRollbacksWhileAShardIsDown(Style style) throws Exception {
        XAConnection worker = connectWorker(uri(0));

        failToForward(worker, style, () -> stop(1));
        failToForward(worker, style, () -> {});

        restart(1);
        assertOnlyFlagged();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "ONE_PHASE", "TWO_PHASES"})
    void shouldNotCountTheRollbackOfAPrepareThatGetsNoResponse(Style style) throws Exception {
        XAConnection worker = connectWorker(proxy.uri());
        cutFromRequest(1);

        failToForward(worker, style, () -> {});

        proxy.rule(FrameProxy.ALL);
        assertOnlyFlagged();
    }

    @Test
    void shouldNotCountTheRollbacksOfACommitThatWaitsForAHeldKey() throws Exception {
        place("queue://input", 1);
        XAConnection worker = connectWorker(uri(1));
        holdKey();

        failToForward(worker, Style.LOCAL, () -> {});
        failToForward(worker, Style.LOCAL, () -> {});

        restart(0);
        assertOnlyFlagged();
    }

    @ParameterizedTest
    @EnumSource(names = {"LOCAL", "TWO_PHASES"})
    void shouldNotCountOnAnotherShardThanThatOfTheHeldKey(Style style) throws Exception {
        admin.shards().add(uri(2), BOUNDED);
        place("queue://input", 2);
        XAConnection worker = connectWorker(uri(1));
        holdKey();

        failToForward(worker, style, () -> {});

        restart(0);
        assertOnlyFlagged();
    }

    @Test
    void shouldNotCountARollbackThatAFullDestinationOnAnotherShardHasCaused() throws Exception {
        admin.setQueueProperties("output", true, Map.of("maxMessages", "1", "atLimit", "refuse"));
        XAConnection worker = connectWorker(uri(0));
        Session filler = worker.createSession();

        failToForward(worker, Style.LOCAL, () -> send(filler, OUTPUT, null, "fills the queue"));

        assertOnlyFlagged();
    }

    /** The hook runs after the worker has received and sent. */
    private void failToForward(XAConnection worker, Style style, Executable beforeCommit) throws Exception {
        boolean isLocal = style == Style.LOCAL || style == Style.CLOSING;
        Session session = isLocal ? worker.createSession(Session.SESSION_TRANSACTED) : worker.createXASession();
        XAResource resource = isLocal ? null : ((XASession) session).getXAResource();
        Xid xid = BranchXid.of(
                1, (directory.getFileName() + "-" + ++branchCount).getBytes(StandardCharsets.UTF_8), new byte[0]);
        if (!isLocal) {
            resource.start(xid, XAResource.TMNOFLAGS);
        }
        assertNotNull(session.createConsumer(INPUT).receive(TIMEOUT_MS), "input is dead-lettered");
        Throwable failure = assertThrows(Exception.class, () -> {
            send(session, OUTPUT, "g", "forwarded");
            beforeCommit.execute();
            if (isLocal) {
                session.commit();
                return;
            }
            resource.end(xid, XAResource.TMSUCCESS);
            if (style == Style.TWO_PHASES) {
                resource.prepare(xid);
            }
            resource.commit(xid, style == Style.ONE_PHASE);
        });
        if (style == Style.LOCAL) {
            session.rollback();
        } else if (!isLocal) {
            rollBack(resource, xid, failure instanceof JMSException);
        }
        session.close();
    }

    /** As a transaction manager does, which retries on the shard that is down. */
    private static void rollBack(XAResource resource, Xid xid, boolean isAssociated) {
        try {
            if (isAssociated) {
                resource.end(xid, XAResource.TMFAIL);
            }
            resource.rollback(xid);
        } catch (XAException e) {
            if (e.errorCode != XAException.XAER_NOTA) {
                assertEquals(XAException.XAER_RMFAIL, e.errorCode, e.getMessage());
            }
        }
    }

    private XAConnection connectWorker(String uri) throws JMSException {
        XAConnection worker = connect(uri + OPTIONS);
        send(worker.createSession(), INPUT, null, "healthy");
        return worker;
    }

    /** Cuts the proxy's connections from this request to prepare or complete a branch on. */
    private void cutFromRequest(int number) {
        AtomicInteger requests = new AtomicInteger();
        proxy.rule((_, template, frame) ->
                requests.addAndGet(template == CompleteBranchDecoder.TEMPLATE_ID ? 1 : 0) >= number
                        ? 0
                        : frame.limit());
    }

    /** Leaves a transaction in doubt on shard 1, and stops its coordinator. */
    private void holdKey() throws Exception {
        Session session = connect(proxy.uri() + "?earlyShardCommits=1").createSession(Session.SESSION_TRANSACTED);
        send(session, new EponaQueue("local"), null, "makes shard 0 the coordinator");
        send(session, OUTPUT, "g", "half committed");
        cutFromRequest(2);
        session.commit();
        stop(0);
    }

    /** The input is marked as redelivered, and the application's own rollback still counts. */
    private void assertOnlyFlagged() throws Exception {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        Message message = session.createConsumer(INPUT).receive(TIMEOUT_MS);
        assertNotNull(message, "input is dead-lettered");
        assertEquals(2, message.getIntProperty("JMSXDeliveryCount"));
        session.rollback();
        awaitDeadLetter();
    }

    private void awaitDeadLetter() throws Exception {
        await(() -> admin.destinations("DLQ.input").stream().anyMatch(queue -> queue.messages() == 1), "dead letter");
    }
}
