package io.epona.tools.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.journal.JournalOpenException;
import io.epona.protocol.row.Row;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.JournalExportSource;
import io.epona.tools.transfer.LossOrigin;
import io.epona.tools.transfer.QueueReference;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/**
 * Compares the last state of a former primary with its state at the mark of a forced promotion, by queue and message
 * number. The broker's recovery builds both, so it does not matter which operation has added or removed a message. All
 * that is kept for each message is paged, except for XA locks and handovers.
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

    private final StateAtMark promoted;

    private final BranchFiles branches;
    private final MovedMessages moved;
    private final LostMessages lost;
    private final RedeliveryList redeliveries;
    private final DifferenceList differences;

    /** Receives the lines of the report's files. */
    public interface Output {
        /** Called before the first line of a file that can be imported. */
        void beginExport(String file) throws IOException;

        void write(String file, Row line) throws IOException;

        void endExport(String file, long messageCount, LossOrigin origin) throws IOException;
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

    /**
     * The journals of one broker or shard.
     *
     * @param newSite null if it is not available
     * @param mark the sequence of the promotion's mark; 0 to take it from the journals
     */
    public record Journals(Path oldSite, Path newSite, long mark) {}

    private LossReport(ComparedSites own, List<ComparedSites> others, Output output, long nowMs) throws IOException {
        oldSite = own.oldSite();
        atEnd = own.atEnd();
        oldAtMark = own.oldAtMark();
        promoted = own.promoted();
        branches = own.branches();
        moved = new MovedMessages(own, others);
        redeliveries = new RedeliveryList(promoted, branches, moved, this::nameOf, output);
        lost = new LostMessages(own, moved, redeliveries, output, nowMs);
        differences = new DifferenceList(promoted, atEnd.state(), output);
    }

    /**
     * Reads the journals without changing or locking them. Blocks.
     *
     * @param otherShards only to follow the messages that were handed over
     * @param gaps the known reasons why a journal may be incomplete
     * @param warnings learns of each given mark that the journals can neither prove nor rule out
     */
    public static Summary write(
            Journals journals,
            List<Journals> otherShards,
            List<String> gaps,
            Output output,
            Consumer<String> warnings,
            long nowMs)
            throws IOException, JournalOpenException {
        List<ComparedSites> shards = new ArrayList<>();
        try {
            for (Journals each :
                    Stream.concat(Stream.of(journals), otherShards.stream()).toList()) {
                ComparedSites shard = new ComparedSites();
                shards.add(shard);
                shard.read(each, warnings, nowMs);
            }
            LossReport report = new LossReport(shards.getFirst(), shards.subList(1, shards.size()), output, nowMs);
            report.lost.findArrived(shards);
            return report.write(
                    shards.getFirst().mark(), shards.stream().anyMatch(ComparedSites::mayMissArrivals), gaps);
        } finally {
            CloseHelper.closeAll(shards);
        }
    }

    private Summary write(MarkId mark, boolean mayMissArrivals, List<String> gaps) throws IOException {
        ChangesAfterMark changes = oldAtMark.changes();
        lost.write();
        redeliveries.write();
        differences.writeBranches(changes.branches(), branches.files());
        differences.writeDefinitions();
        differences.writeMoves();
        for (int subscription : changes.historyReaders()) {
            differences.write("seek", nameOf(subscription));
        }
        long sentAndConsumed = changes.consumedCount() + moved.countSentAndConsumed();
        List<String> inexact = findInexact(changes);
        inexact.addAll(gaps);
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
                sentAndConsumed,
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
        if (!moved.untraced().isEmpty()) {
            notes.add("messages were handed over after the mark, so their source may list them in " + REDELIVERED
                    + ", and their target has them in " + UNCERTAIN
                    + "; give complete journals with --other-shard: shards=" + moved.untraced());
        }
        if (changes.handovers().hasSchedules()) {
            notes.add("a schedule was handed over after the mark, so its target's " + LOST
                    + " may have messages that it also sends at the new site");
        }
        return notes;
    }
}
