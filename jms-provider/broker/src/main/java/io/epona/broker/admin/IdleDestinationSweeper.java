package io.epona.broker.admin;

import io.epona.broker.destination.DestinationListener;
import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.WildcardBacklogs;
import io.epona.broker.destination.delivery.SentMessageRouter;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.security.access.AccessControl;
import io.epona.broker.session.ConnectionRegistry;
import io.epona.broker.settings.AutoDeletion;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.NamePattern;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.memory.HeapBudget;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.logging.AsyncLogger;
import io.epona.shaded.org.agrona.collections.IntHashSet;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Deletes the queues and topics that were created on first use, once they have been empty and unused for their idle
 * time. Event loop only.
 *
 * <p>It polls their activity counters, so sends and consumers pay nothing for it. The idle time runs on the event
 * loop's monotonic clock, and starts again after a restart or a failover.
 */
public final class IdleDestinationSweeper implements DestinationListener {
    private static final AsyncLogger LOGGER = AsyncLogger.of(IdleDestinationSweeper.class);
    private static final long NEVER = -1;
    private static final long TOPIC_IDLE_MS = TimeUnit.MINUTES.toMillis(5);
    private static final long INTERVAL_MS = 1_000;
    private static final int MAX_VISITS = 20_000;
    private static final int MAX_DELETIONS = 256;
    /** The heap size of a remembered deletion with a name of ordinary length. */
    private static final long DELETION_BYTES = 192;

    /** So many new candidates cause an extra step, which lets deletion keep up with any rate of creation. */
    private static final int BURST = 64;

    private static final int BURST_VISITS = 4 * BURST;

    private final JournalEffectWriter effects;
    private final SentMessageRouter router;
    private final DestinationRegistry destinations;
    private final DestinationDeleter deleter;
    private final ConnectionRegistry connections;
    private final Supplier<DestinationDependents> newDependents;
    private final AccessControl access;
    private final HeapBudget heap;
    private final BrokerEventLoop loop;

    /** In the order of their next visits. */
    private final Queue<Candidate> candidates = new ArrayDeque<>();

    private final IntHashSet candidateNumbers = new IntHashSet();
    private int lastRecovered;
    private int burstCount;
    private BrokerEventLoop.Timer timer = () -> {};
    private boolean isSweepNear;
    private long sweptNs;
    private long sweptChangeCount = Long.MIN_VALUE;
    private boolean hasWarned;

    private static final class Candidate {
        final int number;

        /** The activity counter when it was first found unused; negative while it is in use. */
        long activity = -1;

        long idleSinceNs;

        /**
         * Whether it has been idle for long enough, but could not be deleted. Its idle time starts again once it can.
         */
        boolean isKept;

        Candidate(int number) {
            this.number = number;
        }
    }

    public IdleDestinationSweeper(
            DestinationRegistry destinations,
            JournalEffectWriter effects,
            SentMessageRouter router,
            DestinationDeleter deleter,
            Supplier<DestinationDependents> newDependents,
            ConnectionRegistry connections,
            AccessControl access,
            HeapBudget heap,
            BrokerEventLoop loop) {
        this.effects = effects;
        this.router = router;
        this.destinations = destinations;
        this.deleter = deleter;
        this.connections = connections;
        this.newDependents = newDependents;
        this.access = access;
        this.heap = heap;
        this.loop = loop;
    }

    /** Called once, after recovery. Without auto-creation nothing is deleted, since no client could bring it back. */
    public void begin() {
        if (destinations.isAutoCreated()) {
            lastRecovered = destinations.lastNumber();
            destinations.addListener(this);
            destinations.queues().forEach(queue -> add(queue.number()));
            for (Topic topic : destinations.topics()) {
                // Recovery does not tell to which topics the messages of a wildcard subscription belong.
                topic.onQueued(1, router.numbers().last());
                add(topic.number());
            }
            onCycle();
        }
    }

    @Override
    public void onDefined(int number) {
        if (add(number) && ++burstCount == BURST) {
            burstCount = 0;
            loop.schedule(0, () -> step(BURST_VISITS));
        }
    }

    private boolean add(int number) {
        boolean isAdded = idleMs(number, nameOf(number)) != NEVER && candidateNumbers.add(number);
        if (isAdded) {
            candidates.add(new Candidate(number));
        }
        return isAdded;
    }

    /**
     * Called in each duty cycle. A timer of its own would keep an idle cluster replicating, so a sweep follows only the
     * broker's other work. The cycles just after a sweep may be its own doing, and count only if they change something.
     */
    public void onCycle() {
        if (!isSweepNear
                && !candidates.isEmpty()
                && (changeCount() != sweptChangeCount || elapsedMs(sweptNs) >= INTERVAL_MS)) {
            scheduleSweep(INTERVAL_MS);
        }
    }

    private long changeCount() {
        return effects.writtenLength() + router.appender().publishedCount() - connections.consumerCount();
    }

    private long elapsedMs(long sinceNs) {
        return TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - sinceNs);
    }

    private void scheduleSweep(long delayMs) {
        timer.cancel();
        isSweepNear = delayMs <= INTERVAL_MS;
        timer = loop.schedule(delayMs, this::sweep);
    }

    private void sweep() {
        isSweepNear = false;
        long nextMs = step(MAX_VISITS);
        sweptNs = loop.nanoTime();
        sweptChangeCount = changeCount();
        if (nextMs != Long.MAX_VALUE) {
            scheduleSweep(nextMs);
        }
    }

    /** @return the delay after which there is more to do even if nothing changes; the highest long for never */
    private long step(int maxVisits) {
        if (effects.reserve().isDiskFull()) {
            // The rest of a full disk is for acknowledgements and compaction.
            return Long.MAX_VALUE;
        }
        DestinationDependents dependents = newDependents.get();
        WildcardBacklogs backlogs = new WildcardBacklogs();
        long nextMs = candidates.size() > maxVisits ? INTERVAL_MS : Long.MAX_VALUE;
        int deletedCount = 0;
        for (int i = Math.min(maxVisits, candidates.size()); i > 0 && deletedCount < MAX_DELETIONS; i--) {
            Candidate candidate = candidates.remove();
            QueueName name = nameOf(candidate.number);
            long idleMs = idleMs(candidate.number, name);
            long remainingMs = idleMs == NEVER ? Long.MAX_VALUE : remainingMs(candidate, idleMs, backlogs);
            if (remainingMs == 0 || candidate.isKept && remainingMs != Long.MAX_VALUE) {
                remainingMs = checkDependents(candidate, name, idleMs, dependents);
            }
            boolean isDeleted = remainingMs == 0;
            if (isDeleted) {
                delete(candidate.number, name);
            }
            if (isDeleted || idleMs == NEVER) {
                candidateNumbers.remove(candidate.number);
            } else {
                candidates.add(candidate);
            }
            deletedCount += isDeleted ? 1 : 0;
            nextMs = isDeleted ? nextMs : Math.min(nextMs, Math.max(INTERVAL_MS, remainingMs));
        }
        return deletedCount == MAX_DELETIONS ? 1 : nextMs;
    }

    /** Null if the destination has been deleted. */
    private QueueName nameOf(int number) {
        MessageQueue queue = destinations.queueByNumber(number);
        Topic topic = destinations.topicByNumber(number);
        return queue != null ? queue.fullName() : topic != null ? QueueName.ofTopic(topic.name()) : null;
    }

    /** How long a destination must be idle, or {@link #NEVER}. */
    private long idleMs(int number, QueueName name) {
        if (name == null) {
            return NEVER;
        }
        DestinationProperties properties = destinations.properties(name.destination(), name.isTopic());
        if (!properties.isEmpty()) {
            // Deleting would discard the properties, so the destination is deleted only if its own properties enable
            // auto-deletion.
            long ownMs = properties.over(AutoDeletion.DEFAULT).afterMs();
            return ownMs > 0 ? ownMs : NEVER;
        }
        return switch (destinations.origin(number)) {
            case DECLARED -> NEVER;
            case AUTO_DELETE -> 0;
            case FIRST_USE -> configuredIdleMs(name);
        };
    }

    private long configuredIdleMs(QueueName name) {
        long configuredMs = configuredMs(name);
        if (configuredMs > 0) {
            return configuredMs;
        } else if (!name.isTopic()) {
            return NEVER;
        }
        return isHeapShort() ? 0 : TOPIC_IDLE_MS;
    }

    private boolean isHeapShort() {
        return heap.estimate() > heap.limit() / 2;
    }

    /**
     * A deletion is remembered for as long as its messages are in the journal, which a backlog prolongs without limit.
     * That is not charged to the budget: an exhausted budget would stop the writes that let old segments go.
     */
    private boolean hasRoomForDeletions() {
        return deleter.rememberedCount() * DELETION_BYTES < heap.limit() / 4;
    }

    private long configuredMs(QueueName name) {
        return destinations
                .policies()
                .autoDeletion(name.destination(), name.isTopic())
                .afterMs();
    }

    /**
     * Returns how much longer a candidate must stay idle: more than 0 until a second visit has found it unused, and
     * {@link Long#MAX_VALUE} while it is in use.
     */
    private long remainingMs(Candidate candidate, long idleMs, WildcardBacklogs backlogs) {
        long activity = activityIfUnused(candidate.number, backlogs);
        boolean isUnchanged = activity == candidate.activity;
        candidate.activity = activity;
        if (activity < 0) {
            return Long.MAX_VALUE;
        } else if (isUnchanged) {
            return Math.max(0, idleMs - elapsedMs(candidate.idleSinceNs));
        }
        candidate.idleSinceNs = loop.nanoTime();
        return Math.max(1, idleMs);
    }

    /** Negative if the destination has messages, consumers or subscriptions. */
    private long activityIfUnused(int number, WildcardBacklogs backlogs) {
        MessageQueue queue = destinations.queueByNumber(number);
        if (queue != null) {
            return DestinationDeleter.isUnused(queue) ? queue.activity() : -1;
        }
        Topic topic = destinations.topicByNumber(number);
        // Its messages stay in wildcard subscriptions without it, and lose nothing but the effect of its properties.
        boolean isDispensable = isHeapShort()
                && hasRoomForDeletions()
                && destinations.properties(topic.name(), true).isEmpty();
        boolean isUnused =
                topic.ownSubscriptions().isEmpty() && (isDispensable || !topic.mayHaveQueuedMessages(backlogs));
        return isUnused ? topic.activity() : -1;
    }

    /** Returns like {@link #remainingMs}. A destination that must be kept counts as in use, and so needs no timer. */
    private long checkDependents(Candidate candidate, QueueName name, long idleMs, DestinationDependents dependents) {
        boolean wasKept = candidate.isKept;
        candidate.isKept = !canBeRecreated(name)
                || dependents.isNeeded(candidate.number, name, mayHaveHistory(candidate.number, name));
        if (candidate.isKept) {
            return Long.MAX_VALUE;
        } else if (wasKept) {
            candidate.idleSinceNs = loop.nanoTime();
            return Math.max(1, idleMs);
        }
        return 0;
    }

    private boolean mayHaveHistory(int number, QueueName name) {
        return number <= lastRecovered
                || destinations.sendDestinations().hasJournaled(name.destination(), !name.isTopic());
    }

    private void delete(int number, QueueName name) {
        boolean mayHaveHistory = mayHaveHistory(number, name);
        if (name.isTopic()) {
            deleter.remove(destinations.topicByNumber(number), mayHaveHistory);
        } else {
            deleter.remove(destinations.queueByNumber(number), mayHaveHistory);
        }
        SecurityAuditLog.log("deleted", null, "broker", "destination", name.uri(), "reason", "idle");
    }

    /** A producer that may not create the destination would fail, and its unconfirmed sends would be dropped. */
    private boolean canBeRecreated(QueueName name) {
        String text = name.destination();
        if (name.isTopic() && NamePattern.isPattern(text)
                || access.users()
                        .mayAllUsersCreate(
                                name.isTopic() ? PermissionScope.topic(text) : PermissionScope.queue(text))) {
            return true;
        }
        // Rather than all sends being rejected, a subscriber cannot subscribe to this one topic until its next message.
        boolean isHeapNearlyFull = heap.estimate() > heap.limit() - heap.limit() / 4;
        if (name.isTopic() && isHeapNearlyFull && access.users().mayAllSendersCreate(PermissionScope.topic(text))) {
            return true;
        }
        if (!hasWarned && (!name.isTopic() || configuredMs(name) > 0)) {
            hasWarned = true;
            LOGGER.warn(
                    "idle destination is kept, because a role may use it but not create it: destination={}"
                            + " remedy=\"give create to all roles with send or receive on it\"",
                    name.uri());
        }
        return false;
    }
}
