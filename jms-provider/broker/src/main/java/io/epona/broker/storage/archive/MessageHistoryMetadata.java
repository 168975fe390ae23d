package io.epona.broker.storage.archive;

import io.epona.broker.effects.HistoryCommittedDecoder;
import io.epona.broker.effects.HistoryDeletedDecoder;
import io.epona.broker.effects.HistoryRescheduledDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.HistoryRecordEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.journal.Journal;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Facts about journaled messages that a history reader must know in advance: they were rescheduled or cancelled, their
 * destination was deleted, or their large transaction was committed.
 *
 * <p>Each fact is journaled after the messages that it concerns, so it outlives them. Compaction need not rewrite it,
 * and it is dropped when they are. A {@linkplain HistoryArchive run} that is written later includes the fact. Event
 * loop only.
 */
public final class MessageHistoryMetadata implements JournaledState, EffectHandler.History {
    /** The due time of a message that was cancelled. */
    public static final long CANCELLED = -1;

    private final JournalEffectWriter effects;
    private final LongSupplier lastNumber;
    private final boolean isDurable;
    private final RescheduledDueTimes dueTimes = new RescheduledDueTimes();
    /** The last message number of each deleted destination. */
    private final Map<DeletedDestinationKey, Long> deletions = new HashMap<>();
    /** Keyed by transaction number, which gives the transaction's start time. */
    private final TreeMap<Long, CommittedLargeTransaction> commits = new TreeMap<>();

    private final HistoryGaps gaps;
    private final HistoryArchive archive;
    private final HistoryArchiveRecovery archiveRecovery;

    private SegmentMessageNumberRanges segments;
    private long lastRecovered;

    private record DeletedDestinationKey(boolean isQueue, String text) {}

    /**
     * A committed large transaction.
     *
     * @param lastMessage its highest message number; if the destinations are unknown, the number before its lowest
     * @param destinations the sorted numbers of its destinations; null if an older build recorded it
     */
    public record CommittedLargeTransaction(long lastMessage, int[] destinations) {
        /** Whether it may have messages of the destination with this number. */
        public boolean involves(int destination) {
            return destinations == null || Arrays.binarySearch(destinations, destination) >= 0;
        }
    }

    /**
     * @param lastNumber supplies the highest message number assigned so far
     * @param isDurable whether there is a journal on disk; without one there is no history
     */
    public MessageHistoryMetadata(
            JournalEffectWriter effects, HistoryGaps gaps, LongSupplier lastNumber, boolean isDurable) {
        this.gaps = gaps;
        this.effects = effects;
        this.lastNumber = lastNumber;
        this.isDurable = isDurable;
        archive = new HistoryArchive(effects);
        archiveRecovery = new HistoryArchiveRecovery(archive);
    }

    /**
     * Sets the log from which {@link #forgetBefore} learns the dropped messages. A replica needs that during its
     * recovery.
     */
    public void attach(Journal journal) {
        segments = new SegmentMessageNumberRanges(journal, lastNumber);
    }

    /** Called once, after recovery. */
    public void open(Journal journal) {
        attach(journal);
        dueTimes.open(journal.appendPosition());
        archive.open();
    }

    public HistoryGaps gaps() {
        return gaps;
    }

    public HistoryArchive archive() {
        return archive;
    }

    public SegmentMessageNumberRanges segments() {
        return segments;
    }

    /**
     * Records a new due time, or {@link #CANCELLED}, within the caller's record group.
     *
     * @param numbers at most 65,534 numbers of journaled messages
     */
    public void onRescheduled(LongArrayList numbers, long dueMs) {
        effects.requireGroup();
        if (isDurable && !numbers.isEmpty()) {
            long[] duesMs = new long[numbers.size()];
            Arrays.fill(duesMs, dueMs);
            new HistoryRecordEncoder(effects).rescheduled(numbers.toLongArray(), duesMs);
            numbers.forEachOrderedLong(number -> dueTimes.put(number, dueMs, effects.lastPosition()));
        }
    }

    /** Records a destination's deletion and its highest message number, within the caller's record group. */
    public void onDeleted(boolean isQueue, String name, long lastMessage) {
        effects.requireGroup();
        if (isDurable) {
            deletions.put(new DeletedDestinationKey(isQueue, name), lastMessage);
            new HistoryRecordEncoder(effects).deleted(isQueue, name, lastMessage);
        }
    }

    /** Records the commit of a large transaction, within the open record group. */
    public void onCommitted(long transaction, long lastMessage, IntArrayList destinations) {
        effects.requireGroup();
        if (isDurable) {
            CommittedLargeTransaction commit = commit(lastMessage, destinations);
            commits.put(transaction, commit);
            new HistoryRecordEncoder(effects).committed(transaction, lastMessage, commit.destinations());
            if (!archive.isEmpty() && transaction <= segments.dropped()) {
                truncateArchive(commit);
            }
        }
    }

    /**
     * Ends a destination's history up to a message whose external body is deleted, within the caller's
     * record group. A large transaction whose start was dropped truncates history in the same way, so this reuses its
     * record, with the negated message number as the transaction.
     */
    public void onBodyDeleted(int destination, long message) {
        onCommitted(-message, message, new IntArrayList(new int[] {destination}, 1, 0));
    }

    /** The start of the transaction was dropped while it was open, so its messages cannot be read in order. */
    private void truncateArchive(CommittedLargeTransaction commit) {
        for (int number : commit.destinations()) {
            RetainedDestination destination = archive.find(number);
            if (destination != null) {
                archive.truncate(destination, commit.lastMessage());
            }
        }
    }

    private static CommittedLargeTransaction commit(long lastMessage, IntArrayList destinations) {
        return new CommittedLargeTransaction(
                lastMessage, Arrays.stream(destinations.toIntArray()).sorted().toArray());
    }

    /** Restores a large transaction's commit. Journals before effects version 7 do not record its destinations. */
    public void restoreCommit(long transaction, long shift) {
        commits.putIfAbsent(transaction, new CommittedLargeTransaction(shift, null));
    }

    /** When a message is or was due: 0 for at once, or {@link #CANCELLED}. */
    public long dueMs(long number, long sentDueMs) {
        return dueTimes.get(number, sentDueMs);
    }

    /** Messages to this name with numbers up to the result belong to destinations that were deleted. */
    public long deletedUpTo(boolean isQueue, String name) {
        return deletions.isEmpty() ? 0 : deletions.getOrDefault(new DeletedDestinationKey(isQueue, name), 0L);
    }

    /** The number of deleted destinations whose messages may still be in the journal. */
    public int deletionCount() {
        return deletions.size();
    }

    /** The commit of a large transaction; null if it is unknown. */
    public CommittedLargeTransaction commitOf(long transaction) {
        return commits.get(transaction);
    }

    /** The lowest message number after which a reader may start, and get every message of this destination. */
    public long oldestStart(int destination, boolean isQueue, byte[] name) {
        return Math.max(completeAfter(destination), gaps.lastMissing(isQueue, name));
    }

    /** The message number after which the journal still has every message of this destination that it once had. */
    public long completeAfter(int destination) {
        RetainedDestination retained = archive.find(destination);
        if (retained == null) {
            return originalsCompleteAfter(destination);
        }
        boolean hasRuns = retained.runAfter(0) != null;
        return hasRuns ? retained.start() : Math.min(retained.start(), originalsCompleteAfter(destination));
    }

    /** The message number after which the log has the original record of every message of this destination. */
    public long originalsCompleteAfter(int destination) {
        long dropped = segments.dropped();
        long last = dropped;
        for (CommittedLargeTransaction truncated :
                commits.headMap(dropped, true).values()) {
            last = truncated.involves(destination) ? Math.max(last, truncated.lastMessage()) : last;
        }
        return last;
    }

    /**
     * The highest message number whose original record is unusable once the log starts at a position. A large
     * transaction is unusable without its start, however much later it was committed.
     */
    public long lastDroppedWith(long position) {
        long last = segments.before(position);
        for (CommittedLargeTransaction commit : commitsBegunBefore(position)) {
            last = Math.max(last, commit.lastMessage());
        }
        return last;
    }

    /**
     * Whether {@link #lastDroppedWith} is too low, because the journal does not record a transaction's last message.
     */
    public boolean hasCommitOfUnknownEnd(long position) {
        return commitsBegunBefore(position).stream().anyMatch(commit -> commit.destinations() == null);
    }

    private Collection<CommittedLargeTransaction> commitsBegunBefore(long position) {
        long dropped = segments.dropped();
        return commits.subMap(dropped, false, Math.max(dropped, segments.before(position)), true)
                .values();
    }

    /** Whether a large transaction with a number in {@code (after, last]} was committed after a message. */
    public boolean isAnyCommittedAfter(long after, long last, long message) {
        for (CommittedLargeTransaction commit :
                commits.subMap(after, false, Math.max(after, last), true).values()) {
            if (commit.lastMessage() > message) {
                return true;
            }
        }
        return false;
    }

    /** An upper bound of this number, and of those in the committed large transactions that had begun by then. */
    public long lastNumberWithCommitsBegunBy(long number) {
        return commits.headMap(number, true).values().stream()
                .filter(commit -> commit.lastMessage() > number)
                .mapToLong(commit -> commit.destinations() == null ? Long.MAX_VALUE - 1 : commit.lastMessage())
                .max()
                .orElse(number);
    }

    /** Whether the log may have a committed large transaction. */
    public boolean hasCommits() {
        return !commits.isEmpty();
    }

    /** The highest message number in the recovered facts. New messages must have higher numbers. */
    public long lastRecovered() {
        return Math.max(lastRecovered, archiveRecovery.lastNumber());
    }

    /** Rebuilds the {@link #archive()} during recovery. */
    public EffectHandler.Archive archiveRecovery() {
        return archiveRecovery;
    }

    @Override
    public void onHistoryRescheduled(HistoryRescheduledDecoder effect, long position) {
        effect.messages().forEach(message -> dueTimes.put(message.number(), message.dueMs(), position));
    }

    @Override
    public void onHistoryDeleted(HistoryDeletedDecoder effect, long position) {
        lastRecovered = Math.max(lastRecovered, effect.lastMessage());
        deletions.merge(
                new DeletedDestinationKey(effect.kind() == Kind.QUEUE, effect.name()), effect.lastMessage(), Math::max);
    }

    @Override
    public void onHistoryCommitted(HistoryCommittedDecoder effect, long position) {
        lastRecovered = Math.max(lastRecovered, effect.lastMessage());
        IntArrayList destinations = new IntArrayList();
        effect.destinations().forEach(each -> destinations.addInt((int) each.destination()));
        commits.put(effect.transaction(), commit(effect.lastMessage(), destinations));
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        for (RescheduledDueTimes.DueTimeBlock block : dueTimes.blocks()) {
            // The block may be split before its step executes, so the step writes all blocks in the range that it has
            // now.
            long first = block.firstNumber();
            long last = block.lastNumber();
            statements.add(journalEffectWriter -> dueTimes.blocks(first, last)
                    .forEach(part ->
                            new HistoryRecordEncoder(journalEffectWriter).rescheduled(part.numbers(), part.duesMs())));
        }
        deletions.forEach((name, last) -> statements.add(journalEffectWriter ->
                new HistoryRecordEncoder(journalEffectWriter).deleted(name.isQueue(), name.text(), last)));
        commits.forEach((transaction, commit) ->
                statements.add(journalEffectWriter -> new HistoryRecordEncoder(journalEffectWriter)
                        .committed(transaction, commit.lastMessage(), commit.destinations())));
        return statements;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        // The facts are needed only as long as their messages, which precede them.
    }

    @Override
    public void forgetBefore(long position) {
        if (!dueTimes.isEmpty() || !deletions.isEmpty() || !commits.isEmpty()) {
            long dropped = segments.dropped();
            // A run that is older than the fact lacks it. It is copied before the fact's own segment is dropped.
            dueTimes.forgetUpTo(dropped, archive.hasRuns() ? position : Long.MAX_VALUE);
            deletions.values().removeIf(last -> last <= dropped);
            commits.headMap(dropped, true).values().removeIf(commit -> commit.lastMessage() <= dropped);
        }
    }
}
