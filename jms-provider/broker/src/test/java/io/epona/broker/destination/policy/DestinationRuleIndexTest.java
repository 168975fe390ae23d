package io.epona.broker.destination.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.testing.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class DestinationRuleIndexTest {
    private static final List<String> PATTERNS = List.of("a", "a.*", "a.#", "*.b", "b.#", "#", "DLQ.#", "epona.#");
    private static final List<String> QUEUES = List.of("", "DLQ", "DLQ.*", "*.b", "a.b", "a.*");
    private static final List<String> NAMES =
            List.of("a", "b", "a.b", "a.b.b", "DLQ", "DLQ.a", "DLQ.a.b", "DLQ.c", DestinationSettings.QUARANTINE_QUEUE);

    private static String pick(Random random, List<String> values) {
        return values.get(random.nextInt(values.size()));
    }

    @Test
    void shouldAnswerLikeTheSettingsThatTryEachRule() {
        long seed = Seeds.any();
        Random random = new Random(seed);
        for (int trial = 0; trial < 500; trial++) {
            DestinationSettings settings = DestinationSettings.DEFAULT;
            for (int rule = random.nextInt(5); rule > 0; rule--) {
                Map<String, String> values = Map.of(
                        "deadLetterQueue", pick(random, QUEUES),
                        "expiryQueue", pick(random, QUEUES),
                        "maxDeliveries", Integer.toString(rule));
                settings = settings.with(
                        pick(random, PATTERNS),
                        DestinationProperties.NONE.with(values).over(DeliveryPolicy.DEFAULT));
            }
            DestinationRuleIndex index = new DestinationRuleIndex(settings);

            for (String name : NAMES) {
                String context = "seed=" + seed + " name=" + name + " settings=" + settings;
                assertEquals(settings.policy(name), index.of(name).policy(name), context);
                assertEquals(settings.isForDeadLetters(name), index.isForDeadLetters(name), context);
            }
        }
    }
}
