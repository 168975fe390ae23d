package io.epona.jms.admin;

/**
 * The result of {@link EponaAdmin#returnDeadLetters}.
 *
 * @param count the number of messages returned
 * @param leftInFlight matching messages that were skipped because a consumer or an XA branch holds them
 * @param leftWithoutOrigin matching messages that have nowhere to return to: their subscription or temporary queue no
 *     longer exists, or they are no dead letters
 */
public record DeadLettersReturned(long count, long leftInFlight, long leftWithoutOrigin) {}
