/**
 * Reads the users and permissions files at startup, and again when they change. Start at
 * {@link io.epona.broker.security.reload.UsersAndPermissionsReloader}.
 */
package io.epona.broker.security.reload;
