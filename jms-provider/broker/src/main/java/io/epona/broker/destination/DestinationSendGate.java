package io.epona.broker.destination;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueEntryDeadlines;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationProperties;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * Blocks or rejects sends to a queue or topic that is paused or has reached a limit. Most destinations have no limits
 * and are not paused, so they have no gate. Event loop only.
 */
public final class DestinationSendGate {
    /** Within this distance of a limit, sends that do not wait for a response could exceed it. */
    private static final long NEAR_MESSAGES = 1_000;

    private static final long NEAR_BYTES = 4 * 1024 * 1024;

    private final SendDestinationRegistry targets;
    private final SendDestination target;
    private final DestinationLimits limits;
    private final DestinationProperties properties;
    private final Queue<Runnable> waiting = new ArrayDeque<>(1);
    /** Sends and commits that wait only until it is known whether they must be rejected. */
    private final Queue<Runnable> undecided = new ArrayDeque<>(1);

    private boolean isRetired;

    DestinationSendGate(
            SendDestinationRegistry targets,
            SendDestination target,
            DestinationLimits limits,
            DestinationProperties properties) {
        this.targets = targets;
        this.target = target;
        this.limits = limits;
        this.properties = properties;
    }

    /**
     * The first closed gate among a transaction's destinations, or null.
     *
     * @param isConsumed whether the transaction also consumes from a queue. It then frees room there and need not wait
     */
    public static DestinationSendGate firstClosed(
            Iterable<SendDestination> targets, Predicate<MessageQueue> isConsumed) {
        for (SendDestination target : targets) {
            DestinationSendGate intake = target.sendGate();
            if (intake != null
                    && !intake.isOpen()
                    && (intake.isPaused() || target.queues().stream().noneMatch(isConsumed))) {
                return intake;
            }
        }
        return null;
    }

    public DestinationLimits limits() {
        return limits;
    }

    /** Whether the destination accepts messages now. */
    public boolean isOpen() {
        return isRetired || !isPaused() && fullQueue() == null;
    }

    public boolean isPaused() {
        return properties.isPausedForSenders();
    }

    /** Whether sends to the closed destination are rejected at once instead of blocked. */
    public boolean isRejecting() {
        if (isPaused() || limits.atLimit() != AtLimit.REFUSE) {
            return false;
        }
        MessageQueue full = fullQueue();
        BacklogIndex index = full == null ? null : BacklogIndex.of(full);
        return index == null || index.isExact() && !isAgeUnknown(full);
    }

    /** The first queue that has reached a limit, or may have while its index catches up; null if there is none. */
    public MessageQueue fullQueue() {
        List<MessageQueue> queues = target.queues();
        for (int i = 0; i < queues.size() && limits.isAny() && !limits.isForOldest(); i++) {
            if (limitOf(queues.get(i), 0, 0) != null) {
                return queues.get(i);
            }
        }
        return null;
    }

    /** Describes the limit that a queue has reached or is within this distance of; null if there is none. */
    private String limitOf(MessageQueue queue, long nearMessages, long nearBytes) {
        if (limits.maxMessages() > 0 && messageCount(queue) + nearMessages >= limits.maxMessages()) {
            return "maxMessages=" + limits.maxMessages();
        } else if (limits.maxBytes() > 0 && byteCount(queue) + nearBytes >= limits.maxBytes()) {
            return "maxBytes=" + limits.maxBytes();
        } else if (limits.maxAgeMs() > 0 && isTooOld(queue)) {
            return "maxAgeMs=" + limits.maxAgeMs();
        }
        return null;
    }

    /** A queue without an index has messages of this destination only. */
    private long messageCount(MessageQueue queue) {
        BacklogIndex index = BacklogIndex.of(queue);
        return index == null ? queue.messageCount() : index.messageCount(target.nameText());
    }

    private long byteCount(MessageQueue queue) {
        BacklogIndex index = BacklogIndex.of(queue);
        return index == null ? queue.byteCount() : index.byteCount(target.nameText());
    }

    private boolean isTooOld(MessageQueue queue) {
        BacklogIndex index = BacklogIndex.of(queue);
        DestinationBacklog backlog = index == null ? null : index.backlog(target.nameText());
        return index != null && index.isRebuilding()
                || isAgeUnknown(queue)
                || backlog != null && backlog.findOldest() && backlog.isOldestTooOld(targets.nowMs());
    }

    /** After a stall or a clock jump, a delayed message can be too old before it is released. */
    private boolean isAgeUnknown(MessageQueue queue) {
        return limits.maxAgeMs() > 0
                && QueueEntryDeadlines.isReleasePending(queue, targets.nowMs() - limits.maxAgeMs());
    }

    /** Whether producers should send synchronously, because the next message may be blocked or rejected. */
    public boolean needsSynchronousSends() {
        if (isPaused()) {
            return true;
        }
        List<MessageQueue> queues = target.queues();
        for (int i = 0; i < queues.size() && !limits.isForOldest(); i++) {
            if (limitOf(queues.get(i), NEAR_MESSAGES, NEAR_BYTES) != null) {
                return true;
            }
        }
        return false;
    }

    /** Describes why the gate is closed, and the remedy. */
    public String describe() {
        if (isPaused()) {
            return "senders are paused: destination=" + target.uri() + " reason=\"" + properties.pauseReason()
                    + "\" remedy=\"epona destinations resume " + target.uri() + "\"";
        }
        MessageQueue full = fullQueue();
        String reached = full == null
                ? ""
                : " " + limitOf(full, 0, 0) + " messages=" + messageCount(full) + " bytes=" + byteCount(full);
        return "destination is full: destination=" + target.uri() + reached;
    }

    /** Retries an attempt once the gate opens. The attempt must check for itself whether to wait again. */
    public void await(Runnable attempt) {
        waiting.add(attempt);
        targets.onAwaited(this);
    }

    /** Like {@link #await}, but also retries the attempt once it is certain to be rejected. */
    public void awaitDecision(Runnable attempt) {
        (limits.atLimit() == AtLimit.REFUSE && !isPaused() ? undecided : waiting).add(attempt);
        targets.onAwaited(this);
    }

    public void forget(Runnable attempt) {
        waiting.remove(attempt);
        undecided.remove(attempt);
    }

    int waitingCount() {
        return waiting.size() + undecided.size();
    }

    /** Retries the waiting attempts in order while the gate is open. Returns whether there were any. */
    boolean release() {
        boolean isAny = false;
        while (!undecided.isEmpty() && (isOpen() || isRejecting())) {
            undecided.remove().run();
            isAny = true;
        }
        while (!waiting.isEmpty() && isOpen()) {
            waiting.remove().run();
            isAny = true;
        }
        return isAny;
    }

    /** Opens the gate for good, because it was replaced or the destination was deleted. */
    void retire() {
        isRetired = true;
        if (waitingCount() > 0) {
            targets.onAwaited(this);
        }
    }
}
