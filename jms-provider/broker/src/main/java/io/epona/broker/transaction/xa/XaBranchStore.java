package io.epona.broker.transaction.xa;

import io.epona.broker.destination.delivery.DestinationLookup;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournaledState;
import io.epona.broker.storage.effect.RecordGroup;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.broker.storage.effect.XaBranchRecordEncoder;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.transaction.XaBranchWork;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * The open XA branches and the outcomes of completed ones. They are restored from the journal, and rewritten for
 * compaction and checkpoints.
 */
public final class XaBranchStore implements JournaledState {
    /** The approximate size of a branch's final record. */
    private static final int LAST_RECORD_LENGTH = 256;

    private final Map<BranchXid, XaBranch> byXid = new LinkedHashMap<>();
    /** The branches of {@link #byXid}, by the producer id of each session that they involve. */
    private final Map<Long, Set<XaBranch>> byProducer = new HashMap<>();
    /** The journaled branches, in position order. */
    private final Set<XaBranch> recorded = new LinkedHashSet<>();

    private long recordedLength;
    private long commitLength;
    private final DestinationLookup lookup;
    private final XaOutcomeTable outcomes;
    private Consumer<XaBranch> onPrepared = _ -> {};
    private final InMemoryMessageStore memory;
    private final LargeTransactionStore transactions;
    private final EpochClock clock;

    public XaBranchStore(
            CoreSettings settings,
            InMemoryMessageStore memory,
            LargeTransactionStore transactions,
            DestinationLookup lookup,
            EpochClock clock) {
        this.lookup = lookup;
        this.transactions = transactions;
        this.outcomes =
                new XaOutcomeTable(settings.limits().outcomes(), settings.xa().outcomeRetentionMs());
        this.memory = memory;
        this.clock = clock;
    }

    /** The branch with this id, or null if it is unknown or completed. */
    public XaBranch find(BranchXid xid) {
        return byXid.get(xid);
    }

    public Collection<XaBranch> all() {
        return byXid.values();
    }

    /**
     * Counts the branches against the heap budget, with the entries that their commits add: a commit cannot be
     * rejected.
     */
    public void count(HeapBudget.Tally tally) {
        for (XaBranch branch : byXid.values()) {
            tally.addClient(ObjectSizeEstimates.BRANCH);
            tally.add(branch.work().fanOutBytes());
        }
    }

    public void add(XaBranch branch) {
        XaBranch former = byXid.put(branch.xid(), branch);
        if (former != null) {
            forget(former);
        }
    }

    /** Notes that a session is or was associated with a branch of this store. */
    public void involve(XaBranch branch, long producerId) {
        assert find(branch.xid()) == branch;
        branch.addProducer(producerId);
        byProducer.computeIfAbsent(producerId, _ -> new LinkedHashSet<>(2)).add(branch);
    }

    /** A live view of the branches that involve a session. */
    Set<XaBranch> involving(long producerId) {
        return byProducer.getOrDefault(producerId, Set.of());
    }

    public void remove(XaBranch branch) {
        branch.stopTimer();
        byXid.remove(branch.xid(), branch);
        forget(branch);
    }

    private void forget(XaBranch branch) {
        leaveRecorded(branch);
        for (long producerId : branch.producers()) {
            byProducer.computeIfPresent(producerId, (_, all) -> all.remove(branch) && all.isEmpty() ? null : all);
        }
    }

    private void leaveRecorded(XaBranch branch) {
        if (recorded.remove(branch)) {
            recordedLength -= branch.recordedLength();
            commitLength -= branch.commitLength();
        }
    }

    /** Records the positions of the first and last effect of a branch's prepare. */
    public void recordedAt(XaBranch branch, long first, long last) {
        leaveRecorded(branch);
        XaBranchWork work = branch.work();
        // Checkpoint records have no positions from which their size could be derived.
        branch.recordedAt(
                first,
                Math.max(last - first, work.memoryLength()) + LAST_RECORD_LENGTH,
                DiskReserve.lengthToCommit(work.memoryCount(), work.memoryLength(), work.maxFanOut(lookup)));
        recorded.add(branch);
        recordedLength += branch.recordedLength();
        commitLength += branch.commitLength();
    }

    /** The disk space that must be reserved for the commits of all prepared branches. */
    public long commitLength() {
        return commitLength;
    }

    @Override
    public long recordedLength() {
        return recordedLength + outcomes.recordedLength();
    }

    public XaOutcomeTable outcomes() {
        return outcomes;
    }

    public XaBranchWork newWork() {
        return new XaBranchWork(memory, transactions);
    }

    public long nowMs() {
        return clock.time();
    }

    /** Whether any branch that involves this session has consumed the message. */
    boolean holds(long producerId, MessageQueue queue, long messageNumber) {
        for (XaBranch branch : involving(producerId)) {
            if (branch.work().holds(queue, messageNumber)) {
                return true;
            }
        }
        return false;
    }

    /** How many messages prepared branches will add to a queue when they commit. */
    public long countPreparedFor(MessageQueue queue) {
        long[] count = {0};
        for (XaBranch branch : recorded) {
            branch.work()
                    .forEachSent(
                            (message, _) -> count[0] += lookup.queuesOf(message).contains(queue) ? 1 : 0);
            for (XaBranchWork.SpilledSends spilled : branch.work().spilledSends()) {
                for (LargeTransaction.DestinationSends sends :
                        spilled.transaction().parts()) {
                    count[0] += sends.destination() == queue.number()
                            ? sends.messages().messageCount()
                            : 0;
                }
            }
        }
        return count[0];
    }

    /** Sets the listener for newly prepared branches. */
    public void onPrepared(Consumer<XaBranch> newOnPrepared) {
        onPrepared = newOnPrepared;
    }

    /** Notifies the listener of a branch whose prepare has been journaled. */
    void notifyPrepared(XaBranch branch) {
        onPrepared.accept(branch);
    }

    /** Journals a branch's outcome, and remembers it. */
    void recordOutcome(BranchXid xid, BranchOutcome outcome, JournalEffectWriter effects) {
        recordOutcome(xid, outcome, 0, effects);
    }

    /** @param shards the set of shards for which the outcome is pinned */
    void recordOutcome(BranchXid xid, BranchOutcome outcome, int shards, JournalEffectWriter effects) {
        long nowMs = nowMs();
        new XaBranchRecordEncoder(effects).completed(xid, outcome, nowMs, shards);
        outcomes.put(xid, outcome, nowMs, shards, effects.lastPosition());
    }

    /** Journals an operator's decision, and who may see and forget it. */
    void recordHeuristic(BranchXid xid, BranchOutcome outcome, XaBranchAccess access, JournalEffectWriter effects) {
        long nowMs = nowMs();
        String text = access.toText();
        new XaBranchRecordEncoder(effects).completed(xid, outcome, nowMs, 0, text);
        outcomes.put(xid, outcome, nowMs, 0, effects.lastPosition(), text);
    }

    /** Discards a branch's outcome, in the journal too. */
    void forgetOutcome(BranchXid xid, JournalEffectWriter effects) {
        outcomes.remove(xid);
        new XaBranchRecordEncoder(effects).forgotten(xid);
    }

    /** Journals a branch's sends and acknowledgements, and its prepare. */
    void recordPrepared(XaBranch branch, JournalEffectWriter effects) {
        writePrepared(branch, effects);
        recordedAt(branch, effects.groupPosition(), effects.lastPosition());
    }

    private void writePrepared(XaBranch branch, JournalEffectWriter effects) {
        XaBranchRecordEncoder to = new XaBranchRecordEncoder(effects);
        try (RecordGroup group = effects.openGroup()) {
            branch.work().forEachSent((message, _) -> to.sent(branch.number(), message));
            branch.work()
                    .spilledSends()
                    .forEach(spilled ->
                            to.pending(branch.number(), spilled.transaction().number()));
            branch.work()
                    .consumed()
                    .forEach((queue, messages) ->
                            to.acknowledged(branch.number(), queue.number(), messages.durableNumbers()));
            to.prepared(
                    branch.number(),
                    branch.xid(),
                    branch.origin(),
                    branch.preparedMs(),
                    new XaBranchRecordEncoder.BranchSessions(branch.producers(), XaBranchAccess.textOf(branch.users())),
                    branch.shards(),
                    branch.isCommitting());
            group.end();
        }
    }

    @Override
    public List<Consumer<JournalEffectWriter>> checkpointSteps() {
        List<Consumer<JournalEffectWriter>> statements = new ArrayList<>();
        for (XaBranch branch : recorded) {
            statements.add(journalEffectWriter -> {
                if (find(branch.xid()) == branch) {
                    writePrepared(branch, journalEffectWriter);
                }
            });
        }
        for (XaOutcomeTable.XaOutcomeEntry entry : outcomes.recorded()) {
            statements.add(journalEffectWriter -> write(entry, journalEffectWriter));
        }
        return statements;
    }

    @Override
    public void rewriteBefore(long position, JournalEffectWriter effects, RewriteBudget budget) {
        XaBranch branch = firstBefore(position);
        while (branch != null && budget.admits(writerOf(branch))) {
            recordPrepared(branch, effects);
            branch = firstBefore(position);
        }
        long nowMs = nowMs();
        XaOutcomeTable.XaOutcomeEntry entry = outcomes.firstBefore(position, nowMs);
        while (entry != null && budget.admits(writerOf(entry))) {
            write(entry, effects);
            outcomes.onRewritten(entry, effects.lastPosition());
            entry = outcomes.firstBefore(position, nowMs);
        }
    }

    private Consumer<JournalEffectWriter> writerOf(XaBranch branch) {
        return effects -> writePrepared(branch, effects);
    }

    private static Consumer<JournalEffectWriter> writerOf(XaOutcomeTable.XaOutcomeEntry outcome) {
        return effects -> write(outcome, effects);
    }

    private XaBranch firstBefore(long position) {
        XaBranch first = recorded.isEmpty() ? null : recorded.iterator().next();
        return first == null || first.position() >= position ? null : first;
    }

    private static void write(XaOutcomeTable.XaOutcomeEntry outcome, JournalEffectWriter journalEffectWriter) {
        new XaBranchRecordEncoder(journalEffectWriter)
                .completed(outcome.xid(), outcome.outcome(), outcome.completedMs(), outcome.shards(), outcome.access());
    }

    /** Adds the branches' sent and consumed messages to the audit, and verifies their index. */
    public void audit(ReferenceCountCheck check) {
        byXid.values().forEach(branch -> branch.work().audit(check));
        check.compare(
                "index of branches differs:",
                byProducer.values().stream().mapToLong(Set::size).sum(),
                byXid.values().stream()
                        .mapToLong(each -> each.producers().size())
                        .sum());
    }
}
