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
 * The branches that there are, and how others ended: what the journal says of them is restored here, and said again when
 * the log is cut or a checkpoint is written.
 */
public final class BranchStore implements Recorded {
    /** Of a branch, roughly. */
    private static final int LAST_RECORD_LENGTH = 256;

    private static final int LENGTH_AS_ONE = 1024;

    private final Map<BranchXid, Branch> byXid = new HashMap<>();
    /** Those that the journal speaks of, in the order of the places where it does. */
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

    /** The branch with this id, null if there is none or it has ended. */
    public Branch find(BranchXid xid) {
        return byXid.get(xid);
    }

    public Collection<Branch> all() {
        return byXid.values();
    }

    /** Counts the branches against the heap budget, with the entries that their commits add: those cannot be rejected. */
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

    /** Notes where the journal says that a branch is prepared: from one effect to another. */
    public void recordedAt(Branch branch, long first, long last) {
        leaveRecorded(branch);
        // The records of a checkpoint have no positions that would tell their length.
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

    /** Whether a branch on which a session has worked holds a message. */
    boolean holds(long producerId, MessageQueue queue, long messageNumber) {
        for (Branch branch : byXid.values()) {
            if (branch.involves(producerId) && branch.work().holds(queue, messageNumber)) {
                return true;
            }
        }
        return false;
    }

    /** How many messages prepared branches are going to send to a queue. */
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

    /** Has somebody told of each branch that is prepared from now on. */
    public void onPrepared(Consumer<Branch> newOnPrepared) {
        onPrepared = newOnPrepared;
    }

    /** A branch is prepared, and that is written down. */
    void tellPrepared(Branch branch) {
        onPrepared.accept(branch);
    }

    /** Writes to the journal that a branch is prepared, and all that it would do. */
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

    /** As {@link Recorded#recordAgain}; long branches count as several. */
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

    /** Adds what the branches have sent and consumed. */
    public void audit(StateAudit audit) {
        byXid.values().forEach(branch -> branch.work().audit(audit));
    }
}
