package io.epona.testing.scenario;

import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ModelTestFeature;
import io.epona.testing.model.DestinationTopologyModel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Draws destination properties.
 *
 * <p>The clock only ever stands shortly after a full second, and every duration ends far from one. So neither jitter
 * nor the moment at which the broker reads its clock decides whether a time has come.
 */
final class RandomDestinationProperties {
    /** With byte limits every body is a multiple of this, and every limit lies halfway between two. */
    static final int BYTE_UNIT = 8 * 1024;

    /** The features to which the order of arrival matters. */
    static final List<ModelTestFeature> BY_ARRIVAL = List.of(
            ModelTestFeature.COUNT_LIMITS,
            ModelTestFeature.BYTE_LIMITS,
            ModelTestFeature.AGE_LIMITS,
            ModelTestFeature.LAST_VALUES);

    private final Set<ModelTestFeature> features;
    private final SplittableRandom random;
    private final List<ModelDestinationName> queues;

    /** @param queues that may be named as dead-letter or expiry queues */
    RandomDestinationProperties(
            Set<ModelTestFeature> features, SplittableRandom random, List<ModelDestinationName> queues) {
        this.features = features;
        this.random = random;
        this.queues = queues;
    }

    static Map<String, String> patternSettings(Set<ModelTestFeature> features, SplittableRandom random) {
        Map<String, String> settings = new TreeMap<>();
        if (features.contains(ModelTestFeature.PATTERN_SETTINGS)) {
            RandomDestinationProperties draw = new RandomDestinationProperties(features, random, List.of());
            for (int i = 0; i < 4; i++) {
                settings.putAll(draw.changes());
            }
            settings.keySet().removeAll(Set.of("paused", "pauseReason", "exclusive", "lastValueKey"));
            settings.values().removeIf(Objects::isNull);
        }
        if (features.contains(ModelTestFeature.IDLE_DESTINATIONS) && random.nextBoolean()) {
            settings.put("autoDeleteAfterMs", "1500");
        }
        return settings;
    }

    /** Properties that belong together. A null value unsets one. */
    Map<String, String> changes() {
        List<Supplier<Map<String, String>>> choices =
                new ArrayList<>(byFeature().values());
        choices.add(this::otherProperties);
        Map<String, String> changes =
                new TreeMap<>(choices.get(random.nextInt(choices.size())).get());
        if (random.nextInt(changes.containsKey("paused") ? 2 : 5) == 0) {
            changes.replaceAll((key, value) -> null);
        }
        return changes;
    }

    /** The properties that need no feature. */
    private Map<String, String> otherProperties() {
        String trace = oneOf("on", "sampled", "off");
        return Map.ofEntries(
                Map.entry("indexedProperties", ModelMessageProperties.COLOR),
                Map.entry("trace", trace),
                Map.entry("stickyGroups", Boolean.toString(!"off".equals(trace))),
                // No trial reaches this rate: a delivery between two operations would be unpredictable.
                Map.entry("deliveryRate", "1000000"),
                Map.entry("ackTimeoutMs", "0"));
    }

    /** Several limits at once, and perhaps a last-value key. */
    Map<String, String> backlogRules() {
        Map<String, String> changes = new TreeMap<>();
        byFeature().forEach((feature, draw) -> {
            if (BY_ARRIVAL.contains(feature) && random.nextInt(3) > 0) {
                changes.putAll(draw.get());
            }
        });
        return changes;
    }

    private Map<ModelTestFeature, Supplier<Map<String, String>>> byFeature() {
        Map<ModelTestFeature, Supplier<Map<String, String>>> byFeature = new EnumMap<>(Map.of(
                ModelTestFeature.DEAD_LETTERS, this::deadLetters,
                ModelTestFeature.EXPIRY, () -> Map.of("expiryQueue", queueName("EXPIRED.*")),
                ModelTestFeature.REDELIVERY_DELAYS, this::redeliveryDelays,
                ModelTestFeature.COUNT_LIMITS, () -> limit("maxMessages", random.nextInt(1, 8)),
                ModelTestFeature.BYTE_LIMITS, () -> limit("maxBytes", random.nextInt(4) * BYTE_UNIT + BYTE_UNIT / 2),
                ModelTestFeature.AGE_LIMITS, () -> limit("maxAgeMs", random.nextInt(8) * 1_000 + 500),
                ModelTestFeature.LAST_VALUES, () -> Map.of("lastValueKey", ModelMessageProperties.KEY),
                ModelTestFeature.PAUSES,
                        () -> Map.of("paused", oneOf("senders", "receivers", "both"), "pauseReason", "test"),
                ModelTestFeature.EXCLUSIVE_CONSUMERS, () -> Map.of("exclusive", "true"),
                ModelTestFeature.HISTORY, this::retention));
        byFeature.put(
                ModelTestFeature.DUPLICATE_IDS,
                () -> Map.of(
                        "duplicateWindow",
                        oneOf("0", "1", "3", "10", "300"),
                        "duplicateIdKey",
                        random.nextInt(8) == 0 ? "" : ModelMessageProperties.DUPLICATE_ID));
        byFeature.keySet().retainAll(features);
        return byFeature;
    }

    private Map<String, String> deadLetters() {
        String deliveries = Integer.toString(random.nextInt(4));
        return random.nextBoolean() || queues.isEmpty()
                ? Map.of("maxDeliveries", deliveries)
                : Map.of("maxDeliveries", deliveries, "deadLetterQueue", queueName("DLQ.*"));
    }

    private String queueName(String template) {
        int choice = random.nextInt(queues.size() + 2);
        return choice < queues.size() ? queues.get(choice).name() : choice % 2 == 0 ? template : "";
    }

    private Map<String, String> redeliveryDelays() {
        return Map.of(
                "redeliveryDelayMs",
                oneOf("500", "1500"),
                "redeliveryBackoff",
                oneOf("1", "3"),
                "maxRedeliveryDelayMs",
                "5500",
                "redeliveryJitter",
                // A message that is moved while it waits arrives when it is due.
                Collections.disjoint(features, BY_ARRIVAL) ? oneOf("0", "0.01") : "0");
    }

    private Map<String, String> limit(String key, long value) {
        return Map.of(key, Long.toString(value), "atLimit", oneOf("block", "refuse", "dropOldest", "deadLetter"));
    }

    private Map<String, String> retention() {
        return switch (random.nextInt(4)) {
            case 0 -> Map.of("retentionMs", "2500", "retentionBytes", "0");
            case 1 -> Map.of("retentionMs", "0", "retentionBytes", "200000");
            default -> Map.of("retentionMs", Long.toString(DestinationTopologyModel.FOREVER_MS), "retentionBytes", "0");
        };
    }

    private String oneOf(String... values) {
        return values[random.nextInt(values.length)];
    }
}
