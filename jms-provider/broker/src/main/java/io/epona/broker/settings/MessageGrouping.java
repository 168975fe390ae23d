package io.epona.broker.settings;

/**
 * How a queue, or each subscription to a topic, assigns message groups to its consumers.
 *
 * @param isSticky whether a group stays with its consumer until that closes, even while none of its messages is in
 *     flight
 */
public record MessageGrouping(boolean isSticky) {
    /** A group may move whenever none of its messages is in flight. */
    public static final MessageGrouping DEFAULT = new MessageGrouping(false);
}
