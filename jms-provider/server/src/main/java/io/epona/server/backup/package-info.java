/**
 * {@code epona backup} and {@code epona restore}.
 *
 * <p>Start with {@link io.epona.server.backup.BackupCommand}.
 */
package io.epona.server.backup;
