package io.epona.jms.admin;

/**
 * The result of a bulk operation on the messages of a queue.
 *
 * @param count the number of messages removed or moved
 * @param leftInFlight matching messages that were skipped because a consumer or an XA branch holds them; counted only
 *     up to where the limit was reached
 */
public record MessagesHandled(long count, long leftInFlight) {}
