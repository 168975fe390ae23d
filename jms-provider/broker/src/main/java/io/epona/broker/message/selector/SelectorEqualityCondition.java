package io.epona.broker.message.selector;

/**
 * A {@code field = value} condition of a selector.
 *
 * @param field a header field or property
 * @param value a {@link String}, {@link Boolean}, {@link Long}, {@link Float} or {@link Double}
 */
public record SelectorEqualityCondition(String field, Object value) {}
