package io.epona.broker.transaction;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.delivery.DestinationLookup;
import io.epona.broker.destination.delivery.RedeliveryCause;
import io.epona.broker.destination.delivery.RedeliveryHandler;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.delivery.XaLockedMessages;
import io.epona.broker.message.MessageGroupKey;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryChunk;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.buffer.NioBuffer;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The uncommitted work of an XA branch: its sends, which are invisible in memory or in the journal, and the messages
 * that it consumed, which stay locked in their queues.
 */
public final class XaBranchWork {
    private final InMemoryMessageStore memory;
    private final LargeTransactionStore transactions;
    private final NioBuffer content = new NioBuffer();
    private final LongArrayList slots = new LongArrayList();
    private final List<XaBranchSend> sends = new ArrayList<>();
    /** Later sends that did not fit in memory. */
    private final List<SpilledSends> spilledSends = new ArrayList<>();

    private final Map<MessageQueue, XaLockedMessages> consumed = new LinkedHashMap<>();
    private final List<Runnable> attachments = new ArrayList<>();
    private long memoryLength;
    private long fanOutBytes;
    private long sendingAfter = Long.MAX_VALUE;
    /** Whether a consumed message belongs to a group. */
    private boolean hasGroups;

    private boolean isUncounted;

    public XaBranchWork(InMemoryMessageStore memory, LargeTransactionStore transactions) {
        this.memory = memory;
        this.transactions = transactions;
    }

    /**
     * The target and sender of a message.
     *
     * @param sendDestination null if it must be resolved again, as after a restart
     * @param sender null until recovery has read who prepared the branch
     */
    public record XaBranchSend(SendDestination sendDestination, SendingConnectionIdentity sender) {}

    /** One session's sends that are in the journal. */
    public record SpilledSends(LargeTransaction transaction, SendingConnectionIdentity sender) {}

    /** A callback for sent messages. The message is valid only during the call. */
    public interface SentVisitor {
        void onSent(StoredMessage message, XaBranchSend send);
    }

    /** Takes ownership of a message's memory slot. */
    public void addSent(long slot, XaBranchSend send) {
        assert spilledSends.isEmpty() : "in-memory sends must precede journaled sends";
        slots.addLong(slot);
        sends.add(send);
        memoryLength += memory.length(slot);
    }

    /** Takes ownership of journaled sends. No in-memory send may be added afterwards. */
    public void addLarge(LargeTransaction transaction, SendingConnectionIdentity sender) {
        spilledSends.add(new SpilledSends(transaction, sender));
    }

    /** See {@link TransactionSendBuffer#chargeFanOut}. */
    void addFanOut(long bytes) {
        fanOutBytes += bytes;
    }

    void addSendingAfter(long messageNumber) {
        sendingAfter = Math.min(sendingAfter, messageNumber);
    }

    /** See {@link TransactionSendBuffer#sendingAfter}; 0 for recovered sends. */
    public long sendingAfter() {
        return sendingAfter == Long.MAX_VALUE && sentCount() > 0 ? 0 : sendingAfter;
    }

    public long fanOutBytes() {
        return fanOutBytes;
    }

    /** Sets the recovered sender, which {@code noLocal} subscriptions need at commit. */
    public void restoreSender(SendingConnectionIdentity sender) {
        XaBranchSend send = new XaBranchSend(null, sender);
        sends.replaceAll(_ -> send);
    }

    public boolean hasLarge() {
        return !spilledSends.isEmpty();
    }

    /** The journaled sends in order. They follow all in-memory sends. */
    public List<SpilledSends> spilledSends() {
        return spilledSends;
    }

    /** Also blocks the message's group: no other transaction may overtake this one, which can still roll back. */
    public void addConsumed(MessageQueue queue, QueueEntryChunk chunk, int index) {
        consumed.computeIfAbsent(queue, _ -> new XaLockedMessages()).add(chunk, index);
        hasGroups |= chunk.group(index) != MessageGroupKey.NONE;
        chunk.holdGroup(index);
    }

    /**
     * Takes over a connection's attachment to a queue, which is all that the journal knows of unprepared consumption.
     */
    public void addAttachment(Runnable release) {
        attachments.add(release);
    }

    /** Called when the journal names the consumed messages, as prepared, removed or requeued. Writes nothing. */
    public void releaseAttachments() {
        attachments.forEach(Runnable::run);
        attachments.clear();
    }

    /** Lets a session that resumes the branch continue with the groups of the consumed messages. */
    public void resumeGroups(Object session) {
        forEachIfGrouped((chunk, index) -> chunk.resumeGroup(index, session));
    }

    /** Blocks the groups again when a session leaves the branch. */
    public void holdGroups() {
        forEachIfGrouped(QueueEntryChunk::holdGroup);
    }

    private void forEachIfGrouped(QueueEntryVisitor visitor) {
        if (hasGroups) {
            consumed().values().forEach(messages -> messages.forEach(visitor));
        }
    }

    public boolean isEmpty() {
        return slots.isEmpty() && spilledSends.isEmpty() && consumed.isEmpty();
    }

    public int sentCount() {
        int count = slots.size();
        for (SpilledSends spilled : spilledSends) {
            count += spilled.transaction().count();
        }
        return count;
    }

    /** The total size of the journaled sends. */
    public long spilledLength() {
        return spilledSends.stream()
                .mapToLong(spilled -> spilled.transaction().length())
                .sum();
    }

    /** The number of in-memory sends. */
    public int memoryCount() {
        return slots.size();
    }

    /** At most how many queue entries the in-memory sends will add. */
    public long maxFanOut(DestinationLookup lookup) {
        long sum = 0;
        for (int i = 0; i < slots.size(); i++) {
            SendDestination destination = sends.get(i).sendDestination();
            sum += destination != null
                    ? destination.maxFanOut()
                    : lookup.queuesOf(memory.message(slots.getLong(i), content)).size();
        }
        return sum;
    }

    /** The total size of the in-memory sends. */
    public long memoryLength() {
        return memoryLength;
    }

    /**
     * A target whose deletion since the send {@linkplain SendDestination#failsTransactions fails the commit}, or null.
     */
    public SendDestination deletedTarget() {
        for (XaBranchSend send : sends) {
            if (send.sendDestination() != null && send.sendDestination().failsTransactions()) {
                return send.sendDestination();
            }
        }
        for (SpilledSends spilled : spilledSends) {
            if (spilled.transaction().deletedTarget() != null) {
                return spilled.transaction().deletedTarget();
            }
        }
        return null;
    }

    /** The closed gate of one of the branch's destinations, or null. */
    public DestinationSendGate closedGate() {
        Set<SendDestination> targets = new LinkedHashSet<>();
        sends.forEach(send -> targets.add(send.sendDestination()));
        spilledSends.forEach(spilled -> spilled.transaction()
                .parts()
                .forEach(destinationSends -> targets.add(destinationSends.sendDestination())));
        targets.remove(null);
        return DestinationSendGate.firstClosed(targets, consumed::containsKey);
    }

    /** Whether a prepare must wait for a destination that is paused or full. */
    public boolean waitsForDestination() {
        DestinationSendGate closed = closedGate();
        return closed != null && !closed.isRejecting();
    }

    public int consumedCount() {
        int count = 0;
        for (XaLockedMessages messages : consumed().values()) {
            count += messages.count();
        }
        return count;
    }

    public boolean holds(MessageQueue queue, long messageNumber) {
        XaLockedMessages messages = consumed().get(queue);
        return messages != null && messages.contains(messageNumber);
    }

    /** Visits the in-memory sends. */
    public void forEachSent(SentVisitor visitor) {
        for (int i = 0; i < slots.size(); i++) {
            long slot = slots.getLong(i);

            visitor.onSent(memory.message(slot, content), sends.get(i));
        }
    }

    /**
     * Publishes the in-memory sends, within the caller's record group.
     *
     * @param targets that of each send
     */
    public void publish(SentMessageRouter router, List<SendDestination> targets) {
        router.publishTransacted(
                targets,
                index -> memory.message(slots.getLong(index), content),
                index -> sends.get(index).sender());
    }

    /** The consumed messages by queue, excluding queues that have been deleted. */
    public Map<MessageQueue, XaLockedMessages> consumed() {
        consumed.keySet().removeIf(MessageQueue::isDiscarded);
        return consumed;
    }

    /** Releases all resources after the work was committed, or the consumed messages were requeued. */
    public void clear() {
        clearSends();
        consumed.clear();
        releaseAttachments();
    }

    /** Releases the sends, after they were published or discarded. */
    public void clearSends() {
        for (int i = 0; i < slots.size(); i++) {
            memory.release(slots.getLong(i));
        }
        slots.clear();
        sends.clear();
        spilledSends.forEach(spilled -> transactions.rollBack(spilled.transaction()));
        spilledSends.clear();
        memoryLength = 0;
        fanOutBytes = 0;
        sendingAfter = Long.MAX_VALUE;
    }

    /**
     * Notes that backpressure or an outage keeps the branch from committing, so that a rollback is no failed delivery.
     */
    public void markUncounted() {
        isUncounted = true;
    }

    /** Requeues the consumed messages and discards the sends. */
    public void undo(RedeliveryHandler redelivery) {
        RedeliveryCause cause = RedeliveryCause.ofRollback(isUncounted);
        consumed().forEach((queue, messages) -> redelivery.requeue(queue, messages, cause));
        clear();
    }

    public void audit(ReferenceCountCheck check) {
        slots.forEachLong(check::addSlot);
        spilledSends.forEach(spilled -> spilled.transaction().audit(check));
        consumed.forEach((queue, messages) -> {
            if (!queue.isDiscarded()) {
                messages.forEach(check::addInFlight);
            }
        });
    }
}
