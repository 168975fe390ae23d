package io.epona.broker.settings;

import io.epona.broker.settings.key.AllowedValues;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.broker.settings.pattern.QueueTemplates;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.QuantityUnit;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The properties set on one destination, with the keys of {@link DeliveryPolicy}, {@link DestinationLimits} and
 * {@link Retention}. They override the rule that matches its name, key by key. A pause and a {@link Route} exist only
 * as such properties.
 *
 * @param values sorted by key
 */
public record DestinationProperties(SortedMap<String, String> values) {
    /** No overrides. */
    public static final DestinationProperties NONE = new DestinationProperties(new TreeMap<>());

    private static final int MAX_TEXT_LENGTH = 1024;
    private static final String SENDERS = "senders";
    private static final String RECEIVERS = "receivers";

    /** Applies these properties over the tracking settings of the matching rule. */
    public Tracking over(Tracking tracking) {
        return isEmpty() ? tracking : tracking.overriddenBy(this);
    }

    /** Whether the destination overrides {@code trace}. */
    public boolean saysTrace() {
        return values.containsKey(DestinationKey.TRACE.key());
    }

    /** @throws IllegalArgumentException for an unknown key or an invalid value; the message lists what is allowed */
    public DestinationProperties {
        values.forEach(DestinationProperties::check);
        if (values.keySet().stream().filter(Route::isKey).count() > Route.MAX_COUNT) {
            throw new IllegalArgumentException("destination has too many routes: limit=" + Route.MAX_COUNT);
        }
        values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    private static void check(String name, String value) {
        if (Route.isKey(name)) {
            Route.parse(name, value);
            return;
        }
        AllowedValues allowed = allowedFor(name);
        if (!accepts(allowed, value)) {
            throw new IllegalArgumentException("property not allowed: key=" + name + " value=" + value + " allowed="
                    + describe(allowed) + allowed.unit().hint(value));
        }
    }

    private static boolean accepts(AllowedValues allowed, String text) {
        return switch (allowed.kind()) {
            case WHOLE ->
                text.matches("\\d{1,18}")
                        && Long.parseLong(text) >= allowed.min()
                        && Long.parseLong(text) <= allowed.max();
            case DECIMAL ->
                text.matches("\\d{1,9}(\\.\\d{1,9})?")
                        && Double.parseDouble(text) >= allowed.min()
                        && Double.parseDouble(text) <= allowed.max();
            case WORD -> allowed.words().contains(text);
            case NAMES ->
                text.getBytes(StandardCharsets.UTF_8).length <= Protocol.MAX_TEXT_LENGTH && Tracking.areNames(text);
            case TEXT ->
                text.getBytes(StandardCharsets.UTF_8).length <= MAX_TEXT_LENGTH
                        && text.chars().noneMatch(Character::isISOControl);
        };
    }

    private static String describe(AllowedValues allowed) {
        return switch (allowed.kind()) {
            case WHOLE, DECIMAL -> allowed.min() + ".." + allowed.max();
            case WORD -> String.join(",", allowed.words());
            case NAMES -> "comma-separated property names";
            case TEXT -> "text of at most " + MAX_TEXT_LENGTH + " bytes without control characters";
        };
    }

    private static AllowedValues allowedFor(String name) {
        return DestinationKey.named(name)
                .orElseThrow(() -> new IllegalArgumentException("no such property: key=" + name + " allowed="
                        + Arrays.stream(DestinationKey.values())
                                .map(DestinationKey::key)
                                .sorted()
                                .collect(Collectors.joining(","))
                        + "," + Route.KEY_PREFIX + "NAME"))
                .allowed();
    }

    /** Whether two stored values of a property mean the same, as 1.5 and 1.50 do. Null stands for not set. */
    public static boolean isSameValue(String name, String one, String other) {
        if (Route.isKey(name) && one != null && other != null) {
            return Route.parse(name, one).equals(Route.parse(name, other));
        }
        if (one == null || other == null) {
            return Objects.equals(one, other);
        }
        return switch (allowedFor(name).kind()) {
            case WHOLE, DECIMAL -> new BigDecimal(one).compareTo(new BigDecimal(other)) == 0;
            case NAMES -> one.replaceAll("\\s", "").equals(other.replaceAll("\\s", ""));
            case WORD, TEXT -> plain(name, one).equals(plain(name, other));
        };
    }

    private static String plain(String name, String value) {
        boolean isQueue =
                name.equals(DestinationKey.DEAD_LETTER_QUEUE.key()) || name.equals(DestinationKey.EXPIRY_QUEUE.key());
        return isQueue ? QueueTemplates.withoutScheme(value) : value;
    }

    /** Whether no property is set. */
    public boolean isEmpty() {
        return values.isEmpty();
    }

    /**
     * Returns a copy with changes applied. A size or duration with a unit is stored as a plain number, which is all
     * that older cluster nodes can read, and a queue's name without {@code queue://}.
     *
     * @param changes by key; a null value removes the key
     * @throws IllegalArgumentException as the constructor does
     */
    public DestinationProperties with(Map<String, String> changes) {
        SortedMap<String, String> changed = new TreeMap<>(values);
        changes.forEach((key, value) -> {
            QuantityUnit unit = Route.isKey(key) ? null : allowedFor(key).unit();
            if (value == null) {
                changed.remove(key);
            } else {
                changed.put(key, unit == null ? value : unit.toPlain(plain(key, value)));
            }
        });
        return new DestinationProperties(changed);
    }

    /** Applies these properties over the delivery policy of the matching rule. */
    public DeliveryPolicy over(DeliveryPolicy policy) {
        return isEmpty() ? policy : policy.overriddenBy(this);
    }

    /** Applies these properties over the limits of the matching rule. */
    public DestinationLimits over(DestinationLimits limits) {
        return isEmpty() ? limits : limits.overriddenBy(this);
    }

    /** Applies these properties over the retention of the matching rule. */
    public Retention over(Retention retention) {
        return isEmpty() ? retention : retention.overriddenBy(this);
    }

    /** Applies these properties over the duplicate detection of the matching rule. */
    public DuplicateDetection over(DuplicateDetection detection) {
        return isEmpty() ? detection : detection.overriddenBy(this);
    }

    /** Applies these properties over the addressing of the matching rule. */
    public Addressing over(Addressing addressing) {
        if (isEmpty()) {
            return addressing;
        }
        String kind = get(DestinationKey.KIND, addressing.kind());
        String syntax = get(DestinationKey.FOREIGN_SYNTAX, addressing.foreignSyntax());
        return new Addressing(
                Addressing.Kind.valueOf(kind.toUpperCase(Locale.ROOT)),
                Addressing.ForeignSyntax.valueOf(syntax.toUpperCase(Locale.ROOT)));
    }

    /** Applies these properties over the auto-deletion of the matching rule. */
    public AutoDeletion over(AutoDeletion deletion) {
        return isEmpty()
                ? deletion
                : new AutoDeletion(Long.parseLong(get(DestinationKey.AUTO_DELETE_AFTER_MS, deletion.afterMs())));
    }

    /** Applies these properties over the consumer limits of the matching rule. */
    public ConsumerLimits over(ConsumerLimits limits) {
        return isEmpty()
                ? limits
                : new ConsumerLimits(
                        Double.parseDouble(get(DestinationKey.DELIVERY_RATE, limits.deliveryRate())),
                        Long.parseLong(get(DestinationKey.ACK_TIMEOUT_MS, limits.ackTimeoutMs())));
    }

    /** Applies these properties over the message grouping of the matching rule. */
    public MessageGrouping over(MessageGrouping grouping) {
        return new MessageGrouping(Boolean.parseBoolean(get(DestinationKey.STICKY_GROUPS, grouping.isSticky())));
    }

    /** The paused side: {@code senders}, {@code receivers}, {@code both}, or an empty string. */
    public String paused() {
        return get(DestinationKey.PAUSED);
    }

    /** The reason given for the pause, or an empty string. */
    public String pauseReason() {
        return get(DestinationKey.PAUSE_REASON);
    }

    /** Whether sending to the destination is paused. */
    public boolean isPausedForSenders() {
        return !paused().isEmpty() && !paused().equals(RECEIVERS);
    }

    /** Whether delivery from the destination is paused. */
    public boolean isPausedForReceivers() {
        return !paused().isEmpty() && !paused().equals(SENDERS);
    }

    /** Whether the queue, or each subscription to the topic, has a single active consumer. */
    public boolean isExclusive() {
        return get(DestinationKey.EXCLUSIVE).equals("true");
    }

    /** The message property that makes this a last-value queue, or an empty string. */
    public String lastValueKey() {
        return get(DestinationKey.LAST_VALUE_KEY);
    }

    /** The routes, by their keys. */
    public SortedMap<String, Route> routes() {
        SortedMap<String, Route> routes = new TreeMap<>();
        values.forEach((key, value) -> {
            if (Route.isKey(key)) {
                routes.put(key, Route.parse(key, value));
            }
        });
        return routes;
    }

    private String get(DestinationKey key) {
        return get(key, key.defaultText());
    }

    String get(DestinationKey key, Object otherwise) {
        return values.getOrDefault(key.key(), otherwise.toString());
    }
}
