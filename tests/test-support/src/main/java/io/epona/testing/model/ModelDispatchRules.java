package io.epona.testing.model;

import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelMessageProperties;
import io.epona.testing.driver.ObservedDelivery;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Decides which consumer may receive which message, and which it must receive. Where the manual leaves the choice to
 * the broker, any choice is accepted. An instance is valid while the model changes only by deliveries.
 */
final class ModelDispatchRules {
    private final DestinationTopologyModel topology;
    private final Map<ModelQueue, ModelQueueIndex> indexes = new HashMap<>();

    ModelDispatchRules(DestinationTopologyModel topology) {
        this.topology = topology;
    }

    /** Whether a consumer gets a message that is ready. */
    private enum Verdict {
        NEVER,
        MAY,
        MUST
    }

    private ModelQueueIndex indexOf(ModelConsumer consumer) {
        return indexes.computeIfAbsent(consumer.source, ModelQueueIndex::new);
    }

    /** The ready copy that a delivery is of; null if there is none. */
    ModelMessageCopy find(ModelConsumer consumer, ObservedDelivery delivery) {
        return indexOf(consumer).find(delivery);
    }

    /**
     * Checks a delivery, and notes it.
     *
     * @param isAlone whether no other consumer of the source had credit in this step
     */
    void deliver(ModelConsumer consumer, ModelMessageCopy copy, ObservedDelivery delivery, boolean isAlone) {
        Supplier<String> details =
                () -> delivery + " to " + consumer + topology.describe(consumer.source.modelDestinationName);
        checkContent(copy, delivery);
        ModelViolation.unless(copy.allowsCount(delivery.count()), "wrong delivery count", details);
        ModelViolation.unless(consumer.credit > 0 && !consumer.isClosed, "delivery without credit", details);
        ModelViolation.unless(verdict(consumer, copy) != Verdict.NEVER, "delivered to the wrong consumer", details);
        for (ModelMessageCopy other : indexOf(consumer).ready) {
            if (other == copy) {
                break;
            } else if (precedes(other, copy)) {
                Verdict verdict = verdict(consumer, other);
                boolean mayWait = mayStillWaitForGroup(other)
                        || mayAwaitDurability(other, copy, consumer)
                        || wasHeldByBranch(other) && !wasHeldByBranch(copy);
                boolean isSkipped = other.sharesGroupWith(copy) && isSamePriority(other, copy)
                        ? verdict != Verdict.NEVER
                        : isAlone && verdict == Verdict.MUST && !mayWait;
                ModelViolation.unless(
                        !isSkipped, "delivered out of order", () -> "before " + other + " " + details.get());
            }
        }
        consumer.credit--;
        consumer.held.add(copy);
        consumer.source.owner = consumer;
        String group = copy.message().properties().group();
        consumer.source.groupOwners.put(group, consumer);
        if (consumer.source.hasStickyGroups) {
            consumer.source.pinnedGroups.add(group);
        }
        copy.state = ModelMessageCopy.State.DELIVERED;
        copy.holder = consumer;
        copy.delivery = delivery;
        indexOf(consumer).onDelivered(copy);
    }

    static void checkContent(ModelMessageCopy copy, ObservedDelivery delivery) {
        ModelMessage message = copy.message();
        ObservedDelivery.Headers headers =
                new ObservedDelivery.Headers(message.isPersistent(), message.priority(), message.expirationMs() != 0);
        boolean isInquiry = delivery.properties().containsKey("JMS_Epona_Xid");
        ModelViolation.unless(
                message.destination().equals(delivery.destination())
                        && headers.equals(delivery.headers())
                        && message.properties().equals(ModelMessageProperties.of(delivery.properties()))
                        && (isInquiry || Arrays.equals(message.body().bytes(), delivery.body())),
                "message has changed",
                () -> "expected=" + copy + " got=" + delivery + " " + delivery.headers() + " " + delivery.properties()
                        + " length=" + delivery.body().length);
    }

    /**
     * Of what became ready in this step, the broker may have delivered some before it had the rest. A group, however,
     * waits for its message with a redelivery delay.
     */
    private boolean precedes(ModelMessageCopy first, ModelMessageCopy second) {
        boolean cameBefore = first.enteredStep == topology.step
                && second.enteredStep == topology.step
                && isSamePriority(first, second)
                && !topology.unordered.contains(first);
        boolean isAwaited = first.source.released.contains(first) && first.sharesGroupWith(second);
        boolean isOrderUnknown = (first.arrival.isOrderUnknown || second.arrival.unseenSends.contains(first.arrival))
                && first.enteredStep == second.enteredStep
                && isSamePriority(first, second);
        return !isOrderUnknown
                && ModelMessageCopy.DELIVERY_ORDER.compare(first, second) < 0
                && (first.readyStep < topology.step || cameBefore || isAwaited);
    }

    /**
     * Whether an earlier message of its group has become due in this step, which the broker may not have released yet.
     */
    private static boolean mayStillWaitForGroup(ModelMessageCopy copy) {
        return copy.source.released.stream()
                .anyMatch(other -> other.sharesGroupWith(copy)
                        && !other.isInFlight()
                        && ModelMessageCopy.DELIVERY_ORDER.compare(other, copy) < 0);
    }

    /** Where consumers compete, other messages may pass a group until its last acknowledgement is durable. */
    private static boolean mayAwaitDurability(ModelMessageCopy copy, ModelMessageCopy later, ModelConsumer consumer) {
        return copy.source.acknowledgedGroups.contains(
                        copy.message().properties().group())
                && !copy.sharesGroupWith(later)
                && copy.source.exclusivity != ModelQueue.Exclusivity.ON
                && !isUncontested(consumer);
    }

    private static boolean wasHeldByBranch(ModelMessageCopy copy) {
        String group = copy.message().properties().group();
        return copy.source.groupsHeldAfterIsolation.contains(group);
    }

    private static boolean isSamePriority(ModelMessageCopy first, ModelMessageCopy second) {
        return first.message().priority() == second.message().priority();
    }

    /** A consumer that still has credit must have got all that it can. */
    void checkNothingIsWithheld(ModelConsumer consumer) {
        for (ModelMessageCopy copy : indexOf(consumer).ready) {
            ModelViolation.unless(
                    verdict(consumer, copy) != Verdict.MUST || consumer.source.mayIsolate(),
                    "message is not delivered",
                    () -> copy + " to " + consumer + topology.describe(consumer.source.modelDestinationName));
        }
    }

    /** A consumer with credit left must not have lost a message to one with a lower priority. */
    void checkPriority(ModelConsumer consumer, ModelMessageCopy delivered) {
        ModelViolation.unless(
                delivered.holder.spec.priority() >= consumer.spec.priority()
                        || delivered.message().properties().group() != null
                        || verdict(consumer, delivered) != Verdict.MUST
                        || consumer.source.mayIsolate(),
                "consumer priority is ignored",
                () -> delivered + " instead of " + consumer);
    }

    private Verdict verdict(ModelConsumer consumer, ModelMessageCopy copy) {
        ModelQueue source = consumer.source;
        boolean isSelected = source.spec != null || consumer.spec.selector().selects(copy.message());
        if (!isSelected || topology.policy(source.modelDestinationName).pauses("receivers")) {
            return Verdict.NEVER;
        }
        Verdict exclusive = byExclusivity(consumer);
        Verdict grouped = byGroup(consumer, copy);
        return exclusive.compareTo(grouped) < 0 ? exclusive : grouped;
    }

    private Verdict byExclusivity(ModelConsumer consumer) {
        ModelQueue source = consumer.source;
        if (source.exclusivity == ModelQueue.Exclusivity.OFF) {
            return Verdict.MUST;
        }
        boolean isOwned = source.owner != null && source.owner != consumer && !source.owner.isClosed;
        List<ModelConsumer> elsewhere = indexOf(consumer).holders.stream()
                .filter(holder -> holder != consumer)
                .toList();
        if (source.exclusivity == ModelQueue.Exclusivity.ON
                && (isOwned || elsewhere.stream().anyMatch(holder -> isInOtherSession(holder, consumer)))) {
            return Verdict.NEVER;
        }
        // A source that has become exclusive chooses its consumer when nothing is in flight.
        boolean isChoosing = source.exclusivity == ModelQueue.Exclusivity.UNSETTLED && !consumer.held.isEmpty();
        return isUncontested(consumer) && elsewhere.isEmpty() && !isChoosing ? Verdict.MUST : Verdict.MAY;
    }

    /** Whether it is the only consumer of its source, or the active one of an exclusive source. */
    private static boolean isUncontested(ModelConsumer consumer) {
        ModelQueue source = consumer.source;
        return source.consumers.size() == 1
                || source.exclusivity == ModelQueue.Exclusivity.ON && source.owner == consumer;
    }

    private static boolean isInOtherSession(ModelConsumer holder, ModelConsumer consumer) {
        return holder != null && !holder.session().equals(consumer.session());
    }

    private static Verdict byStickiness(ModelConsumer consumer, String group) {
        ModelQueue source = consumer.source;
        ModelConsumer owner = source.groupOwners.get(group);
        if (!source.hasStickyGroups || owner == null) {
            return Verdict.MUST;
        } else if (source.pinnedGroups.contains(group) && !owner.isClosed) {
            return owner == consumer ? Verdict.MUST : Verdict.NEVER;
        }
        // The owner may have kept the group over a restart, or another consumer of its session may have inherited it.
        boolean mayBeElsewhere =
                source.consumers.stream().anyMatch(other -> other != consumer && !isInOtherSession(owner, other));
        return mayBeElsewhere ? Verdict.MAY : Verdict.MUST;
    }

    private Verdict byGroup(ModelConsumer consumer, ModelMessageCopy copy) {
        String group = copy.message().properties().group();
        Verdict verdict = group == null ? Verdict.MUST : byStickiness(consumer, group);
        if (group == null || verdict == Verdict.NEVER) {
            return verdict;
        }
        for (ModelMessageCopy other : indexOf(consumer).unsettled(group)) {
            boolean isLapsing = other.isWaiting() && other.isExpired(other.dueMs);
            boolean isAhead = ModelMessageCopy.DELIVERY_ORDER.compare(other, copy) < 0 && !isLapsing;
            boolean isAtOpenConsumer = other.holder != null && other.holder != consumer && !other.holder.isClosed;
            if (isInOtherSession(other.holder, consumer) || isAtOpenConsumer || other.holder == null && isAhead) {
                return Verdict.NEVER;
            }
            // A group is held back for rebalancing only if another consumer could take it.
            boolean isStaying = isUncontested(consumer) || consumer.source.pinnedGroups.contains(group);
            verdict = other.holder == consumer && isStaying ? verdict : Verdict.MAY;
        }
        return verdict;
    }
}
