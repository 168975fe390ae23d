package io.epona.testing.model;

import io.epona.testing.driver.ModelDestinationName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Models requeueing, delayed delivery, and the ways in which a message leaves its queue without being consumed. */
final class MessageLifecycleModel {
    private static final long REJECTION_DELAY_MS = 1_000;
    private static final long FIRST_BACKOFF_MS = 1_000;
    private static final int EXTRA_SUSPECTED_DELIVERIES = 5;
    /** By delivery count, from the limit. */
    private static final List<Integer> SUSPECTED_DELAYS_S = List.of(1, 2, 4, 8, 16);

    private final DestinationTopologyModel topology;
    /**
     * Where last values have become due in this step, and where some have expired, were evicted or may have been taken.
     */
    private final Set<ModelQueue> keyedArrivals = new HashSet<>();

    private final Set<ModelQueue> keyedDepartures = new HashSet<>();
    private final Set<ModelQueue> expiries = new HashSet<>();

    MessageLifecycleModel(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    /** Why a delivered message is requeued. */
    enum Return {
        UNSEEN,
        SEEN,
        /** Its consumer has ended, probably before it began the message. */
        PREFETCHED,
        /** Backpressure has failed its transaction. */
        BLOCKED,
        /** Its consumer has ended, perhaps because of the message. */
        SUSPECTED
    }

    void requeue(ModelMessageCopy copy, Return reason) {
        if (copy.state == ModelMessageCopy.State.GONE) {
            return;
        }
        long limit = maxDeliveries(copy.source.modelDestinationName);
        if (reason == Return.SEEN || reason == Return.SUSPECTED) {
            copy.deliveryCount++;
            copy.failureCount++;
        } else if (reason != Return.UNSEEN) {
            copy.deliveryCount = Math.max(1, copy.deliveryCount);
        }
        copy.release(ModelMessageCopy.State.READY);
        copy.readyStep = topology.step;
        ModelDestinationPolicy policy = topology.policy(copy.source.modelDestinationName);
        long failures = 0;
        long delayMs = 0;
        if (reason == Return.SEEN) {
            failures = copy.failureCount;
            delayMs = policy.redeliveryDelayMs(copy.failureCount);
        } else if (reason == Return.BLOCKED) {
            delayMs = policy.redeliveryDelayMs(1) > 0
                    ? policy.redeliveryDelayMs(Math.max(1, copy.failureCount))
                    : backoffMs(copy);
        } else if (reason == Return.SUSPECTED) {
            failures = copy.failureCount - EXTRA_SUSPECTED_DELIVERIES;
            if (DestinationTopologyModel.reaches(copy.failureCount, limit)) {
                int beyond = (int) Math.min(copy.failureCount - limit, SUSPECTED_DELAYS_S.size() - 1);
                delayMs = 1_000L * SUSPECTED_DELAYS_S.get(beyond);
            }
        }
        if (copy.isExpired(topology.nowMs)) {
            expire(copy);
        } else if (DestinationTopologyModel.reaches(failures, limit)) {
            deadLetter(copy, policy.queueOf("deadLetterQueue"), "maxDeliveries");
        } else if (copy.isSuperseded) {
            copy.remove();
        } else if (delayMs > 0) {
            copy.state = ModelMessageCopy.State.AWAITING_REDELIVERY;
            copy.dueMs = topology.nowMs + delayMs;
        }
    }

    /** The queue of a sole consumer pauses instead, which the scenario waits for. */
    private long backoffMs(ModelMessageCopy copy) {
        copy.wasBlocked = true;
        return copy.source.consumers.size() > 1 && copy.source.exclusivity == ModelQueue.Exclusivity.OFF
                ? FIRST_BACKOFF_MS
                : 0;
    }

    /** A restart forgets the backoff, and a limit may evict during it. */
    boolean canPredictBackoff(ModelMessageCopy copy) {
        return !copy.wasBlocked
                && copy.source.exclusivity != ModelQueue.Exclusivity.UNSETTLED
                && (!hasLimit(copy.source) || copy.source.consumers.stream().allMatch(each -> each.credit == 0));
    }

    /** The application has received the message, and reports a failure. */
    void fail(ModelMessageCopy copy) {
        copy.noteSettled();
        requeue(copy, Return.SEEN);
    }

    void reject(ModelMessageCopy copy) {
        ModelDestinationPolicy policy = topology.policy(copy.source.modelDestinationName);
        copy.noteSettled();
        copy.deliveryCount++;
        copy.failureCount++;
        copy.release(ModelMessageCopy.State.READY);
        if (copy.isExpired(topology.nowMs)) {
            expire(copy);
        } else if (!keepsFailures(copy.source.modelDestinationName)) {
            deadLetter(copy, policy.queueOf("deadLetterQueue"), "rejected");
        } else if (copy.isSuperseded) {
            copy.remove();
        } else {
            copy.state = ModelMessageCopy.State.AWAITING_REDELIVERY;
            copy.dueMs = topology.nowMs + Math.max(REJECTION_DELAY_MS, policy.redeliveryDelayMs(copy.failureCount));
        }
    }

    /** 0 for no limit. */
    private long maxDeliveries(ModelDestinationName destination) {
        return keepsFailures(destination) ? 0 : topology.policy(destination).number("maxDeliveries");
    }

    /** Whether it is a dead-letter queue that redelivers without limit. */
    private boolean keepsFailures(ModelDestinationName destination) {
        ModelDestinationPolicy policy = topology.policy(destination);
        if (destination.equals(policy.queueOf("deadLetterQueue"))) {
            return true;
        } else if (policy.hasAnyOf("maxDeliveries", "deadLetterQueue")) {
            return false;
        }
        boolean isDefault = !policy.pattern().containsKey("maxDeliveries");
        return policy.isPatternsDeadLetterQueue() || isDefault && isNamedForDeadLetters(destination);
    }

    private boolean isNamedForDeadLetters(ModelDestinationName queue) {
        return topology.destinations.keySet().stream()
                .map(topology::policy)
                .anyMatch(policy ->
                        queue.equals(policy.queueOf("deadLetterQueue")) || queue.equals(policy.queueOf("expiryQueue")));
    }

    private void expire(ModelMessageCopy copy) {
        expiries.add(copy.source);
        ModelDestinationName queue = expiryQueueOf(copy.source.modelDestinationName);
        // A wildcard subscription without an expiry queue uses that of the message's topic.
        if (queue == null && copy.source.modelDestinationName.isTopic()) {
            queue = expiryQueueOf(copy.message().destination());
        }
        deadLetter(copy, queue, "expired");
    }

    private ModelDestinationName expiryQueueOf(ModelDestinationName destination) {
        return topology.policy(destination).queueOf("expiryQueue");
    }

    /** @param queue null to drop it */
    private void deadLetter(ModelMessageCopy copy, ModelDestinationName queue, String cause) {
        long dueMs = copy.isWaiting() && copy.dueMs > topology.nowMs ? copy.dueMs : 0;
        copy.remove();
        if (isKeyed(copy)) {
            keyedDepartures.add(copy.source);
        }
        if (queue != null) {
            ModelMessageArrival moved =
                    new ModelMessageArrival(copy.message().movedTo(queue, 0), cause, copy.arrival.isReplayed, dueMs);
            // A non-durable subscription may mark messages from history only as it delivers them.
            moved.isFlagOptional = copy.arrival.isFlagOptional || moved.isReplayed && !copy.source.isDurable();
            moved.replayedFrom = copy.arrival.replayedFrom;
            topology.unordered.addAll(topology.publish(moved, null));
        }
    }

    /** Expires what is too old, and makes ready what is due; whether there was any. */
    boolean applyClock(ModelQueue source) {
        boolean isChanged = false;
        for (ModelMessageCopy copy : List.copyOf(source.copies)) {
            if (copy.state == ModelMessageCopy.State.DELAYED && copy.dueMs <= topology.nowMs && isKeyed(copy)) {
                keyedArrivals.add(copy.source);
            }
            if (copy.holdsGroupBack() && copy.dueMs <= topology.nowMs) {
                source.released.add(copy);
            }
            if (!copy.isInFlight() && copy.isExpired(topology.nowMs)) {
                expire(copy);
                isChanged = true;
            } else if (copy.isWaiting() && copy.dueMs <= topology.nowMs) {
                copy.state = ModelMessageCopy.State.READY;
                copy.readyStep = topology.step;
                isChanged = true;
            }
        }
        return isChanged;
    }

    private boolean isKeyed(ModelMessageCopy copy) {
        return copy.message().properties().key() != null
                && topology.hasLastValueKey(copy.message().destination());
    }

    /**
     * Ends a step; whether the broker has had a choice in it between replacing a value and delivering, evicting or
     * expiring it, because the newer one came by the broker's own doing, or in whether a limit still counts a message
     * that has just expired.
     */
    boolean endStep() {
        topology.unordered.stream().filter(this::isKeyed).forEach(copy -> keyedArrivals.add(copy.source));
        boolean isRace = keyedArrivals.stream().anyMatch(source -> keyedDepartures.contains(source) || hasLimit(source))
                || expiries.stream().anyMatch(this::hasLimit);
        for (ModelQueue source : topology.sources()) {
            source.released.clear();
            source.groupsHeldAfterIsolation.clear();
            source.acknowledgedGroups.clear();
        }
        expiries.clear();
        keyedArrivals.clear();
        keyedDepartures.clear();
        return isRace;
    }

    private boolean hasLimit(ModelQueue source) {
        return topology.destinations.keySet().stream()
                .anyMatch(destination -> source.covers(destination)
                        && topology.policy(destination).hasLimit());
    }

    /** Removes all but the newest value of each key, and marks those that are in flight. */
    void replaceValues(ModelQueue source) {
        if (source.size() < 2) {
            return;
        }
        Set<List<Object>> keys = new HashSet<>();
        List<ModelMessageCopy> newestFirst = source.copies.stream()
                .filter(copy -> copy.state != ModelMessageCopy.State.DELAYED && isKeyed(copy))
                .sorted(ModelMessageCopy.ARRIVAL_ORDER.reversed())
                .toList();
        for (ModelMessageCopy copy : newestFirst) {
            if (keys.add(List.of(
                    copy.message().destination(), copy.message().properties().key()))) {
                continue;
            } else if (copy.isInFlight()) {
                copy.isSuperseded = true;
            } else {
                // A waiting consumer may have taken it in the moment before its successor came.
                boolean isNewlyAvailable = copy.readyStep == topology.step || source.resumedStep == topology.step;
                if (isNewlyAvailable && source.consumers.stream().anyMatch(each -> each.credit > 0)) {
                    keyedDepartures.add(source);
                }
                copy.remove();
            }
        }
    }

    /** Applies the limits that remove the oldest ready messages; whether any went. */
    boolean evict(ModelQueue source) {
        Map<ModelDestinationName, List<ModelMessageCopy>> readyByOrigin = new LinkedHashMap<>();
        for (ModelMessageCopy copy : source.copies) {
            if (copy.state == ModelMessageCopy.State.READY) {
                readyByOrigin
                        .computeIfAbsent(copy.message().destination(), origin -> new ArrayList<>())
                        .add(copy);
            }
        }
        int before = source.size();
        readyByOrigin.forEach((origin, ready) -> evict(topology.policy(origin), ready));
        return source.size() != before;
    }

    private void evict(ModelDestinationPolicy policy, List<ModelMessageCopy> ready) {
        boolean isMoving = "deadLetter".equals(policy.text("atLimit"));
        if (!policy.hasLimit() || !policy.evicts() || isMoving && !canMove(policy)) {
            return;
        }
        ready.sort(ModelMessageCopy.ARRIVAL_ORDER);
        while (!ready.isEmpty() && isOverLimit(policy, ready)) {
            deadLetter(ready.remove(0), isMoving ? policy.queueOf("deadLetterQueue") : null, "limit");
        }
    }

    private boolean canMove(ModelDestinationPolicy policy) {
        return movesAtLimit(policy) && !isOnCycle(policy) && !topology.isDiskFull;
    }

    private boolean isOverLimit(ModelDestinationPolicy policy, List<ModelMessageCopy> ready) {
        return DestinationTopologyModel.reaches(ready.size() - 1, policy.number("maxMessages"))
                || ready.size() > 1
                        && DestinationTopologyModel.reaches(
                                DestinationTopologyModel.bytesOf(ready), policy.number("maxBytes"))
                || DestinationTopologyModel.reaches(topology.nowMs - ready.get(0).arrivalMs, policy.number("maxAgeMs"));
    }

    private static boolean movesAtLimit(ModelDestinationPolicy policy) {
        boolean isOwn = policy.hasAnyOf("atLimit", "deadLetterQueue", "maxMessages", "maxBytes", "maxAgeMs");
        return policy.hasLimit()
                && "deadLetter".equals(policy.text("atLimit"))
                && policy.queueOf("deadLetterQueue") != null
                && (isOwn || !policy.isPatternsDeadLetterQueue());
    }

    /** The test's chains are shorter than the 16 queues that the broker follows. */
    private boolean isOnCycle(ModelDestinationPolicy start) {
        Set<ModelDestinationName> visited = new HashSet<>();
        ModelDestinationPolicy policy = start;
        while (movesAtLimit(policy) && visited.add(policy.modelDestinationName())) {
            policy = topology.policy(policy.queueOf("deadLetterQueue"));
        }
        return policy.modelDestinationName().equals(start.modelDestinationName());
    }
}
