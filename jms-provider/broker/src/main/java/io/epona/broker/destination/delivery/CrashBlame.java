package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.recall.CrashCounts;
import io.epona.protocol.shard.ShardMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Adds the crash of a consumer to the {@link CrashCounts} of its messages, and decides which of them use up a delivery
 * attempt. Event loop only.
 *
 * <p>A rollback is no crash, and neither is an outage after which the client resumes. For a client that reports its
 * demand, the crashes that a message meets have these effects:
 *
 * <ol>
 *   <li>The first only flags the messages, since healthy workers are killed too.
 *   <li>The second and third make the oldest delivery suspected, unless other consumers of the connection had
 *       deliveries. After the third, the messages are delivered one at a time, as the application asks for them.
 *   <li>The fourth makes the message that the application had asked for last suspected, and isolates it from then on.
 *   <li>A crash with an isolated message is a failed attempt if the connection had no other message.
 * </ol>
 */
final class CrashBlame {
    /** The application works on the oldest deliveries, so a crash is not counted for the rest of a long prefetch. */
    private static final int MAX_PREFETCHED = 128;
    /** Bounds the counts for a huge transaction. */
    private static final int MAX_RECEIVED = 16_384;

    private final DestinationPolicyResolver policies;
    private final DeadLetterMover deadLetters;

    CrashBlame(DestinationPolicyResolver policies, DeadLetterMover deadLetters) {
        this.policies = policies;
        this.deadLetters = deadLetters;
    }

    /**
     * Returns the causes by delivery id. All other deliveries are merely interrupted.
     *
     * @param oldestId the oldest of the abandoned deliveries
     * @param isAlone whether no other consumer of the connection had deliveries
     */
    Map<Long, RedeliveryCause> judge(
            QueueConsumer consumer, long oldestId, ConsumerProgress progress, boolean isAlone) {
        consumer.queue().suspects().onCrash(maxWaitMs(consumer.queue().fullName()));
        CrashCounts counts = consumer.queue().suspects().counts();
        if (consumer.demand().isRecallable() && consumer.isBatchWatched() && !consumer.isLoading()) {
            return judgeReceived(consumer, counts, isAlone);
        }
        NavigableMap<Long, Long> numbers = consumer.numbersInFlight(oldestId, MAX_PREFETCHED);
        long oldest = numbers.get(oldestId);
        boolean isRepeated = counts.hasAny(oldest);
        if (consumer.demand().isRecallable()) {
            numbers.values().stream()
                    .filter(number -> !counts.isSuspect(number))
                    .forEach(counts::add);
            // An application may guard itself with JMSXDeliveryCount, which should therefore rise where it is stuck.
            boolean isStuck = isRepeated && isAlone && !consumer.isLoading();
            return isStuck ? Map.of(oldestId, RedeliveryCause.SUSPECTED) : Map.of();
        }
        RedeliveryCause cause = progress.judgeOldest(oldestId);
        if (cause == RedeliveryCause.FAILED && isRepeated) {
            counts.addInWork(oldest);
        } else if (cause == RedeliveryCause.FAILED) {
            counts.add(oldest);
        }
        return Map.of(oldestId, cause);
    }

    /**
     * The application has received all deliveries, and was working on the last unless it had asked for more. It may
     * also process a batch as a whole, so the others become suspects too, unless the last was to be isolated already.
     */
    private Map<Long, RedeliveryCause> judgeReceived(QueueConsumer consumer, CrashCounts counts, boolean isAlone) {
        NavigableMap<Long, Long> numbers = consumer.numbersInFlight(0, MAX_RECEIVED);
        numbers.putAll(consumer.numbersInFlight(consumer.lastDeliveryId(), 1));
        Map<Long, RedeliveryCause> causes = new TreeMap<>();
        if (numbers.size() == 1 || !consumer.demand().hasDemand() && numbers.lastKey() >= consumer.lastDeliveryId()) {
            Map.Entry<Long, Long> last = numbers.pollLastEntry();
            // A shard does not know which messages of the other shards were in work.
            boolean isCertain = isAlone && consumer.isolationTurn().isAloneWith(consumer) && !isPartitioned(consumer);
            causes.put(last.getKey(), isCertain ? RedeliveryCause.FAILED : RedeliveryCause.SUSPECTED);
            if (counts.needsIsolation(last.getValue())) {
                numbers.clear();
            }
            counts.addInWork(last.getValue());
        }
        numbers.forEach((id, number) -> {
            if (counts.needsIsolation(number)) {
                causes.put(id, RedeliveryCause.SUSPECTED);
            }
            counts.addReceived(number);
        });
        return causes;
    }

    /** A batch that waits for a message that is set aside must not run into its acknowledgement timeout. */
    private long maxWaitMs(QueueName name) {
        if (!deadLetters.routes().limitsDeliveries(name)) {
            return 0;
        }
        long timeoutMs = policies.consumerLimits(name).ackTimeoutMs();
        return timeoutMs == 0 ? Long.MAX_VALUE : timeoutMs / 2;
    }

    private boolean isPartitioned(QueueConsumer consumer) {
        ShardMap map = policies.shards().map();
        QueueName name = consumer.queue().fullName();
        return map != null && Integer.bitCount(map.shardsOf(name.destination(), !name.isTopic())) > 1;
    }
}
