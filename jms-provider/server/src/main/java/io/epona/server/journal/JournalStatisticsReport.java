package io.epona.server.journal;

import io.epona.journal.JournalEndState;
import io.epona.journal.JournalSegment;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.tools.inspect.JournalContentSummary;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The output of {@code epona journal stats}.
 *
 * @param checkpoint null if there is none
 */
record JournalStatisticsReport(
        @Inline Log log,
        @Inline Content content,
        Map<String, TypeTotals> types,
        List<QueueTotals> queues,
        @Column("damagedPlaces") int damageCount,
        CheckpointRow checkpoint,
        JournalEndRow end)
        implements Row {
    /** The timestamps are null if the log has no records. */
    record Log(
            int segments,
            long segmentsLength,
            long records,
            long recordsLength,
            Long firstTimestampMs,
            Long lastTimestampMs)
            implements Row {
        static Log of(List<JournalSegment> segments, JournalStatistics statistics) {
            return new Log(
                    segments.size(),
                    segments.stream().mapToLong(JournalSegment::length).sum(),
                    statistics.total().count(),
                    statistics.total().length(),
                    statistics.isEmpty() ? null : statistics.firstMs(),
                    statistics.isEmpty() ? null : statistics.lastMs());
        }

        double shareOf(long length) {
            return (double) length / Math.max(1, recordsLength);
        }
    }

    /** @param liveShare rounded to four decimals */
    record Content(
            long producers,
            long liveMessages,
            long liveLength,
            double liveShare,
            long spilledMessages,
            long transactionsInDoubt,
            long unknownRecords)
            implements Row {
        static Content of(JournalContentSummary content, Log log) {
            return new Content(
                    content.producerCount(),
                    content.liveCount(),
                    content.liveLength(),
                    Math.round(log.shareOf(content.liveLength()) * 10_000) / 10_000.0,
                    content.spilledCount(),
                    content.inDoubtCount(),
                    content.unknownCount());
        }
    }

    record TypeTotals(long records, long length) implements Row {}

    record QueueTotals(long queue, String name, long added, long removed, long live) implements Row {}

    static JournalStatisticsReport of(
            ReadOnlyJournalInspector inspection, JournalStatistics statistics, JournalEndState end) throws IOException {
        JournalContentSummary content = statistics.content();
        Log log = Log.of(inspection.segments(), statistics);
        Map<String, TypeTotals> types = new LinkedHashMap<>();
        statistics
                .totalsByType()
                .forEach((type, totals) -> types.put(type, new TypeTotals(totals.count(), totals.length())));
        List<QueueTotals> queues = content.queues().stream()
                .map(queue -> new QueueTotals(
                        queue.queue(),
                        content.nameOf(queue.queue()),
                        queue.addedCount(),
                        queue.removedCount(),
                        queue.liveCount()))
                .toList();
        return new JournalStatisticsReport(
                log,
                Content.of(content, log),
                types,
                queues,
                statistics.damageCount(),
                inspection.checkpoint().map(CheckpointRow::of).orElse(null),
                JournalEndRow.of(end, inspection));
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        add(lines, "segments   %,d totalling %,d bytes", log.segments(), log.segmentsLength());
        add(
                lines,
                "log        %,d records totalling %,d bytes, ends at position %d in %s",
                log.records(),
                log.recordsLength(),
                end.position(),
                end.file());
        if (checkpoint != null) {
            lines.add(checkpoint.line());
        }
        if (log.firstTimestampMs() != null) {
            Instant first = Instant.ofEpochMilli(log.firstTimestampMs());
            add(lines, "written    from %s to %s", first, Instant.ofEpochMilli(log.lastTimestampMs()));
        }
        String live = "live       %,d messages in %,d bytes, %.1f %% of the log";
        add(lines, live, content.liveMessages(), content.liveLength(), 100 * log.shareOf(content.liveLength()));
        add(lines, "producers  %,d tracked for duplicate detection", content.producers());
        if (content.spilledMessages() > 0) {
            add(lines, "spilled    %,d messages that a restart skips", content.spilledMessages());
        }
        if (content.transactionsInDoubt() > 0) {
            add(lines, "in doubt   %,d prepared transactions", content.transactionsInDoubt());
        }
        if (content.unknownRecords() > 0) {
            add(lines, "unknown    %,d records from a newer version, counted by type only", content.unknownRecords());
        }
        end.tornTail().ifPresent(lines::add);
        lines.add("");
        add(lines, "%-22s %15s %20s", "type", "records", "bytes");
        types.forEach((type, totals) -> add(lines, "%-22s %,15d %,20d", type, totals.records(), totals.length()));
        lines.add("");
        add(lines, "%15s %15s %15s  %s", "added", "removed", "live", "queue or subscription");
        for (QueueTotals queue : queues) {
            add(lines, "%,15d %,15d %,15d  %s", queue.added(), queue.removed(), queue.live(), queue.name());
        }
        return lines;
    }

    private static void add(List<String> lines, String form, Object... values) {
        lines.add(String.format(Locale.ROOT, form, values));
    }
}
