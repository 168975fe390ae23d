package io.epona.broker.session;

import io.epona.broker.destination.delivery.RedeliveryFlags;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.shaded.org.agrona.collections.Int2IntCounterMap;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Records in the journal the durable queues from which one connection may have unacknowledged messages. After a crash
 * the broker reserves the messages of these queues until that connection resumes, and
 * {@linkplain RedeliveryFlags flags} them if it does not. Event loop only.
 */
public final class ConsumedQueueRecorder {
    private static final long NOWHERE = -1;

    /** How long an attachment outlasts a short-lived consumer, so that the next one need not wait for an fsync. */
    private static final long LINGER_MS = 1_000;

    private final ConnectionId id;
    private final RedeliveryFlags flags;
    private final JournalEffectWriter effects;
    private final BrokerEventLoop loop;

    /**
     * By queue: the consumers that may hold messages, open ones and closed ones with unsettled deliveries, and
     * unprepared XA branches.
     */
    private final Int2IntCounterMap holdersByQueue = new Int2IntCounterMap(0);

    /** By queue: the position of the journal record that attaches the connection to it. */
    private final Long2LongHashMap attachedQueues = new Long2LongHashMap(NOWHERE);

    /** Attached queues that have lost their last holder, until the detachment is journaled. */
    private final List<MessageQueue> leftQueues = new ArrayList<>(1);

    /** The queues whose attachment from before a restart has been detached while its reservation lasts. */
    private final List<MessageQueue> detachedWhileAwaited = new ArrayList<>(0);

    /** The queues with short-lived consumers, and the timer that detaches from each. */
    private final Map<MessageQueue, BrokerEventLoop.Timer> lingering = new LinkedHashMap<>();

    /** The attached queues from which an XA branch has consumed. */
    private final Set<MessageQueue> keptForBranches = new HashSet<>();

    /**
     * The reserved queues whose deliveries a resuming client has claimed for an XA branch, which may complete before
     * the resume does.
     */
    private final Set<MessageQueue> claimedForBranches = new HashSet<>();

    /** Whether the broker has closed the connection without the client's knowledge. */
    private boolean isAbandoned;

    ConsumedQueueRecorder(ConnectionId id, RedeliveryFlags flags, JournalEffectWriter effects, BrokerEventLoop loop) {
        this.id = id;
        this.flags = flags;
        this.effects = effects;
        this.loop = loop;
    }

    /**
     * Counts a newly opened consumer of a durable queue, and journals the attachment.
     *
     * <p>A client that resumes after the grace period is attached only when its resume is complete, because by then it
     * knows that it lost its messages. Otherwise: 1. The broker crashes before the client is notified. 2. After the
     * restart it trusts the client's list of unacknowledged messages, since the journal names the client. 3. The client
     * commits messages that another client has consumed.
     */
    void attach(MessageQueue queue, boolean isResumed) {
        flags.onConsumerOpening(queue);
        addHolder(queue);
        boolean isAwaited = queue.awaitedHolders().contains(id);
        if (!attachedQueues.containsKey(queue.number()) && (isAwaited || !isResumed)) {
            recordAttachment(queue.number(), detachedWhileAwaited.remove(queue) || !isAwaited);
        }
    }

    /** Journals the attachment that {@link #attach} deferred until the resume was complete, if any. */
    void attachAfterResume(MessageQueue queue) {
        if (holdersByQueue.get(queue.number()) > 0 && !attachedQueues.containsKey(queue.number())) {
            recordAttachment(queue.number(), true);
        }
    }

    /** Lets the attachment to a queue linger when its last consumer has gone. */
    void expectNextConsumer(MessageQueue queue) {
        lingering.putIfAbsent(queue, () -> {});
    }

    /** Keeps the attachment for an XA branch, whose consumer may close, until the returned task has run. */
    Runnable keepAttached(MessageQueue queue) {
        if (!queue.isDurable()) {
            return () -> {};
        }
        addHolder(queue);
        keptForBranches.add(queue);
        if (queue.awaitedHolders().contains(id)) {
            claimedForBranches.add(queue);
        }
        return () -> removeHolder(queue);
    }

    /** A queue can be deleted while an attachment outlasts its consumers. No record may name it after that. */
    private void forgetDeleted() {
        lingering.keySet().forEach(this::forgetIfDeleted);
        keptForBranches.forEach(this::forgetIfDeleted);
    }

    private void forgetIfDeleted(MessageQueue queue) {
        if (queue.isDiscarded()) {
            attachedQueues.remove(queue.number());
        }
    }

    private void leave(MessageQueue queue) {
        lingering.remove(queue).cancel();
        forgetIfDeleted(queue);
        leftQueues.add(queue);
    }

    private void onLingerTimeout(MessageQueue queue) {
        if (holdersByQueue.get(queue.number()) == 0 && lingering.containsKey(queue)) {
            leave(queue);
            recordDetachments();
        }
    }

    /** Whether the queue's messages would be reserved for the connection after a crash now, if they survive one. */
    boolean isSafeToDeliver(MessageQueue queue) {
        return !queue.isDurable()
                || isAttached(queue) && attachedQueues.get(queue.number()) < effects.durablePosition();
    }

    /**
     * Ends the reservations from before a restart, and detaches from the queues that the client has not reopened.
     *
     * @param hadShortLived whether the client may just be between two consumers. Its queues then get no flag, as if it
     *     had reopened one
     */
    void releaseReservations(boolean hadShortLived) {
        detachedWhileAwaited.clear();
        for (MessageQueue queue : flags.reservedFor(id)) {
            queue.awaitedHolders().remove(id);
            if (!attachedQueues.containsKey(queue.number())) {
                if (hadShortLived) {
                    effects.consumersDetached(id, queue.number());
                } else if (!claimedForBranches.contains(queue)) {
                    flags.onHolderLost(id, queue);
                }
            }
        }
        claimedForBranches.clear();
    }

    /** Called when a resuming client gives up deliveries from before a restart without naming their messages. */
    void flagReserved() {
        flags.reservedFor(id).forEach(flags::flag);
    }

    /** Flags what the connection may have seen before a restart, if the queue still waits for it. */
    void flagIfReserved(MessageQueue queue) {
        if (queue.awaitedHolders().contains(id)) {
            flags.flag(queue);
        }
    }

    void addHolder(MessageQueue queue) {
        holdersByQueue.incrementAndGet(queue.number());
    }

    /** Writes nothing, so it is safe within a group of records: {@link #recordDetachments} follows later. */
    void removeHolder(MessageQueue queue) {
        if (holdersByQueue.decrementAndGet(queue.number()) == 0) {
            leftQueues.add(queue);
        }
    }

    /** @param isOrderly whether the client closed the connection itself */
    void onConnectionClosing(boolean isOrderly) {
        isAbandoned = !isOrderly;
        List.copyOf(lingering.keySet()).forEach(this::leave);
        recordDetachments();
    }

    /** Whether the journal records that the connection may hold messages of the queue. */
    boolean isAttached(MessageQueue queue) {
        return attachedQueues.containsKey(queue.number());
    }

    private void recordAttachment(long queue, boolean isNew) {
        if (isNew) {
            effects.consumersAttached(id, (int) queue);
        }
        attachedQueues.put(queue, isNew ? effects.lastPosition() : 0);
    }

    /** Writes all attachments to a checkpoint. */
    void recordAttachments(JournalEffectWriter checkpoint) {
        forgetDeleted();
        attachedQueues.forEachLong((queue, _) -> checkpoint.consumersAttached(id, (int) queue));
    }

    /**
     * Rewrites the attachments that were recorded before the given position, because compaction drops that part of the
     * log next.
     */
    void recordAttachmentsAgain(long position, RewriteBudget budget) {
        forgetDeleted();
        attachedQueues.replaceAll((queue, recordedAt) -> {
            if (recordedAt >= position || !budget.admits(to -> to.consumersAttached(id, queue.intValue()))) {
                return recordedAt;
            }
            effects.consumersAttached(id, queue.intValue());
            return effects.lastPosition();
        });
    }

    /**
     * Journals the detachment from each queue of which the connection no longer holds messages. The records are urgent
     * only if the broker abandoned the connection: other consumers get its messages once that fact is durable. Must not
     * be called within a group of records.
     */
    public void recordDetachments() {
        effects.requireNoGroup();
        if (leftQueues.isEmpty()) {
            return;
        }
        effects.deferrable(!isAbandoned).run(() -> leftQueues.forEach(this::recordDetachment));
        leftQueues.clear();
    }

    private void recordDetachment(MessageQueue queue) {
        if (holdersByQueue.get(queue.number()) == 0 && keptForBranches.remove(queue)) {
            forgetIfDeleted(queue);
        }
        if (lingering.containsKey(queue)) {
            lingering
                    .put(queue, loop.schedule(LINGER_MS, () -> onLingerTimeout(queue)))
                    .cancel();
            return;
        } else if (holdersByQueue.get(queue.number()) > 0 || attachedQueues.remove(queue.number()) == NOWHERE) {
            return;
        }
        effects.consumersDetached(id, queue.number());
        if (queue.awaitedHolders().contains(id)) {
            detachedWhileAwaited.add(queue);
        }
        if (isAbandoned) {
            queue.withhold(0, effects.lastPosition());
        }
    }
}
