package io.epona.broker.transaction;

import io.epona.broker.delivery.LockedMessages;
import io.epona.broker.delivery.Returns;
import io.epona.broker.destination.Intake;
import io.epona.broker.destination.Sender;
import io.epona.broker.destination.Target;
import io.epona.broker.queue.EntryChunk;
import io.epona.broker.queue.EntryGroup;
import io.epona.broker.queue.EntryVisitor;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageMemory;
import io.epona.broker.store.StateAudit;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the parts of a branch have done so far: the messages that they sent, which are in memory or in the journal and
 * invisible, and those that they consumed, which stay locked in their queues.
 */
public final class BranchWork {
    private final MessageMemory memory;
    private final LargeTransactions transactions;
    private final NioBuffer content = new NioBuffer();
    private final LongArrayList slots = new LongArrayList();
    private final List<Send> sends = new ArrayList<>();
    /** What was sent behind that, and was too much for memory. */
    private final List<Large> larges = new ArrayList<>();

    private final Map<MessageQueue, LockedMessages> consumed = new LinkedHashMap<>();
    private long memoryLength;
    private long fanOutBytes;
    /** Whether a consumed message belongs to a group. */
    private boolean hasGroups;

    BranchWork(MessageMemory memory, LargeTransactions transactions) {
        this.memory = memory;
        this.transactions = transactions;
    }

    /**
     * Where a message came from and goes to.
     *
     * @param target null if it is to be found anew, as after a restart
     * @param sender null until recovery has read who prepared the branch
     */
    public record Send(Target target, Sender sender) {}

    /** What a session has sent that is in the journal. */
    record Large(LargeTransaction transaction, Sender sender) {}

    /** Does something with a message that was sent; the message is valid until it returns. */
    interface SentVisitor {
        void onSent(StoredMessage message, Send send);
    }

    /** Takes over a slot of the memory. */
    public void addSent(long slot, Send send) {
        assert larges.isEmpty() : "what is in the journal comes last";
        slots.addLong(slot);
        sends.add(send);
        memoryLength += memory.length(slot);
    }

    /** Takes over what is in the journal. From then on nothing must be added that is in memory. */
    public void addLarge(LargeTransaction transaction, Sender sender) {
        larges.add(new Large(transaction, sender));
    }

    /** See {@link Transaction#chargeFanOut}. */
    void addFanOut(long bytes) {
        fanOutBytes += bytes;
    }

    long fanOutBytes() {
        return fanOutBytes;
    }

    /** Recovery has read whose branch it is, which subscriptions with {@code noLocal} ask at the commit. */
    public void restoreSender(Sender sender) {
        Send send = new Send(null, sender);
        sends.replaceAll(unknown -> send);
    }

    boolean hasLarge() {
        return !larges.isEmpty();
    }

    /** In the order in which they were added, behind all that is in memory. */
    List<Large> larges() {
        return larges;
    }

    /** The message's group waits from now on: no other transaction may overtake this one, which can still roll back. */
    public void addConsumed(MessageQueue queue, EntryChunk chunk, int index) {
        consumed.computeIfAbsent(queue, key -> new LockedMessages()).add(chunk, index);
        hasGroups |= chunk.group(index) != EntryGroup.NONE;
        chunk.holdGroup(index);
    }

    /** A session works on the branch again, and its consumers may go on with the groups of what was consumed. */
    void resumeGroups(Object session) {
        forEachIfGrouped((chunk, index) -> chunk.resumeGroup(index, session));
    }

    /** A session has left the branch, so the groups wait again. */
    void holdGroups() {
        forEachIfGrouped(EntryChunk::holdGroup);
    }

    private void forEachIfGrouped(EntryVisitor visitor) {
        if (hasGroups) {
            consumed().values().forEach(messages -> messages.forEach(visitor));
        }
    }

    boolean isEmpty() {
        return slots.isEmpty() && larges.isEmpty() && consumed.isEmpty();
    }

    public int sentCount() {
        int count = slots.size();
        for (Large large : larges) {
            count += large.transaction().count();
        }
        return count;
    }

    /** Bytes of the messages sent that are in memory. */
    long memoryLength() {
        return memoryLength;
    }

    /** A destination of it that is gone by now, null if there is none. */
    Target goneTarget() {
        for (Send send : sends) {
            if (send.target() != null && send.target().isGone()) {
                return send.target();
            }
        }
        for (Large large : larges) {
            if (large.transaction().goneTarget() != null) {
                return large.transaction().goneTarget();
            }
        }
        return null;
    }

    /** What keeps messages of it out of their destination now; null for nothing. */
    Intake obstacle() {
        Set<Target> targets = new LinkedHashSet<>();
        sends.forEach(send -> targets.add(send.target()));
        larges.forEach(large -> large.transaction().parts().forEach(part -> targets.add(part.target())));
        targets.remove(null);
        return Intake.closedOf(targets, consumed::containsKey);
    }

    public int consumedCount() {
        int count = 0;
        for (LockedMessages messages : consumed().values()) {
            count += messages.count();
        }
        return count;
    }

    boolean holds(MessageQueue queue, long messageNumber) {
        LockedMessages messages = consumed().get(queue);
        return messages != null && messages.contains(messageNumber);
    }

    /** Shows what is in memory. */
    void forEachSent(SentVisitor visitor) {
        for (int i = 0; i < slots.size(); i++) {
            long slot = slots.getLong(i);

            visitor.onSent(memory.message(slot, content), sends.get(i));
        }
    }

    /** What was consumed and is still there, by queue: one that is gone has taken its messages with it. */
    Map<MessageQueue, LockedMessages> consumed() {
        consumed.keySet().removeIf(MessageQueue::isDiscarded);
        return consumed;
    }

    /** It has taken effect, or what was consumed has been given back. */
    public void clear() {
        for (int i = 0; i < slots.size(); i++) {
            memory.release(slots.getLong(i));
        }
        slots.clear();
        sends.clear();
        larges.forEach(large -> transactions.rollBack(large.transaction()));
        larges.clear();
        consumed.clear();
        memoryLength = 0;
        fanOutBytes = 0;
    }

    /** Nothing of it takes effect. */
    void undo(Returns returns) {
        consumed().forEach(returns::putBack);
        clear();
    }

    void audit(StateAudit audit) {
        slots.forEachLong(audit::addSlot);
        larges.forEach(large -> large.transaction().audit(audit));
        consumed.forEach((queue, messages) -> {
            if (!queue.isDiscarded()) {
                messages.forEach(audit::addInFlight);
            }
        });
    }
}
