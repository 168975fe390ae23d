/**
 * The journaled metadata of retained history: where it is complete, where its archived runs are, and what has since
 * been cancelled or deleted. Start at {@link io.epona.broker.storage.archive.MessageHistoryMetadata}. Event loop only.
 */
package io.epona.broker.storage.archive;
