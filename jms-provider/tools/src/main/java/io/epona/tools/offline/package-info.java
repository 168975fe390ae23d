/**
 * Offline journal writing for tools. {@link io.epona.tools.offline.OfflineMessageImporter} imports an export;
 * {@link io.epona.tools.offline.DamagedJournalAssembler} and {@link io.epona.tools.offline.JournalRepairCopier} produce
 * a valid journal from a damaged one. Calls block, and each object is confined to one thread.
 */
package io.epona.tools.offline;
