package io.epona.broker.settings.key;

import io.epona.protocol.text.QuantityUnit;
import java.util.List;

/**
 * The values that a {@link DestinationKey} accepts.
 *
 * @param min the lowest value of a number
 * @param max the highest value of a number
 * @param words the choices of a word; empty for other kinds
 */
public record AllowedValues(Kind kind, long min, long max, QuantityUnit unit, List<String> words) {
    /** The highest number of deliveries. */
    public static final int MAX_DELIVERIES = 65_535;
    /** The longest duration: one year. */
    public static final long MAX_DURATION_MS = 31_536_000_000L;
    /** The highest backoff multiplier. */
    public static final int MAX_BACKOFF = 100;
    /** The highest number of messages or bytes. */
    public static final long MAX_COUNT = 1L << 50;
    /** The highest number of ids in a duplicate window. */
    public static final int MAX_DUPLICATE_WINDOW = 1_000_000;
    /** The highest delivery rate, in messages per second. */
    public static final int MAX_RATE = 1_000_000;

    /** The form of a value. */
    public enum Kind {
        WHOLE,
        DECIMAL,
        WORD,
        /** Comma-separated names of message properties. */
        NAMES,
        TEXT
    }

    static AllowedValues whole(long max) {
        return new AllowedValues(Kind.WHOLE, 0, max, QuantityUnit.NONE, List.of());
    }

    static AllowedValues duration() {
        return new AllowedValues(Kind.WHOLE, 0, MAX_DURATION_MS, QuantityUnit.MILLISECONDS, List.of());
    }

    static AllowedValues size() {
        return new AllowedValues(Kind.WHOLE, 0, MAX_COUNT, QuantityUnit.BYTES, List.of());
    }

    static AllowedValues decimal(long min, long max) {
        return new AllowedValues(Kind.DECIMAL, min, max, QuantityUnit.NONE, List.of());
    }

    static AllowedValues oneOf(String... words) {
        return new AllowedValues(Kind.WORD, 0, 0, QuantityUnit.NONE, List.of(words));
    }

    static AllowedValues names() {
        return new AllowedValues(Kind.NAMES, 0, 0, QuantityUnit.NONE, List.of());
    }

    static AllowedValues text() {
        return new AllowedValues(Kind.TEXT, 0, 0, QuantityUnit.NONE, List.of());
    }
}
