package io.epona.server.journal;

import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalVisitor;
import io.epona.journal.ReadOnlyJournalInspector;
import io.epona.protocol.row.Inline;
import io.epona.protocol.row.Row;
import io.epona.server.text.JsonWriter;
import io.epona.server.text.KeyValueFormat;
import io.epona.tools.inspect.DamagedBatchSplitter;
import io.epona.tools.inspect.JournalEffectDescriber;
import io.epona.tools.inspect.JournalEffectDescription;
import java.io.PrintWriter;
import java.time.Instant;
import java.util.Set;

/** Prints one line per journal record, or per message of a batch record. */
final class JournalDump implements JournalVisitor {
    static final String BATCH = "Batch";

    private final ReadOnlyJournalInspector inspection;
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean isJson;
    private final JournalEffectDescriber describer;
    private long from;
    private long to = Long.MAX_VALUE;
    private Set<String> types = Set.of();
    private boolean isDamaged;

    /** A line of the JSON output. */
    private record Line(
            long position,
            String file,
            long offset,
            int recordLength,
            long timestampMs,
            boolean endsGroup,
            String type,
            @Inline Row fields)
            implements Row {}

    private record Batch(long syncedPosition) implements Row {}

    JournalDump(
            ReadOnlyJournalInspector inspection,
            PrintWriter out,
            PrintWriter err,
            boolean isJson,
            JournalEffectDescriber describer) {
        this.inspection = inspection;
        this.out = out;
        this.err = err;
        this.isJson = isJson;
        this.describer = describer;
    }

    /**
     * Restricts the output to a position range (end exclusive) and to the given types. An empty set selects all types.
     */
    void select(long newFrom, long newTo, Set<String> newTypes) {
        from = newFrom;
        to = newTo;
        types = newTypes;
    }

    boolean isDamaged() {
        return isDamaged;
    }

    @Override
    public void onRecord(JournalRecordView view) {
        String type = describer.typeName(view);
        if (isSelected(view, type) || view.type() == MessageBatchRecord.TYPE && isInRange(view)) {
            for (JournalEffectDescription effect : describer.describe(view)) {
                if (isSelected(view, type) || isSelected(view, effect.type())) {
                    print(view, effect.type(), effect.row());
                }
            }
        }
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        if (isSelected(view, BATCH)) {
            print(view, BATCH, new Batch(syncedPosition));
        }
    }

    private boolean isSelected(JournalRecordView view, String type) {
        return isInRange(view) && (types.isEmpty() || types.contains(type));
    }

    private boolean isInRange(JournalRecordView view) {
        return view.position() >= from && view.position() < to;
    }

    private void print(JournalRecordView view, String type, Row fields) {
        // Not println, which would flush each line.
        out.print(isJson ? json(view, type, fields) : text(view, type, fields));
        out.print('\n');
    }

    private static String text(JournalRecordView view, String type, Row fields) {
        String head = view.position() + " " + Instant.ofEpochMilli(view.timestampMs()) + " " + type;
        String more = view.endsGroup() || type.equals(BATCH) ? "" : " inGroup=true";
        return head + " " + KeyValueFormat.of(fields) + more;
    }

    private String json(JournalRecordView view, String type, Row fields) {
        JournalSegment segment = inspection.segmentOf(view.position());
        return JsonWriter.of(new Line(
                view.position(),
                segment.file(),
                view.position() - segment.basePosition(),
                view.recordLength(),
                view.timestampMs(),
                view.endsGroup(),
                type,
                fields));
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        isDamaged = true;
        err.println(DamageRow.of(damage).line());
    }

    @Override
    public void onLost(JournalRecordView view, boolean isIntact) {
        if (isIntact || !DamagedBatchSplitter.split(view, this::onRecord, lost -> printLost(lost, false))) {
            printLost(view, isIntact);
        }
    }

    private void printLost(JournalRecordView view, boolean isIntact) {
        if (isSelected(view, describer.typeName(view))) {
            err.println("lost record: position=" + view.position() + " type=" + describer.typeName(view) + " intact="
                    + isIntact);
        }
    }
}
