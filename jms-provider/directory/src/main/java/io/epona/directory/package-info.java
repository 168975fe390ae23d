/**
 * Directory logins: {@link io.epona.directory.LdapDirectory} verifies passwords, and
 * {@link io.epona.directory.OidcDirectory} bearer tokens. A broker takes them in its
 * {@link io.epona.broker.users.DirectorySettings}.
 */
package io.epona.directory;
