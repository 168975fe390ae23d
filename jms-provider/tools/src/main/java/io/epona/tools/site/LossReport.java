package io.epona.tools.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.journal.JournalOpenException;
import io.epona.protocol.row.Row;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.JournalExportSource;
import io.epona.tools.transfer.QueueReference;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the last state of a former primary with its state at the mark of a forced promotion, by queue and message number. The broker's recovery
 * builds both, so it does not matter which operation has added or removed a message. All that is kept for each message is paged.
 */
public final class LossReport {
    /** A list of the messages that the new site delivers again. */
    public static final String REDELIVERED = "redelivered.jsonl";

    /** A list of the XA branches, definitions and seeks that differ. */
    public static final String DIFFERENCES = "differences.jsonl";

    static final String LOST = "lost.jsonl";
    static final String REPEATED = "repeated.jsonl";
    static final String UNCERTAIN = "uncertain.jsonl";

    private final SiteLog oldSite;
    private final JournalExportSource atEnd;
    private final StateAtMark oldAtMark;

    /** The state with which the new primary started, from the log that has most of it. */
    private final StateAtMark promoted;

    private final BranchFiles branches;
    private final LostMessages lost;
    private final RedeliveryList redeliveries;
    private final DifferenceList differences;

    /** Receives the lines of the report's files. */
    public interface Output {
        /** Called before the first line of a file that can be imported. */
        void beginExport(String file, boolean hasEnvelopes) throws IOException;

        void write(String file, Row line) throws IOException;

        void endExport(String file, long messageCount) throws IOException;
    }

    /**
     * The number of entries in each file.
     *
     * @param markTime null if the mark is dropped
     * @param inexact the reasons why the report is not exact
     */
    public record Summary(
            long mark,
            String markTime,
            long lost,
            long redelivered,
            long repeated,
            long uncertain,
            long inBranches,
            long sentAndConsumed,
            long differences,
            List<String> inexact)
            implements Row {}

    private LossReport(SiteLog oldSite, JournalExportSource atEnd, List<StateAtMark> logs, Output output, long nowMs) {
        this.oldSite = oldSite;
        this.atEnd = atEnd;
        oldAtMark = logs.get(0);
        promoted = logs.stream()
                .filter(StateAtMark::isComplete)
                .findFirst()
                .or(() -> logs.stream().filter(StateAtMark::hasMark).findFirst())
                .orElse(oldAtMark);
        branches = new BranchFiles(atEnd, oldAtMark.changes().branches().inDoubt());
        redeliveries = new RedeliveryList(promoted, branches, this::nameOf, output);
        lost = new LostMessages(oldSite, atEnd, promoted, oldAtMark, branches, redeliveries, output, nowMs);
        differences = new DifferenceList(promoted, atEnd.state(), output);
    }

    /**
     * Reads the journals without changing or locking them. Blocks.
     *
     * @param newJournal that of the promoted site, or null
     * @param sequence that of the mark, or 0 if a journal has recorded it
     */
    public static Summary write(Path oldJournal, Path newJournal, long sequence, Output output, long nowMs)
            throws IOException, JournalOpenException {
        try (SiteLog oldSite = new SiteLog(oldJournal);
                SiteLog newSite = newJournal == null ? null : new SiteLog(newJournal);
                JournalExportSource atEnd = new JournalExportSource();
                StateAtMark oldAtMark = new StateAtMark(oldSite);
                StateAtMark newAtMark = newSite == null ? null : new StateAtMark(newSite)) {
            oldSite.survey();
            if (newSite != null) {
                newSite.survey();
                if (newSite.isDamaged()) {
                    throw newSite.failure("the new site's journal is damaged, see epona journal verify", "");
                }
            }
            MarkId mark = PromotionMark.find(oldSite, newSite, sequence);
            oldSite.read(atEnd::onRecord);
            if (atEnd.unknownCount() > 0) {
                throw oldSite.failure(
                        "journal was written by a newer version", " unknownRecords=" + atEnd.unknownCount());
            }
            atEnd.finish(nowMs);
            if (newSite == null) {
                oldAtMark.read(mark, Set.of(), atEnd.state());
                return new LossReport(oldSite, atEnd, List.of(oldAtMark), output, nowMs).write(mark, false);
            }
            newAtMark.read(mark, Set.of(), atEnd.state());
            oldAtMark.read(mark, newAtMark.changes().branches().inDoubt(), atEnd.state());
            LossReport report = new LossReport(oldSite, atEnd, List.of(oldAtMark, newAtMark), output, nowMs);
            report.lost.findArrived(newSite, newAtMark.markPosition());
            return report.write(mark, !newAtMark.hasMark());
        }
    }

    private Summary write(MarkId mark, boolean mayMissArrivals) throws IOException {
        ChangesAfterMark changes = oldAtMark.changes();
        lost.write();
        redeliveries.write(atEnd.queuesByNumber());
        differences.writeBranches(changes.branches(), branches.files());
        differences.writeDefinitions();
        for (int subscription : changes.historyReaders()) {
            differences.write("seek", nameOf(subscription));
        }
        List<String> inexact = findInexact(changes);
        if (mayMissArrivals) {
            inexact.add(
                    "the new site has dropped the mark, so a message that was imported and consumed there may count as lost");
        }
        return new Summary(
                mark.sequence(),
                promoted.hasMark()
                        ? Instant.ofEpochMilli(promoted.mark().timeMs()).toString()
                        : null,
                lost.count(LOST),
                redeliveries.count(),
                lost.count(REPEATED),
                lost.count(UNCERTAIN),
                lost.countInBranches() + redeliveries.countInBranches(),
                changes.consumedCount(),
                differences.count(),
                inexact);
    }

    private QueueReference.Columns nameOf(int number) {
        return Stream.of(promoted.state(), atEnd.state())
                .map(state -> state.destinations().queueByNumber(number))
                .filter(Objects::nonNull)
                .findFirst()
                .map(queue -> QueueReference.of(queue).row())
                .orElseGet(() -> new QueueReference.Columns(
                        oldSite.queue(number).map(DestinationUri::toString).orElse(null), null, null));
    }

    private List<String> findInexact(ChangesAfterMark changes) {
        List<String> notes = new ArrayList<>();
        if (oldSite.isDamaged() || lost.damagedCount() > 0 || redeliveries.unreadableCount() > 0) {
            notes.add(
                    "the journal is damaged, so any file may lack messages or have consumed ones; see epona journal verify");
        }
        if (!promoted.hasMark()) {
            notes.add("the mark is dropped: " + LOST + " has only messages that were sent after it, " + UNCERTAIN
                    + " has all others, and " + REDELIVERED
                    + " may both lack messages and have some that the new site never got");
        } else if (!promoted.isComplete()) {
            notes.add("segments before the mark are removed: " + REDELIVERED + " may lack messages, and " + LOST
                    + " may have the sends of an XA branch with atMark=unknown that is in doubt at the new site");
        }
        if (!oldAtMark.hasMark()) {
            notes.add("the old site has dropped records after the mark, so sentAndConsumed is too low, and " + LOST
                    + " may have messages that a schedule or an XA branch in doubt also sends at the new site");
        }
        if (lost.similarCount() > 0) {
            notes.add("the new site has got messages that equal some in " + UNCERTAIN
                    + ", and may be others; import those unless you have already");
        }
        if (changes.hasHandovers()) {
            notes.add("shards have handed over messages after the mark: their source lists them in " + REDELIVERED
                    + " if it still has them, and their target in " + UNCERTAIN);
        }
        return notes;
    }
}
