package io.epona.server.journal;

import io.epona.broker.inspect.JournalContentSummary;
import io.epona.broker.inspect.JournalEffectDescriber;
import io.epona.broker.inspect.JournalEffectDescription;
import io.epona.broker.inspect.QueueContentSummary;
import io.epona.broker.offline.DamageTolerantJournal;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.server.text.KeyValueFormat;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;

/** The first pass of an export: locates the live messages in a journal, and collects any damage. */
final class JournalExportScan implements JournalVisitor {
    private static final int SHOWN_LIMIT = 20;

    private final JournalScanProgress progress;
    private final JournalEffectDescriber reader = new JournalEffectDescriber(false);
    private final JournalContentSummary content = new JournalContentSummary();
    private final List<JournalDamagedRange> damages = new ArrayList<>();

    JournalExportScan(JournalScanProgress progress) {
        this.progress = progress;
    }

    JournalContentSummary content() {
        return content;
    }

    @Override
    public void onRecord(JournalRecordView view) {
        JournalEffectDescription effect = reader.describe(view);
        content.add(effect, view.position(), view.recordLength());
        progress.at(view.position());
    }

    @Override
    public void onBatch(JournalRecordView view, long syncedPosition) {
        // Batch records contain no messages.
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        damages.add(damage);
    }

    @Override
    public void onLost(JournalRecordView view, boolean isIntact) {
        // Only epona journal verify reports individual lost records.
    }

    /**
     * Prints the problems found.
     *
     * @return true if there is no damage and no unknown record
     */
    boolean report(DamageTolerantJournal journal, JournalEndState end, PrintWriter err) {
        List<JournalDamagedRange> all = new ArrayList<>(journal.damages());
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
