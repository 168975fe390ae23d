package io.epona.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.Tracking;
import io.epona.broker.settings.key.DestinationKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every setting that the file allows for a name pattern can also be set on a single destination. */
class DestinationConfigKeyTest {
    private static final List<String> VALUES = List.of(
            "",
            "-1",
            "0",
            "1",
            "1.5",
            "2",
            "100",
            "100.1",
            "101",
            "65535",
            "65536",
            "31536000000",
            "31536000001",
            "1e2");

    @ParameterizedTest
    @MethodSource("io.epona.server.config.DestinationConfigKey#values")
    void shouldAcceptTheSameValuesForOneDestination(DestinationConfigKey key) {
        for (String value : VALUES) {
            assertEquals(key.rule().accepts().test(value), isProperty(key.key(), value), value);
        }
    }

    @Test
    void shouldHaveTheDefaultsOfTheEmbeddedBroker() {
        DestinationSettings.Rule rule = DestinationConfigKey.withRule(
                        DestinationSettings.DEFAULT, "#", DestinationKey::defaultText)
                .rules()
                .getFirst();

        assertEquals(new DestinationSettings.Rule(rule.pattern(), DeliveryPolicy.DEFAULT), rule);
    }

    @Test
    void shouldOfferEveryOverflowPolicyAndTraceMode() {
        assertEquals(
                Arrays.stream(AtLimit.values()).map(AtLimit::label).toList(),
                DestinationKey.AT_LIMIT.allowed().words());
        assertEquals(Tracking.Trace.labels(), DestinationKey.TRACE.allowed().words());
    }

    private static boolean isProperty(String key, String value) {
        try {
            return !new DestinationProperties(new TreeMap<>(Map.of(key, value))).isEmpty();
        } catch (IllegalArgumentException _) {
            return false;
        }
    }
}
