/**
 * The client side of online backup. {@link io.epona.tools.backup.BackupWriter} copies a broker's log up to one
 * position, {@link io.epona.tools.backup.BackupReader} verifies the copy, and {@link
 * io.epona.tools.backup.DataDirectoryRestore} makes a data directory from it.
 */
package io.epona.tools.backup;
