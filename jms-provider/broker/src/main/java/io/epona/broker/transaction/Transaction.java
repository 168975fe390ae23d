package io.epona.broker.transaction;

import io.epona.broker.agent.HeapBudget.Use;
import io.epona.broker.agent.HeapSizes;
import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Target;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.StateAudit;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** The sends of a session's transaction in progress: in memory, or in the journal if they are too many for that. */
public final class Transaction {
    private static final int EXACT_FAN_OUT_PARTS = 64;

    private final TransactionSpace space;
    private final MessageMemory memory;
    private final NioBuffer content = new NioBuffer();
    private final LongArrayList slots = new LongArrayList();
    private final List<Target> targets = new ArrayList<>();
    /** What is in the journal: all or nothing; null for nothing. */
    private LargeTransaction large;

    private long length;
    /** Heap for the entries that its messages become beyond one each. */
    private long fanOutBytes;

    private int sendCount;
    private ErrorCode failure;
    private String failureText = "";

    public Transaction(TransactionSpace space) {
        this.space = space;
        this.memory = space.stores().memory();
    }

    public void add(Target target, StoredMessage message) {
        sendCount++;
        length += message.length();
        fanOutBytes += (long) HeapSizes.ENTRY * Math.max(0, queueCount(target, message) - 1);
        if (failure == null && large == null && (length > space.memoryLimit() || memory.isFull())) {
            if (space.canSpill() && !space.throttle().hasRoomFor(length)) {
                fail(ErrorCode.RESOURCES_EXHAUSTED, space.throttle().describeFullDisk());
            } else if (space.canSpill()) {
                spill();
            } else {
                checkMemory();
            }
        }
        if (failure != null) {
            return;
        } else if (large != null) {
            space.large().store(large, target, message);
        } else {
            slots.addLong(memory.store(message));
            targets.add(target);
        }
    }

    /** Selectors are evaluated an extra time only where assuming that all of them match would matter. */
    private int queueCount(Target target, StoredMessage message) {
        boolean isExact =
                target.isSelective() && fanOutBytes > space.throttle().heap().limit() / EXACT_FAN_OUT_PARTS;
        return (isExact ? target.selected(message, null, new ArrayList<>()) : target.queues()).size();
    }

    /**
     * Charges the heap budget for the copies in subscriptions that the commit adds all at once. The transaction fails if they
     * do not fit.
     */
    public void chargeFanOut(boolean isConsuming) {
        if (failure == null && fanOutBytes > 0) {
            try {
                space.throttle().heap().charge(isConsuming ? Use.DRAINING : Use.STORAGE, fanOutBytes);
            } catch (RefusedException e) {
                fail(e.code(), e.getMessage());
            }
        }
    }

    private void checkMemory() {
        if (length > space.memoryLimit()) {
            fail(
                    ErrorCode.TRANSACTION_TOO_LARGE,
                    "transaction too large: length=" + length + " limit=" + space.memoryLimit());
        } else if (memory.isExhausted()) {
            fail(ErrorCode.RESOURCES_EXHAUSTED, "memory for open transactions is used up: transactionLength=" + length);
        }
    }

    /** Moves what is in memory to the journal. */
    void spill() {
        large = space.large().begin(space.publisher().takeNumber());
        for (int i = 0; i < slots.size(); i++) {
            space.large().store(large, targets.get(i), stored(i));
        }
        releaseSlots();
    }

    private StoredMessage stored(int i) {
        long slot = slots.getLong(i);

        return memory.message(slot, content);
    }

    /** A send that could not be routed dooms the transaction. */
    public void addRefused(ErrorCode code, String text) {
        sendCount++;
        fail(code, text);
    }

    private void fail(ErrorCode code, String text) {
        releaseAll();
        failure = code;
        failureText = text;
    }

    public int sendCount() {
        return sendCount;
    }

    /** Whether it is in memory and has sends. */
    boolean isInMemory() {
        return !slots.isEmpty();
    }

    /** Bytes of its messages in memory. */
    public long memoryLength() {
        return slots.isEmpty() ? 0 : length;
    }

    /** Where it has sent to. */
    public Set<Target> targets() {
        Set<Target> all = new LinkedHashSet<>(targets);
        if (large != null) {
            large.parts().stream()
                    .map(LargeTransaction.Part::target)
                    .filter(Objects::nonNull)
                    .forEach(all::add);
        }
        return all;
    }

    /** Whether it may have to wait: a destination can get a limit or be paused after the message was sent. */
    public boolean isRestricted() {
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i).intake() != null) {
                return true;
            }
        }
        return large != null;
    }

    /** Why it cannot commit, null if it can. */
    public ErrorCode failure() {
        return failure;
    }

    public String failureText() {
        return failureText;
    }

    /** A destination of it that is gone by now, null if there is none. */
    public Target goneTarget() {
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i).isGone()) {
                return targets.get(i);
            }
        }
        return large == null ? null : large.goneTarget();
    }

    /** Puts its messages where they belong, as part of a group of records. */
    public void publish(Sender sender) {
        for (int i = 0; i < slots.size(); i++) {
            space.publisher().publish(targets.get(i), stored(i), sender, null, false);
        }
        if (large != null) {
            new LargeCommit(space, large, sender).run();
            large = null;
        }
    }

    /** Hands its sends over to a branch. */
    void moveTo(BranchWork work, Sender sender) {
        work.addFanOut(fanOutBytes);
        for (int i = 0; i < slots.size(); i++) {
            work.addSent(slots.getLong(i), new BranchWork.Send(targets.get(i), sender));
        }
        slots.clear();
        targets.clear();
        if (large != null) {
            work.addLarge(large, sender);
            large = null;
        }
        clear();
    }

    public void clear() {
        releaseAll();
        length = 0;
        fanOutBytes = 0;
        sendCount = 0;
        failure = null;
        failureText = "";
    }

    private void releaseAll() {
        releaseSlots();
        if (large != null) {
            space.large().rollBack(large);
            large = null;
        }
    }

    private void releaseSlots() {
        for (int i = 0; i < slots.size(); i++) {
            memory.release(slots.getLong(i));
        }
        slots.clear();
        targets.clear();
    }

    /** Adds the references of its sends. */
    public void audit(StateAudit audit) {
        slots.forEachLong(audit::addSlot);
        if (large != null) {
            large.audit(audit);
        }
    }
}
