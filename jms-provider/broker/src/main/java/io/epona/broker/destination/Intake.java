package io.epona.broker.destination;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationProperties;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * What keeps messages out of a queue or topic: its senders are paused, or it has limits. Most destinations have none of that, and
 * no intake. Event loop only.
 */
public final class Intake {
    /** This near to a limit, what is sent without waiting for an answer could exceed it. */
    private static final long NEAR_MESSAGES = 1_000;

    private static final long NEAR_BYTES = 4 * 1024 * 1024;

    private final Targets targets;
    private final Target target;
    private final DestinationLimits limits;
    private final DestinationProperties properties;
    private final Queue<Runnable> waiting = new ArrayDeque<>(1);
    /** Sends and commits that wait only until it is known whether they have to be refused. */
    private final Queue<Runnable> undecided = new ArrayDeque<>(1);

    private boolean isOver;

    Intake(Targets targets, Target target, DestinationLimits limits, DestinationProperties properties) {
        this.targets = targets;
        this.target = target;
        this.limits = limits;
        this.properties = properties;
    }

    /**
     * The first one that is closed among those of the destinations of a transaction; null for none.
     *
     * @param isConsumed whether the transaction also takes messages from a queue: it makes room there, and need not wait for it
     */
    public static Intake closedOf(Iterable<Target> targets, Predicate<MessageQueue> isConsumed) {
        for (Target target : targets) {
            Intake intake = target.intake();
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

    /** Whether it takes messages now. */
    public boolean isOpen() {
        return isOver || !isPaused() && fullQueue() == null;
    }

    public boolean isPaused() {
        return properties.isPausedForSenders();
    }

    /** Whether a sender that finds it closed is refused at once, and need not wait. */
    public boolean isRefusing() {
        if (isPaused() || limits.atLimit() != AtLimit.REFUSE) {
            return false;
        }
        MessageQueue full = fullQueue();
        BacklogIndex index = full == null ? null : BacklogIndex.of(full);
        return index == null || index.isExact();
    }

    /** The first queue that has reached a limit or, while its index catches up, may have; null if there is none. */
    public MessageQueue fullQueue() {
        List<MessageQueue> queues = target.queues();
        for (int i = 0; i < queues.size() && limits.isAny() && !limits.isForOldest(); i++) {
            if (limitOf(queues.get(i), 0, 0) != null) {
                return queues.get(i);
            }
        }
        return null;
    }

    /** Which limit a queue has reached, or is nearer to than this; null for none. */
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
        Backlog backlog = index == null ? null : index.backlog(target.nameText());
        return index != null && index.isRebuilding()
                || backlog != null && backlog.findOldest() && backlog.isOldestTooOld(targets.nowMs());
    }

    /** Whether senders should wait for the outcome of each message, since the next one may be kept out. */
    public boolean wantsCare() {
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

    /** Why it is closed, and what to do. */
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

    /** Has something tried once it may succeed; that finds out by itself whether it has to wait again. */
    public void await(Runnable attempt) {
        waiting.add(attempt);
        targets.onAwaited(this);
    }

    /** As {@link #await}, for an attempt that is also repeated once it is certain to be refused. */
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

    /** Lets those who wait try again, in their order, as long as it is open; whether there were any. */
    boolean release() {
        boolean isAny = false;
        while (!undecided.isEmpty() && (isOpen() || isRefusing())) {
            undecided.remove().run();
            isAny = true;
        }
        while (!waiting.isEmpty() && isOpen()) {
            waiting.remove().run();
            isAny = true;
        }
        return isAny;
    }

    /** Another one has taken its place, or the destination is gone. */
    void end() {
        isOver = true;
        if (waitingCount() > 0) {
            targets.onAwaited(this);
        }
    }
}
