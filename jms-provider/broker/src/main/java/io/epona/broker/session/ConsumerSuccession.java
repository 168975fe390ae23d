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
                    abandon(lost);
                }
            }
        }
    }

    /** An XA branch whose consumer has closed counts as a consumer without a selector. */
    private static List<String> selectorsOf(BrokerConnection lost, MessageQueue queue) {
        List<String> selectors = lost.consumers().all().stream()
                .filter(each -> each.queue() == queue)
                .map(BrokerConsumer::selector)
                .toList();
        return selectors.isEmpty() && lost.consumedQueues().hasHolder(queue) ? List.of("") : selectors;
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

    /**
     * The connection itself stays, with its temporary destinations and its non-durable subscriptions, whose messages
     * would be lost. So nothing ends if such a subscription shares a session with a queue's consumer.
     */
    private static void abandon(BrokerConnection lost) {
        List<BrokerSession> ending = lost.sessions().stream()
                .filter(session -> session.hasStartedBranch()
                        || session.consumers().values().stream()
                                .anyMatch(each -> each.isSharing() && !each.isNonDurableSubscriber()))
                .toList();
        if (ending.stream()
                .flatMap(session -> session.consumers().values().stream())
                .noneMatch(BrokerConsumer::isNonDurableSubscriber)) {
            lost.abandon(ending);
        }
    }
}
