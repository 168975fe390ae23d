package io.epona.broker.destination;

import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueFigures;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationLimits.AtLimit;
import io.epona.broker.settings.DestinationProperties;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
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
    private boolean isAwaitingTrim;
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

    /** The queue, or the subscriptions of the topic, each of which has the limits for itself; none once it is over. */
    public List<MessageQueue> queues() {
        return isOver ? List.of() : target.queues();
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
        return !isPaused() && limits.atLimit() == AtLimit.REFUSE;
    }

    /** The first queue that keeps messages out because it has reached a limit, null if there is none. */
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
        if (limits.maxMessages() > 0 && queue.messageCount() + nearMessages >= limits.maxMessages()) {
            return "maxMessages=" + limits.maxMessages();
        } else if (limits.maxBytes() > 0 && queue.byteCount() + nearBytes >= limits.maxBytes()) {
            return "maxBytes=" + limits.maxBytes();
        } else if (limits.maxAgeMs() > 0 && isOlder(QueueFigures.of(queue).oldestNumber())) {
            return "maxAgeMs=" + limits.maxAgeMs();
        }
        return null;
    }

    /** Numbers of messages keep up with the time of day in microseconds; 0 is no message. */
    private boolean isOlder(long number) {
        return number != 0 && targets.nowMs() - TimeUnit.MICROSECONDS.toMillis(number) >= limits.maxAgeMs();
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
                : " " + limitOf(full, 0, 0) + " messages=" + full.messageCount() + " bytes=" + full.byteCount();
        return "destination is full: destination=" + target.uri() + reached;
    }

    /** Has something tried once it may succeed; that finds out by itself whether it has to wait again. */
    public void await(Runnable attempt) {
        waiting.add(attempt);
        targets.onAwaited(this);
    }

    public void forget(Runnable attempt) {
        waiting.remove(attempt);
    }

    int waitingCount() {
        return waiting.size();
    }

    /** Lets those who wait try again, in their order, as long as it is open; whether there were any. */
    boolean release() {
        int count = waiting.size();
        while (!waiting.isEmpty() && isOpen()) {
            waiting.remove().run();
        }
        return waiting.size() != count;
    }

    /** Messages have come: the oldest may have to go. */
    public void onAdded() {
        if (limits.isForOldest() && !isAwaitingTrim) {
            isAwaitingTrim = true;
            targets.awaitTrim(this);
        }
    }

    /** It is being looked at whether the oldest have to go. */
    void beginTrim() {
        isAwaitingTrim = false;
    }

    /** Another one has taken its place, or the destination is gone. */
    void end() {
        isOver = true;
        if (!waiting.isEmpty()) {
            targets.onAwaited(this);
        }
    }

    public boolean isOver() {
        return isOver;
    }
}
