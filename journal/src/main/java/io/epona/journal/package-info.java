/**
 * An append-only log of opaque records, with no knowledge of messages. Start with {@link
 * io.epona.journal.SegmentJournal#open}. The owner thread appends and reads; a dedicated writer thread writes and
 * syncs. The format is described in docs/internals/journal-format.md.
 */
package io.epona.journal;
