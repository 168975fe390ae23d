package io.epona.broker.admin.handover;

import io.epona.broker.destination.delivery.DeliveryScheduler;
import io.epona.broker.destination.delivery.MovingKeyHolds;
import io.epona.broker.destination.delivery.MovingKeys;
import io.epona.broker.destination.delivery.QueuedMessageReader;
import io.epona.broker.destination.delivery.RemainingKeys;
import io.epona.broker.destination.delivery.XaLockedMessages;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueEntryVisitor;
import io.epona.broker.message.queue.QueueScanBudget;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.session.ShardConnections.Receiver;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.protocol.shard.MovePhase;
import io.epona.protocol.shard.ShardRule;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * On a move's source, works out which keys the targets must still hold. At first a whole queue is held while the source
 * has any of its moving messages. If a consumer is waiting after a deadline, the hold narrows to the keys whose order
 * is at stake. Event loop only.
 */
public final class HoldSurvey {
    private static final long DEADLINE_NS = TimeUnit.SECONDS.toNanos(2);

    private final ShardMembership shards;
    private final DestinationPolicyResolver policies;
    private final OpenWork work;
    private final DeliveryScheduler deliveries;
    private final QueuedMessageReader reader;
    private final MovingKeyHolds holds;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final BrokerEventLoop loop;
    private final QueueScanBudget budget = new QueueScanBudget();

    /** When a survey has first seen each branch prepared. */
    private final Map<XaBranch, Long> preparedNs = new WeakHashMap<>();

    /** The rule at the last survey; null before the first. */
    private ShardRule surveyed;

    private long assignedNs;

    public HoldSurvey(
            DestinationPolicyResolver policies,
            OpenWork work,
            DeliveryScheduler deliveries,
            QueuedMessageReader reader,
            MovingKeyHolds holds,
            SubscriptionCatchUpCoordinator catchUp,
            BrokerEventLoop loop) {
        this.policies = policies;
        this.shards = policies.shards();
        this.work = work;
        this.deliveries = deliveries;
        this.reader = reader;
        this.holds = holds;
        this.catchUp = catchUp;
        this.loop = loop;
    }

    /**
     * Returns the encoded keys that remain on this source, by queue. Before the move is assigned, it returns nothing,
     * and recalls prefetched messages instead.
     *
     * @param isSwept whether the handover has taken all moving messages of a queue
     */
    byte[] report(Predicate<MessageQueue> isSwept, int maxLength) {
        ShardRule rule = shards.map().moving();
        if (surveyed == null || surveyed.phase() != MovePhase.ASSIGNED || !surveyed.isSameMove(rule)) {
            assignedNs = loop.nanoTime();
        }
        surveyed = rule;
        Map<MessageQueue, List<Receiver>> queues = work.queuesOf(rule);
        if (rule.phase() != MovePhase.ASSIGNED) {
            queues.values().forEach(receivers -> receivers.forEach(this::recall));
            return new byte[0];
        }
        Map<MessageQueue, Set<Long>> uncommitted = uncommitted();
        List<MessageQueue> remaining = queues.keySet().stream()
                .filter(queue -> queue.messageCount() > 0 && !isSwept.test(queue)
                        || uncommitted.containsKey(queue)
                        || catchUp.isReadingHistory(queue))
                .sorted(Comparator.comparingLong(MessageQueue::messageCount))
                .toList();
        Map<Long, RemainingKeys> reports = new HashMap<>();
        budget.refill(1);
        for (MessageQueue queue : remaining) {
            RemainingKeys report = survey(queue, queues.get(queue), uncommitted.getOrDefault(queue, Set.of()));
            reports.merge(OpenWork.idOf(queue, queues.get(queue)), report, RemainingKeys::and);
        }
        return RemainingKeys.encode(reports, maxLength);
    }

    /** The keys that open transactions keep held, by queue. It also notes since when branches are prepared. */
    Map<MessageQueue, Set<Long>> uncommitted() {
        Set<XaBranch> prepared = Set.copyOf(work.prepared());
        preparedNs.keySet().retainAll(prepared);
        prepared.forEach(branch -> preparedNs.putIfAbsent(branch, loop.nanoTime()));
        Map<MessageQueue, Set<Long>> uncommitted = new HashMap<>();
        for (OpenWork.Sends sends : work.sendsTo(shards.map().moving())) {
            uncommitted.computeIfAbsent(sends.queue(), _ -> new HashSet<>()).addAll(heldBy(sends));
        }
        return uncommitted;
    }

    /** Two shards must not deliver an exclusive queue at once, and a transaction may have any last value. */
    Set<Long> heldBy(OpenWork.Sends sends) {
        MovingKeys moving = movingKeys();
        if (sends.keys().stream().noneMatch(moving::mayLeave)) {
            return Set.of();
        }
        boolean isOrderedAcrossKeys = sends.queue().isExclusive()
                || !moving.lastValueKey(sends.queue()).isEmpty();
        return isOrderedAcrossKeys ? RemainingKeys.ALL : sends.keys();
    }

    /** Whether this shard may give a consumer's message to another, without the targets learning of it. */
    boolean mayRedeliverElsewhere(MessageQueue queue) {
        return queue.hasCompetingConsumers()
                && policies.consumerLimits(queue.fullName()).ackTimeoutMs() > 0;
    }

    /** Continues a scan once the read that has stopped it has ended. */
    void park(Runnable resume) {
        reader.park(resume);
    }

    MovingKeys movingKeys() {
        return new MovingKeys(shards.map().moving(), policies, reader);
    }

    /** The backlog of a non-durable subscription is not handed over, so it might as well stay with its consumer. */
    void recall(Receiver receiver) {
        QueueConsumer consumer = receiver.consumer();
        if (consumer.queue().isDurable() || consumer.queue().hasCompetingConsumers()) {
            holds.recallForMove(consumer, consumer.lastDeliveryId());
        }
    }

    private RemainingKeys survey(MessageQueue queue, List<Receiver> receivers, Set<Long> uncommitted) {
        Set<Long> keys = RemainingKeys.ALL;
        if (isStarving(queue, receivers) && loop.nanoTime() - assignedNs >= DEADLINE_NS) {
            KeyScan scan = scan(queue, receivers, uncommitted, (_, _) -> false, Map.of());
            scan.step(budget, deliveries.nowMs());
            keys = scan.keys();
        }
        return reportOf(queue, keys, receivers);
    }

    RemainingKeys reportOf(MessageQueue queue, Set<Long> keys, List<Receiver> receivers) {
        return new RemainingKeys(keys, isBusy(receivers), holds.arriving().lagMs(queue));
    }

    /** Whether this shard may have nothing for a consumer that wants a message. It asks them for their demand. */
    boolean isStarving(MessageQueue queue, List<Receiver> receivers) {
        active(receivers).forEach(consumer -> consumer.demand().ask());
        boolean hasNoneReady = queue.messageCount() == queue.lockedCount() + queue.delayedCount();
        return active(receivers).anyMatch(consumer -> consumer.demand().hasDemand())
                || hasNoneReady && !isBusy(receivers);
    }

    private static boolean isBusy(List<Receiver> receivers) {
        return active(receivers).findAny().isPresent()
                && active(receivers).allMatch(each -> !each.demand().hasDemand() && each.inFlightCount() > 0);
    }

    private static Stream<QueueConsumer> active(List<Receiver> receivers) {
        return receivers.stream().filter(Receiver::isActive).map(Receiver::consumer);
    }

    /** The constructor of {@link KeyScan} explains the last two parameters. */
    KeyScan scan(
            MessageQueue queue,
            List<Receiver> receivers,
            Set<Long> uncommitted,
            QueueEntryFilter passable,
            Map<Long, Long> received) {
        return new KeyScan(
                queue,
                movingKeys(),
                catchUp.isReadingHistory(queue) ? RemainingKeys.ALL : uncommitted,
                queue.isExclusive() ? Set.of() : overtakable(queue, receivers),
                passable,
                received);
    }

    /**
     * The numbers of the messages in flight that need no hold if they have no group, because later messages would
     * overtake them on a single broker too. They are those that one of several consumers is working on, and those of an
     * XA branch in doubt.
     */
    private Set<Long> overtakable(MessageQueue queue, List<Receiver> receivers) {
        Set<Long> numbers = new HashSet<>();
        QueueEntryVisitor collect = (chunk, index) -> numbers.add(chunk.number(index));
        for (Receiver receiver : receivers) {
            if (receivers.stream().noneMatch(other -> other.isOpen() && other.producerId() != receiver.producerId())) {
                continue;
            }
            QueueConsumer consumer = receiver.consumer();
            if (!receiver.isOpen()
                    || !receiver.isRouting()
                    || consumer.prefetched().areAllReceived()) {
                consumer.forEachInFlight(collect);
            } else {
                recall(receiver);
            }
        }
        preparedNs.forEach((branch, sinceNs) -> {
            XaLockedMessages messages = branch.work().consumed().get(queue);
            if (messages != null && loop.nanoTime() - sinceNs >= DEADLINE_NS) {
                messages.forEach(collect);
            }
        });
        return numbers;
    }
}
