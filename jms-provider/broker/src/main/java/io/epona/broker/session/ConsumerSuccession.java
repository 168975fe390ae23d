package io.epona.broker.session;

import io.epona.broker.message.queue.MessageQueue;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Ends a disconnected client's grace period when a new consumer takes its place, so that a restarted application
 * continues at once and in order. A client that was only reconnecting gets a rollback, as after a long outage. Event
 * loop only.
 */
final class ConsumerSuccession {
    private ConsumerSuccession() {}

    /** Called for a consumer that a client has opened anew, and not in a resume. */
    static void onOpened(BrokerConnection connection, BrokerConsumer opened, Collection<BrokerConnection> detached) {
        MessageQueue queue = opened.queue();
        boolean mayHavePredecessor = queue.consumerCount() > 1 || queue.lockedCount() > 0;
        // A client that opens a consumer for each receive is a live competitor between two of them, too.
        if (mayHavePredecessor && !connection.consumedQueues().expectsNextConsumer(queue)) {
            for (BrokerConnection lost : detached) {
                if (isReplaced(lost, opened)) {
                    abandon(lost, queue);
                }
            }
        }
    }

    private static boolean isReplaced(BrokerConnection lost, BrokerConsumer opened) {
        return lost.consumers().all().stream()
                .anyMatch(each ->
                        each.queue() == opened.queue() && competes(each, opened) && !hasLiveCompetitor(each, opened));
    }

    private static boolean hasLiveCompetitor(BrokerConsumer lost, BrokerConsumer opened) {
        return lost.queue()
                .consumers()
                .anyMatch(each -> each.sender() instanceof BrokerConsumer other
                        && other != opened
                        && other.isLive()
                        && competes(lost, other));
    }

    /** Consumers with different selectors usually divide a queue between them. */
    private static boolean competes(BrokerConsumer one, BrokerConsumer other) {
        return one.selector().isEmpty()
                || other.selector().isEmpty()
                || one.selector().equals(other.selector());
    }

    /**
     * The connection itself stays, with its temporary destinations and its other non-durable subscriptions, whose
     * messages would be lost. So nothing ends if such a subscription shares a session with a queue's consumer.
     */
    private static void abandon(BrokerConnection lost, MessageQueue queue) {
        Predicate<BrokerConsumer> mustStay = each -> each.isNonDurableSubscriber() && each.queue() != queue;
        List<BrokerSession> ending = lost.sessions().stream()
                .filter(session -> session.hasStartedBranch()
                        || session.consumers().values().stream()
                                .anyMatch(each -> each.isSharing() && !mustStay.test(each)))
                .toList();
        if (ending.stream()
                .flatMap(session -> session.consumers().values().stream())
                .noneMatch(mustStay)) {
            lost.abandon(ending);
        }
    }
}
