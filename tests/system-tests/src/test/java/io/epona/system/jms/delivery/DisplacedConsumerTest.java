package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.broker.BrokerBuilder;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.system.jms.TestServerSessionPool;
import io.epona.system.jms.transaction.XaTest;
import io.epona.system.proxy.FrameProxy;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A consumer is cut off for longer than the grace period, and comes back while another one has its group or exclusive
 * queue.
 */
class DisplacedConsumerTest extends XaTest {
    private static final List<String> TEXTS = List.of("0", "1", "2", "3");

    private FrameProxy proxy;
    private Connection cut;
    private Connection whole;
    private Session first;
    private Session second;
    private int graceMs = 200;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).resumeGraceMs(graceMs);
    }

    @BeforeEach
    void connectBoth() throws Exception {
        proxy = new FrameProxy(URI.create(uri()).getPort());
        cut = new EponaConnectionFactory(proxy.uri()).createConnection();
        cut.start();
        first = cut.createSession(Session.SESSION_TRANSACTED);
        whole = new EponaConnectionFactory(uri() + "?prefetchMessages=1").createConnection();
        whole.start();
        second = whole.createSession(Session.SESSION_TRANSACTED);
    }

    @AfterEach
    void closeBoth() throws Exception {
        cut.close();
        whole.close();
        proxy.close();
    }

    private void configure(boolean isExclusive) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties("orders", true, Map.of("exclusive", String.valueOf(isExclusive)));
            admin.setTopicProperties("orders", true, Map.of("exclusive", String.valueOf(isExclusive)));
        }
    }

    private static MessageConsumer consume(Session session, boolean isShared) throws JMSException {
        return isShared
                ? session.createSharedDurableConsumer(session.createTopic("orders"), "workers")
                : session.createConsumer(session.createQueue("orders"));
    }

    private void sendAll(boolean isGrouped, boolean isShared) throws JMSException {
        MessageProducer producer =
                second.createProducer(isShared ? second.createTopic("orders") : second.createQueue("orders"));
        for (String text : TEXTS) {
            Message message = second.createTextMessage(text);
            message.setStringProperty(isGrouped ? "JMSXGroupID" : "other", "g");
            producer.send(message);
        }
        second.commit();
    }

    private void cutOff() throws Exception {
        proxy.leadTo(Ports.next());
        proxy.cut();
    }

    private void comeBack() {
        proxy.leadTo(URI.create(uri()).getPort());
    }

    @ParameterizedTest
    @CsvSource({
        "true, false, false",
        "true, true, false",
        "true, false, true",
        "false, false, false",
        "false, true, true"
    })
    void shouldGetNothingWhileItsSuccessorWorks(boolean isExclusive, boolean isShared, boolean isRestarted)
            throws Exception {
        configure(isExclusive);
        MessageConsumer one = consume(first, isShared);
        sendAll(!isExclusive, isShared);
        receive(one, 2);
        MessageConsumer two = consume(second, isShared);
        cutOff();
        assertEquals(List.of("0"), receive(two, 1));
        if (isRestarted) {
            graceMs = (int) TIMEOUT_MS;
            restartBroker();
        }

        comeBack();

        assertThrows(TransactionRolledBackException.class, first::commit);
        assertNull(one.receiveNoWait());
        assertEquals(List.of("1", "2"), receive(two, 2));
        two.close();
        assertNull(one.receiveNoWait());
        second.commit();
        assertEquals(List.of("3"), receive(one, 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLoadNothingIntoServerSessionsWhileItsSuccessorWorks(boolean isExclusive) throws Exception {
        configure(isExclusive);
        BlockingQueue<Message> heard = new LinkedBlockingQueue<>();
        first.setMessageListener(heard::add);
        try (TestServerSessionPool pool = new TestServerSessionPool(first)) {
            cut.createConnectionConsumer(first.createQueue("orders"), null, pool, 1);
            sendAll(!isExclusive, false);
            for (String text : TEXTS.subList(0, isExclusive ? TEXTS.size() : 1)) {
                assertEquals(text, heard.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS).getBody(String.class));
            }
            MessageConsumer two = consume(second, false);
            cutOff();
            assertEquals(List.of("0"), receive(two, 1));

            comeBack();

            assertThrows(TransactionRolledBackException.class, first::commit);
            assertEquals(TEXTS.subList(1, TEXTS.size()), receive(two, TEXTS.size() - 1));
            assertEquals(0, heard.size());
        }
    }

    @Test
    void shouldKeepAnExclusiveQueueIfItsSuccessorHasLeft() throws Exception {
        configure(true);
        MessageConsumer one = consume(first, false);
        sendAll(false, false);
        receive(one, 1);
        try (MessageConsumer two = consume(second, false)) {
            cutOff();
            receive(two, 1);
            second.rollback();
        }

        comeBack();

        first.commit();
        assertEquals(TEXTS.subList(1, TEXTS.size()), receive(one, TEXTS.size() - 1));
    }
}
