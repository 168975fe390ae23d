/**
 * Subsystem: authentication and authorization in a running broker.
 *
 * <p>{@code access} holds the current users and answers for them; start at
 * {@link io.epona.broker.security.access.AccessControl}. {@code reload} reads them from their files. The users and
 * permissions themselves are values of the public package {@code io.epona.broker.users}.
 */
package io.epona.broker.security;
