/**
 * Secondary indexes on the log. Each finished segment gets an index file that maps message ids, and the properties that
 * destinations declare, to record positions. An index is built in the background, can be rebuilt, and yields only
 * candidates that the reader then checks. Start with {@link io.epona.broker.storage.index.IndexedJournal}.
 */
package io.epona.broker.storage.index;
