package io.epona.server.config;

import io.epona.broker.settings.Addressing;
import io.epona.broker.settings.AutoDeletion;
import io.epona.broker.settings.ConsumerLimits;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.settings.MessageGrouping;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.settings.Retention;
import io.epona.broker.settings.Tracking;
import io.epona.broker.settings.key.AllowedValues;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.protocol.text.QuantityUnit;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * A per-destination key of the configuration, which applies to names that match a pattern:
 * {@code destinations.<pattern>.<key>}.
 */
public record DestinationConfigKey(DestinationKey definition) implements Comparable<DestinationConfigKey> {
    private static final Set<DestinationKey> SET_DIRECTLY = Set.of(
            DestinationKey.DEAD_LETTER_QUEUE,
            DestinationKey.EXPIRY_QUEUE,
            DestinationKey.INDEXED_PROPERTIES,
            DestinationKey.DUPLICATE_ID_KEY);

    /** Returns all keys, in the order of the manual. */
    public static List<DestinationConfigKey> values() {
        return Arrays.stream(DestinationKey.values())
                .filter(key -> key.scope() == DestinationKey.Scope.CONFIGURABLE)
                .map(DestinationConfigKey::new)
                .toList();
    }

    static Optional<DestinationConfigKey> named(String key) {
        return values().stream().filter(each -> each.key().equals(key)).findFirst();
    }

    /** Returns the last component of the key's name in the configuration file. */
    public String key() {
        return definition.key();
    }

    ConfigValueRule rule() {
        AllowedValues allowed = definition.allowed();
        return switch (allowed.kind()) {
            case WHOLE -> ConfigValueRule.number(allowed.min(), allowed.max(), unit(allowed.unit()));
            case DECIMAL -> ConfigValueRule.decimal(allowed.min(), allowed.max());
            case WORD -> ConfigValueRule.oneWordOf(allowed.words());
            case NAMES -> ConfigValueRule.names();
            case TEXT -> ConfigValueRule.optionalText();
        };
    }

    private static String unit(QuantityUnit unit) {
        return switch (unit) {
            case NONE -> "";
            case BYTES -> "bytes";
            case MILLISECONDS -> "ms";
        };
    }

    /** Returns the key's row for the table in the manual. */
    public String row() {
        String shown = definition.defaultText().isEmpty() ? "none" : "`" + definition.defaultText() + "`";
        ConfigValueRule rule = rule();
        return "| `" + key() + "` | " + shown + " | " + rule.allowed() + " | " + rule.unit() + " | "
                + definition.meaning() + " |";
    }

    @Override
    public int compareTo(DestinationConfigKey other) {
        return definition.compareTo(other.definition);
    }

    /**
     * Returns the settings with one more rule at the end.
     *
     * @param values gives each key's value, which its {@link #rule} has accepted
     */
    static DestinationSettings withRule(
            DestinationSettings settings, String pattern, Function<DestinationKey, String> values) {
        // The file allows longer texts than a property does, so those are set directly.
        DeliveryPolicy defaults = DeliveryPolicy.DEFAULT;
        DeliveryPolicy policy = new DeliveryPolicy(
                defaults.maxDeliveries(),
                defaults.redeliveryDelayMs(),
                defaults.redeliveryBackoff(),
                defaults.maxRedeliveryDelayMs(),
                defaults.redeliveryJitter(),
                values.apply(DestinationKey.DEAD_LETTER_QUEUE),
                values.apply(DestinationKey.EXPIRY_QUEUE));
        Tracking tracking = Tracking.of(
                values.apply(DestinationKey.INDEXED_PROPERTIES),
                Tracking.DEFAULT.trace().label());
        SortedMap<String, String> others = new TreeMap<>();
        for (DestinationConfigKey key : values()) {
            String value = values.apply(key.definition);
            if (!SET_DIRECTLY.contains(key.definition)) {
                // The file also allows -0.
                others.put(key.key(), value.matches("-0+") ? "0" : value);
            }
        }
        DestinationProperties properties = new DestinationProperties(others);
        DuplicateDetection detection = new DuplicateDetection(0, values.apply(DestinationKey.DUPLICATE_ID_KEY));
        return settings.with(new DestinationSettings.Rule(
                NamePattern.of(pattern),
                properties.over(policy),
                properties.over(DestinationLimits.NONE),
                properties.over(Retention.NONE),
                properties.over(tracking),
                properties.over(detection),
                properties.over(Addressing.DEFAULT),
                properties.over(AutoDeletion.DEFAULT),
                properties.over(ConsumerLimits.NONE),
                properties.over(MessageGrouping.DEFAULT)));
    }
}
