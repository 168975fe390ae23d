package io.epona.server.journal;

import io.epona.broker.message.queue.MessageQueue;
import io.epona.journal.JournalDamagedRange;
import io.epona.journal.JournalEndState;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalVisitor;
import io.epona.tools.inspect.IntactJournalGroupReader;
import io.epona.tools.offline.DamageTolerantJournal;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.JournalExportSource;
import io.epona.tools.transfer.RetainedMessageIndex;
import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** The first pass of an export: recovers the state of a journal, and collects any damage. */
final class JournalExportScan implements JournalVisitor, Closeable {
    private static final int SHOWN_LIMIT = 20;

    private final JournalScanProgress progress;
    private final JournalExportSource source = new JournalExportSource();
    private final List<JournalDamagedRange> damages = new ArrayList<>();
    private long lastPosition;

    JournalExportScan(JournalScanProgress progress) {
        this.progress = progress;
    }

    JournalExportSource source() {
        return source;
    }

    /** Reads the journal again, up to the same record, if the history of any destination is wanted. */
    RetainedMessageIndex readHistory(IntactJournalGroupReader groups, Set<DestinationUri> destinations)
            throws IOException {
        Supplier<HistoryPass> passes =
                () -> new HistoryPass(new RetainedMessageIndex(source, destinations), lastPosition);
        return (destinations.isEmpty() ? passes.get() : groups.read(passes)).index();
    }

    /** Ignores what a running broker has appended since the first pass, which would look consumed. */
    private record HistoryPass(RetainedMessageIndex index, long lastPosition) implements JournalVisitor {
        @Override
        public void onRecord(JournalRecordView view) {
            if (view.position() <= lastPosition) {
                index.onRecord(view);
            }
        }

        @Override
        public void onDamage(JournalDamagedRange damage) {
            // The first pass reports it.
        }
    }

    @Override
    public void onRecord(JournalRecordView view) {
        source.onRecord(view);
        lastPosition = view.position();
        progress.at(view.position());
    }

    @Override
    public void onDamage(JournalDamagedRange damage) {
        damages.add(damage);
    }

    /**
     * Prints the problems found.
     *
     * @return true if there is no damage, no unknown record and no queue without a name
     */
    boolean report(DamageTolerantJournal journal, JournalEndState end, PrintWriter err) {
        List<JournalDamagedRange> all = new ArrayList<>(journal.damages());
        all.addAll(damages);
        all.stream()
                .limit(SHOWN_LIMIT)
                .forEach(damage ->
                        err.println(DamageRow.of(damage, journal.missing()).line()));
        if (!all.isEmpty()) {
            err.println("damaged: places=" + all.size()
                    + "; the export may lack messages, or include removed ones;"
                    + " see epona journal verify");
        }
        if (source.unknownCount() > 0) {
            err.println("journal was written by a newer version and contains unknown records: records="
                    + source.unknownCount());
        }
        for (MessageQueue queue : source.unnamedQueues()) {
            err.println("queue or subscription has no name in the journal; its messages are exported as sent: index=?"
                    + queue.number() + " messages=" + queue.messageCount());
        }
        JournalEndRow.of(end, journal.inspection()).tornTail().ifPresent(err::println);
        err.flush();
        return all.isEmpty()
                && source.unknownCount() == 0
                && source.unnamedQueues().isEmpty();
    }

    @Override
    public void close() {
        source.close();
    }
}
