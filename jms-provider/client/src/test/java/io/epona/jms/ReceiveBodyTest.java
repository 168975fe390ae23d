package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.MessageFormatRuntimeException;
import jakarta.jms.Queue;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens to a message whose body is not of the requested type. */
class ReceiveBodyTest {
    private static final Queue ORDERS = new EponaQueue("orders");

    private final FakeBroker broker = new FakeBroker();
    private JMSContext context;
    private JMSConsumer consumer;

    private void open(int mode) throws JMSException {
        context = new EponaConnectionFactory(broker.uri()).createContext(mode);
        consumer = context.createConsumer(ORDERS);
    }

    @AfterEach
    void close() throws Exception {
        context.close();
        broker.close();
    }

    private void refuse(Class<?> type) {
        assertThrows(MessageFormatRuntimeException.class, () -> consumer.receiveBody(type, Await.DEADLINE_MS));
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.AUTO_ACKNOWLEDGE, JMSContext.DUPS_OK_ACKNOWLEDGE})
    void shouldReleaseTheMessageWhenTheConsumerIsClosed(int mode) throws JMSException {
        open(mode);
        broker.deliver(1, 1, 2);
        refuse(Integer.class);

        consumer.close();

        assertEquals(
                List.of("CloseConsumer consumer=1 deliveredTo=0"), broker.starting("Acknowledge", "CloseConsumer"));
    }

    @Test
    void shouldAcknowledgeOnlyWhatTheApplicationReceived() throws JMSException {
        open(JMSContext.AUTO_ACKNOWLEDGE);
        broker.deliver(1, 1, 2);
        assertEquals("m1", consumer.receiveBody(String.class, Await.DEADLINE_MS));
        refuse(Integer.class);

        consumer.close();

        broker.await("CloseConsumer consumer=1 deliveredTo=1");
        broker.await("Acknowledge session=1 sequence=1 ranges=1:1-1");
    }

    @Test
    void shouldReturnTheSameMessageToAnyNextReceive() throws JMSException {
        open(JMSContext.AUTO_ACKNOWLEDGE);
        broker.deliver(1, 1, 2);
        refuse(Integer.class);
        refuse(null);

        assertEquals("m1", consumer.receiveBody(String.class, Await.DEADLINE_MS));
        refuse(Integer.class);
        assertEquals("m2", consumer.receive(Await.DEADLINE_MS).getBody(String.class));
        assertNull(consumer.receiveBodyNoWait(String.class));
    }

    @Test
    void shouldCountTheMessageAsReceivedWithClientAcknowledge() throws JMSException {
        open(JMSContext.CLIENT_ACKNOWLEDGE);
        broker.deliver(1, 1, 2);
        refuse(Integer.class);

        assertEquals("m2", consumer.receiveBody(String.class, Await.DEADLINE_MS));

        context.recover();
        broker.await("Recover session=1 delivered=1:2");
    }

    @Test
    void shouldRejectAMessageWithoutABody() throws JMSException {
        open(JMSContext.AUTO_ACKNOWLEDGE);
        broker.peer().deliver(new FakeBroker.FakeDelivery(1, 1, 101, 1, true, FakeBroker.encoded(null)));

        refuse(String.class);

        assertNull(consumer.receive(Await.DEADLINE_MS).getBody(String.class));
    }
}
