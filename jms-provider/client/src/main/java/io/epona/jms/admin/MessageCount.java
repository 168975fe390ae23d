package io.epona.jms.admin;

/**
 * The messages of a queue or durable subscription that match a selector.
 *
 * @param messages those that a purge would remove, including delayed ones
 * @param inFlight those that it would skip, because a consumer or an XA branch holds them
 * @param lastMessage marks the time of the count for {@link EponaAdmin#purgeUpTo}
 */
public record MessageCount(long messages, long inFlight, long lastMessage) {}
