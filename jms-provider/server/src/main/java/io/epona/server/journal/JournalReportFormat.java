package io.epona.server.journal;

import io.epona.journal.JournalCheckpoint;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.server.text.KeyValueFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Formats damage, log ends and checkpoints consistently for all journal tools. */
final class JournalReportFormat {
    private JournalReportFormat() {}

    static Map<String, Object> of(JournalDamagedRange damage) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", damage.file());
        fields.put("offset", damage.offset());
        fields.put("position", damage.position());
        fields.put("endPosition", damage.endPosition());
        fields.put("reason", damage.reason());
        return fields;
    }

    static Map<String, Object> of(JournalEndState end, ReadOnlyJournalInspector inspection) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", end.file());
        fields.put(
                "offset", end.position() - inspection.segmentOf(end.position()).basePosition());
        fields.put("position", end.position());
        fields.put("closed", end.isClosed());
        fields.put("tornLength", end.tornLength());
        fields.put("unusedSegments", end.unusedSegments());
        inspection.headlessFile().ifPresent(file -> fields.put("headlessFile", file));
        return fields;
    }

    /** Returns the damage, with its reason replaced if its segment is missing. */
    static JournalDamagedRange named(JournalDamagedRange damage, Set<String> missing) {
        return missing.contains(damage.file())
                ? new JournalDamagedRange(
                        "segment is missing", damage.file(), damage.offset(), damage.position(), damage.endPosition())
                : damage;
    }

    static boolean isTorn(JournalEndState end) {
        return end.tornLength() > 0 || end.unusedSegments() > 0;
    }

    static String tornTail(JournalEndState end, ReadOnlyJournalInspector inspection) {
        return "torn tail, not damage (left by a crash, or being written now): "
                + KeyValueFormat.of(of(end, inspection));
    }

    static Map<String, Object> of(JournalCheckpoint checkpoint) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("usable", checkpoint.isUsable());
        fields.put("length", checkpoint.length());
        fields.put("startPosition", checkpoint.startPosition());
        fields.put("endPosition", checkpoint.endPosition());
        fields.put("createdMs", checkpoint.createdMs());
        fields.put("outdated", checkpoint.isOutdated());
        fields.put("damaged", checkpoint.isDamaged());
        fields.put("reason", checkpoint.defect());
        return fields;
    }

    static String line(JournalCheckpoint checkpoint) {
        if (checkpoint.isDamaged()) {
            return "checkpoint is DAMAGED; no data is lost, but recovery replays the whole log: length="
                    + checkpoint.length() + " reason=\"" + checkpoint.defect() + "\"";
        }
        String use = checkpoint.isOutdated() ? "outdated" : "recovery starts there";
        return "checkpoint %,d bytes, started at position %d: %s"
                .formatted(checkpoint.length(), checkpoint.startPosition(), use);
    }
}
