package io.epona.server.journal;

import io.epona.journal.JournalCheckpoint;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalSegment;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.QueueContentSummary;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Formats journal statistics as text or JSON. */
final class JournalStatisticsReport {
    private final ReadOnlyJournalInspector inspection;
    private final JournalStatistics statistics;
    private final JournalContentSummary content;
    private final JournalEndState end;
    private final Optional<JournalCheckpoint> checkpoint;

    JournalStatisticsReport(ReadOnlyJournalInspector inspection, JournalStatistics statistics, JournalEndState end)
            throws IOException {
        this.inspection = inspection;
        checkpoint = inspection.checkpoint();
        this.statistics = statistics;
        this.end = end;
        content = statistics.content();
    }

    private long segmentsLength() {
        return inspection.segments().stream().mapToLong(JournalSegment::length).sum();
    }

    private double liveShare() {
        return (double) content.liveLength() / Math.max(1, statistics.total().length());
    }

    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("segments", inspection.segments().size());
        fields.put("segmentsLength", segmentsLength());
        fields.put("records", statistics.total().count());
        fields.put("recordsLength", statistics.total().length());
        fields.put("firstTimestampMs", statistics.isEmpty() ? null : statistics.firstMs());
        fields.put("lastTimestampMs", statistics.isEmpty() ? null : statistics.lastMs());
        fields.put("producers", content.producerCount());
        fields.put("liveMessages", content.liveCount());
        fields.put("liveLength", content.liveLength());
        fields.put("liveShare", Math.round(liveShare() * 10_000) / 10_000.0);
        fields.put("spilledMessages", content.spilledCount());
        fields.put("transactionsInDoubt", content.inDoubtCount());
        fields.put("unknownRecords", content.unknownCount());
        Map<String, Object> types = new LinkedHashMap<>();
        statistics.totalsByType().forEach((type, totals) -> types.put(type, of(totals)));
        fields.put("types", types);
        fields.put("queues", content.queues().stream().map(this::of).toList());
        fields.put("damagedPlaces", statistics.damageCount());
        fields.put("checkpoint", checkpoint.map(JournalReportFormat::of).orElse(null));
        fields.put("end", JournalReportFormat.of(end, inspection));
        return fields;
    }

    private static Map<String, Object> of(JournalStatistics.RecordTotals totals) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("records", totals.count());
        fields.put("length", totals.length());
        return fields;
    }

    private Map<String, Object> of(QueueContentSummary queue) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("queue", queue.queue());
        fields.put("name", content.nameOf(queue.queue()));
        fields.put("added", queue.addedCount());
        fields.put("removed", queue.removedCount());
        fields.put("live", queue.liveCount());
        return fields;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        add(lines, "segments   %,d totalling %,d bytes", inspection.segments().size(), segmentsLength());
        add(
                lines,
                "log        %,d records totalling %,d bytes, ends at position %d in %s",
                statistics.total().count(),
                statistics.total().length(),
                end.position(),
                end.file());
        checkpoint.ifPresent(found -> lines.add(JournalReportFormat.line(found)));
        if (!statistics.isEmpty()) {
            Instant first = Instant.ofEpochMilli(statistics.firstMs());
            add(lines, "written    from %s to %s", first, Instant.ofEpochMilli(statistics.lastMs()));
        }
        String live = "live       %,d messages in %,d bytes, %.1f %% of the log";
        add(lines, live, content.liveCount(), content.liveLength(), 100 * liveShare());
        add(lines, "producers  %,d tracked for duplicate detection", content.producerCount());
        if (content.spilledCount() > 0) {
            add(lines, "spilled    %,d messages that a restart skips", content.spilledCount());
        }
        if (content.inDoubtCount() > 0) {
            add(lines, "in doubt   %,d prepared transactions", content.inDoubtCount());
        }
        if (content.unknownCount() > 0) {
            add(lines, "unknown    %,d records from a newer version, counted by type only", content.unknownCount());
        }
        if (JournalReportFormat.isTorn(end)) {
            lines.add(JournalReportFormat.tornTail(end, inspection));
        }
        lines.add("");
        add(lines, "%-22s %15s %20s", "type", "records", "bytes");
        statistics
                .totalsByType()
                .forEach((type, totals) -> add(lines, "%-22s %,15d %,20d", type, totals.count(), totals.length()));
        lines.add("");
        add(lines, "%15s %15s %15s  %s", "added", "removed", "live", "queue or subscription");
        for (QueueContentSummary queue : content.queues()) {
            add(
                    lines,
                    "%,15d %,15d %,15d  %s",
                    queue.addedCount(),
                    queue.removedCount(),
                    queue.liveCount(),
                    content.nameOf(queue.queue()));
        }
        return lines;
    }

    private static void add(List<String> lines, String form, Object... values) {
        lines.add(String.format(Locale.ROOT, form, values));
    }
}
