package io.epona.broker.users;

/**
 * The value of one quota for one user.
 *
 * @param line the line of the quota file that sets it
 */
public record QuotaLimit(long value, int line) {}
