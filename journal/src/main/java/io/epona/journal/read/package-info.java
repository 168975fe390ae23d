/**
 * Reads that run beside the journal's owner: the reader threads, the cache that they fill, and the tasks that wait.
 *
 * <p>Start with {@link io.epona.journal.read.ReadCache}.
 */
package io.epona.journal.read;
