package io.epona.broker.message.queue;

import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.message.MessageGroupKey;

/** Rebuilds one queue from journal records, which may be replayed out of message order and more than once. */
public final class QueueRecovery {
    /** Runs of less than this fraction of a chunk are decoded, so that they merge into full chunks. */
    private static final int SHORT_RUN_PARTS = 8;

    private final MessageQueue queue;
    /** Whether any restored message belongs to a group. */
    private boolean isGrouped;

    private long recoveredCount;

    QueueRecovery(MessageQueue queue) {
        this.queue = queue;
    }

    /** The number of messages in the queue when recovery finished. */
    long recoveredCount() {
        return recoveredCount;
    }

    /** Sets the group of a message that has been restored. */
    public void restoreGroup(long messageNumber, int priority, long group) {
        isGrouped = true;
        queue.entries().visit(messageNumber, priority, (chunk, index) -> chunk.setGroup(index, group));
    }

    /** Completes the {@link DeliveryHistory} of a message that has just been added with the count in its traits. */
    public void restoreHistory(long messageNumber, int priority, int history) {
        if (DeliveryHistory.isFirstUncounted(history)) {
            queue.entries()
                    .visit(
                            messageNumber,
                            priority,
                            (chunk, index) ->
                                    chunk.setHistory(index, DeliveryHistory.later(chunk.history(index), history)));
        }
    }

    /**
     * Adds a message with any number, or overwrites its entry. {@link #finishRecovery} must follow before the queue is
     * used for anything but recovery.
     */
    public void restore(
            long messageNumber, long position, int length, int priority, long expirationMs, long dueMs, int traits) {
        if (restore(queue.lane(priority), messageNumber, position, length, expirationMs, dueMs, traits)) {
            queue.entries().onRestored(1, length);
        }
    }

    /**
     * Restores a run of a checkpoint. Once the queue cache is full, the run becomes a page without being decoded.
     *
     * @return the number of its last message
     */
    public long restore(int priority, PackedEntries entries) {
        QueuePriorityLane lane = queue.lane(priority);
        ChunkPage page =
                staysPacked(lane, entries.summary()) ? queue.memory.pager().write(entries) : null;
        if (page != null) {
            lane.addChunk(lane.chunks().size(), new QueueEntryChunk(lane, page));
            queue.entries().onRestored(page.summary().count(), page.summary().byteCount());
            isGrouped |= page.summary().isGrouped();
            return page.summary().lastNumber();
        }
        QueueEntryChunk run = entries.unpack();
        for (int i = 0; i < run.size(); i++) {
            restore(
                    run.number(i),
                    run.position(i),
                    run.length(i),
                    priority,
                    run.expirationMs(i),
                    run.dueMs(i),
                    run.traits(i));
            restoreHistory(run.number(i), priority, run.history(i));
            if (run.group(i) != MessageGroupKey.NONE) {
                restoreGroup(run.number(i), priority, run.group(i));
            }
        }
        return run.lastNumber();
    }

    private boolean staysPacked(QueuePriorityLane lane, ChunkSummary summary) {
        int capacity = queue.memory.compactor().chunkCapacity();
        return summary != null
                && queue.isPaged()
                && queue.memory.pager().isOverflowing()
                && summary.count() >= capacity / SHORT_RUN_PARTS
                && summary.count() <= capacity
                && (lane.last() == null || lane.last().lastNumber() < summary.firstNumber());
    }

    /** @return whether the message was absent */
    private boolean restore(
            QueuePriorityLane lane, long number, long position, int length, long expirationMs, long dueMs, int traits) {
        if (lane.last() == null || number > lane.last().lastNumber()) {
            lane.append(number, position, length, expirationMs, dueMs, traits);
            return true;
        }
        int at = lane.chunks().indexAtOrBefore(number);
        if (at < 0) {
            // A chunk's first number never decreases: a running checkpoint would consider the chunk written.
            lane.addChunk(++at, new QueueEntryChunk(lane));
        }
        QueueEntryChunk chunk = lane.chunks().get(at);
        int index = chunk.indexOf(number);
        if (index >= 0) {
            return replace(chunk, index, position, length, expirationMs, dueMs, traits);
        }
        chunk = makeRoom(lane, at, number);
        index = chunk.indexAfter(number);
        chunk.insert(index, number, position, length, expirationMs, traits);
        if (dueMs != 0) {
            chunk.delay(index, dueMs);
        }
        return true;
    }

    /** @return whether the entry had been removed */
    private static boolean replace(
            QueueEntryChunk chunk, int index, long position, int length, long expirationMs, long dueMs, int traits) {
        boolean wasGone = chunk.isGone(index);
        if (wasGone) {
            // A seek has restored the message, so it starts afresh.
            chunk.setExpiration(index, expirationMs);
        }
        int history =
                DeliveryHistory.later(wasGone ? 0 : chunk.history(index), QueueEntryAttributes.deliveryCount(traits));
        chunk.overwrite(index, position, length, traits);
        chunk.setHistory(index, history);
        if (dueMs != 0) {
            chunk.delay(index, dueMs);
        }
        return wasGone;
    }

    /** Frees a slot in the chunk at an index, or splits it. Returns the chunk into which the number belongs. */
    private QueueEntryChunk makeRoom(QueuePriorityLane lane, int at, long number) {
        QueueEntryChunk chunk = lane.chunks().get(at);
        chunk.resetSlots();
        if (lane.isFull(chunk) && chunk.liveCount() < chunk.size() - 1) {
            lane.compact(chunk);
            chunk.resetSlots();
        }
        if (!lane.isFull(chunk)) {
            return chunk;
        }
        QueueEntryChunk upper = chunk.split(chunk.size() / 2);
        lane.addChunk(at + 1, upper);
        if (chunk.isScheduled()) {
            QueueEntryDeadlines.schedule(queue.deadlines, upper);
        }
        return number > upper.firstNumber() ? upper : chunk;
    }

    /**
     * Restores the {@link DeliveryHistory} and, unless 0, the redelivery time of a requeued message, if it is present.
     */
    public void restoreRequeued(long messageNumber, int history, long dueMs) {
        QueuePriorityLane lane = queue.entries().laneOf(messageNumber);
        if (lane != null) {
            QueueEntryChunk chunk = lane.foundChunk();
            int index = lane.foundIndex();
            chunk.overwrite(index, chunk.position(index), chunk.length(index), chunk.traits(index));
            chunk.setHistory(index, history);
            if (dueMs != 0) {
                chunk.delay(index, dueMs);
            }
        }
    }

    /** Whether the queue has the message with this number. */
    public boolean contains(long messageNumber) {
        return queue.entries().laneOf(messageNumber) != null;
    }

    /** Removes the message with this number, if it is present. Indexes of other entries may change. */
    public void removeNumber(long messageNumber) {
        QueuePriorityLane lane = queue.entries().laneOf(messageNumber);
        if (lane != null) {
            queue.removeEntry(lane.foundChunk(), lane.foundIndex());
            queue.memory.compactor().run();
        }
    }

    /** Frees the chunks of a queue that has been drained. */
    public void shrinkIfEmpty() {
        queue.shrinkIfIdle();
    }

    /** Takes over the entries that were recovered for this queue before its name was known. */
    public void adopt(MessageQueue nameless) {
        assert nameless.memory == queue.memory;
        queue.entries().adopt(nameless.entries(), queue, queue.deadlines);
        isGrouped = nameless.recovery().isGrouped;
        nameless.awaitedHolders().all().forEach(queue.awaitedHolders()::add);
    }

    /** Ends recovery: makes due messages ready, counts the delayed ones, and rebuilds the group table. */
    public void finishRecovery(long nowMs) {
        queue.shrinkIfIdle();
        recoveredCount = queue.messageCount();
        queue.entries().resetDelayedCount();
        for (QueuePriorityLane lane : queue.entries().lanes) {
            if (lane != null) {
                lane.rewind();
                lane.chunks().forEach(chunk -> restoreDeadlines(chunk, nowMs));
            }
        }
        if (isGrouped && queue.messageCount() > 0) {
            MessageGroupAssignments groups = MessageGroupAssignments.enable(
                    queue.entries().lanes, queue.dispatcher(), queue.memory, queue::wake);
            queue.entries().forEachChunk(chunk -> {
                // Only a message that awaits redelivery blocks its group.
                if (!chunk.isPagedOut() || chunk.page().summary().deadlines().hasRedelivery()) {
                    chunk.forEachLive(index -> groups.restore(chunk, index));
                }
            });
        }
    }

    /** A paged-out chunk stays on disk, unless its summary does not tell which messages are due. */
    private void restoreDeadlines(QueueEntryChunk chunk, long nowMs) {
        ChunkSummary.Deadlines known =
                chunk.isPagedOut() ? chunk.page().summary().deadlines() : null;
        if (known == null || known.hasRedelivery() || known.earliestDueMs() <= nowMs && nowMs < known.latestDueMs()) {
            queue.entries().onDelayed(releaseDue(chunk, nowMs));
            QueueEntryDeadlines.schedule(queue.deadlines, chunk);
        } else if (known.earliestDueMs() <= nowMs) {
            chunk.page().deferRelease(() -> releaseDue(chunk, nowMs));
            queue.deadlines.schedule(chunk, known.earliestExpirationMs());
        } else {
            queue.entries().onDelayed(known.delayedCount());
            queue.deadlines.schedule(chunk, Math.min(known.earliestDueMs(), known.earliestExpirationMs()));
        }
    }

    /** Returns how many messages stay delayed. */
    private static int releaseDue(QueueEntryChunk chunk, long nowMs) {
        int delayedCount = 0;
        for (int i = 0; i < chunk.size() && chunk.mayHaveDeadlines(); i++) {
            boolean isDue = chunk.dueMs(i) <= nowMs && !QueueEntryDeadlines.isAwaitingDeadLetter(chunk, i);
            if (chunk.state(i) == QueueEntryState.DELAYED && isDue) {
                chunk.changeState(i, QueueEntryState.READY);
            } else if (chunk.state(i) == QueueEntryState.DELAYED) {
                delayedCount++;
            }
        }
        return delayedCount;
    }
}
