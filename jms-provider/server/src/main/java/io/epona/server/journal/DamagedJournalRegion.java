package io.epona.server.journal;

import io.epona.journal.JournalDamagedRange;
import io.epona.tools.inspect.JournalContentSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A damaged region of the journal, with the messages and queues that it is known to affect. */
final class DamagedJournalRegion {
    private static final int SHOWN_LIMIT = 100;

    private final JournalDamagedRange damage;
    private long lastNumberBefore;
    private final List<LostJournalRecord> lost = new ArrayList<>();
    private long firstNumberAfter;
    private int lostCount;
    /** Whether the content of the region is unknown. */
    private boolean isUnknown = true;

    DamagedJournalRegion(JournalDamagedRange damage, long lastNumberBefore) {
        this.damage = damage;
        this.lastNumberBefore = lastNumberBefore;
    }

    /**
     * Counts a record that is lost with this region. Only the first {@link #SHOWN_LIMIT} are retained.
     *
     * @return whether the record is retained
     */
    boolean addLost(LostJournalRecord record) {
        lostCount++;
        isUnknown &= record.isIntact();
        if (lost.size() < SHOWN_LIMIT) {
            lost.add(record);
            return true;
        }
        return false;
    }

    List<LostJournalRecord> lost() {
        return lost;
    }

    /** Whether a record at this position was salvaged from the region. */
    boolean contains(long position) {
        return position < damage.endPosition();
    }

    /**
     * Notes a message that was added after the start of the region. Those of a damaged batch may precede the lost ones.
     */
    void onMessage(long number, long position) {
        if (contains(position) && lostCount == 0) {
            lastNumberBefore = number;
        } else if (firstNumberAfter == 0) {
            firstNumberAfter = number;
        }
    }

    /**
     * @param content the tally of the whole journal
     * @param missing the file names of missing segments
     */
    DamagedRegionRow row(JournalContentSummary content, Set<String> missing) {
        return new DamagedRegionRow(
                DamageRow.of(damage, missing),
                lastNumberBefore,
                firstNumberAfter == 0 ? null : firstNumberAfter,
                lostCount,
                !isUnknown,
                lost.stream().map(record -> record.row(content)).toList());
    }
}
