package io.epona.system.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Draws changes of durable subscriptions, queues and properties, and knows what every shard must have once they have
 * succeeded.
 */
final class DefinitionModel {
    static final List<String> TOPICS = List.of("prices", "quotes");
    /** Each matches every message. */
    private static final List<String> SELECTORS = List.of("", "n >= 0");

    private static final int NAME_COUNT = 4;
    private static final String PROPERTY = "maxDeliveries";

    private final Random random;
    /** The topic, a space and the selector of each subscription; the property of each queue, which may be empty. */
    private final SortedMap<String, String> expected = new TreeMap<>();

    /** It may be repeated after a failure. */
    interface Change {
        void apply(Session session, EponaAdmin admin) throws JMSException;
    }

    DefinitionModel(Random random) {
        this.random = random;
    }

    /** The caller must apply the change before it draws the next. */
    Change next() {
        int number = random.nextInt(NAME_COUNT);
        return random.nextBoolean() ? changeSubscription("subscription" + number) : changeQueue("queue" + number);
    }

    private Change changeSubscription(String name) {
        if (expected.containsKey(name) && random.nextInt(3) > 0) {
            expected.remove(name);
            return tolerating(
                    ErrorCode.NO_SUCH_SUBSCRIPTION,
                    random.nextBoolean()
                            ? (session, _) -> session.unsubscribe(name)
                            : (_, admin) -> admin.durableSubscriptions().delete("", name, true));
        }
        return subscribe(name, Scenario.oneOf(random, TOPICS));
    }

    Change subscribe(String name, String topic) {
        String selector = Scenario.oneOf(random, SELECTORS);
        expected.put(name, topic + " " + selector);
        return (session, _) -> session.createSharedDurableConsumer(session.createTopic(topic), name, selector)
                .close();
    }

    private Change changeQueue(String name) {
        if (expected.containsKey(name) && random.nextBoolean()) {
            expected.remove(name);
            boolean isForced = random.nextBoolean();
            return tolerating(ErrorCode.NO_SUCH_DESTINATION, (_, admin) -> admin.deleteQueue(name, isForced));
        }
        String value = random.nextBoolean() ? null : Integer.toString(1 + random.nextInt(9));
        expected.put(name, value == null ? "" : value);
        return (_, admin) -> admin.setQueueProperties(name, true, Collections.singletonMap(PROPERTY, value));
    }

    private static Change tolerating(ErrorCode done, Change change) {
        return (session, admin) -> {
            try {
                change.apply(session, admin);
            } catch (JMSException e) {
                if (!done.label().equals(e.getErrorCode())) {
                    throw e;
                }
            }
        };
    }

    /** Compares one shard with the model, except for the definitions with other names. */
    void check(EponaAdmin admin, int shard) throws JMSException {
        Map<String, String> found = new TreeMap<>();
        admin.shards()
                .forEachRow(
                        shard, ReportType.SHARD_DEFINITIONS.name(), "", ReportType.SHARD_DEFINITIONS.reading(row -> {
                            if (row.change().isEmpty() && row.name().matches("(subscription|queue).*")) {
                                found.put(
                                        row.name(),
                                        row.topic().isEmpty() ? row.value() : row.topic() + " " + row.selector());
                            }
                        }));
        assertEquals(expected, found, "definitions of shard " + shard);
    }
}
