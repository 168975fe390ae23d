/**
 * The journal's file system access, behind {@link io.epona.journal.disk.StorageDirectory} so that tests can inject
 * failures. Internal to the journal, except for {@link io.epona.journal.disk.DurableFileOperations}, which all modules
 * use to create and rename files durably.
 */
package io.epona.journal.disk;
