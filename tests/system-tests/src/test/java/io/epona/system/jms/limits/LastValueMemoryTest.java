package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.system.jms.SmallSegmentsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replacing a value in flight needs no room in the broker's memory. */
@Extended
class LastValueMemoryTest extends SmallSegmentsTest {
    private static final int MEMORY = 20_000;
    private static final int KEYS = 10;
    private static final Queue PRICES = new EponaQueue("prices");

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).limits(new Limits(MEMORY, 1024 * 1024, 1_000, 1_000));
    }

    private static void sendAndReceiveEachKey(Session sender, Session receiver) throws JMSException {
        try (MessageConsumer consumer = receiver.createConsumer(PRICES)) {
            for (int key = 0; key < KEYS; key++) {
                TextMessage message = sender.createTextMessage("x".repeat(MEMORY / 4));
                message.setIntProperty("key", key);
                sender.createProducer(PRICES).send(message);
                sender.commit();
                assertNotNull(consumer.receive(TIMEOUT_MS));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRecoverReplacedValuesThatExceedTheMemory(boolean isCompacted) throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri());
                Connection connection = connect()) {
            admin.setQueueProperties("prices", true, Map.of("lastValueKey", "key"));
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            Session holder = connection.createSession(Session.SESSION_TRANSACTED);
            sendAndReceiveEachKey(session, holder);
            sendAndReceiveEachKey(session, session);
            session.commit();
            if (isCompacted) {
                awaitDrops(session);
            }

            stopBroker();
            Files.deleteIfExists(directory.resolve("journal/checkpoint.epc"));
            startBroker();
            holder.rollback();

            assertEquals(0, admin.queue("prices").messages());
        }
    }
}
