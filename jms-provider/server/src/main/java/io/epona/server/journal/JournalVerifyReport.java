package io.epona.server.journal;

import io.epona.journal.JournalEndState;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.tools.inspect.OfflineConsistencyCheck;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The output of {@code epona journal verify}.
 *
 * @param damagedMessages the positions of messages that fail their own checksum
 * @param checkpoint null if there is none
 * @param audit the problems that recovery and its audit found
 */
record JournalVerifyReport(
        @Column("ok") boolean isOk,
        boolean isReadable,
        int segments,
        long records,
        long batches,
        List<DamagedRegionRow> damage,
        List<Long> damagedMessages,
        JournalEndRow end,
        CheckpointRow checkpoint,
        boolean isAudited,
        List<String> audit)
        implements Row {
    /** The output if the segments do not form a log. */
    record Unreadable(@Column("ok") boolean isOk, boolean isReadable, List<DamageRow> damage) implements Row {
        Unreadable(DamageRow damage) {
            this(false, false, List.of(damage));
        }
    }

    /** @param directory the journal's directory, for the audit */
    static JournalVerifyReport of(
            JournalVerification verification, JournalEndState end, ReadOnlyJournalInspector inspection, Path directory)
            throws IOException {
        Optional<CheckpointRow> checkpoint = inspection.checkpoint().map(CheckpointRow::of);
        List<DamagedRegionRow> damage = verification.findings().stream()
                .map(region -> region.row(verification.content(), Set.of()))
                .toList();
        // Skip the audit if there is damage: the findings are more detailed than a recovery error.
        OfflineConsistencyCheck audit =
                damage.isEmpty() ? verification.audit(directory) : new OfflineConsistencyCheck(false, List.of());
        boolean isOk = damage.isEmpty()
                && verification.damagedMessages().isEmpty()
                && audit.problems().isEmpty()
                && !checkpoint.map(CheckpointRow::isDamaged).orElse(false);
        return new JournalVerifyReport(
                isOk,
                true,
                inspection.segments().size(),
                verification.recordCount(),
                verification.batchCount(),
                damage,
                verification.damagedMessages(),
                JournalEndRow.of(end, inspection),
                checkpoint.orElse(null),
                audit.isConclusive(),
                audit.problems());
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        damage.forEach(region -> lines.addAll(region.lines()));
        damagedMessages.forEach(position -> lines.add("message fails its checksum: position=" + position));
        end.tornTail().ifPresent(lines::add);
        audit.forEach(problem -> lines.add("audit: " + problem));
        if (!isAudited && damage.isEmpty()) {
            lines.add("audit: skipped, because a running broker kept changing the journal");
        }
        int damageCount = damage.size() + damagedMessages.size() + audit.size();
        lines.add((damageCount == 0 ? "OK: " : "DAMAGED: places=" + damageCount + " ") + "segments=" + segments
                + " records=" + records + " batches=" + batches + " endPosition=" + end.position());
        if (checkpoint != null) {
            lines.add(checkpoint.line());
        }
        return lines;
    }
}
