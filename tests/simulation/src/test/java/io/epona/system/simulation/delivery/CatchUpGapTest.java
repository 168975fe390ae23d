package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import io.epona.testing.Seeds;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A subscriber learns of history that a full disk has dropped before the subscription could read it. */
@Extended
class CatchUpGapTest {
    private static final int COUNT = 500;
    private static final int LENGTH = 4_000;

    private DeliveryFixture fixture;

    @AfterEach
    void close() {
        fixture.close();
    }

    private static void publish(Session session, int from, int to) throws JMSException {
        for (int index = from; index < to; index++) {
            Message message = session.createTextMessage("x".repeat(LENGTH));
            message.setIntProperty("index", index);
            session.createProducer(session.createTopic("prices")).send(message);
            pass(50);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFlagEachMessageThatFollowsDroppedHistory(boolean isRestarted) {
        catchUpOnASmallDisk(Seeds.any(), isRestarted);
    }

    /** With these seeds, the subscription's copies are in the oldest segment when the history has to give way. */
    @ParameterizedTest
    @ValueSource(longs = {632165230008L, 863401133832L, 109, 111, 114})
    @Full
    void shouldAcceptEverySendWhileHistoryGivesWay(long seed) {
        catchUpOnASmallDisk(Seeds.fixed(seed), false);
    }

    private void catchUpOnASmallDisk(long seed, boolean isRestarted) {
        fixture = new DeliveryFixture(seed);
        fixture.broker().setDiskSize(COUNT * LENGTH * 3 / 2);
        fixture.run(() -> {
            fixture.admin().setTopicProperties("prices", true, Map.of("retentionMs", "1h"));
            Session session = fixture.session(Session.AUTO_ACKNOWLEDGE, "");
            Topic history = session.createTopic("prices?from=start");
            publish(session, 0, COUNT);
            // The catch-up waits for room for its copies, while new messages displace the history.
            session.createSharedDurableConsumer(history, "all").close();
            publish(session, COUNT, 2 * COUNT);
            if (isRestarted) {
                fixture.restartBroker();
            }

            fixture.broker().setDiskSize(10L * COUNT * LENGTH);

            MessageConsumer consumer = session.createSharedDurableConsumer(history, "all");
            int gaps = 0;
            for (int last = -1; last < 2 * COUNT - 1; ) {
                Message message = consumer.receive(10_000);
                int index = message.getIntProperty("index");
                assertEquals(index > last + 1, message.getBooleanProperty("JMS_Epona_HistoryGap"), "index=" + index);
                gaps += index > last + 1 ? 1 : 0;
                last = index;
            }
            assertNotEquals(0, gaps);
        });
    }
}
