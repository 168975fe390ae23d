/**
 * The values that client and broker exchange for a backup, and their frames.
 *
 * <p>Start with {@link io.epona.protocol.backup.BackupSnapshot}.
 */
package io.epona.protocol.backup;
