package io.epona.system.jms.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.wire.BranchResponseDecoder;
import io.epona.protocol.wire.HelloDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.CompletionListener;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** XA branches whose session loses its connection and reconnects. */
class XaOutageTest extends XaTest {
    /** Three of them exceed the credit of a session. */
    private static final String LARGE = "x".repeat(900 * 1024);

    private FrameProxy proxy;
    private XAConnection connection;
    private XASession session;
    private XAResource resource;

    @BeforeEach
    void openSession() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
        connection = new EponaXAConnectionFactory(proxy.uri() + "?requestTimeoutMs=3000").createXAConnection();
        connection.start();
        session = connection.createXASession();
        resource = session.getXAResource();
    }

    @AfterEach
    void closeConnection() throws Exception {
        connection.close();
        proxy.close();
    }

    /** Holds back the first credit that the broker grants on any new connection. */
    private static final class HeldCredit implements FrameProxy.Rule {
        private final CountDownLatch held = new CountDownLatch(1);
        private final CountDownLatch released = new CountDownLatch(1);
        private volatile boolean isOnNewConnection;

        @Override
        public int pass(boolean isToBroker, int template, ByteBuffer frame) {
            isOnNewConnection |= isToBroker && template == HelloDecoder.TEMPLATE_ID;
            if (isOnNewConnection && template == ProducerCreditDecoder.TEMPLATE_ID) {
                held.countDown();
                await(released);
            }
            return frame.limit();
        }

        private static void await(CountDownLatch latch) {
            try {
                assertTrue(latch.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Drops the connection and stalls the session in the middle of its replay on the next one. */
    private HeldCredit stopInReplay(Work loss) throws Exception {
        HeldCredit credit = new HeldCredit();
        proxy.rule(credit);
        loss.run();
        HeldCredit.await(credit.held);
        return credit;
    }

    private interface Work {
        void run() throws Exception;
    }

    /** Starts the work, and lets the replay continue once the work awaits a response. */
    private static void runInReplay(HeldCredit credit, Work work) throws Exception {
        FutureTask<Void> task = new FutureTask<>(() -> {
            work.run();
            return null;
        });
        Thread thread = new Thread(task);
        thread.start();
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
        while (thread.getState() != Thread.State.TIMED_WAITING && !task.isDone()) {
            assertTrue(System.nanoTime() < deadlineNs, "work does not wait");
            Thread.onSpinWait();
        }
        credit.released.countDown();
        task.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    private Xid startLarge() throws Exception {
        try (XAConnection other = connectXa()) {
            send(other.createXASession(), "in", "1");
        }
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        work();
        return xid;
    }

    private void work() throws JMSException {
        MessageConsumer consumer = session.createConsumer(session.createQueue("in"));
        assertEquals(List.of("1"), receive(consumer, 1));
        send(session, "out", LARGE, LARGE, LARGE, LARGE);
    }

    @Test
    void shouldEndABranchDuringItsReplay() throws Exception {
        Xid xid = startLarge();
        HeldCredit credit = stopInReplay(proxy::cut);

        runInReplay(credit, () -> resource.end(xid, XAResource.TMSUCCESS));

        resource.commit(xid, true);
        assertEquals(Collections.nCopies(4, LARGE), drain("out", 4));
        assertEquals(List.of(), browse(session, "in"));
    }

    @Test
    void shouldRollBackABranchDuringItsReplay() throws Exception {
        Xid xid = newXid();
        try (XAConnection other = connectXa()) {
            XASession otherSession = other.createXASession();
            send(otherSession, "in", "1");
            XAResource otherResource = otherSession.getXAResource();
            otherResource.start(xid, XAResource.TMNOFLAGS);
            otherResource.end(xid, XAResource.TMSUCCESS);
            resource.start(xid, XAResource.TMJOIN);
            work();
            resource.end(xid, XAResource.TMSUCCESS);
            HeldCredit credit = stopInReplay(this::restartBroker);

            runInReplay(credit, () -> otherResource.rollback(xid));
        }
        connection.close();
        assertEquals(List.of("1"), drain("in", 1));
    }

    /** Sends with a completion listener, and returns when all completions have been reported. */
    private void sendAsync(List<String> texts) throws Exception {
        CountDownLatch sent = new CountDownLatch(texts.size());
        MessageProducer producer = session.createProducer(session.createQueue("out"));
        for (String text : texts) {
            producer.send(session.createTextMessage(text), new CompletionListener() {
                @Override
                public void onCompletion(Message message) {
                    sent.countDown();
                }

                @Override
                public void onException(Message message, Exception exception) {
                    throw new AssertionError(exception);
                }
            });
        }
        HeldCredit.await(sent);
    }

    @Test
    void shouldSendAsynchronouslyWithoutAConnection() throws Exception {
        Xid xid = newXid();
        resource.start(xid, XAResource.TMNOFLAGS);
        List<String> texts = IntStream.range(0, 100).mapToObj(Integer::toString).toList();
        send(session, "out", texts.getFirst());
        proxy.leadTo(Ports.next());
        proxy.cut();
        sendAsync(texts.subList(1, texts.size()));
        proxy.leadTo(URI.create(uri()).getPort());

        resource.end(xid, XAResource.TMSUCCESS);
        resource.commit(xid, true);

        assertEquals(texts, drain("out", texts.size()));
    }

    @Test
    void shouldSendNewMessagesAfterReplayedOnes() throws Exception {
        Xid xid = startLarge();
        HeldCredit credit = stopInReplay(proxy::cut);
        sendAsync(List.of("a", "b"));
        credit.released.countDown();

        resource.end(xid, XAResource.TMSUCCESS);
        resource.commit(xid, true);

        assertEquals(List.of(LARGE, LARGE, LARGE, LARGE, "a", "b"), drain("out", 6));
    }

    /** Does part of a branch's work, and then fails permanently. */
    private XAResource workAndFail(Xid xid, int startFlags) throws Exception {
        CountDownLatch failed = new CountDownLatch(1);
        XAConnection lost = new EponaXAConnectionFactory(
                        proxy.uri() + "?resumeForever=0&resumeTimeoutMs=200&connectTimeoutMs=200")
                .createXAConnection();
        lost.setExceptionListener(_ -> failed.countDown());
        XASession lostSession = lost.createXASession();
        XAResource lostResource = lostSession.getXAResource();
        lostResource.start(xid, startFlags);
        send(lostSession, "out", "lost");
        lostResource.end(xid, XAResource.TMSUCCESS);
        proxy.leadTo(Ports.next());
        proxy.cut();
        HeldCredit.await(failed);
        return lostResource;
    }

    @Test
    void shouldNotCommitWithoutThePartOfAFailedConnection() throws Exception {
        try (XAConnection other = connectXa()) {
            XASession otherSession = other.createXASession();
            XAResource otherResource = otherSession.getXAResource();
            for (boolean isOnePhase : new boolean[] {false, true}) {
                Xid xid = newXid();
                otherResource.start(xid, XAResource.TMNOFLAGS);
                send(otherSession, "out", "kept");
                otherResource.end(xid, XAResource.TMSUCCESS);
                workAndFail(xid, XAResource.TMJOIN);
                restartBroker();

                assertCode(XAException.XA_RBCOMMFAIL, () -> {
                    if (isOnePhase) {
                        otherResource.commit(xid, true);
                    } else {
                        otherResource.prepare(xid);
                    }
                });

                assertEquals(List.of(), browse(otherSession, "out"));
                proxy.leadTo(URI.create(uri()).getPort());
            }
        }
    }

    @Test
    void shouldRollBackThroughAnotherConnection() throws Exception {
        try (XAConnection other = connectXa()) {
            XASession otherSession = other.createXASession();
            send(otherSession, "in", "1");
            MessageConsumer consumer = otherSession.createConsumer(otherSession.createQueue("in"));
            Xid xid = newXid();
            otherSession.getXAResource().start(xid, XAResource.TMNOFLAGS);
            assertEquals(List.of("1"), receive(consumer, 1));
            otherSession.getXAResource().end(xid, XAResource.TMSUCCESS);
            XAResource lostResource = workAndFail(xid, XAResource.TMJOIN);

            lostResource.rollback(xid);

            assertEquals(List.of("1"), receive(consumer, 1));
        }
    }

    /** Commits in one phase, and times out before the response arrives. */
    private void commitUnheard(XAResource work, Xid xid) {
        CountDownLatch released = new CountDownLatch(1);
        proxy.rule((_, template, frame) -> {
            if (template == BranchResponseDecoder.TEMPLATE_ID) {
                HeldCredit.await(released);
            }
            return frame.limit();
        });
        assertCode(XAException.XAER_RMFAIL, () -> work.commit(xid, true));
        proxy.rule(FrameProxy.ALL);
        released.countDown();
    }

    @Test
    void shouldReportACommitWhenAskedToRollBackACommittedBranch() throws Exception {
        try (XAConnection impatient =
                new EponaXAConnectionFactory(proxy.uri() + "?requestTimeoutMs=500").createXAConnection()) {
            XASession worker = impatient.createXASession();
            XAResource work = worker.getXAResource();
            Xid committed = newXid();
            work.start(committed, XAResource.TMNOFLAGS);
            send(worker, "out", "a");
            work.end(committed, XAResource.TMSUCCESS);
            commitUnheard(work, committed);
            assertCode(XAException.XA_HEURCOM, () -> work.rollback(committed));

            Xid empty = newXid();
            work.start(empty, XAResource.TMNOFLAGS);
            work.end(empty, XAResource.TMSUCCESS);
            commitUnheard(work, empty);
            work.rollback(empty);
        }
        assertEquals(List.of("a"), drain("out", 1));
    }

    @Test
    void shouldNotJoinABranchUnknownToThisProcess() throws Exception {
        Xid xid = newXid();
        workAndFail(xid, XAResource.TMNOFLAGS);
        try (XAConnection other = connectXa()) {
            XAResource otherResource = other.createXASession().getXAResource();
            assertCode(XAException.XAER_NOTA, () -> otherResource.start(xid, XAResource.TMJOIN));
        }
    }
}
