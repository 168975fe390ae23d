package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.testing.Seeds;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A subscription loses none of its history to a read error that passes. */
class CatchUpReadErrorTest {
    private static final int COUNT = 300;
    private static final int LENGTH = 4_000;

    private final DeliveryFixture fixture = new DeliveryFixture(Seeds.any());

    @AfterEach
    void close() {
        fixture.close();
    }

    /** With garbage, compaction has archived the history. */
    @ParameterizedTest(name = "seek {0}, garbage {1}")
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldWaitForUnreadableHistory(boolean isSeek, boolean hasGarbage) {
        fixture.run(() -> {
            fixture.admin().setTopicProperties("prices", true, Map.of("retentionMs", "1h"));
            Session session = fixture.session(Session.AUTO_ACKNOWLEDGE, "");
            publish(session, "prices", COUNT);
            if (hasGarbage) {
                fixture.admin().setTopicProperties("garbage", true, Map.of("retentionBytes", "1"));
                publish(session, "garbage", 10 * COUNT);
            }
            fixture.restartBroker();
            pass(30_000);

            fixture.broker().readers().fail(true);
            session.createSharedDurableConsumer(session.createTopic(isSeek ? "prices" : "prices?from=start"), "all")
                    .close();
            if (isSeek) {
                fixture.admin().seek("", "all", "start");
            }
            pass(1_000);
            assertNotEquals(0, fixture.broker().readers().failedCount());
            fixture.broker().readers().fail(false);

            MessageConsumer consumer = session.createSharedDurableConsumer(session.createTopic("prices"), "all");
            for (int index = 0; index < COUNT; index++) {
                Message message = consumer.receive(30_000);
                assertEquals(index, message.getIntProperty("index"));
                assertFalse(message.getBooleanProperty("JMS_Epona_HistoryGap"));
            }
            assertNull(consumer.receive(1_000));
        });
    }

    private static void publish(Session session, String topic, int count) throws JMSException {
        for (int index = 0; index < count; index++) {
            Message message = session.createTextMessage("x".repeat(LENGTH));
            message.setIntProperty("index", index);
            session.createProducer(session.createTopic(topic)).send(message);
        }
    }
}
