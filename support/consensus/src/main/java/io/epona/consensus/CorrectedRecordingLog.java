package io.epona.consensus;

import io.aeron.Aeron;
import io.epona.shaded.io.aeron.cluster.RecordingLog;
import java.io.File;
import java.util.concurrent.Executor;

/**
 * A node's list of terms, with {@link Correction#TERM_BOUNDARIES}. A truncation leaves two stale values in Aeron's
 * list: the base of a term that was cut off whole, and the end of the last term once the log grows again. Confined to
 * the module's thread.
 */
final class CorrectedRecordingLog extends RecordingLog {
    private final Executor diskWaits;

    CorrectedRecordingLog(File directory, Executor diskWaits) {
        super(directory, true);
        this.diskWaits = diskWaits;
    }

    @Override
    public void force(int syncLevel) {
        diskWaits.execute(() -> super.force(syncLevel));
    }

    /**
     * A leader tells its followers by this entry where to truncate and what to copy. No term reaches past a later one's
     * base.
     */
    @Override
    public Entry findTermEntry(long term) {
        Entry entry = super.findTermEntry(term);
        long end = Long.MAX_VALUE;
        for (Entry later : entries()) {
            if (later.type == ENTRY_TYPE_TERM && later.isValid && later.leadershipTermId > term) {
                end = Math.min(end, later.termBaseLogPosition);
            }
        }
        if (entry == null || end == Long.MAX_VALUE) {
            return entry;
        }
        return new Entry(
                entry.recordingId,
                term,
                Math.min(entry.termBaseLogPosition, end),
                end,
                entry.timestamp,
                entry.serviceId,
                entry.type,
                entry.archiveEndpoint,
                entry.isValid,
                entry.position,
                entry.entryIndex);
    }

    /** Aeron would begin a new term at the recorded end of the last one, instead of at the given base. */
    @Override
    public void ensureCoherent(
            long recordingId,
            long initialTerm,
            long initialTermBase,
            long term,
            long termBase,
            long termEnd,
            long nowNs,
            long timestamp,
            int syncLevel) {
        Entry last = findLastTerm();
        if (last != null && last.leadershipTermId < term && termBase != Aeron.NULL_VALUE) {
            commitLogPosition(last.leadershipTermId, termBase);
        }
        super.ensureCoherent(
                recordingId, initialTerm, initialTermBase, term, termBase, termEnd, nowNs, timestamp, syncLevel);
    }
}
