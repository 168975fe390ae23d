package io.epona.broker.users;

import io.epona.protocol.text.QuantityUnit;
import java.util.Arrays;

/** A quota limits one of these resources for each user. */
public enum Quota {
    /** Connections of all protocols, including those that may still resume. */
    CONNECTIONS("connections", 0, QuantityUnit.NONE),
    /** Open consumers. */
    CONSUMERS("consumers", 0, QuantityUnit.NONE),
    /**
     * The queues, topics, durable subscriptions and temporary destinations that the user has created, while they exist.
     */
    DESTINATIONS("destinations", 0, QuantityUnit.NONE),
    /** The size of the messages sent per second. A rate of 0 would block producers for ever. */
    SEND_RATE("sendBytesPerSecond", 1, QuantityUnit.BYTES);

    private final String key;
    private final long minimum;
    private final QuantityUnit unit;

    Quota(String key, long minimum, QuantityUnit unit) {
        this.key = key;
        this.minimum = minimum;
        this.unit = unit;
    }

    /** The name in the quota file, in errors and in reports. */
    public String key() {
        return key;
    }

    QuantityUnit unit() {
        return unit;
    }

    long minimum() {
        return minimum;
    }

    /** @throws IllegalArgumentException if there is no such quota */
    static Quota named(String key) {
        return Arrays.stream(values())
                .filter(quota -> quota.key.equals(key))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such quota: quota=" + key + " known="
                        + Arrays.stream(values()).map(Quota::key).toList()));
    }
}
