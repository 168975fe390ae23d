package io.epona.amqp;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.qpid.protonj2.types.messaging.AmqpValue;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Flow;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quotas as Qpid JMS meets them. */
class QuotaTest {
    private static final long TIMEOUT_MS = 10_000;

    @TempDir
    private Path directory;

    private EponaBroker start(String rules) throws Exception {
        return TestBrokers.builder()
                .inMemory()
                .quotas(Files.writeString(directory.resolve("quotas.txt"), rules))
                .start();
    }

    private static void assertOverQuota(String quota, Executable call) {
        String message = assertThrows(JMSException.class, call).getMessage();
        assertTrue(
                message.contains("EPONA-2011")
                        && message.contains("quota=" + quota)
                        && message.contains("amqp:resource-limit-exceeded"),
                message);
    }

    @Test
    void shouldNameTheQuotaAndKeepTheConnection() throws Exception {
        try (EponaBroker broker = start("* connections=1 consumers=1 destinations=1");
                Connection connection = TestBrokers.qpid(broker, "").createConnection()) {
            connection.start();
            Session session = connection.createSession();
            Queue queue = session.createQueue("q");
            MessageConsumer consumer = session.createConsumer(queue);

            assertOverQuota("consumers", () -> session.createConsumer(queue));
            assertOverQuota("destinations", () -> session.createProducer(session.createQueue("new")));
            assertOverQuota(
                    "destinations",
                    () -> session.createProducer(null).send(session.createQueue("new"), session.createMessage()));
            assertOverQuota("destinations", session::createTemporaryQueue);
            try (Connection second = TestBrokers.qpid(broker, "").createConnection()) {
                assertOverQuota("connections", second::start);
            }

            session.createProducer(queue).send(session.createMessage());
            assertNotNull(consumer.receive(TIMEOUT_MS));
        }
    }

    @Test
    void shouldWithholdLinkCreditAndKeepServingAThrottledConnection() throws Exception {
        try (EponaBroker broker = start("* sendBytesPerSecond=1000");
                Connection connection = TestBrokers.qpid(
                                broker, "?jms.forceAsyncSend=true&jms.sendTimeout=500&jms.closeTimeout=100")
                        .createConnection()) {
            connection.start();
            Session sender = connection.createSession();
            MessageProducer producer = sender.createProducer(sender.createQueue("q"));
            Message large = sender.createTextMessage("x".repeat(100_000));

            // Ten of them would fill the gateway's buffer, and pause the socket.
            assertThrows(JMSException.class, () -> {
                for (int i = 0; i < 6; i++) {
                    producer.send(large);
                }
            });

            Session receiver = connection.createSession(Session.SESSION_TRANSACTED);
            assertNotNull(receiver.createConsumer(receiver.createQueue("q")).receive(TIMEOUT_MS));
            receiver.commit();
        }
    }

    /** At the rate, the second send would wait for ten minutes. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeTheMessagesAndTheConnectionOfAThrottledClientThatHasExited(boolean saysClose) throws Exception {
        String output = "x".repeat(60_000);
        try (EponaBroker broker = start("* connections=2 sendBytesPerSecond=100");
                RawClient other = RawClient.open(broker.amqpPort())) {
            other.attach(RawClient.sender(0, "jobs"));
            other.sendText(0, "left");
            other.attach(RawClient.receiver(1, "jobs"));
            try (RawClient worker = RawClient.open(broker.amqpPort())) {
                worker.attach(RawClient.sender(0, "out"));
                worker.attach(RawClient.receiver(1, "jobs"));
                assertEquals("left", worker.receive(1).value());
                worker.sendText(0, output);
                worker.expect(Flow.class);
                worker.write(worker.transfer(0), RawClient.encode(new AmqpValue<>("last")));
                if (saysClose) {
                    worker.write(new Close());
                }
            }

            assertEquals("left", other.receive(1).value());
            try (RawClient restarted = RawClient.open(broker.amqpPort())) {
                restarted.attach(RawClient.receiver(0, "out"));
                assertEquals(output, restarted.receive(0).value());
                assertEquals("last", restarted.receive(0).value());
            }
        }
    }
}
