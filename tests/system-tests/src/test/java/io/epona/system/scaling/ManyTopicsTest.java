package io.epona.system.scaling;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.demo.ConditionPoller;
import io.epona.protocol.Durability;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.TransactionRolledBackException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What many topics and subscriptions may not do to a broker with a small heap budget. */
class ManyTopicsTest extends JmsTest {
    private static final int BUDGET = 256 * 1024;

    private static final int SEGMENT_LENGTH = 64 * 1024;

    private static final int DESKS = 10;

    /** The budget has no room for so many topics. */
    private static final int ORDERS = BUDGET / 1_000;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .durability(Durability.OS)
                .budgets(Budgets.ofProcess().withHeap(BUDGET))
                .journal(config -> config.segmentLength(SEGMENT_LENGTH));
    }

    @Test
    @Extended
    void shouldKeepTheMessagesOfMoreTopicsThanFitForAnOfflineWildcardSubscriber() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            client.subscribe("orders.#", "audit", null);
            for (int i = 0; i < ORDERS; i++) {
                client.send(client.topic("orders." + i));
                if (i == ORDERS * 2 / 3) {
                    assertTrue(ConditionPoller.await(() -> isDeleted(client, "orders.0"), TIMEOUT_MS));
                }
            }
        }
        restartBroker();

        try (ScalingClient client = new ScalingClient(uri())) {
            MessageConsumer audit = client.session.createSharedDurableConsumer(client.topic("orders.#"), "audit");
            for (int i = 0; i < ORDERS; i++) {
                assertEquals(
                        client.topic("orders." + i), audit.receive(TIMEOUT_MS).getJMSDestination());
            }
        }
    }

    private static boolean isDeleted(ScalingClient client, String topic) {
        return assertDoesNotThrow(() -> client.admin.topic(topic)) == null;
    }

    @Test
    void shouldCompactTheMessagesOfSubscriptionsWithIndexedSelectors() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            for (int i = 0; i < DESKS; i++) {
                client.subscribe("prices.#", "desk" + i, "desk = 'd" + i + "'");
            }
            client.session.createConsumer(client.topic("prices.*"), "desk = 'd0'");
            for (int i = 0; i < DESKS; i++) {
                client.send(client.topic("prices." + i), "desk", "d" + i);
            }
            Path first = oldestSegment();
            assertTrue(ConditionPoller.await(() -> passGarbage(client) && !Files.exists(first), TIMEOUT_MS));
        }
        restartBroker();

        try (ScalingClient client = new ScalingClient(uri())) {
            for (int i = 0; i < DESKS; i++) {
                MessageConsumer desk = client.session.createSharedDurableConsumer(
                        client.topic("prices.#"), "desk" + i, "desk = 'd" + i + "'");
                assertEquals("d" + i, desk.receive(TIMEOUT_MS).getStringProperty("desk"));
                assertNull(desk.receiveNoWait());
            }
        }
    }

    private Path oldestSegment() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".epj"))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static boolean passGarbage(ScalingClient client) {
        assertDoesNotThrow(() -> {
            client.send(client.queue("stream"), "padding", "x".repeat(SEGMENT_LENGTH / 4));
            client.receive(client.queue("stream"), null);
        });
        return true;
    }

    /** Its commit would list each message for each subscription that does not take it. */
    @Test
    void shouldRejectALargeTransactionWhoseSelectorsExceedTheBudget() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            for (int i = 0; i < 50; i++) {
                client.subscribe("prices", "desk" + i, "desk = " + i);
            }
            MessageProducer producer = client.session.createProducer(client.topic("prices"));
            for (int i = 0; i < 1_200; i++) {
                producer.send(client.session.createTextMessage("x".repeat(1_000)));
            }

            JMSException rejection = assertThrows(TransactionRolledBackException.class, client.session::commit);

            assertTrue(rejection.getMessage().contains("heap budget is exhausted"), rejection::getMessage);
            client.send(client.topic("prices"));
        }
    }

    @Test
    void shouldFindADestinationWhoseNameIsAlsoAPattern() throws Exception {
        try (ScalingClient client = new ScalingClient(uri())) {
            for (String name : List.of("a", "a.!", "a.#", "a.*", "a.b")) {
                client.admin.createTopic(name);
            }

            for (String name : List.of("a", "a.#", "a.*")) {
                assertEquals(name, client.admin.topic(name).name());
            }
            assertNull(client.admin.topic("#"));
            assertNull(client.admin.queue("a.#"));
        }
    }
}
