/**
 * The journal's internal building blocks: the formats of headers, records and checkpoints, the in-memory tail and read
 * cache, and the preallocation and recycling of segment files.
 *
 * <p>Start with {@link io.epona.journal.segment.JournalRecordFormat}.
 */
package io.epona.journal.segment;
