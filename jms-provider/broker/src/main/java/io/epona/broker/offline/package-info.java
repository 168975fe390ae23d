/**
 * Offline journal writing for tools. {@link io.epona.broker.offline.MessageImport} imports messages; {@link
 * io.epona.broker.offline.SegmentStaging} and {@link io.epona.broker.offline.JournalCopy} produce a valid journal from
 * a damaged one. Calls block, and each object is confined to one thread.
 */
package io.epona.broker.offline;
