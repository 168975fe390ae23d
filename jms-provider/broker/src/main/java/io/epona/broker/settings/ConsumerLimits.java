package io.epona.broker.settings;

import io.epona.broker.settings.key.AllowedValues;
import io.epona.broker.settings.key.DestinationKey;

/**
 * How fast the consumers of a queue, or of each subscription to a topic, receive messages, and how long they may keep
 * them.
 *
 * @param deliveryRate the most messages per second that they receive together; 0 for no limit
 * @param ackTimeoutMs how long a message may stay unacknowledged before it is redelivered; 0 for no limit
 */
public record ConsumerLimits(double deliveryRate, long ackTimeoutMs) {
    /** No limits. */
    public static final ConsumerLimits NONE = new ConsumerLimits(0, 0);

    /** @throws IllegalArgumentException if a value is out of its range */
    public ConsumerLimits {
        check(DestinationKey.DELIVERY_RATE, deliveryRate);
        check(DestinationKey.ACK_TIMEOUT_MS, ackTimeoutMs);
    }

    private static void check(DestinationKey key, Number value) {
        AllowedValues allowed = key.allowed();
        // Written so that NaN is rejected.
        if (!(value.doubleValue() >= allowed.min() && value.doubleValue() <= allowed.max())) {
            throw new IllegalArgumentException("setting out of range: key=" + key.key() + " value=" + value
                    + " allowed=" + allowed.min() + ".." + allowed.max());
        }
    }
}
