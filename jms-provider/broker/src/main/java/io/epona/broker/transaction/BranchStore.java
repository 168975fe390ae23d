package io.epona.broker.transaction;

import io.epona.broker.agent.CoreSettings;
import io.epona.broker.agent.HeapBudget;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.BranchEffects;
import io.epona.broker.store.EffectWriter;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.Recorded;
import io.epona.broker.store.StateAudit;
import io.epona.protocol.BranchXid;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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
public final class BranchStore implements Recorded {
    /** The approximate size of a branch's final record. */
    private static final int LAST_RECORD_LENGTH = 256;

    private static final int LENGTH_AS_ONE = 1024;

    private final Map<BranchXid, Branch> byXid = new HashMap<>();
    /** The journaled branches, in position order. */
    private final Set<Branch> recorded = new LinkedHashSet<>();

    private long recordedLength;
    private final BranchOutcomes outcomes;
    private Consumer<Branch> onPrepared = branch -> {};
    private final MessageMemory memory;
    private final LargeTransactions transactions;
    private final EpochClock clock;

    public BranchStore(CoreSettings settings, MessageMemory memory, LargeTransactions transactions, EpochClock clock) {
        this.transactions = transactions;
        this.outcomes = new BranchOutcomes(
                settings.limits().outcomes(), settings.transactions().outcomeRetentionMs());
        this.memory = memory;
        this.clock = clock;
    }

    /** The branch with this id, or null if it is unknown or completed. */
    public Branch find(BranchXid xid) {
        return byXid.get(xid);
    }

    public Collection<Branch> all() {
        return byXid.values();
    }

    /**
     * Counts the branches against the heap budget, with the entries that their commits add: a commit cannot be
     * rejected.
     */
    public void count(HeapBudget.Tally tally) {
        for (Branch branch : byXid.values()) {
            tally.addClient(HeapSizes.BRANCH);
            tally.add(branch.work().fanOutBytes());
        }
    }

    public void add(Branch branch) {
        Branch former = byXid.put(branch.xid(), branch);
        if (former != null) {
            leaveRecorded(former);
        }
    }

    public void remove(Branch branch) {
        branch.stopTimer();
        byXid.remove(branch.xid(), branch);
        leaveRecorded(branch);
    }

    private void leaveRecorded(Branch branch) {
        if (recorded.remove(branch)) {
            recordedLength -= branch.recordedLength();
        }
    }

    /** Records the positions of the first and last effect of a branch's prepare. */
    public void recordedAt(Branch branch, long first, long last) {
        leaveRecorded(branch);
        // Checkpoint records have no positions from which their size could be derived.
        branch.recordedAt(first, Math.max(last - first, branch.work().memoryLength()) + LAST_RECORD_LENGTH);
        recorded.add(branch);
        recordedLength += branch.recordedLength();
    }

    @Override
    public long recordedLength() {
        return recordedLength + outcomes.recordedLength();
    }

    public BranchOutcomes outcomes() {
        return outcomes;
    }

    public BranchWork newWork() {
        return new BranchWork(memory, transactions);
    }

    public long nowMs() {
        return clock.time();
    }

    /** Whether any branch that involves this session has consumed the message. */
    boolean holds(long producerId, MessageQueue queue, long messageNumber) {
        for (Branch branch : byXid.values()) {
            if (branch.involves(producerId) && branch.work().holds(queue, messageNumber)) {
                return true;
            }
        }
        return false;
    }

    /** How many messages prepared branches will add to a queue when they commit. */
    public long countPreparedFor(MessageQueue queue, Publisher publisher) {
        long[] count = {0};
        for (Branch branch : recorded) {
            branch.work()
                    .forEachSent((message, send) ->
                            count[0] += publisher.queuesOf(message).contains(queue) ? 1 : 0);
            for (BranchWork.Large large : branch.work().larges()) {
                for (LargeTransaction.Part part : large.transaction().parts()) {
                    count[0] += part.destination() == queue.number()
                            ? part.messages().messageCount()
                            : 0;
                }
            }
        }
        return count[0];
    }

    /** Sets the listener for newly prepared branches. */
    public void onPrepared(Consumer<Branch> newOnPrepared) {
        onPrepared = newOnPrepared;
    }

    /** Notifies the listener of a branch whose prepare has been journaled. */
    void tellPrepared(Branch branch) {
        onPrepared.accept(branch);
    }

    /** Journals a branch's sends and acknowledgements, and its prepare. */
    void recordPrepared(Branch branch, EffectWriter effects) {
        writePrepared(branch, new BranchEffects(effects));
        recordedAt(branch, effects.groupPosition(), effects.lastPosition());
    }

    private void writePrepared(Branch branch, BranchEffects to) {
        branch.work().forEachSent((message, send) -> to.sent(branch.number(), message));
        branch.work()
                .larges()
                .forEach(
                        large -> to.pending(branch.number(), large.transaction().number()));
        branch.work()
                .consumed()
                .forEach((queue, messages) ->
                        to.acknowledged(branch.number(), queue.number(), messages.durableNumbers()));
        to.prepared(branch.number(), branch.xid(), branch.origin(), branch.preparedMs(), branch.producers());
    }

    @Override
    public List<Consumer<EffectWriter>> statements() {
        List<Consumer<EffectWriter>> statements = new ArrayList<>();
        for (Branch branch : recorded) {
            statements.add(to -> {
                if (find(branch.xid()) == branch) {
                    writePrepared(branch, new BranchEffects(to));
                }
            });
        }
        for (BranchOutcomes.Entry entry : outcomes.recorded()) {
            statements.add(to -> write(entry, to));
        }
        return statements;
    }

    /** See {@link Recorded#recordAgain}. A large branch counts several times against the limit. */
    @Override
    public boolean recordAgain(long position, EffectWriter effects, int limit) {
        int left = limit;
        Branch branch = firstBefore(position);
        while (branch != null && left > 0) {
            recordPrepared(branch, effects);
            left -= 1 + (int) (branch.recordedLength() / LENGTH_AS_ONE);
            branch = firstBefore(position);
        }
        long nowMs = nowMs();
        BranchOutcomes.Entry entry = outcomes.firstBefore(position, nowMs);
        while (entry != null && left > 0) {
            write(entry, effects);
            outcomes.recordedAgain(entry, effects.lastPosition());
            left--;
            entry = outcomes.firstBefore(position, nowMs);
        }
        return branch == null && entry == null;
    }

    private Branch firstBefore(long position) {
        Branch first = recorded.isEmpty() ? null : recorded.iterator().next();
        return first == null || first.position() >= position ? null : first;
    }

    private static void write(BranchOutcomes.Entry outcome, EffectWriter to) {
        new BranchEffects(to).completed(outcome.xid(), outcome.outcome(), outcome.completedMs());
    }

    /** Adds the branches' sent and consumed messages to the audit. */
    public void audit(StateAudit audit) {
        byXid.values().forEach(branch -> branch.work().audit(audit));
    }
}
