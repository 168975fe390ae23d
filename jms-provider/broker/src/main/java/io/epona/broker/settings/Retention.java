package io.epona.broker.settings;

import io.epona.broker.settings.key.DestinationKey;

/**
 * How long the log retains consumed messages for replay.
 *
 * @param ms the maximum age; 0 for no limit other than {@code bytes}
 * @param bytes the size of the destination's newest messages that are retained; 0 for no limit
 */
public record Retention(long ms, long bytes) {
    /** No retention. */
    public static final Retention NONE = new Retention(0, 0);

    /** @throws IllegalArgumentException if a value is negative */
    public Retention {
        if (Math.min(ms, bytes) < 0) {
            throw new IllegalArgumentException("retention must not be negative: ms=" + ms + " bytes=" + bytes);
        }
    }

    /** Whether retention is enabled. */
    public boolean isAny() {
        return (ms | bytes) != 0;
    }

    Retention overriddenBy(DestinationProperties properties) {
        return new Retention(
                Long.parseLong(properties.get(DestinationKey.RETENTION_MS, ms)),
                Long.parseLong(properties.get(DestinationKey.RETENTION_BYTES, bytes)));
    }
}
