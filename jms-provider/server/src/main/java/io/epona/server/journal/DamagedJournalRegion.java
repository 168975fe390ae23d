package io.epona.server.journal;

import io.epona.journal.JournalDamagedRange;
import io.epona.server.text.KeyValueFormat;
import io.epona.tools.inspect.JournalContentSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A damaged region of the journal, with the messages and queues that it is known to affect. */
final class DamagedJournalRegion {
    private static final int SHOWN_LIMIT = 100;

    private final JournalDamagedRange damage;
    private long lastNumberBefore;
    private final List<LostJournalRecord> lost = new ArrayList<>();
    private long firstNumberAfter;
    private int lostCount;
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

    /** Whether the content of the damaged region is unknown. */
    boolean isUnknown() {
        return isUnknown;
    }

    /** Whether a record at this position was salvaged from the region. */
    boolean contains(long position) {
        return position < damage.endPosition();
    }

    /** Notes a message that was added after the start of the region. Those of a damaged batch may precede the lost ones. */
    void onMessage(long number, long position) {
        if (contains(position) && lostCount == 0) {
            lastNumberBefore = number;
        } else if (firstNumberAfter == 0) {
            firstNumberAfter = number;
        }
    }

    /**
     * Returns the fields for JSON output.
     *
     * @param content the tally of the whole journal
     * @param missing the file names of missing segments
     */
    Map<String, Object> fields(JournalContentSummary content, Set<String> missing) {
        Map<String, Object> fields = JournalReportFormat.of(JournalReportFormat.named(damage, missing));
        fields.put("lastMessageBefore", lastNumberBefore);
        fields.put("firstMessageBehind", firstNumberAfter == 0 ? null : firstNumberAfter);
        fields.put("lostRecords", lostCount);
        fields.put("isContentKnown", !isUnknown);
        fields.put("lost", lost.stream().map(record -> record.fields(content)).toList());
        return fields;
    }

    /** Returns the same information as human-readable lines. */
    List<String> lines(JournalContentSummary content, Set<String> missing) {
        List<String> lines = new ArrayList<>();
        lines.add("damaged: " + KeyValueFormat.of(JournalReportFormat.of(JournalReportFormat.named(damage, missing))));
        lines.add("  neighbouring messages: lastBefore=" + lastNumberBefore + " firstBehind="
                + (firstNumberAfter == 0 ? "none" : firstNumberAfter));
        for (LostJournalRecord record : lost) {
            lines.add(
                    (record.isIntact() ? "  intact, but lost with its group: " : "  damaged record, apparent content: ")
                            + KeyValueFormat.of(record.fields(content)));
        }
        if (lostCount > lost.size()) {
            lines.add("  and " + (lostCount - lost.size()) + " more records");
        }
        if (isUnknown) {
            lines.add("  content is unknown: messages may be lost, and removed messages may reappear");
        }
        return lines;
    }
}
