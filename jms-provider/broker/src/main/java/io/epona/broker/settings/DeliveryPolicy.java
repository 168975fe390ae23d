package io.epona.broker.settings;

import io.epona.broker.settings.key.AllowedValues;
import io.epona.broker.settings.key.DestinationKey;
import io.epona.broker.settings.pattern.QueueTemplates;
import io.epona.protocol.Protocol;
import io.epona.protocol.text.Utf8;

/**
 * The policy for redelivery, dead-lettering and expiry. Start from {@link #DEFAULT}, as in
 * {@code DeliveryPolicy.DEFAULT.withMaxDeliveries(5).withRedeliveryDelayMs(1_000)}. A value that is out of its range
 * causes an {@link IllegalArgumentException}.
 *
 * @param maxDeliveries how often a message is delivered before it is dead-lettered; 0 for no limit
 * @param redeliveryDelayMs the delay before the first redelivery
 * @param redeliveryBackoff the factor by which the delay grows with each redelivery, at least 1
 * @param maxRedeliveryDelayMs the longest delay, before jitter
 * @param redeliveryJitter the fraction by which a delay is randomly lengthened or shortened, 0 to 1
 * @param deadLetterQueue the dead-letter queue, in which {@code *} stands for the destination's name; empty to discard
 *     such messages. A leading {@code queue://} is removed
 * @param expiryQueue the queue for expired messages, in the same form
 */
public record DeliveryPolicy(
        int maxDeliveries,
        long redeliveryDelayMs,
        double redeliveryBackoff,
        long maxRedeliveryDelayMs,
        double redeliveryJitter,
        String deadLetterQueue,
        String expiryQueue) {
    /** The highest allowed {@code maxDeliveries}. */
    public static final int MAX_DELIVERIES = AllowedValues.MAX_DELIVERIES;

    /** The longest allowed delay: one year. */
    public static final long MAX_DELAY_MS = AllowedValues.MAX_DURATION_MS;

    /** The highest allowed {@code redeliveryBackoff}. */
    public static final double MAX_BACKOFF = AllowedValues.MAX_BACKOFF;

    /** Stands for the name of the destination. */
    private static final char PLACEHOLDER = QueueTemplates.PLACEHOLDER;

    /** Ten deliveries without delay, then {@code DLQ.<name>}; expired messages are discarded. */
    public static final DeliveryPolicy DEFAULT = new DeliveryPolicy(10, 0, 2, 60_000, 0.1, "DLQ.*", "");

    /** @throws IllegalArgumentException if a value is out of its range */
    public DeliveryPolicy {
        check("maxDeliveries", maxDeliveries, 0, MAX_DELIVERIES);
        check("redeliveryDelayMs", redeliveryDelayMs, 0, MAX_DELAY_MS);
        check("redeliveryBackoff", redeliveryBackoff, 1, MAX_BACKOFF);
        check("maxRedeliveryDelayMs", maxRedeliveryDelayMs, 0, MAX_DELAY_MS);
        check("redeliveryJitter", redeliveryJitter, 0, 1);
        deadLetterQueue = QueueTemplates.withoutScheme(deadLetterQueue);
        expiryQueue = QueueTemplates.withoutScheme(expiryQueue);
    }

    /** Returns a copy that dead-letters a message after this many deliveries; 0 for no limit. */
    public DeliveryPolicy withMaxDeliveries(int deliveries) {
        return new DeliveryPolicy(
                deliveries,
                redeliveryDelayMs,
                redeliveryBackoff,
                maxRedeliveryDelayMs,
                redeliveryJitter,
                deadLetterQueue,
                expiryQueue);
    }

    /** Returns a copy with this delay before the first redelivery. */
    public DeliveryPolicy withRedeliveryDelayMs(long delayMs) {
        return new DeliveryPolicy(
                maxDeliveries,
                delayMs,
                redeliveryBackoff,
                maxRedeliveryDelayMs,
                redeliveryJitter,
                deadLetterQueue,
                expiryQueue);
    }

    /** Returns a copy whose delay grows by this factor with each redelivery, at least 1. */
    public DeliveryPolicy withRedeliveryBackoff(double factor) {
        return new DeliveryPolicy(
                maxDeliveries,
                redeliveryDelayMs,
                factor,
                maxRedeliveryDelayMs,
                redeliveryJitter,
                deadLetterQueue,
                expiryQueue);
    }

    /** Returns a copy with this longest delay, before jitter. */
    public DeliveryPolicy withMaxRedeliveryDelayMs(long delayMs) {
        return new DeliveryPolicy(
                maxDeliveries,
                redeliveryDelayMs,
                redeliveryBackoff,
                delayMs,
                redeliveryJitter,
                deadLetterQueue,
                expiryQueue);
    }

    /** Returns a copy that randomly lengthens or shortens each delay by up to this fraction, 0 to 1. */
    public DeliveryPolicy withRedeliveryJitter(double fraction) {
        return new DeliveryPolicy(
                maxDeliveries,
                redeliveryDelayMs,
                redeliveryBackoff,
                maxRedeliveryDelayMs,
                fraction,
                deadLetterQueue,
                expiryQueue);
    }

    /** Returns a copy with this dead-letter queue; {@code *} is the destination's name, and empty discards. */
    public DeliveryPolicy withDeadLetterQueue(String queue) {
        return new DeliveryPolicy(
                maxDeliveries,
                redeliveryDelayMs,
                redeliveryBackoff,
                maxRedeliveryDelayMs,
                redeliveryJitter,
                queue,
                expiryQueue);
    }

    /** Returns a copy with this expiry queue; {@code *} is the destination's name, and empty discards. */
    public DeliveryPolicy withExpiryQueue(String queue) {
        return new DeliveryPolicy(
                maxDeliveries,
                redeliveryDelayMs,
                redeliveryBackoff,
                maxRedeliveryDelayMs,
                redeliveryJitter,
                deadLetterQueue,
                queue);
    }

    /** The dead-letter queue of a destination, or an empty string. */
    public String deadLetterQueueOf(String destination) {
        return queueOf(deadLetterQueue, destination);
    }

    /** The expiry queue of a destination, or an empty string. */
    public String expiryQueueOf(String destination) {
        return queueOf(expiryQueue, destination);
    }

    /**
     * The queue that a pattern such as {@code DLQ.*} names for a destination. A name that gets too long is truncated.
     */
    public static String queueOf(String template, String destination) {
        String pattern = QueueTemplates.withoutScheme(template);
        int at = pattern.indexOf(PLACEHOLDER);
        String name = at < 0 ? pattern : pattern.substring(0, at) + destination + pattern.substring(at + 1);
        return Utf8.truncate(name, Protocol.MAX_NAME_LENGTH);
    }

    /**
     * The delay before a redelivery, in milliseconds.
     *
     * @param deliveryCount how often the message has been delivered, at least 1
     * @param chance a uniformly distributed random number from 0 to 1, for the jitter
     */
    public long redeliveryDelayMs(int deliveryCount, double chance) {
        if (redeliveryDelayMs == 0) {
            return 0;
        }
        double delayMs =
                Math.min(redeliveryDelayMs * Math.pow(redeliveryBackoff, deliveryCount - 1), maxRedeliveryDelayMs);
        return Math.round(delayMs * (1 + redeliveryJitter * (2 * chance - 1)));
    }

    private static void check(String key, double value, double min, double max) {
        // Written so that NaN is rejected.
        if (!(value >= min && value <= max)) {
            throw new IllegalArgumentException(
                    "setting out of range: key=" + key + " value=" + value + " allowed=" + min + ".." + max);
        }
    }

    DeliveryPolicy overriddenBy(DestinationProperties properties) {
        return new DeliveryPolicy(
                Integer.parseInt(properties.get(DestinationKey.MAX_DELIVERIES, maxDeliveries)),
                Long.parseLong(properties.get(DestinationKey.REDELIVERY_DELAY_MS, redeliveryDelayMs)),
                Double.parseDouble(properties.get(DestinationKey.REDELIVERY_BACKOFF, redeliveryBackoff)),
                Long.parseLong(properties.get(DestinationKey.MAX_REDELIVERY_DELAY_MS, maxRedeliveryDelayMs)),
                Double.parseDouble(properties.get(DestinationKey.REDELIVERY_JITTER, redeliveryJitter)),
                properties.get(DestinationKey.DEAD_LETTER_QUEUE, deadLetterQueue),
                properties.get(DestinationKey.EXPIRY_QUEUE, expiryQueue));
    }
}
