package io.epona.broker.transaction.large;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueMemory;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.util.ArrayList;
import java.util.List;

/**
 * The sends of an open transaction that do not fit in memory. They are journaled but invisible, and only their queue
 * entries are in memory. Here a message's number is its ordinal within the transaction.
 */
public final class LargeTransaction {
    private final long number;
    private final QueueMemory memory;
    private final List<DestinationSends> parts = new ArrayList<>();
    /** The parts whose destinations survive a restart. */
    private final Int2ObjectHashMap<DestinationSends> byDestination = new Int2ObjectHashMap<>();

    private long lastOrdinal;
    private boolean isCheckedForDuplicates;
    private boolean hasImportTargets;

    /** @param number identifies the transaction in the journal */
    LargeTransaction(long number, QueueMemory memory) {
        this.memory = memory;
        this.number = number;
    }

    /**
     * The sends to one destination.
     *
     * @param ordinal the index of this part in the transaction, from 0
     * @param destination the number of the queue or topic; 0 if it does not survive a restart
     * @param sendDestination null if it must be resolved again, as after a restart
     */
    public record DestinationSends(
            int ordinal, int destination, SendDestination sendDestination, MessageQueue messages) {}

    public long number() {
        return number;
    }

    /** Called unless a message is known to have no duplicate id under the default settings. */
    public void checkDuplicatesAtCommit() {
        isCheckedForDuplicates = true;
    }

    /** Whether the commit must read a part's messages for their duplicate ids. Nothing is known of a recovered part. */
    public boolean mayHaveDuplicateIds(DestinationSends sends, DuplicateDetection detection) {
        return detection.isOn()
                && (isCheckedForDuplicates
                        || sends.sendDestination() == null
                        || !detection.equals(DuplicateDetection.DEFAULT));
    }

    /** Called for a message that names its subscriptions. */
    public void checkImportTargetsAtCommit() {
        hasImportTargets = true;
    }

    /** Whether the commit must read a part's messages to find their queues. Nothing is known of a recovered part. */
    boolean needsSelection(DestinationSends sends, SendDestination destination) {
        return destination.isSelective()
                || !destination.isQueue() && (hasImportTargets || sends.sendDestination() == null);
    }

    public List<DestinationSends> parts() {
        return parts;
    }

    /** The part for a target, created on demand. */
    DestinationSends part(SendDestination sendDestination) {
        if (sendDestination.number() != 0) {
            DestinationSends known = byDestination.get(sendDestination.number());
            return known != null ? known : add(sendDestination.number(), sendDestination);
        }
        for (DestinationSends sends : parts) {
            if (sends.sendDestination() == sendDestination) {
                return sends;
            }
        }
        return add(0, sendDestination);
    }

    /** The part for a recovered destination number, created on demand. */
    public DestinationSends part(int destination) {
        DestinationSends known = byDestination.get(destination);
        return known != null ? known : add(destination, null);
    }

    private DestinationSends add(int destination, SendDestination sendDestination) {
        MessageQueue messages = MessageQueue.unserved(destination, "transaction " + number, memory);
        DestinationSends sends = new DestinationSends(parts.size(), destination, sendDestination, messages);
        parts.add(sends);
        if (destination != 0) {
            byDestination.put(destination, sends);
        }
        return sends;
    }

    /** Allocates the ordinal of the next message. */
    long nextOrdinal() {
        return ++lastOrdinal;
    }

    /** Ensures that later ordinals are greater than this recovered one. */
    public void resumeAfter(long messageOrdinal) {
        lastOrdinal = Math.max(lastOrdinal, messageOrdinal);
    }

    public long lastOrdinal() {
        return lastOrdinal;
    }

    public int count() {
        long count = 0;
        for (DestinationSends sends : parts) {
            count += sends.messages().messageCount();
        }
        return (int) Math.min(Integer.MAX_VALUE, count);
    }

    public long length() {
        long length = 0;
        for (DestinationSends sends : parts) {
            length += sends.messages().byteCount();
        }
        return length;
    }

    /**
     * A target whose deletion since the send {@linkplain SendDestination#failsTransactions fails the commit}, or null.
     */
    public SendDestination deletedTarget() {
        for (DestinationSends sends : parts) {
            if (sends.sendDestination() != null && sends.sendDestination().failsTransactions()) {
                return sends.sendDestination();
            }
        }
        return null;
    }

    public void audit(ReferenceCountCheck check) {
        parts.forEach(sends -> check.addUnserved(sends.messages()));
    }
}
