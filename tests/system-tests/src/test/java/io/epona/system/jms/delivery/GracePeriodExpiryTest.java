package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.harness.Ports;
import io.epona.jms.EponaJms;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.wire.CommitDecoder;
import io.epona.system.jms.TestServerSessionPool;
import io.epona.system.jms.transaction.XaTest;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.net.URI;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A client is disconnected for longer than the grace period, another client receives its messages, and the first
 * reconnects. Its work must fail, and no prefetched message may reach its application as new.
 */
@Extended
class GracePeriodExpiryTest extends XaTest {
    private static final String QUEUE = "orders";
    private static final List<String> TEXTS = List.of("0", "1", "2", "3", "4");

    private FrameProxy proxy;
    private XAConnection cut;
    private Connection whole;
    private Session other;

    /** What happens while the first client is disconnected. */
    private enum Meanwhile {
        ACKNOWLEDGED,
        ACKNOWLEDGED_THEN_RESTARTED,
        RESTARTED_THEN_ACKNOWLEDGED,
        STILL_AT_WORK
    }

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).resumeGraceMs(300);
    }

    @BeforeEach
    void connectBoth() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
        cut = new EponaXAConnectionFactory(proxy.uri()).createXAConnection();
        cut.start();
        whole = connect();
        other = whole.createSession(Session.SESSION_TRANSACTED);
    }

    @AfterEach
    void closeBoth() throws Exception {
        cut.close();
        whole.close();
        proxy.close();
    }

    private void sendAll() throws JMSException {
        send(other, QUEUE, TEXTS.toArray(String[]::new));
        other.commit();
    }

    private static MessageConsumer consume(Session session) throws JMSException {
        return session.createConsumer(session.createQueue(QUEUE));
    }

    /** The first client is processing one message and has prefetched the others, and loses them all. */
    private void loseHold(Meanwhile meanwhile, MessageConsumer successor) throws Exception {
        cutOff();
        if (meanwhile == Meanwhile.RESTARTED_THEN_ACKNOWLEDGED) {
            restartBroker();
        }
        assertEquals(TEXTS, receive(successor, TEXTS.size()));
        if (meanwhile != Meanwhile.STILL_AT_WORK) {
            other.commit();
        }
        if (meanwhile == Meanwhile.ACKNOWLEDGED_THEN_RESTARTED) {
            restartBroker();
        }
        comeBack();
    }

    private void cutOff() throws Exception {
        proxy.leadTo(Ports.next());
        proxy.cut();
    }

    private void comeBack() {
        proxy.leadTo(URI.create(uri()).getPort());
    }

    /** The second client's work takes effect, and the first finds nothing. */
    private void assertConsumedOnce(MessageConsumer consumer) throws Exception {
        assertNull(consumer.receiveNoWait());
        other.commit();
        assertNull(consumer.receiveNoWait());
    }

    @ParameterizedTest
    @EnumSource
    void shouldRollBackATransaction(Meanwhile meanwhile) throws Exception {
        sendAll();
        Session session = cut.createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = consume(session);
        receive(consumer, 1);
        send(session, "invoices", "of 0");

        loseHold(meanwhile, consume(other));

        assertThrows(TransactionRolledBackException.class, session::commit);
        assertConsumedOnce(consumer);
        assertEquals(List.of(), browse(other, "invoices"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRejectAnAcknowledgement(Meanwhile meanwhile) throws Exception {
        for (int mode : new int[] {Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE}) {
            sendAll();
            Session session = cut.createSession(mode);
            MessageConsumer consumer = consume(session);
            Message message = consumer.receive(TIMEOUT_MS);

            MessageConsumer successor = consume(other);
            loseHold(meanwhile, successor);

            JMSException e = assertThrows(JMSException.class, message::acknowledge);
            assertEquals("EPONA-4005", e.getErrorCode());
            assertConsumedOnce(consumer);
            session.close();
            successor.close();
        }
    }

    @Test
    void shouldRedeliverTheRestOfAFailedAcknowledgementAfterAnotherReconnect() throws Exception {
        sendAll();
        Session session = cut.createSession(Session.CLIENT_ACKNOWLEDGE);
        MessageConsumer consumer = consume(session);
        consumer.receive(TIMEOUT_MS);
        Message second = consumer.receive(TIMEOUT_MS);
        proxy.leadTo(Ports.next());
        proxy.rule((_, template, frame) -> template == CommitDecoder.TEMPLATE_ID ? 0 : frame.limit());
        FutureTask<Void> acknowledgement = new FutureTask<>(() -> {
            second.acknowledge();
            return null;
        });
        new Thread(acknowledgement).start();
        try (MessageConsumer successor = consume(other)) {
            assertEquals(List.of("0"), receive(successor, 1));
            other.commit();
        }
        proxy.rule(FrameProxy.ALL);
        comeBack();
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> acknowledgement.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        assertEquals("EPONA-4005", ((JMSException) failure.getCause()).getErrorCode());

        cutOff();
        restartBroker();
        comeBack();

        // A blocking send returns only after the resume, so that nothing below comes from the old prefetch alone.
        send(session, "invoices", "resumed");
        assertEquals(TEXTS.subList(1, TEXTS.size()), receive(consumer, TEXTS.size() - 1));
    }

    @ParameterizedTest
    @EnumSource
    void shouldRollBackABranch(Meanwhile meanwhile) throws Exception {
        for (boolean isOnePhase : new boolean[] {true, false}) {
            sendAll();
            XASession session = cut.createXASession();
            XAResource resource = session.getXAResource();
            Xid xid = newXid();
            resource.start(xid, XAResource.TMNOFLAGS);
            MessageConsumer consumer = consume(session);
            receive(consumer, 1);
            send(session, "invoices", "of 0");
            resource.end(xid, XAResource.TMSUCCESS);

            MessageConsumer successor = consume(other);
            loseHold(meanwhile, successor);

            XAException e = assertThrows(XAException.class, () -> {
                if (isOnePhase) {
                    resource.commit(xid, true);
                } else {
                    resource.prepare(xid);
                }
            });
            assertTrue(
                    e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND, "code=" + e.errorCode);
            assertConsumedOnce(consumer);
            assertEquals(List.of(), browse(other, "invoices"));
            session.close();
            successor.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldRollBackWorkOfASharedSubscription(Meanwhile meanwhile) throws Exception {
        Session session = cut.createSession(true, Session.SESSION_TRANSACTED);
        Topic topic = session.createTopic("news");
        MessageConsumer consumer = session.createSharedDurableConsumer(topic, "readers");
        for (String text : TEXTS) {
            other.createProducer(topic).send(other.createTextMessage(text));
        }
        other.commit();
        receive(consumer, 1);

        loseHold(meanwhile, other.createSharedDurableConsumer(topic, "readers"));

        assertThrows(TransactionRolledBackException.class, session::commit);
        assertConsumedOnce(consumer);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRollBackWorkOfAConnectionConsumer(Meanwhile meanwhile) throws Exception {
        Session session = cut.createSession(true, Session.SESSION_TRANSACTED);
        BlockingQueue<String> begun = new LinkedBlockingQueue<>();
        BlockingQueue<Object> ends = new LinkedBlockingQueue<>();
        CountDownLatch mayCommit = new CountDownLatch(1);
        session.setMessageListener(message -> {
            try {
                begun.add(((TextMessage) message).getText());
                mayCommit.await();
                session.commit();
                ends.add("committed");
            } catch (JMSException | InterruptedException e) {
                ends.add(e);
            }
        });
        sendAll();
        try (TestServerSessionPool pool = new TestServerSessionPool(session)) {
            cut.createConnectionConsumer(session.createQueue(QUEUE), null, pool, 1);
            assertEquals("0", begun.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));

            MessageConsumer successor = consume(other);
            loseHold(meanwhile, successor);
            mayCommit.countDown();

            assertInstanceOf(TransactionRolledBackException.class, ends.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            other.commit();
            successor.close();
            send(other, QUEUE, "next");
            other.commit();
            assertEquals("next", begun.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    /** No other client has consumed anything, so the first client's work takes effect. */
    @Test
    void shouldContinueWithMessagesThatOthersRequeued() throws Exception {
        sendAll();
        Session session = cut.createSession(true, Session.SESSION_TRANSACTED);
        MessageConsumer consumer = consume(session);
        receive(consumer, 1);
        cutOff();
        try (MessageConsumer successor = consume(other)) {
            receive(successor, 2);
            other.rollback();
        }
        comeBack();

        session.commit();

        for (String text : TEXTS.subList(1, TEXTS.size())) {
            TextMessage message = (TextMessage) consumer.receive(TIMEOUT_MS);
            assertEquals(text, message.getText());
            assertTrue(message.getJMSRedelivered());
        }
        session.commit();
        assertNull(consumer.receiveNoWait());
    }
}
