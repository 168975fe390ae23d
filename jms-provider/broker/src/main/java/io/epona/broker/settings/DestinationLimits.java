package io.epona.broker.settings;

import io.epona.broker.settings.key.AllowedValues;
import io.epona.broker.settings.key.DestinationKey;
import java.util.Arrays;
import java.util.Optional;

/**
 * The capacity of a queue, or of each subscription to a topic. 0 means no limit.
 *
 * @param maxMessages the number of messages, including in-flight and delayed ones
 * @param maxBytes their total encoded size
 * @param maxAgeMs the age of the oldest message that is not delayed
 * @param atLimit the overflow policy
 */
public record DestinationLimits(long maxMessages, long maxBytes, long maxAgeMs, AtLimit atLimit) {
    /** The highest allowed {@code maxMessages} and {@code maxBytes}. */
    public static final long MAX_COUNT = AllowedValues.MAX_COUNT;

    /** No limits. */
    public static final DestinationLimits NONE = new DestinationLimits(0, 0, 0, AtLimit.BLOCK);

    /** The overflow policy. */
    public enum AtLimit {
        /** Producers block until there is room or their send times out. */
        BLOCK("block"),
        /** Sends are rejected at once. */
        REFUSE("refuse"),
        /** The oldest messages are dropped. */
        DROP_OLDEST("dropOldest"),
        /** The oldest messages go to the dead-letter queue. */
        DEAD_LETTER("deadLetter");

        private final String label;

        AtLimit(String label) {
            this.label = label;
        }

        /** The value in settings. */
        public String label() {
            return label;
        }

        /** The policy with this label. */
        public static Optional<AtLimit> named(String label) {
            return Arrays.stream(values())
                    .filter(each -> each.label.equals(label))
                    .findFirst();
        }
    }

    /** @throws IllegalArgumentException if a value is out of its range */
    public DestinationLimits {
        if (Math.min(maxMessages, Math.min(maxBytes, maxAgeMs)) < 0) {
            throw new IllegalArgumentException("limits must not be negative: maxMessages=" + maxMessages + " maxBytes="
                    + maxBytes + " maxAgeMs=" + maxAgeMs);
        }
    }

    /** Whether any limit is set. */
    public boolean isAny() {
        return (maxMessages | maxBytes | maxAgeMs) != 0;
    }

    /** Whether a limit evicts the oldest messages instead of holding back producers. */
    public boolean isForOldest() {
        return isAny() && (atLimit == AtLimit.DROP_OLDEST || atLimit == AtLimit.DEAD_LETTER);
    }

    DestinationLimits overriddenBy(DestinationProperties properties) {
        return new DestinationLimits(
                Long.parseLong(properties.get(DestinationKey.MAX_MESSAGES, maxMessages)),
                Long.parseLong(properties.get(DestinationKey.MAX_BYTES, maxBytes)),
                Long.parseLong(properties.get(DestinationKey.MAX_AGE_MS, maxAgeMs)),
                AtLimit.named(properties.get(DestinationKey.AT_LIMIT, atLimit.label()))
                        .orElseThrow());
    }
}
