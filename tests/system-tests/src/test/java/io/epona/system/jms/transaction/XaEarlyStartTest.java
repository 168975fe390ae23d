package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.CompleteBranchDecoder;
import io.epona.protocol.wire.EndBranchDecoder;
import io.epona.protocol.wire.StartBranchDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XA branches that sessions start without waiting for a response, as in a Jakarta EE server. */
@Extended
class XaEarlyStartTest extends XaTest {
    private final List<XAConnection> connections = new ArrayList<>();
    private final Xid xid = newXid();
    private FrameProxy proxy;
    private EponaRuntime otherRuntime;
    /** Shares nothing with the other sessions, as in another process. */
    private XASession other;

    @BeforeEach
    void openProxy() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
        otherRuntime = new EponaRuntime();
        other = open(new EponaXAConnectionFactory(uri()).with(otherRuntime));
    }

    @AfterEach
    void close() throws Exception {
        for (XAConnection connection : connections) {
            connection.close();
        }
        otherRuntime.close();
        proxy.close();
    }

    private XASession open() throws JMSException {
        return open(new EponaXAConnectionFactory(
                proxy.uri() + "?earlyBranchStarts=1&earlyBranchEnds=1&connectionsPerSocket=1"));
    }

    private XASession open(EponaXAConnectionFactory factory) throws JMSException {
        XAConnection connection = factory.createXAConnection();
        connections.add(connection);
        connection.start();
        return connection.createXASession();
    }

    private void sendIn(XASession session, int flags, String text) throws Exception {
        session.getXAResource().start(xid, flags);
        send(session, "out", text);
        session.getXAResource().end(xid, XAResource.TMSUCCESS);
    }

    /** Cuts the connection at the first frame of this kind. */
    private void cutOnceAt(int cutTemplate) {
        AtomicBoolean isCut = new AtomicBoolean();
        proxy.rule((_, template, frame) ->
                template == cutTemplate && isCut.compareAndSet(false, true) ? 0 : frame.limit());
    }

    @ParameterizedTest
    @ValueSource(strings = {"prepare", "commit", "rollback", "commit with a lost response"})
    void shouldLeaveAnotherBranchWithTheSameXidAlone(String call) throws Exception {
        send(other, "in", "request");
        sendIn(other, XAResource.TMNOFLAGS, "other");
        XASession bean = open();
        XAResource resource = bean.getXAResource();
        MessageConsumer consumer = bean.createConsumer(bean.createQueue("in"));
        resource.start(xid, XAResource.TMNOFLAGS);
        receive(consumer, 1);
        sendIn(open(), XAResource.TMJOIN, "duplicate");
        resource.end(xid, XAResource.TMSUCCESS);
        if (call.endsWith("lost response")) {
            cutOnceAt(BranchResponseDecoder.TEMPLATE_ID);
        }

        if (call.equals("prepare")) {
            assertCode(XAException.XA_RBPROTO, () -> resource.prepare(xid));
        } else if (call.startsWith("commit")) {
            assertCode(XAException.XA_RBPROTO, () -> resource.commit(xid, true));
        }
        resource.rollback(xid);

        assertEquals(List.of("request"), receive(consumer, 1));
        other.getXAResource().commit(xid, true);
        assertEquals(List.of("other"), browse(other, "out"));
    }

    @Test
    void shouldNotTakeTheOutcomeOfAnotherBranchForItsOwnAfterARestart() throws Exception {
        sendIn(other, XAResource.TMNOFLAGS, "other");
        XASession session = open();
        sendIn(session, XAResource.TMNOFLAGS, "duplicate");
        browse(session, "out");
        other.getXAResource().commit(xid, true);
        restartBroker();

        assertCode(XAException.XA_RBPROTO, () -> session.getXAResource().commit(xid, true));

        assertEquals(List.of("other"), browse(other, "out"));
    }

    @Test
    void shouldAwaitTheStartAfterARejection() throws Exception {
        sendIn(other, XAResource.TMNOFLAGS, "other");
        XASession session = open();
        sendIn(session, XAResource.TMNOFLAGS, "duplicate");
        assertCode(XAException.XA_RBPROTO, () -> session.getXAResource().commit(xid, true));

        assertCode(XAException.XAER_DUPID, () -> session.getXAResource().start(xid, XAResource.TMNOFLAGS));

        other.getXAResource().rollback(xid);
    }

    @Test
    void shouldReportACommitAfterARejectedJoinIfTheResponseIsLost() throws Exception {
        sendIn(other, XAResource.TMNOFLAGS, "other");
        XASession bean = open();
        XASession awaiting = open(new EponaXAConnectionFactory(proxy.uri() + "?connectionsPerSocket=1"));
        sendIn(bean, XAResource.TMNOFLAGS, "still buffered");
        assertCode(XAException.XAER_DUPID, () -> awaiting.getXAResource().start(xid, XAResource.TMJOIN));
        other.getXAResource().rollback(xid);
        AtomicInteger responses = new AtomicInteger();
        proxy.rule((_, template, frame) -> {
            // The first response is that to the end.
            boolean isLost = template == BranchResponseDecoder.TEMPLATE_ID && responses.incrementAndGet() == 2;
            return isLost ? 0 : frame.limit();
        });

        bean.getXAResource().commit(xid, true);

        assertEquals(List.of("still buffered"), browse(other, "out"));
    }

    @Test
    void shouldLeaveAnotherBranchAloneIfASuspendedDuplicateFails() throws Exception {
        sendIn(other, XAResource.TMNOFLAGS, "other");
        XAResource resource = open().getXAResource();
        resource.start(xid, XAResource.TMNOFLAGS);
        resource.end(xid, XAResource.TMSUSPEND);

        resource.end(xid, XAResource.TMFAIL);
        resource.rollback(xid);

        other.getXAResource().commit(xid, true);
        assertEquals(List.of("other"), browse(other, "out"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackALaterBranchWithARejectedXid(boolean isRecovered) throws Exception {
        sendIn(other, XAResource.TMNOFLAGS, "other");
        XASession session = open();
        sendIn(session, XAResource.TMNOFLAGS, "duplicate");
        assertCode(XAException.XA_RBPROTO, () -> session.getXAResource().prepare(xid));
        other.getXAResource().rollback(xid);
        XASession later = isRecovered ? other : open();
        sendIn(later, XAResource.TMNOFLAGS, "later");
        later.getXAResource().prepare(xid);
        if (isRecovered) {
            assertEquals(List.of(xid), recover(session));
        }

        session.getXAResource().rollback(xid);

        List<Xid> inDoubt = recover(other);
        later.getXAResource().rollback(xid);
        assertEquals(List.of(), inDoubt);
    }

    @Test
    void shouldRejectADuplicateOfThisProcessAtOnce() throws Exception {
        XASession session = open();
        sendIn(session, XAResource.TMNOFLAGS, "first");

        assertCode(XAException.XAER_DUPID, () -> open().getXAResource().start(xid, XAResource.TMNOFLAGS));

        session.getXAResource().commit(xid, true);
        assertEquals(List.of("first"), browse(other, "out"));
    }

    @ParameterizedTest
    @ValueSource(
            ints = {StartBranchDecoder.TEMPLATE_ID, CompleteBranchDecoder.TEMPLATE_ID, BranchResponseDecoder.TEMPLATE_ID
            })
    void shouldCommitAReusedXidOnceWhereverTheConnectionIsLost(int template) throws Exception {
        XASession session = open();
        sendIn(session, XAResource.TMNOFLAGS, "first");
        session.getXAResource().commit(xid, true);
        cutOnceAt(template);

        sendIn(session, XAResource.TMNOFLAGS, "second");
        session.getXAResource().commit(xid, true);

        assertEquals(List.of("first", "second"), browse(other, "out"));
    }

    @Test
    void shouldCommitAllPartsIfTheJoinAndTheCommitOvertakeTheBegin() throws Exception {
        XASession bean = open();
        XASession pooled = open();
        CompletableFuture<Void> commit = new CompletableFuture<Void>().orTimeout(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        proxy.rule((_, template, frame) -> {
            int partAt = Protocol.LENGTH_PREFIX + Protocol.HEADER_LENGTH + StartBranchDecoder.partEncodingOffset();
            if (template == CompleteBranchDecoder.TEMPLATE_ID) {
                commit.complete(null);
            } else if (template == StartBranchDecoder.TEMPLATE_ID && frame.getInt(partAt) == 2) {
                commit.join();
            }
            return frame.limit();
        });
        sendIn(bean, XAResource.TMNOFLAGS, "first part of the session");
        bean.getXAResource().rollback(xid);

        sendIn(bean, XAResource.TMNOFLAGS, "begun");
        sendIn(pooled, XAResource.TMJOIN, "joined");
        pooled.getXAResource().commit(xid, true);

        assertEquals(
                List.of("begun", "joined"),
                browse(other, "out").stream().sorted().toList());
    }

    @Test
    void shouldNotCommitWhileAJoinedSessionIsAssociated() throws Exception {
        XASession bean = open();
        XASession pooled = open();
        sendIn(bean, XAResource.TMNOFLAGS, "begun");
        pooled.getXAResource().start(xid, XAResource.TMJOIN);

        assertCode(XAException.XAER_PROTO, () -> bean.getXAResource().commit(xid, true));

        pooled.getXAResource().end(xid, XAResource.TMSUCCESS);
        bean.getXAResource().commit(xid, true);
        assertEquals(List.of("begun"), browse(other, "out"));
    }

    @Test
    void shouldNotLetAnotherProcessCommitThePartsThatHaveArrived() throws Exception {
        XASession bean = open();
        sendIn(bean, XAResource.TMNOFLAGS, "begun");
        browse(bean, "out");
        sendIn(open(), XAResource.TMJOIN, "still buffered");

        assertCode(XAException.XA_RBCOMMFAIL, () -> other.getXAResource().commit(xid, true));

        bean.getXAResource().rollback(xid);
        assertEquals(List.of(), browse(other, "out"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotReviveARolledBackBranchWhenItsFirstPartArrives(boolean isJoinRejected) throws Exception {
        XASession bean = open();
        XASession pooled = open();
        if (isJoinRejected) {
            sendIn(other, XAResource.TMNOFLAGS, "other");
        }
        sendIn(bean, XAResource.TMNOFLAGS, "still buffered");
        sendIn(pooled, XAResource.TMJOIN, "joined");
        browse(pooled, "out");
        if (isJoinRejected) {
            other.getXAResource().rollback(xid);
        } else {
            assertCode(XAException.XA_RBCOMMFAIL, () -> other.getXAResource().prepare(xid));
        }

        browse(bean, "out");

        // An active branch would give XA_RBCOMMFAIL.
        assertCode(XAException.XA_RBROLLBACK, () -> other.getXAResource().prepare(xid));
        bean.getXAResource().rollback(xid);
        assertEquals(List.of(), browse(other, "out"));
    }

    @Test
    void shouldUndoAPartWhoseEndARollbackHasOvertaken() throws Exception {
        XASession bean = open();
        XASession slow =
                open(new EponaXAConnectionFactory(proxy.uri() + "?connectionsPerSocket=1&requestTimeoutMs=1000"));
        sendIn(bean, XAResource.TMNOFLAGS, "begun");
        browse(bean, "out");
        send(other, "in", "taken");
        slow.getXAResource().start(xid, XAResource.TMJOIN);
        try (MessageConsumer consumer = slow.createConsumer(slow.createQueue("in"))) {
            assertEquals(List.of("taken"), receive(consumer, 1));
        }
        send(slow, "out", "joined");
        CompletableFuture<Void> release = new CompletableFuture<>();
        proxy.rule((_, template, frame) -> {
            if (template == EndBranchDecoder.TEMPLATE_ID) {
                release.join();
            }
            return frame.limit();
        });
        try {
            assertCode(XAException.XAER_RMFAIL, () -> slow.getXAResource().end(xid, XAResource.TMSUCCESS));

            bean.getXAResource().rollback(xid);
        } finally {
            release.complete(null);
        }

        assertEquals(List.of("taken"), receive(other.createConsumer(other.createQueue("in")), 1));
        assertEquals(List.of(), browse(other, "out"));
    }

    @Test
    void shouldNotLetARollbackOvertakeAnEarlyStartWhoseEndHasTimedOut() throws Exception {
        XAResource direct = open(new EponaXAConnectionFactory(uri())).getXAResource();
        XASession slow = open(new EponaXAConnectionFactory(
                proxy.uri() + "?earlyBranchStarts=1&connectionsPerSocket=1&requestTimeoutMs=1000"));
        send(other, "in", "taken");
        MessageConsumer consumer = slow.createConsumer(slow.createQueue("in"));
        CompletableFuture<Void> release = new CompletableFuture<>();
        // This round trip follows the delivery.
        browse(slow, "out");
        proxy.rule((_, template, frame) -> {
            if (template == StartBranchDecoder.TEMPLATE_ID) {
                release.join();
            }
            return frame.limit();
        });
        try {
            slow.getXAResource().start(xid, XAResource.TMNOFLAGS);
            assertEquals(List.of("taken"), receive(consumer, 1));
            assertCode(XAException.XAER_RMFAIL, () -> slow.getXAResource().end(xid, XAResource.TMSUSPEND));

            // A normal return would leave the branch that the start creates, and its message, to the timeout.
            assertCode(XAException.XAER_RMFAIL, () -> direct.rollback(xid));
        } finally {
            release.complete(null);
        }

        direct.rollback(xid);
        assertEquals(List.of("taken"), receive(consumer, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMarkAsRedeliveredWhatABranchConsumedBeforeItsEndWasLost(boolean isConsumerClosed) throws Exception {
        XASession bean = open(new EponaXAConnectionFactory(uri()));
        XASession slow =
                open(new EponaXAConnectionFactory(proxy.uri() + "?connectionsPerSocket=1&requestTimeoutMs=1000"));
        sendIn(bean, XAResource.TMNOFLAGS, "begun");
        send(other, "in", "taken");
        slow.getXAResource().start(xid, XAResource.TMJOIN);
        MessageConsumer consumer = slow.createConsumer(slow.createQueue("in"));
        assertEquals(List.of("taken"), receive(consumer, 1));
        if (isConsumerClosed) {
            consumer.close();
        }
        CompletableFuture<Void> cut = new CompletableFuture<>();
        proxy.rule((_, template, frame) -> {
            if (template != EndBranchDecoder.TEMPLATE_ID) {
                return frame.limit();
            }
            cut.join();
            return 0;
        });
        try {
            assertCode(XAException.XAER_RMFAIL, () -> slow.getXAResource().end(xid, XAResource.TMSUCCESS));

            bean.getXAResource().rollback(xid);
        } finally {
            cut.complete(null);
        }

        MessageConsumer next = isConsumerClosed ? other.createConsumer(other.createQueue("in")) : consumer;
        assertTrue(next.receive(TIMEOUT_MS).getJMSRedelivered());
    }

    @Test
    void shouldRollBackAfterAJoinHasTimedOut() throws Exception {
        XASession bean = open(new EponaXAConnectionFactory(uri()));
        XASession slow =
                open(new EponaXAConnectionFactory(proxy.uri() + "?connectionsPerSocket=1&requestTimeoutMs=1000"));
        sendIn(bean, XAResource.TMNOFLAGS, "begun");
        CompletableFuture<Void> isJoined = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        proxy.rule((_, template, frame) -> {
            if (template == BranchResponseDecoder.TEMPLATE_ID) {
                isJoined.complete(null);
            }
            if (template == BranchResponseDecoder.TEMPLATE_ID || template == EndBranchDecoder.TEMPLATE_ID) {
                release.join();
            }
            return frame.limit();
        });
        try {
            assertCode(XAException.XAER_RMFAIL, () -> slow.getXAResource().start(xid, XAResource.TMJOIN));
            isJoined.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);

            bean.getXAResource().rollback(xid);
        } finally {
            release.complete(null);
        }

        // This round trip follows the end.
        assertEquals(List.of(), browse(slow, "out"));
        assertCode(XAException.XA_RBROLLBACK, () -> other.getXAResource().commit(xid, true));
    }
}
