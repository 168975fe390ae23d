package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * Ends a disconnected client's grace period when a new consumer takes its place, so that a restarted application
 * continues at once and in order. A client that was only reconnecting gets a rollback, as after a long outage, and its
 * last automatic acknowledgements come too late. Event loop only.
 */
final class ConsumerSuccession {
    private ConsumerSuccession() {}

    /** Called for each new consumer, unless its client is resuming. */
    static void onOpened(BrokerConnection connection, BrokerConsumer opened, Collection<BrokerConnection> detached) {
        MessageQueue queue = opened.queue();
        boolean mayHavePredecessor = queue.consumerCount() > 1 || queue.lockedCount() > 0;
        if (mayHavePredecessor
                && !opened.isNonDurableSubscriber()
                && connection.newcomerStatus().isNewTo(queue)) {
            for (BrokerConnection lost : detached) {
                // A queue that awaits the client after a restart would deliver nothing to its successor anyway.
                if (!queue.awaitedHolders().contains(lost.id())
                        && lost.sessions().stream()
                                .flatMap(session -> selectorsOf(session, queue))
                                .anyMatch(selector -> isReplacedBy(opened, selector))) {
                    lost.abandon(queue);
                }
            }
        }
    }

    /** The selectors of the session's consumers that keep others from messages, also through an XA branch. */
    private static Stream<String> selectorsOf(BrokerSession lost, MessageQueue queue) {
        Stream<String> ofConsumers = lost.consumersOf(queue).stream()
                .filter(each -> each.unacknowledgedCount() > 0 || queue.isExclusive())
                .map(BrokerConsumer::selector);
        return Stream.concat(ofConsumers, lost.acknowledger().selectorsInBranches(queue));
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
