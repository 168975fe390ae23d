package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.ErrorCode;
import jakarta.jms.JMSException;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Selectors and properties that could not do what they say are rejected with a remedy. */
class IneffectiveDefinitionTest {
    private static final String RETRIED = "JMSXDeliveryCount > 1";
    private static final String LITERAL = "field = 'JMSXDeliveryCount' OR myJMSXDeliveryCount > 1";

    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void close() {
        world.close();
    }

    private static void assertRejected(ErrorCode code, Executable call) {
        JMSException e = assertThrows(JMSException.class, call);
        assertEquals(code.label(), e.getErrorCode());
        assertTrue(e.getMessage().contains("remedy="), e.getMessage());
    }

    @Test
    void shouldRejectTheDeliveryCountInASelector() {
        world.run(() -> {
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            Queue queue = session.createQueue("orders");
            Topic topic = session.createTopic("prices");
            session.createSharedDurableConsumer(topic, "known", LITERAL).close();

            ErrorCode code = ErrorCode.INVALID_SELECTOR;
            assertRejected(code, () -> session.createConsumer(queue, RETRIED));
            assertRejected(code, () -> session.createConsumer(topic, RETRIED));
            assertRejected(code, () -> session.createSharedDurableConsumer(topic, "new", RETRIED));
            assertRejected(code, () -> session.createSharedDurableConsumer(topic, "known", RETRIED));
            assertRejected(
                    code,
                    () -> session.createBrowser(queue, RETRIED).getEnumeration().hasMoreElements());
        });
    }

    @Test
    void shouldRejectTheDeliveryCountInARoute() {
        world.run(() -> {
            world.set("orders", "route.a", "copy queue://JMSXDeliveryCount where " + LITERAL);

            assertRejected(
                    ErrorCode.INVALID_PROPERTY,
                    () -> world.set("orders", "route.b", "copy queue://b where " + RETRIED));
        });
    }

    @Test
    void shouldRejectLimitsOnAWildcardTopicButRemoveThem() {
        world.run(() -> {
            world.admin().setTopicProperties("prices.#", true, Map.of("maxDeliveries", "3"));
            Map<String, String> limits = Map.of(
                    "maxMessages",
                    "1",
                    "maxBytes",
                    "1",
                    "maxAgeMs",
                    "1",
                    "atLimit",
                    "refuse",
                    "lastValueKey",
                    "symbol");

            for (Map.Entry<String, String> limit : limits.entrySet()) {
                assertRejected(
                        ErrorCode.INVALID_PROPERTY,
                        () -> world.admin().setTopicProperties("prices.#", true, Map.ofEntries(limit)));
                world.admin().setTopicProperties("prices.#", false, Collections.singletonMap(limit.getKey(), null));
            }
            world.admin().setTopicProperties("prices.eu", true, limits);
        });
    }
}
