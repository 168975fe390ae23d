package io.epona.broker.destination;

import io.epona.broker.destination.backlog.BacklogIndex;
import io.epona.broker.destination.backlog.DestinationBacklog;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationProperties;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Decides whether a queue or topic accepts sends, or is paused or has reached a limit. Most destinations have no limits
 * and are not paused, so they have no gate. Event loop only.
 */
public final class DestinationSendGate {
    /** Within this distance of a limit, sends that do not wait for a response could exceed it. */
    private static final long NEAR_MESSAGES = 1_000;

    private static final long NEAR_BYTES = 4 * 1024 * 1024;

    private final SendDestinationRegistry sendDestinations;
    private final SendDestination destination;
    private final DestinationLimits limits;
    private final DestinationProperties properties;

    /**
     * The limits in force. Unconfirmed sends may overrun a blocking limit by a window, and the next send would time out
     * before that is consumed. So the limit is raised to the overrun, and every later message lowers it again.
     */
    private long maxMessages;

    private long maxBytes;

    private boolean isRetired;

    /** Null for the gate of a destination. */
    private Condition condition;

    private record Condition(BooleanSupplier isClosed, Supplier<String> reason, Wait kind) {}

    private enum Wait {
        ORDINARY,
        BRIEF,
        READ
    }

    /** How many more messages and bytes take a destination to its limits. */
    public record Room(long messages, long bytes) {
        public static final Room UNLIMITED = new Room(Long.MAX_VALUE, Long.MAX_VALUE);
        private static final Room NONE = new Room(0, 0);

        /** Whether a message is accepted after this many others of this total size. Its own size does not matter. */
        public boolean acceptsAfter(int count, long length) {
            return count < messages && length < bytes;
        }
    }

    DestinationSendGate(
            SendDestinationRegistry sendDestinations,
            SendDestination destination,
            DestinationLimits limits,
            DestinationProperties properties) {
        this.sendDestinations = sendDestinations;
        this.destination = destination;
        this.limits = limits;
        this.properties = properties;
        this.maxMessages = limits.maxMessages();
        this.maxBytes = limits.maxBytes();
    }

    /** A gate that belongs to no destination, and is closed while a condition holds. */
    public static DestinationSendGate closedWhile(BooleanSupplier isClosed, Supplier<String> reason) {
        return of(new Condition(isClosed, reason, Wait.ORDINARY));
    }

    /** Like {@link #closedWhile}, for a gate that {@linkplain #isBrief is brief}. */
    public static DestinationSendGate brieflyClosedWhile(BooleanSupplier isClosed, Supplier<String> reason) {
        return of(new Condition(isClosed, reason, Wait.BRIEF));
    }

    /** Like {@link #closedWhile}, for a gate that {@linkplain #isForRead is for a read}. */
    public static DestinationSendGate closedWhileReading(BooleanSupplier isClosed) {
        return of(new Condition(isClosed, () -> "transaction is still being read from the disk:", Wait.READ));
    }

    private static DestinationSendGate of(Condition condition) {
        DestinationSendGate gate = new DestinationSendGate(
                null, SendDestination.NOWHERE, DestinationLimits.NONE, DestinationProperties.NONE);
        gate.condition = condition;
        return gate;
    }

    /** Whether the operation waits only for its own reads. That is no backpressure, so no send timeout applies. */
    public boolean isForRead() {
        return condition != null && condition.kind() == Wait.READ;
    }

    /** Whether the gate closes only for moments, unless the disk has stalled. */
    public boolean isBrief() {
        return condition != null && condition.kind() == Wait.BRIEF;
    }

    /**
     * The first closed gate among the destinations of a send or a transaction, or null.
     *
     * @param isConsumed whether the transaction also consumes from a queue. It then frees room there and need not wait
     */
    public static DestinationSendGate firstClosed(
            Iterable<SendDestination> targets, Predicate<MessageQueue> isConsumed) {
        for (SendDestination destination : targets) {
            DestinationSendGate gate = destination.sendGate();
            if (gate != null
                    && !gate.isOpen()
                    && (gate.isPaused() || destination.queues().stream().noneMatch(isConsumed))) {
                return gate;
            }
        }
        return null;
    }

    public DestinationLimits limits() {
        return limits;
    }

    /** Whether the destination accepts messages now. */
    public boolean isOpen() {
        if (condition != null) {
            return !condition.isClosed().getAsBoolean();
        }
        return isRetired || !isPaused() && firstAt(maxMessages, maxBytes) == null;
    }

    /**
     * Whether the destination is neither paused nor at a limit. After an overrun it may be open without having room.
     */
    public boolean hasRoom() {
        return isRetired || !isPaused() && fullQueue() == null;
    }

    /** Returns the guaranteed room: that of the fullest queue, assuming that it receives every message. */
    public Room room() {
        if (!hasRoom()) {
            return Room.NONE;
        }
        long messages = Long.MAX_VALUE;
        long bytes = Long.MAX_VALUE;
        List<MessageQueue> queues = destination.queues();
        for (int i = 0; i < queues.size() && !limits.isForOldest(); i++) {
            if (limits.maxMessages() > 0) {
                messages = Math.min(messages, limits.maxMessages() - messageCount(queues.get(i)));
            }
            if (limits.maxBytes() > 0) {
                bytes = Math.min(bytes, limits.maxBytes() - byteCount(queues.get(i)));
            }
        }
        return new Room(messages, bytes);
    }

    /** Called after an unconfirmed message was accepted although the destination had no room. */
    public void onOverrun() {
        if (limits.atLimit() == AtLimit.BLOCK) {
            moveLimitsToBacklog(Long.MAX_VALUE, Long.MAX_VALUE);
        }
    }

    /** Called before messages are added. */
    void onPublished() {
        if (maxMessages > limits.maxMessages() || maxBytes > limits.maxBytes()) {
            moveLimitsToBacklog(maxMessages, maxBytes);
        }
    }

    /** Sets the limits in force to the largest backlog, within the configured limits and these ceilings. */
    private void moveLimitsToBacklog(long messageCeiling, long byteCeiling) {
        maxMessages = limits.maxMessages();
        maxBytes = limits.maxBytes();
        for (MessageQueue queue : destination.queues()) {
            maxMessages = Math.max(maxMessages, Math.min(messageCeiling, messageCount(queue)));
            maxBytes = Math.max(maxBytes, Math.min(byteCeiling, byteCount(queue)));
        }
    }

    public boolean isPaused() {
        return properties.isPausedForSenders();
    }

    /** Whether sends to the closed destination are rejected, as soon as its counts are exact. */
    public boolean mayReject() {
        return !isPaused() && limits.atLimit() == AtLimit.REFUSE;
    }

    /** Whether sends to the closed destination are rejected at once instead of blocked. */
    public boolean isRejecting() {
        return mayReject() && isCertain();
    }

    /** Whether the closed destination is paused or at a limit. If not, it may open as soon as its counts are exact. */
    public boolean isCertain() {
        MessageQueue full = isPaused() ? null : fullQueue();
        BacklogIndex index = full == null ? null : BacklogIndex.of(full);
        return index == null || index.isExact() && !isAgeUnknown(full);
    }

    /** The first queue that has reached a limit, or may have while its index catches up; null if there is none. */
    public MessageQueue fullQueue() {
        return firstAt(limits.maxMessages(), limits.maxBytes());
    }

    private MessageQueue firstAt(long messages, long bytes) {
        List<MessageQueue> queues = destination.queues();
        for (int i = 0; i < queues.size() && limits.isAny() && !limits.isForOldest(); i++) {
            if (limitOf(queues.get(i), messages, bytes) != null) {
                return queues.get(i);
            }
        }
        return null;
    }

    /** Names the limit for which a queue has reached the given level; null if there is none. */
    private String limitOf(MessageQueue queue, long messages, long bytes) {
        if (limits.maxMessages() > 0 && messageCount(queue) >= messages) {
            return "maxMessages=" + limits.maxMessages();
        } else if (limits.maxBytes() > 0 && byteCount(queue) >= bytes) {
            return "maxBytes=" + limits.maxBytes();
        } else if (limits.maxAgeMs() > 0 && isTooOld(queue)) {
            return "maxAgeMs=" + limits.maxAgeMs();
        }
        return null;
    }

    /** A queue without an index has messages of this destination only. */
    private long messageCount(MessageQueue queue) {
        BacklogIndex index = BacklogIndex.of(queue);
        return index == null ? queue.messageCount() : index.messageCount(destination.nameText());
    }

    private long byteCount(MessageQueue queue) {
        BacklogIndex index = BacklogIndex.of(queue);
        return index == null ? queue.byteCount() : index.byteCount(destination.nameText());
    }

    private boolean isTooOld(MessageQueue queue) {
        BacklogIndex index = BacklogIndex.of(queue);
        DestinationBacklog backlog = index == null ? null : index.backlog(destination.nameText());
        return index != null && index.isRebuilding()
                || isAgeUnknown(queue)
                || backlog != null && backlog.findOldest() && backlog.isOldestTooOld(sendDestinations.nowMs());
    }

    /** After a stall or a clock jump, a delayed message can be too old before it is released. */
    private boolean isAgeUnknown(MessageQueue queue) {
        return limits.maxAgeMs() > 0
                && QueueEntryDeadlines.isReleasePending(queue, sendDestinations.nowMs() - limits.maxAgeMs());
    }

    /** Whether producers should send synchronously, because the next message may be blocked or rejected. */
    public boolean needsSynchronousSends() {
        if (isPaused()) {
            return true;
        }
        List<MessageQueue> queues = destination.queues();
        for (int i = 0; i < queues.size() && !limits.isForOldest(); i++) {
            if (limitOf(queues.get(i), limits.maxMessages() - NEAR_MESSAGES, limits.maxBytes() - NEAR_BYTES) != null) {
                return true;
            }
        }
        return false;
    }

    /** Describes why the gate is closed, and the remedy. */
    public String describe() {
        if (condition != null) {
            return condition.reason().get();
        } else if (isPaused()) {
            return "senders are paused: destination=" + destination.uri() + " reason=\"" + properties.pauseReason()
                    + "\" remedy=\"epona destinations resume " + destination.uri() + "\"";
        }
        MessageQueue full = fullQueue();
        String reached = full == null
                ? ""
                : " " + limitOf(full, limits.maxMessages(), limits.maxBytes()) + " messages=" + messageCount(full)
                        + " bytes=" + byteCount(full);
        return "destination is full: destination=" + destination.uri() + reached;
    }

    /** Opens the gate for good, because it was replaced or the destination was deleted. */
    void retire() {
        isRetired = true;
    }
}
