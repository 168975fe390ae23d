/**
 * The broker's side of online backup. A backup is the broker's log up to one position, so restoring it equals
 * recovering from a crash at that instant. {@link io.epona.broker.admin.backup.BackupRequestHandler} serves snapshots
 * of the log; the module {@code epona-tools} writes, verifies and restores backups.
 */
package io.epona.broker.admin.backup;
