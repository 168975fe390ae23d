package io.epona.tools.inspect;

import io.epona.broker.storage.effect.EffectType;
import java.util.List;
import java.util.Map;

/**
 * A decoded effect as names and values.
 *
 * @param effectType null for an effect of a newer version
 * @param fields in schema order; a value is a {@code Long}, {@code Boolean}, {@code String}, a list of {@code Long}, or
 *     a nested map
 */
public record JournalEffectDescription(EffectType effectType, Map<String, Object> fields) {
    /** The effect's name in the schema, or {@code Unknown}. */
    public String type() {
        return nameOf(effectType);
    }

    static String nameOf(EffectType type) {
        return type == null ? "Unknown" : type.schemaName();
    }

    /** @throws ClassCastException if the field is not a number */
    long number(String field) {
        return (Long) fields.get(field);
    }

    String text(String field) {
        return (String) fields.get(field);
    }

    /** Whether the field exists and is true. */
    boolean isTrue(String field) {
        return Boolean.TRUE.equals(fields.get(field));
    }

    /** Whether the effect contains a message, new or relocated. */
    public boolean holdsMessage() {
        return fields.containsKey("message") && fields.containsKey("number");
    }

    /** A header of the effect's message, null if there is no message or no such header. */
    public String messageHeader(String field) {
        return fields.get("message") instanceof Map<?, ?> message && message.get(field) instanceof String text
                ? text
                : null;
    }

    /** Whether the effect spills a message that recovery skips. */
    boolean isSpilled() {
        return isTrue("spilled");
    }

    /**
     * The delivery counts, one for each of {@link #queueNumbers()} or of {@link #messageNumbers()}; empty if the effect
     * has none.
     */
    List<Long> deliveryCounts() {
        return numbers("deliveryCounts");
    }

    /** The numbers of the messages that the effect refers to, possibly none. */
    public List<Long> messageNumbers() {
        return fields.containsKey("number") ? List.of(number("number")) : numbers("numbers");
    }

    /** The numbers of the queues and subscriptions that the effect refers to, possibly none. */
    public List<Long> queueNumbers() {
        return fields.containsKey("queue") ? List.of(number("queue")) : numbers("targets");
    }

    /** The numbers in a field, none if there is no such field. */
    List<Long> numbers(String field) {
        return fields.get(field) instanceof List<?> list
                ? list.stream().map(Long.class::cast).toList()
                : List.of();
    }
}
