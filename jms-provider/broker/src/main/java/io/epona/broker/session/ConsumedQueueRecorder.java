package io.epona.broker.session;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.storage.effect.ConnectionId;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.RewriteBudget;
import io.epona.shaded.org.agrona.collections.Int2IntCounterMap;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import java.util.ArrayList;
import java.util.List;

/**
 * Records in the journal the durable queues from which one connection may have unacknowledged messages. After a crash
 * the broker reserves the messages of these queues until that connection resumes, and {@linkplain RedeliveryMarks marks}
 * them if it does not. Event loop only.
 */
public final class ConsumedQueueRecorder {
    private static final long NOWHERE = -1;

    private final ConnectionId id;
    private final RedeliveryMarks marks;
    private final JournalEffectWriter effects;
    private final DestinationRegistry destinations;

    /** By queue: the consumers that may hold messages, open ones and closed ones with unsettled deliveries. */
    private final Int2IntCounterMap holdersByQueue = new Int2IntCounterMap(0);

    /** By queue: the position of the journal record that attaches the connection to it. */
    private final Long2LongHashMap attachedQueues = new Long2LongHashMap(NOWHERE);

    /** Attached queues that have lost their last holder, until the detachment is journaled. */
    private final List<MessageQueue> leftQueues = new ArrayList<>(1);

    /** The queues whose attachment from before a restart has been detached while its reservation lasts. */
    private final List<MessageQueue> detachedWhileAwaited = new ArrayList<>(0);

    /** Whether the broker has closed the connection without the client's knowledge. */
    private boolean isAbandoned;

    ConsumedQueueRecorder(
            ConnectionId id, RedeliveryMarks marks, JournalEffectWriter effects, DestinationRegistry destinations) {
        this.id = id;
        this.marks = marks;
        this.effects = effects;
        this.destinations = destinations;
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

    /** Ends the reservations from before a restart, and detaches from the queues that the client has not reopened. */
    void releaseReservations() {
        detachedWhileAwaited.clear();
        for (MessageQueue queue : destinations.durableQueues()) {
            if (queue.awaitedHolders().remove(id) && !attachedQueues.containsKey(queue.number())) {
                marks.onHolderLost(id, queue);
            }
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

    /** Leaves the attachments out of further checkpoints, and returns whether there were any. */
    boolean forgetAttachments() {
        boolean hadAny = !attachedQueues.isEmpty();
        attachedQueues.clear();
        return hadAny;
    }

    /** Writes all attachments to a checkpoint. */
    void recordAttachments(JournalEffectWriter checkpoint) {
        attachedQueues.forEachLong((queue, position) -> checkpoint.consumersAttached(id, (int) queue));
    }

    /**
     * Rewrites the attachments that were recorded before the given position, because compaction drops that part of the
     * log next.
     */
    void recordAttachmentsAgain(long position, RewriteBudget budget) {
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
        if (holdersByQueue.get(queue.number()) > 0 || attachedQueues.remove(queue.number()) == NOWHERE) {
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
