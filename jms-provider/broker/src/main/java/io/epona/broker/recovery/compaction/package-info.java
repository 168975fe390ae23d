/**
 * Checkpoints, and compaction: copying the oldest segment's live data so that the segment can be dropped. Start at
 * {@link io.epona.broker.recovery.compaction.JournalCompactor}. Event loop only.
 */
package io.epona.broker.recovery.compaction;
