/**
 * Checks the manual's table of permissions against a broker. Start with
 * {@link io.epona.system.permission.PermissionTableTest}.
 */
package io.epona.system.permission;
