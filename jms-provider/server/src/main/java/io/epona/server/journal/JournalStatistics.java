package io.epona.server.journal;

import io.epona.broker.inspect.JournalContentSummary;
import io.epona.broker.inspect.JournalEffectDescriber;
import io.epona.broker.inspect.JournalEffectDescription;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import java.util.Map;
import java.util.TreeMap;

/** Counts the records of a journal. */
final class JournalStatistics implements JournalVisitor {
    private static final long NEVER = -1;

    private final JournalScanProgress progress;
    private final JournalEffectDescriber reader = new JournalEffectDescriber(false);
    private final JournalContentSummary content = new JournalContentSummary();
    private final Map<String, RecordTotals> totalsByType = new TreeMap<>();
    private final RecordTotals total = new RecordTotals();
    private long firstMs = NEVER;
    private long lastMs = NEVER;
    private int damageCount;

    JournalStatistics(JournalScanProgress progress) {
        this.progress = progress;
    }

    /** Returns the totals per record type, sorted by type name. */
    Map<String, RecordTotals> totalsByType() {
        return totalsByType;
    }

    RecordTotals total() {
        return total;
    }

    JournalContentSummary content() {
        return content;
    }

    boolean isEmpty() {
        return firstMs == NEVER;
    }

    /** Time of the first record, in milliseconds since 1970. */
    long firstMs() {
        return firstMs;
    }

    long lastMs() {
        return lastMs;
    }

    int damageCount() {
        return damageCount;
    }

    @Override
    public void onRecord(JournalRecordView view) {
        JournalEffectDescription effect = reader.describe(view);
        content.add(effect, view.position(), view.recordLength());
        count(effect.type(), view);
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        count(JournalDump.BATCH, view);
    }

    private void count(String type, JournalRecordView view) {
        totalsByType.computeIfAbsent(type, t -> new RecordTotals()).add(view.recordLength());
        total.add(view.recordLength());
        firstMs = firstMs == NEVER ? view.timestampMs() : firstMs;
        lastMs = view.timestampMs();
        progress.at(view.position());
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        damageCount++;
    }

    @Override
    public void onLost(JournalRecordView view, boolean isIntact) {
        // A lost record is not counted; its damaged region is.
    }

    /** The number and total size of a set of records. */
    static final class RecordTotals {
        private long count;
        private long length;

        private void add(int recordLength) {
            count++;
            length += recordLength;
        }

        long count() {
            return count;
        }

        long length() {
            return length;
        }
    }
}
