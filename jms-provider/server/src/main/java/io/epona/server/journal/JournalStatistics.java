package io.epona.server.journal;

import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.tools.inspect.JournalContentSummary;
import io.epona.tools.inspect.JournalEffectDescriber;
import io.epona.tools.inspect.JournalEffectDescription;
import java.io.Closeable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Counts the records of a journal. */
final class JournalStatistics implements JournalVisitor, Closeable {
    private static final long NEVER = -1;

    private final JournalScanProgress progress;
    private final JournalEffectDescriber describer = new JournalEffectDescriber(false);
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
        List<JournalEffectDescription> effects = describer.describe(view);
        content.addAll(effects, view);
        count(effects.getFirst().type(), effects.size(), view);
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        count(JournalDump.BATCH, 1, view);
    }

    /** @param count how many effects of the type the record stands for, as in a dump */
    private void count(String type, int count, JournalRecordView view) {
        totalsByType.computeIfAbsent(type, _ -> new RecordTotals()).add(count, view.recordLength());
        total.add(1, view.recordLength());
        firstMs = firstMs == NEVER ? view.timestampMs() : firstMs;
        lastMs = view.timestampMs();
        progress.at(view.position());
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        damageCount++;
    }

    @Override
    public void close() {
        content.close();
    }

    /** The number and total size of a set of records. */
    static final class RecordTotals {
        private long count;
        private long length;

        private void add(int added, int recordLength) {
            count += added;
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
