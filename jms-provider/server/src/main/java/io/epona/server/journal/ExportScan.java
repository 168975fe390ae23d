package io.epona.server.journal;

import io.epona.broker.inspect.EffectDescription;
import io.epona.broker.inspect.EffectReader;
import io.epona.broker.inspect.JournalContentSummary;
import io.epona.broker.inspect.QueueContentSummary;
import io.epona.broker.offline.DamageTolerantJournal;
import io.epona.journal.JournalDamage;
import io.epona.journal.JournalEnd;
import io.epona.journal.JournalVisitor;
import io.epona.journal.RecordView;
import io.epona.server.text.KeyValueFormat;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** The first pass of an export: locates the live messages in a journal, and collects any damage. */
final class ExportScan implements JournalVisitor {
    private static final int SHOWN_LIMIT = 20;

    private final JournalScanProgress progress;
    private final EffectReader reader = new EffectReader(false);
    private final JournalContentSummary content = new JournalContentSummary();
    private final List<JournalDamage> damages = new ArrayList<>();

    ExportScan(JournalScanProgress progress) {
        this.progress = progress;
    }

    JournalContentSummary content() {
        return content;
    }

    @Override
    public void onRecord(RecordView view) {
        EffectDescription effect = reader.describe(view);
        content.add(effect, view.position(), view.recordLength());
        progress.at(view.position());
    }

    @Override
    public void onBatch(RecordView view, long syncedPosition) {
        // Batch records contain no messages.
    }

    @Override
    public void onDamage(JournalDamage damage) {
        damages.add(damage);
    }

    @Override
    public void onLost(RecordView view, boolean isIntact) {
        // Only epona journal verify reports individual lost records.
    }

    /**
     * Prints the problems found.
     *
     * @return true if there is no damage and no unknown record
     */
    boolean report(DamageTolerantJournal journal, JournalEnd end, PrintWriter err) {
        List<JournalDamage> all = new ArrayList<>(journal.damages());
        all.addAll(damages);
        all.stream()
                .limit(SHOWN_LIMIT)
                .forEach(damage -> err.println("damaged: "
                        + KeyValueFormat.of(
                                JournalReportFormat.of(JournalReportFormat.named(damage, journal.missing())))));
        if (!all.isEmpty()) {
            err.println("damaged: places=" + all.size()
                    + "; the export may lack messages, or include removed ones;"
                    + " see epona journal verify");
        }
        if (content.unknownCount() > 0) {
            err.println("journal was written by a newer version and contains unknown records: records="
                    + content.unknownCount());
        }
        for (QueueContentSummary queue : content.queues()) {
            if (!queue.isNamed() && queue.liveCount() > 0) {
                err.println(
                        "queue or subscription has no name in the journal; its messages are exported as sent: index="
                                + content.nameOf(queue.queue()) + " messages=" + queue.liveCount());
            }
        }
        if (JournalReportFormat.isTorn(end)) {
            err.println(JournalReportFormat.tornTail(end, journal.inspection()));
        }
        err.flush();
        return all.isEmpty() && content.unknownCount() == 0;
    }
}
