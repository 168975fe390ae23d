/**
 * The access control state of a running broker: its current users and permissions, and the backoff for failed logins.
 * Entry type: {@link io.epona.broker.security.access.AccessControl}.
 */
package io.epona.broker.security.access;
