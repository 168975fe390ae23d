package io.epona.server.journal;

import io.epona.protocol.row.Column;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.text.KeyValueFormat;
import io.epona.tools.inspect.JournalContentSummary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The output of {@code epona journal repair}.
 *
 * @param segments the damage to whole segments
 * @param tornTail null if there is none
 */
record JournalRepairReport(
        @Column("ok") boolean isOk,
        String copy,
        @Inline Counts counts,
        boolean isLossKnown,
        List<DamageRow> segments,
        List<DamagedRegionRow> damage,
        List<String> notes,
        String tornTail)
        implements Row {
    record Counts(
            long records,
            long liveMessages,
            @Column("damagedPlaces") int damageCount,
            long lostMessages,
            long returningMessages)
            implements Row {}

    static JournalRepairReport of(JournalRepair repair, Path target) {
        JournalContentSummary content = repair.verification().content();
        List<DamagedJournalRegion> findings = repair.verification().findings();
        List<LostJournalRecord> lost =
                findings.stream().flatMap(region -> region.lost().stream()).toList();
        List<DamagedRegionRow> damage = findings.stream()
                .map(region -> region.row(content, repair.missing()))
                .toList();
        Counts counts = new Counts(
                repair.copiedCount(),
                repair.liveCount(),
                findings.size(),
                lost.stream().filter(record -> record.losesMessage(content)).count(),
                lost.stream()
                        .mapToLong(record -> record.reappearingMessages(content).size())
                        .sum());
        return new JournalRepairReport(
                !repair.isDamaged(),
                target.toString(),
                counts,
                damage.stream().allMatch(DamagedRegionRow::isContentKnown),
                repair.segmentDamages().stream().map(DamageRow::of).toList(),
                damage,
                repair.notes(),
                repair.tornTail());
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        segments.forEach(segment -> lines.add("segment: " + KeyValueFormat.of(segment)));
        damage.forEach(region -> lines.addAll(region.lines()));
        notes.forEach(note -> lines.add("note: " + note));
        if (tornTail != null) {
            lines.add(tornTail);
        }
        lines.add((isOk ? "COPIED: " : "REPAIRED: ") + KeyValueFormat.of(counts) + " copy=" + copy);
        if (!isLossKnown) {
            lines.add("more messages may be lost, and removed messages may have reappeared, because the content of a"
                    + " damaged region is unknown");
        }
        return lines;
    }
}
