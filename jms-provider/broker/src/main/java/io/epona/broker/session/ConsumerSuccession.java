package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import java.util.Collection;
import java.util.List;

/**
 * Ends a disconnected client's grace period when a new consumer takes its place, so that a restarted application
 * continues at once and in order. A client that was only reconnecting gets a rollback, as after a long outage. Event
 * loop only.
 */
final class ConsumerSuccession {
    private ConsumerSuccession() {}

    /** Called for each new consumer, unless its client is resuming. */
    static void onOpened(BrokerConnection connection, BrokerConsumer opened, Collection<BrokerConnection> detached) {
        MessageQueue queue = opened.queue();
        boolean mayHavePredecessor = queue.consumerCount() > 1 || queue.lockedCount() > 0;
        // A client that opens a consumer for each message is a live competitor between two of them, too.
        if (mayHavePredecessor
                && !opened.isNonDurableSubscriber()
                && !connection.consumedQueues().expectsNextConsumer(queue)) {
            for (BrokerConnection lost : detached) {
                if (selectorsOf(lost, queue).stream().anyMatch(selector -> isReplacedBy(opened, selector))) {
                    lost.abandon(queue);
                }
            }
        }
    }

    /**
     * The selectors of the client's consumers that keep others from messages. An XA branch whose consumer has closed
     * counts as one without a selector.
     */
    private static List<String> selectorsOf(BrokerConnection lost, MessageQueue queue) {
        List<BrokerConsumer> consumers = lost.consumers().all().stream()
                .filter(each -> each.queue() == queue)
                .toList();
        if (consumers.isEmpty()) {
            return lost.consumedQueues().hasHolder(queue) ? List.of("") : List.of();
        }
        boolean mayHoldInBranch = queue.lockedCount() > 0
                && consumers.stream().anyMatch(each -> each.session().hasStartedBranch());
        return consumers.stream()
                .filter(each -> each.unacknowledgedCount() > 0 || mayHoldInBranch || queue.isExclusive())
                .map(BrokerConsumer::selector)
                .toList();
    }

    private static boolean isReplacedBy(BrokerConsumer opened, String lostSelector) {
        return competes(opened, lostSelector)
                && opened.queue()
                        .consumers()
                        .noneMatch(each -> each.sender() instanceof BrokerConsumer other
                                && other != opened
                                && other.isLive()
                                && competes(other, lostSelector));
    }

    /** Consumers with different selectors usually divide a queue between them. */
    private static boolean competes(BrokerConsumer consumer, String selector) {
        return selector.isEmpty()
                || consumer.selector().isEmpty()
                || consumer.selector().equals(selector);
    }
}
