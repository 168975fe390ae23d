package io.epona.broker.transaction;

import io.epona.broker.destination.DestinationSendGate;
import io.epona.broker.destination.ImportTargets;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.destination.backlog.LastValueGrowth;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.destination.flow.ProducerThrottle;
import io.epona.broker.runtime.CoreSettings;
import io.epona.broker.runtime.ObjectSizeEstimates;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.memory.HeapBudget.Use;
import io.epona.broker.storage.memory.InMemoryMessageStore;
import io.epona.broker.storage.memory.ReferenceCountCheck;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionCommitter;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.reason.ReasonTexts;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/** The sends of a session's open transaction. They are kept in memory, or spilled to the journal if they do not fit. */
public final class TransactionSendBuffer {
    private static final int EXACT_FAN_OUT_PARTS = 64;

    private final InMemoryMessageStore memory;
    private final SentMessageRouter router;
    private final LargeTransactionStore largeStore;
    private final LargeTransactionCommitter largeCommitter;
    private final ProducerThrottle throttle;
    private final LastValueGrowth lastValues;
    private final LateFanOut lateFanOut;

    /** Whether sends that do not fit in memory are spilled to the journal. */
    private final boolean canSpill;

    /** How many bytes of one transaction stay in memory. */
    private final long memoryLimit;

    private final NioBuffer content = new NioBuffer();
    private final LongArrayList slots = new LongArrayList();
    private final List<SendDestination> targets = new ArrayList<>();
    /** The destinations that the client has named, before routing. */
    private final Set<SendDestination> sources = new LinkedHashSet<>();

    private SendDestination lastSource;
    /** Holds all sends once they are spilled to the journal; null until then. */
    private LargeTransaction large;
    /** Commits {@link #large}; set from {@link #resolveTargets} until {@link #publish}. */
    private Runnable largeCommit;

    private long length;
    /** The heap needed for the queue entries beyond the first of each message. */
    private long fanOutBytes;

    /** The heap for the numbers that a large commit lists for each durable subscription whose selector rejects them. */
    private long exclusionBytes;

    private int sendCount;
    private int nonPersistentCount;

    private long sendingAfter = Long.MAX_VALUE;

    /** The lowest number that the published sends may have. */
    private long firstNumber;

    private ErrorCode failure;
    private String failureText = "";

    public TransactionSendBuffer(
            CoreSettings settings,
            InMemoryMessageStore memory,
            SentMessageRouter router,
            LargeTransactionStore largeStore,
            LargeTransactionCommitter largeCommitter,
            ProducerThrottle throttle,
            LastValueGrowth lastValues) {
        this.memory = memory;
        this.router = router;
        this.largeStore = largeStore;
        this.largeCommitter = largeCommitter;
        this.throttle = throttle;
        this.lastValues = lastValues;
        this.lateFanOut = new LateFanOut(lastValues);
        this.canSpill = settings.isDurable();
        this.memoryLimit = settings.limits().transactionMemory(canSpill);
    }

    /** The number of the broker's last message at the time of the first send; the highest long if there was none. */
    public long sendingAfter() {
        return sendingAfter;
    }

    /** @param storing the destinations that store the message, by the source's routes */
    public void add(SendDestination source, List<SendDestination> storing, StoredMessage message) {
        sendingAfter = Math.min(sendingAfter, router.numbers().last());
        sendCount++;
        nonPersistentCount += message.isPersistent() ? 0 : 1;
        if (source != lastSource) {
            sources.add(source);
            lastSource = source;
        }
        for (int i = 0; i < storing.size(); i++) {
            store(storing.get(i), router.routes().copyFor(storing.get(i), source, message));
        }
    }

    private void store(SendDestination destination, StoredMessage message) {
        length += message.length();
        int queueCount = queueCount(destination, message);
        fanOutBytes += (long) ObjectSizeEstimates.ENTRY * Math.max(0, queueCount - 1);
        exclusionBytes += (long) Long.BYTES * Math.max(0, destination.durableSubscriptionCount() - queueCount);
        boolean isIndexed = lastValues.select(destination.nameText(), !destination.isQueue());
        lateFanOut.onSend(destination, isIndexed);
        if (failure == null && isIndexed) {
            lastValues.add(message, destination.selected(message, null, new ArrayList<>()));
        }
        // A checkpoint repeats the in-memory sends of a prepared branch, and has no room for a very long one.
        boolean isTooLong = message.length() > Protocol.MAX_MESSAGE_LENGTH;
        if (failure == null && large == null && (length > memoryLimit || memory.isFull() || isTooLong)) {
            if (canSpill) {
                spill();
            } else {
                checkMemory();
            }
        }
        if (failure != null) {
            return;
        } else if (large != null) {
            storeLarge(destination, message);
        } else {
            slots.addLong(memory.store(message));
            targets.add(destination);
        }
    }

    /** Selectors are evaluated an extra time only when assuming that all match would matter to the heap budget. */
    private int queueCount(SendDestination destination, StoredMessage message) {
        boolean isExact =
                destination.isSelective() && fanOutBytes > throttle.heap().limit() / EXACT_FAN_OUT_PARTS;
        return isExact ? destination.selected(message, null, new ArrayList<>()).size() : destination.maxFanOut();
    }

    /**
     * Charges the heap budget for the copies in subscriptions and the last values, which the commit adds all at once.
     * The transaction fails if they do not fit.
     */
    public void chargeFanOut(boolean isConsuming) {
        long bytes = commitBytes();
        if (failure == null && bytes > 0) {
            Use use = isConsuming ? Use.DRAINING : Use.STORAGE;
            try {
                throttle.heap().charge(use, bytes);
            } catch (RequestRejectedException e) {
                // A retry has an exact estimate in place of the bound for late subscriptions.
                boolean isPermanent =
                        bytes - lateFanOut.bytes() > throttle.heap().limitWithReserve(use);
                fail(e.code(), isPermanent ? ReasonTexts.PERMANENT + e.getMessage() : e.getMessage());
            }
        }
    }

    private long commitBytes() {
        return fanOutBytes + lastValues.bytes() + lateFanOut.bytes() + (large == null ? 0 : exclusionBytes);
    }

    private void checkMemory() {
        if (length > memoryLimit) {
            fail(ErrorCode.TRANSACTION_TOO_LARGE, "transaction too large: length=" + length + " limit=" + memoryLimit);
        } else if (memory.isExhausted()) {
            fail(
                    ErrorCode.RESOURCES_EXHAUSTED,
                    "memory for open transactions is exhausted: transactionLength=" + length);
        }
    }

    /** Moves the in-memory sends to the journal. The transaction fails if the disk has no room for them. */
    public void spill() {
        if (!throttle.reserve().admit(DiskUse.ACCEPTED_SENDS, slots.size() + 1, length)) {
            fail(ErrorCode.RESOURCES_EXHAUSTED, throttle.reserve().describeFullDisk());
            return;
        }
        large = largeStore.begin(router.numbers().take());
        for (int i = 0; i < slots.size(); i++) {
            storeLarge(targets.get(i), stored(i));
        }
        releaseSlots();
    }

    private void storeLarge(SendDestination destination, StoredMessage message) {
        if (!destination.duplicateDetection().equals(DuplicateDetection.DEFAULT)
                || router.duplicates().idOf(destination, message) != null) {
            large.checkDuplicatesAtCommit();
        }
        if (ImportTargets.areNamedBy(message)) {
            large.checkImportTargetsAtCommit();
        }
        largeStore.store(large, destination, message);
    }

    private StoredMessage stored(int i) {
        long slot = slots.getLong(i);

        return memory.message(slot, content);
    }

    /** Visits the in-memory sends. A message is valid only during its call. */
    void forEachInMemory(Consumer<StoredMessage> visitor) {
        for (int i = 0; i < slots.size(); i++) {
            visitor.accept(stored(i));
        }
    }

    /** Null unless the sends are in the journal. */
    LargeTransaction spilled() {
        return large;
    }

    /** Counts a send that the transaction commits without. */
    public void addDropped() {
        sendCount++;
    }

    /** Counts a send that could not be routed, and marks the transaction rollback-only. */
    public void addRejected(ErrorCode code, String text) {
        sendCount++;
        fail(code, text);
    }

    /** Discards the sends, and marks the transaction rollback-only. */
    public void fail(ErrorCode code, String text) {
        releaseAll();
        failure = code;
        failureText = text;
    }

    public int sendCount() {
        return sendCount;
    }

    /** Whether each send, if there is any, is known to be non-persistent. */
    public boolean areAllNonPersistent() {
        return nonPersistentCount == sendCount;
    }

    /** Whether the transaction has sends in memory. */
    public boolean isInMemory() {
        return !slots.isEmpty();
    }

    /** The total size of the sends and their routed copies, also after a failure. */
    public long length() {
        return length;
    }

    /** Whether the disk has room to publish the in-memory sends. */
    public boolean admitCommit() {
        return throttle.reserve()
                .admit(DiskUse.ACCEPTED_SENDS, slots.size(), memoryLength(), SendDestination.maxFanOut(targets));
    }

    /** The total size of the in-memory sends. */
    public long memoryLength() {
        return slots.isEmpty() ? 0 : length;
    }

    /** The destinations to which the client needs the permission to send. */
    public Set<SendDestination> sources() {
        return sources;
    }

    /** The targets of the sends. */
    public Set<SendDestination> targets() {
        Set<SendDestination> all = new LinkedHashSet<>(targets);
        if (large != null) {
            large.parts().stream()
                    .map(LargeTransaction.DestinationSends::sendDestination)
                    .filter(Objects::nonNull)
                    .forEach(all::add);
        }
        return all;
    }

    /** Whether the commit may have to wait: a destination can be limited or paused after the send. */
    public boolean isRestricted() {
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i).sendGate() != null) {
                return true;
            }
        }
        return large != null;
    }

    /**
     * Rejects a transaction that cannot commit: a send was rejected or is missing, or its destination was deleted.
     *
     * @param expectedCount the number of messages that the client sent in the transaction
     */
    public void checkCommittable(long expectedCount) throws RequestRejectedException {
        if (failure != null) {
            throw new RequestRejectedException(failure, failureText);
        } else if (sendCount != expectedCount) {
            throw new RequestRejectedException(
                    ErrorCode.TRANSACTION_ROLLED_BACK,
                    "sends are missing: expected=" + expectedCount + " received=" + sendCount);
        }
        SendDestination deleted = deletedTarget();
        if (deleted != null) {
            throw new RequestRejectedException(
                    ErrorCode.TRANSACTION_ROLLED_BACK, "destination of a send was deleted: " + deleted.describe());
        }
    }

    /**
     * A target whose deletion since the send {@linkplain SendDestination#failsTransactions fails the commit}, or null.
     */
    private SendDestination deletedTarget() {
        for (int i = 0; i < targets.size(); i++) {
            if (targets.get(i).failsTransactions()) {
                return targets.get(i);
            }
        }
        return large == null ? null : large.deletedTarget();
    }

    /** See {@link LargeTransactionCommitter#preload}. */
    public DestinationSendGate preload() {
        return large == null ? null : largeCommitter.preload(large, false);
    }

    /** Precedes the record group of {@link #publish}, because it may create destinations. */
    public void resolveTargets(SendingConnectionIdentity sender) {
        largeCommit = large == null ? null : largeCommitter.prepare(large, sender);
    }

    /** Publishes the sends, within the caller's record group. */
    public void publish(SendingConnectionIdentity sender) {
        firstNumber = router.numbers().last() + 1;
        router.publishTransacted(targets, this::stored, _ -> sender);
        if (large != null) {
            largeCommit.run();
            largeCommit = null;
            large = null;
        }
    }

    /** Whether {@link #publish} has queued a message that a durable journal has no record of. */
    public boolean hasPublishedUnjournaled() {
        return router.appender().hasUnjournaledFrom(firstNumber);
    }

    /** Called when the commit record has followed the records of {@link #publish}. */
    public void onCommitRecorded() {
        router.appender().withholdUnjournaled(firstNumber, targets);
    }

    /** Transfers the sends to an XA branch. */
    public void moveTo(XaBranchWork work, SendingConnectionIdentity sender) {
        work.addFanOut(commitBytes());
        work.addSendingAfter(sendingAfter);
        for (int i = 0; i < slots.size(); i++) {
            work.addSent(slots.getLong(i), new XaBranchWork.XaBranchSend(targets.get(i), sender));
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
        sources.clear();
        lastSource = null;
        fanOutBytes = 0;
        exclusionBytes = 0;
        lastValues.clear();
        lateFanOut.clear();
        sendCount = 0;
        nonPersistentCount = 0;
        sendingAfter = Long.MAX_VALUE;
        failure = null;
        failureText = "";
    }

    private void releaseAll() {
        releaseSlots();
        if (large != null) {
            largeStore.rollBack(large);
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

    /** Adds the references that the sends hold to the audit. */
    public void audit(ReferenceCountCheck check) {
        slots.forEachLong(check::addSlot);
        if (large != null) {
            large.audit(check);
        }
    }
}
