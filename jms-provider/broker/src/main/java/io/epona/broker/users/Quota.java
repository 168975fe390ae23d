package io.epona.broker.users;

import java.util.Arrays;

/** A quota limits one of these resources for each user. */
public enum Quota {
    /** Connections of all protocols, including those that may still resume. */
    CONNECTIONS("connections", 0),
    /** Open consumers. */
    CONSUMERS("consumers", 0),
    /** The queues, topics, durable subscriptions and temporary destinations that the user has created, while they exist. */
    DESTINATIONS("destinations", 0),
    /** The size of the messages sent per second. A rate of 0 would block producers for ever. */
    SEND_RATE("sendBytesPerSecond", 1);

    private final String key;
    private final long minimum;

    Quota(String key, long minimum) {
        this.key = key;
        this.minimum = minimum;
    }

    /** The name in the quota file, in errors and in reports. */
    public String key() {
        return key;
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
