package io.epona.broker.admin.metrics;

import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueStatistics;

/**
 * One reading of a destination or of the whole broker.
 *
 * @param received messages since the broker started
 * @param acknowledged messages since the broker started
 * @param messages the current depth
 */
record TrafficCounters(long received, long acknowledged, long messages) {
    static TrafficCounters of(MessageQueue queue, DeliveryStatistics statistics) {
        QueueStatistics figures = QueueStatistics.of(queue);
        return new TrafficCounters(
                figures.added(), statistics.of(queue).acknowledged(figures.removed()), figures.messages());
    }

    /** Acknowledgements and depth are the sums over the topic's subscriptions. */
    static TrafficCounters of(Topic topic, DeliveryStatistics statistics) {
        long acknowledged = statistics.ofEnded(topic.name()).acknowledged(0);
        long messages = 0;
        for (MessageQueue subscription : topic.ownSubscriptions()) {
            TrafficCounters counters = of(subscription, statistics);
            acknowledged += counters.acknowledged;
            messages += counters.messages;
        }
        return new TrafficCounters(topic.publishedCount(), acknowledged, messages);
    }
}
