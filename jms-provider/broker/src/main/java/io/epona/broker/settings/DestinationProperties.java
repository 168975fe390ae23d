package io.epona.broker.settings;

import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.protocol.Protocol;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What one destination was given for itself, by the keys of {@link DeliveryPolicy}, {@link DestinationLimits} and
 * {@link Retention}. It counts more than what is set for its name, which holds for all keys that are not here. Only single
 * destinations are paused.
 *
 * @param values by key, in the order of keys
 */
public record DestinationProperties(SortedMap<String, String> values) {
    /** Nothing: the policy for the name holds. */
    public static final DestinationProperties NONE = new DestinationProperties(new TreeMap<>());

    private static final int MAX_TEXT_LENGTH = 1024;
    private static final String ANY_TEXT = "text of at most " + MAX_TEXT_LENGTH + " bytes without control characters";

    /** How messages of the destination are found and followed, where something else holds for its name. */
    public Tracking over(Tracking tracking) {
        return isEmpty()
                ? tracking
                : Tracking.of(
                        get("indexedProperties", tracking.names()),
                        get(TRACE, tracking.trace().label()));
    }

    /** Whether the destination says itself of which messages it is remembered who got them. */
    public boolean saysTrace() {
        return values.containsKey(TRACE);
    }

    /** Who is paused: {@code senders}, {@code receivers} or {@code both}. */
    private static final String PAUSED = "paused";

    private static final String TRACE = "trace";
    private static final String SENDERS = "senders";
    private static final String RECEIVERS = "receivers";
    private static final String PAUSE_REASON = "pauseReason";

    private static final Map<String, Key> KEYS = Map.ofEntries(
            Map.entry("maxDeliveries", Key.whole(DeliveryPolicy.MAX_DELIVERIES)),
            Map.entry("redeliveryDelayMs", Key.whole(DeliveryPolicy.MAX_DELAY_MS)),
            Map.entry("redeliveryBackoff", Key.decimal(1, DeliveryPolicy.MAX_BACKOFF)),
            Map.entry("maxRedeliveryDelayMs", Key.whole(DeliveryPolicy.MAX_DELAY_MS)),
            Map.entry("redeliveryJitter", Key.decimal(0, 1)),
            Map.entry("deadLetterQueue", Key.text()),
            Map.entry("expiryQueue", Key.text()),
            Map.entry("maxMessages", Key.whole(DestinationLimits.MAX_COUNT)),
            Map.entry("maxBytes", Key.whole(DestinationLimits.MAX_COUNT)),
            Map.entry("maxAgeMs", Key.whole(DeliveryPolicy.MAX_DELAY_MS)),
            Map.entry(
                    "atLimit",
                    Key.oneOf(
                            Arrays.stream(AtLimit.values()).map(AtLimit::label).toList())),
            Map.entry("retentionMs", Key.whole(DeliveryPolicy.MAX_DELAY_MS)),
            Map.entry("retentionBytes", Key.whole(DestinationLimits.MAX_COUNT)),
            Map.entry("indexedProperties", Key.names()),
            Map.entry(TRACE, Key.oneOf(Tracking.Trace.labels())),
            Map.entry("lastValueKey", Key.text()),
            Map.entry("exclusive", Key.oneOf(List.of("true", "false"))),
            Map.entry(PAUSED, Key.oneOf(List.of(SENDERS, RECEIVERS, "both"))),
            Map.entry(PAUSE_REASON, Key.text()));

    /** Which values a key takes. */
    private record Key(String allowed, Predicate<String> accepts) {
        static Key whole(long max) {
            return new Key("0.." + max, text -> text.matches("\\d{1,18}") && Long.parseLong(text) <= max);
        }

        static Key decimal(long min, double max) {
            return new Key(min + ".." + Math.round(max), text -> {
                boolean isDecimal = text.matches("\\d{1,9}(\\.\\d{1,9})?");
                return isDecimal && Double.parseDouble(text) >= min && Double.parseDouble(text) <= max;
            });
        }

        static Key oneOf(List<String> values) {
            return new Key(String.join(",", values), values::contains);
        }

        static Key names() {
            return new Key(
                    "names of properties with commas between them",
                    text -> text.getBytes(StandardCharsets.UTF_8).length <= Protocol.MAX_TEXT_LENGTH
                            && Tracking.areNames(text));
        }

        static Key text() {
            return new Key(
                    ANY_TEXT,
                    text -> text.getBytes(StandardCharsets.UTF_8).length <= MAX_TEXT_LENGTH
                            && text.chars().noneMatch(Character::isISOControl));
        }
    }

    /** @throws IllegalArgumentException if there is no such key, or a value is not allowed, saying which are */
    public DestinationProperties {
        values.forEach(DestinationProperties::check);
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    private static void check(String name, String value) {
        Key key = requireKey(name);
        if (!key.accepts().test(value)) {
            throw new IllegalArgumentException(
                    "property not allowed: key=" + name + " value=" + value + " allowed=" + key.allowed());
        }
    }

    private static Key requireKey(String name) {
        Key key = KEYS.get(name);
        if (key == null) {
            throw new IllegalArgumentException(
                    "no such property: key=" + name + " allowed=" + String.join(",", new TreeMap<>(KEYS).keySet()));
        }
        return key;
    }

    /** Whether the destination was given nothing. */
    public boolean isEmpty() {
        return values.isEmpty();
    }

    /**
     * These, changed.
     *
     * @param changes by key; null takes the key back
     * @throws IllegalArgumentException as of the constructor
     */
    public DestinationProperties with(Map<String, String> changes) {
        SortedMap<String, String> changed = new TreeMap<>(values);
        changes.forEach((key, value) -> {
            requireKey(key);
            if (value == null) {
                changed.remove(key);
            } else {
                changed.put(key, value);
            }
        });
        return new DestinationProperties(changed);
    }

    /** The policy of the destination, where another one holds for its name. */
    public DeliveryPolicy over(DeliveryPolicy policy) {
        return new DeliveryPolicy(
                Integer.parseInt(get("maxDeliveries", policy.maxDeliveries())),
                Long.parseLong(get("redeliveryDelayMs", policy.redeliveryDelayMs())),
                Double.parseDouble(get("redeliveryBackoff", policy.redeliveryBackoff())),
                Long.parseLong(get("maxRedeliveryDelayMs", policy.maxRedeliveryDelayMs())),
                Double.parseDouble(get("redeliveryJitter", policy.redeliveryJitter())),
                get("deadLetterQueue", policy.deadLetterQueue()),
                get("expiryQueue", policy.expiryQueue()));
    }

    /** How much the destination keeps, where other limits hold for its name. */
    public DestinationLimits over(DestinationLimits limits) {
        if (isEmpty()) {
            return limits;
        }
        return new DestinationLimits(
                Long.parseLong(get("maxMessages", limits.maxMessages())),
                Long.parseLong(get("maxBytes", limits.maxBytes())),
                Long.parseLong(get("maxAgeMs", limits.maxAgeMs())),
                AtLimit.named(get("atLimit", limits.atLimit().label())).orElseThrow());
    }

    /** How long messages of the destination are kept for a replay, where something else holds for its name. */
    public Retention over(Retention retention) {
        if (isEmpty()) {
            return retention;
        }
        return new Retention(
                Long.parseLong(get("retentionMs", retention.ms())),
                Long.parseLong(get("retentionBytes", retention.bytes())));
    }

    /** Who is paused: {@code senders}, {@code receivers}, {@code both}, or empty for nobody. */
    public String paused() {
        return get(PAUSED, "");
    }

    /** Why they are; empty if nobody has said so. */
    public String pauseReason() {
        return get(PAUSE_REASON, "");
    }

    /** Whether nothing may be sent to the destination for the time being. */
    public boolean isPausedForSenders() {
        return !paused().isEmpty() && !paused().equals(RECEIVERS);
    }

    /** Whether the destination gives nothing away for the time being. */
    public boolean isPausedForReceivers() {
        return !paused().isEmpty() && !paused().equals(SENDERS);
    }

    /** Whether one consumer alone gets messages of the queue, or of each subscription to the topic. */
    public boolean isExclusive() {
        return values.getOrDefault("exclusive", "false").equals("true");
    }

    /** The property by whose value a newer message takes the place of an older one that waits; empty for none. */
    public String lastValueKey() {
        return get("lastValueKey", "");
    }

    private String get(String key, Object otherwise) {
        return values.getOrDefault(key, otherwise.toString());
    }
}
