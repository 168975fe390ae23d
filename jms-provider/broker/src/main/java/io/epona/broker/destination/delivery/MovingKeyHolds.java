package io.epona.broker.destination.delivery;

import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueConsumer;
import io.epona.broker.message.queue.QueueEntryFilter;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.settings.DestinationLimits;
import java.util.function.Consumer;
import org.agrona.concurrent.EpochClock;

/**
 * The entry point to all that a move between shards holds back: the {@linkplain ArrivingKeyHold arriving keys} on a
 * target, the {@linkplain LeavingKeyHold leaving keys} on a source, and the recalls that serve either. Event loop only.
 */
public final class MovingKeyHolds {
    private final DestinationPolicyResolver policies;
    private final EpochClock clock;
    private final ArrivingKeyHold arriving;
    private final LeavingKeyHold leaving;

    /** @param onReleased is given a queue that may deliver more than before */
    public MovingKeyHolds(
            DestinationPolicyResolver policies,
            QueuedMessageReader reader,
            BrokerEventLoop loop,
            EpochClock clock,
            Consumer<MessageQueue> onReleased) {
        this.policies = policies;
        this.clock = clock;
        this.arriving = new ArrivingKeyHold(policies, reader, clock);
        this.leaving = new LeavingKeyHold(policies, reader, loop, onReleased);
    }

    public ArrivingKeyHold arriving() {
        return arriving;
    }

    /** Precedes the turns of a dispatch. */
    void beginDispatch() {
        arriving.onDutyCycle();
    }

    /** Accepts the messages that must not expire; null for none. */
    QueueEntryFilter sparedFromExpiry() {
        return arriving.spared();
    }

    /** Whether a queue may deliver nothing in this turn. */
    boolean skipsTurn(MessageQueue queue) {
        return arriving.skipsTurn(queue);
    }

    /** Accepts what a queue may deliver now; null for everything. */
    QueueEntryFilter filterFor(MessageQueue queue) {
        QueueEntryFilter filter = arriving.filterFor(queue);
        return filter == null ? leaving.filterFor(queue) : filter;
    }

    /** Gives the handover a moment to take the messages that a move has recalled from a consumer of this queue. */
    public void withholdLeavingKeys(MessageQueue queue) {
        leaving.begin(queue);
    }

    /** Asks a consumer for its prefetched messages, unless its application has received those up to this delivery. */
    public void recallForMove(QueueConsumer consumer, long deliveryId) {
        if (mayRecall(consumer.queue())) {
            consumer.prefetched().recall(deliveryId, clock.time());
        }
    }

    /** Like {@link #recallForMove} on a target, which evicts nothing while its consumers lag. */
    public void recallHeld(QueueConsumer consumer, long deliveryId) {
        if (arriving.lagMs(consumer.queue()) > 0 || mayRecall(consumer.queue())) {
            consumer.prefetched().recall(deliveryId, clock.time());
        }
    }

    /** Recalled messages count against a limit again, which must not evict them. */
    private boolean mayRecall(MessageQueue queue) {
        QueueName name = queue.fullName();
        if (!queue.mayEvict() || arriving.isLeaving(queue)) {
            return true;
        } else if (name.isWildcard()) {
            return false;
        }
        DestinationLimits limits = policies.limits(name.destination(), name.isTopic());
        return !limits.isForOldest()
                || limits.maxAgeMs() == 0
                        && (limits.maxMessages() == 0 || queue.messageCount() <= limits.maxMessages())
                        && (limits.maxBytes() == 0 || queue.byteCount() <= limits.maxBytes());
    }
}
