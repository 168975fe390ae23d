package io.epona.server.journal;

import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import java.util.ArrayList;
import java.util.List;

/**
 * A damaged region, as {@code verify} and {@code repair} print it.
 *
 * @param firstMessageBehind null if no message follows
 * @param lost the first of the lost records
 */
record DamagedRegionRow(
        @Inline DamageRow damage,
        long lastMessageBefore,
        Long firstMessageBehind,
        int lostRecords,
        boolean isContentKnown,
        List<LostRecordRow> lost)
        implements Row {
    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(damage.line());
        lines.add("  neighbouring messages: lastBefore=" + lastMessageBefore + " firstBehind="
                + (firstMessageBehind == null ? "none" : firstMessageBehind));
        lost.forEach(record -> lines.add(record.line()));
        if (lostRecords > lost.size()) {
            lines.add("  and " + (lostRecords - lost.size()) + " more records");
        }
        if (!isContentKnown) {
            lines.add("  content is unknown: messages may be lost, and removed messages may reappear");
        }
        return lines;
    }
}
