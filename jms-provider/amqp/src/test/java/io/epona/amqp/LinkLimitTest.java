package io.epona.amqp;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Budgets;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client that fills the heap budget or the gateway's own with links. */
class LinkLimitTest {
    private static final long TIMEOUT_MS = 10_000;

    @ParameterizedTest
    @CsvSource({"4, 1, half of the heap budget", "16, 1000, too many links"})
    void shouldRefuseTheLinkAndKeepTheConnection(int heapMib, int nameLength, String reason) throws Exception {
        try (EponaBroker broker = TestBrokers.builder()
                        .inMemory()
                        .budgets(Budgets.ofProcess().withHeap(heapMib * 1024L * 1024))
                        .start();
                Connection connection = TestBrokers.qpid(broker, "").createConnection()) {
            connection.start();
            Session session = connection.createSession();
            Queue queue = session.createQueue("q".repeat(nameLength));
            MessageConsumer consumer = session.createConsumer(queue);
            MessageProducer producer = session.createProducer(queue);

            String refusal = assertThrows(JMSException.class, () -> {
                        for (int i = 0; i < 10_000; i++) {
                            session.createProducer(queue);
                        }
                    })
                    .getMessage();

            assertTrue(refusal.contains(reason) && refusal.contains("resource-limit-exceeded"), refusal);
            producer.send(session.createMessage());
            assertNotNull(consumer.receive(TIMEOUT_MS));
        }
    }
}
