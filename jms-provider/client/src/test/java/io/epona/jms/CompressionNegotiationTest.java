package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.compression.MessageCompression;
import io.epona.protocol.wire.SendDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When the client compresses, and what it does with a malformed compressed body. */
class CompressionNegotiationTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final String TEXT = "order ".repeat(1_000);

    private final FakeBroker broker = new FakeBroker();
    private Connection connection;

    @AfterEach
    void close() throws Exception {
        connection.close();
        broker.close();
    }

    private Session connect(String compression, int mode) throws JMSException {
        connection = new EponaConnectionFactory(broker.uri("sendTimeoutMs=200&compression=" + compression))
                .createConnection();
        connection.start();
        return connection.createSession(mode);
    }

    @Test
    void shouldNotCompressForABrokerThatDoesNotAcceptIt() throws JMSException {
        broker.acceptsCompression = false;
        Session session = connect("lz4", Session.AUTO_ACKNOWLEDGE);

        session.createProducer(ORDERS).send(session.createTextMessage(TEXT));

        assertEquals(List.of("Send session=1 transacted=0 sequence=1"), broker.starting("Send"));
    }

    @Test
    void shouldResendDecompressedAndChargeThatSize() throws Exception {
        Session session = connect("lz4", Session.AUTO_ACKNOWLEDGE);
        MessageProducer producer = session.createProducer(ORDERS);
        broker.ignore(SendDecoder.TEMPLATE_ID);
        CompletableFuture<Object> send = Await.start(() -> {
            producer.send(session.createTextMessage(TEXT));
            return null;
        });
        broker.await("Send session=1 transacted=0 sequence=1 compressed");
        broker.acceptsCompression = false;
        broker.session = new FakeBroker.SessionState(0, TEXT.length(), Map.of());
        broker.respondTo(SendDecoder.TEMPLATE_ID);

        broker.cut();

        Await.result(send);
        assertEquals(List.of("Send session=1 transacted=0 sequence=1"), broker.starting("Send"));
        JMSException noCredit = assertThrows(JMSException.class, () -> producer.send(session.createMessage()));
        assertEquals(ErrorCode.SEND_TIMED_OUT.label(), noCredit.getErrorCode());
    }

    @Test
    void shouldReportAMalformedBlockAndDeliverTheNextMessage() throws JMSException {
        MessageConsumer consumer = connect("none", Session.CLIENT_ACKNOWLEDGE).createConsumer(ORDERS);
        byte[] plain = FakeBroker.encoded(TEXT);
        byte[] intact = MessageCompression.compress(plain, 0, plain.length);
        byte[] malformed = intact.clone();
        Arrays.fill(malformed, malformed.length - 20, malformed.length, (byte) 0xff);

        broker.peer().deliver(new FakeBroker.FakeDelivery(1, 1, 1, 1, true, malformed));
        broker.peer().deliver(new FakeBroker.FakeDelivery(1, 2, 2, 1, true, intact));

        JMSException error = assertThrows(JMSException.class, () -> consumer.receive(Await.DEADLINE_MS));
        assertEquals(ErrorCode.MALFORMED_FRAME.label(), error.getErrorCode());
        assertEquals(TEXT, consumer.receive(Await.DEADLINE_MS).getBody(String.class));
    }
}
