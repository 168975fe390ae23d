package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.protocol.Durability;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.system.jms.JmsTest;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Many topics with last values, which have offline wildcard subscriptions. */
class LastValueTopicsTest extends JmsTest {
    private static final int BUDGET = 4 * 1024 * 1024;
    private static final int TOPICS = 200;
    private static final int SUBSCRIPTIONS = 100;

    private int budget = BUDGET;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .durability(Durability.OS)
                .budgets(Budgets.ofProcess().withHeap(budget));
    }

    private ScalingClient populate() throws JMSException {
        ScalingClient client = new ScalingClient(uri());
        setKeys(client);
        subscribe(client);
        return client;
    }

    private static void setKeys(ScalingClient client) throws JMSException {
        for (int i = 0; i < TOPICS; i++) {
            client.admin.setTopicProperties("prices." + i, true, Map.of("lastValueKey", "symbol"));
        }
    }

    private static void subscribe(ScalingClient client) throws JMSException {
        for (int i = 0; i < SUBSCRIPTIONS; i++) {
            client.subscribe("prices.#", "desk" + i, null);
        }
    }

    private static void commit(ScalingClient client, int count, IntFunction<String> topic, IntFunction<String> symbol)
            throws JMSException {
        send(client, count, topic, symbol);
        client.session.commit();
    }

    private static void send(ScalingClient client, int count, IntFunction<String> topic, IntFunction<String> symbol)
            throws JMSException {
        try (MessageProducer producer = client.session.createProducer(null)) {
            for (int i = 0; i < count; i++) {
                Message message = client.session.createMessage();
                message.setStringProperty("symbol", symbol.apply(i));
                message.setIntProperty("index", i);
                producer.send(client.topic(topic.apply(i)), message);
            }
        }
    }

    private static long usedBytes(ScalingClient client) {
        return (Long) assertDoesNotThrow(() -> BrokerStatusSnapshot.status(client.admin))
                .get("heapBudgetUsedBytes");
    }

    private static List<Integer> drain(ScalingClient client, int subscription, int count) throws JMSException {
        List<Integer> indexes = new ArrayList<>();
        try (MessageConsumer consumer =
                client.session.createSharedDurableConsumer(client.topic("prices.#"), "desk" + subscription)) {
            while (indexes.size() < count) {
                indexes.add(consumer.receive(TIMEOUT_MS).getIntProperty("index"));
            }
            client.session.commit();
        }
        return indexes;
    }

    @Test
    void shouldRejectACommitWhoseTopicsOrKeysDoNotFit() throws Exception {
        try (ScalingClient client = populate()) {
            JMSException topics =
                    assertThrows(JMSException.class, () -> commit(client, TOPICS / 2, i -> "prices." + i, _ -> "A"));
            JMSException keys =
                    assertThrows(JMSException.class, () -> commit(client, 200, _ -> "prices.0", i -> "S" + i));

            assertTrue(topics.getMessage().contains("heap budget is exhausted"), topics::getMessage);
            assertTrue(keys.getMessage().contains("heap budget is exhausted"), keys::getMessage);
            commit(client, 1, _ -> "prices.0", _ -> "A");
            assertEquals(List.of(0), drain(client, 0, 1));
        }
    }

    @Test
    void shouldChargeARepeatedKeyOnce() throws Exception {
        try (ScalingClient client = populate()) {
            commit(client, 200, _ -> "prices.0", i -> "S" + i % 2);

            assertEquals(List.of(198, 199), drain(client, 0, 2));
        }
    }

    @Test
    void shouldNotChargeKeysThatTheSubscriptionsHave() throws Exception {
        try (ScalingClient client = populate()) {
            commit(client, 90, _ -> "prices.0", i -> "S" + i);
            assertTrue(ConditionPoller.await(() -> usedBytes(client) < BUDGET * 4L / 5, TIMEOUT_MS));

            commit(client, 90, _ -> "prices.0", i -> "S" + (89 - i));

            assertEquals(IntStream.range(0, 90).boxed().toList(), drain(client, 0, 90));
        }
    }

    @Test
    void shouldKeepNothingForAPairOfTopicAndSubscriptionOnceItsMessagesAreConsumed() throws Exception {
        try (ScalingClient client = populate()) {
            long before = usedBytes(client);
            commit(client, 30, i -> "prices." + i, _ -> "A");

            for (int i = 0; i < SUBSCRIPTIONS; i++) {
                drain(client, i, 30);
            }

            assertTrue(ConditionPoller.await(() -> usedBytes(client) < before + 4096L * SUBSCRIPTIONS, TIMEOUT_MS));
        }
    }

    @Test
    void shouldChargeACommitForSubscriptionsThatFollowItsSends() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            setKeys(client);
            send(client, TOPICS, i -> "prices." + i, _ -> "A");
            subscribe(client);

            JMSException rejection = assertThrows(JMSException.class, client.session::commit);

            assertTrue(rejection.getMessage().contains("heap budget is exhausted"), rejection::getMessage);
        }
    }

    @Test
    void shouldNotChargeTheSendsThatFollowNewSubscriptionsTwice() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            setKeys(client);
            send(client, 1, _ -> "prices.0", _ -> "A");
            subscribe(client);

            commit(client, 200, _ -> "prices.0", _ -> "A");

            assertEquals(List.of(199), drain(client, 0, 1));
        }
    }

    @Test
    void shouldChargeACommitForKeysThatAreSetAfterItsSends() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            subscribe(client);
            send(client, TOPICS, i -> "prices." + i, _ -> "A");
            // A request of the same session, so that the broker has received the sends.
            client.subscribe("other", "other", null);
            setKeys(client);

            JMSException rejection = assertThrows(JMSException.class, client.session::commit);

            assertTrue(rejection.getMessage().contains("heap budget is exhausted"), rejection::getMessage);
        }
    }

    @Test
    void shouldChargeARepeatedKeyOnceAmongManyKeysAndSubscriptions() throws Exception {
        budget = 12 * BUDGET;
        restartBroker();
        try (ScalingClient client = populate()) {
            commit(client, 2_400, _ -> "prices.0", i -> "S" + i % 800);

            assertEquals(IntStream.range(1_600, 2_400).boxed().toList(), drain(client, 0, 800));
        }
    }

    @Test
    void shouldKeepABurstOfNonPersistentMessagesToATopicWithoutRules() throws Exception {
        try (ScalingClient client = populate();
                JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            JMSProducer producer = context.createProducer().setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            for (int i = 0; i < 90; i++) {
                producer.setProperty("index", i).send(client.topic("prices.plain"), "");
            }

            assertEquals(IntStream.range(0, 90).boxed().toList(), drain(client, 0, 90));
        }
    }
}
