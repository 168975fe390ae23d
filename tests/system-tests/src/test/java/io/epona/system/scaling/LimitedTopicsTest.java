package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.demo.ConditionPoller;
import io.epona.protocol.Durability;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.system.jms.JmsTest;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Limits that the configuration gives to many topics, which have offline wildcard subscriptions. */
class LimitedTopicsTest extends JmsTest {
    private static final int BUDGET = 2 * 1024 * 1024;
    /** A subscription sorts its messages by topic once it has 500. */
    private static final int LIMIT = 3_000;

    private static final int SUBSCRIPTIONS = 40;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        DestinationLimits limits = new DestinationLimits(LIMIT, 0, 0, DestinationLimits.AtLimit.REFUSE);
        return super.store(builder)
                .durability(Durability.OS)
                .budgets(Budgets.ofProcess().withHeap(BUDGET))
                .destinations(new DestinationSettings(
                        true,
                        List.of(new DestinationSettings.Rule(
                                NamePattern.of("#"), DeliveryPolicy.DEFAULT, limits, Retention.NONE))));
    }

    private static void sendToEachTopic(ScalingClient client, int from, int to) throws JMSException {
        MessageProducer producer = client.session.createProducer(null);
        for (int i = from; i < to; i++) {
            producer.send(client.topic("orders." + i), client.session.createMessage());
        }
        client.session.commit();
    }

    private static long usedBytes(ScalingClient client) {
        return (Long) assertDoesNotThrow(() -> BrokerStatusSnapshot.status(client.admin))
                .get("heapBudgetUsedBytes");
    }

    @Test
    void shouldStayWithinTheBudgetWhileTopicsTimesSubscriptionsExceedIt() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            for (int i = 0; i < SUBSCRIPTIONS; i++) {
                client.subscribe("orders.#", "audit" + i, null);
            }
            sendToEachTopic(client, 0, 400);
            client.send(client.queue("bystander"));
            assertTrue(usedBytes(client) < BUDGET, "a backlog far below the limit is not sorted");

            sendToEachTopic(client, 400, 510);
            assertTrue(ConditionPoller.await(() -> usedBytes(client) > BUDGET, TIMEOUT_MS));
            for (int i = 0; i < SUBSCRIPTIONS; i++) {
                assertTrue(usedBytes(client) < BUDGET * 5L / 4);
                drain(client, "audit" + i, 510);
            }
            assertTrue(ConditionPoller.await(() -> trySend(client, "orders.0"), TIMEOUT_MS));
        }
    }

    @Test
    void shouldApplyTheLimitToEachTopicOnceTheBacklogIsLarge() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            client.subscribe("orders.#", "audit", null);
            MessageProducer producer = client.session.createProducer(null);
            for (int i = 0; i < 2 * LIMIT - 1; i++) {
                producer.send(client.topic("orders." + i % 2), client.session.createMessage());
                if (i % 100 == 0) {
                    client.session.commit();
                }
            }
            client.session.commit();

            assertFalse(trySend(client, "orders.0"));
            assertTrue(trySend(client, "orders.1"));
            assertFalse(trySend(client, "orders.1"));
        }
    }

    private static void drain(ScalingClient client, String subscription, int count) throws JMSException {
        try (MessageConsumer consumer =
                client.session.createSharedDurableConsumer(client.topic("orders.#"), subscription)) {
            for (int i = 0; i < count; i++) {
                assertEquals(
                        client.topic("orders." + i),
                        consumer.receive(TIMEOUT_MS).getJMSDestination());
            }
            client.session.commit();
        }
    }

    private static boolean trySend(ScalingClient client, String topic) {
        try {
            client.send(client.topic(topic));
            return true;
        } catch (JMSException e) {
            assertTrue(e.getMessage().matches(".*(is full|is exhausted).*"), e::getMessage);
            return false;
        }
    }
}
