/**
 * Users, permissions and the audit log. Entry types: {@link io.epona.broker.users.UsersFile}, which tools edit, and
 * {@link io.epona.broker.users.Users}, which the broker queries.
 */
package io.epona.broker.users;
