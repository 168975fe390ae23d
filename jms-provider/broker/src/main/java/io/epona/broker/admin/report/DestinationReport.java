package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.Topic;
import io.epona.broker.destination.delivery.DeliveryRateLimiter;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.destination.delivery.DequeueCounters;
import io.epona.broker.destination.policy.DestinationPolicyResolver;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueStatistics;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.settings.Retention;
import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.DestinationRow;
import java.math.BigDecimal;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * Reports queues and topics in creation order. A topic's figures are the sums over its subscriptions, except for
 * wildcard subscriptions, which count toward their pattern.
 */
final class DestinationReport implements Report<DestinationRow> {
    private final DestinationRegistry destinations;
    private final DestinationPolicyResolver policies;
    private final DeliveryStatistics statistics;
    private final DeliveryRateLimiter rates;
    private final HistoryArchive archive;
    private final EpochClock clock;

    DestinationReport(
            DestinationRegistry destinations,
            DestinationPolicyResolver policies,
            DeliveryStatistics statistics,
            DeliveryRateLimiter rates,
            HistoryArchive archive,
            EpochClock clock) {
        this.archive = archive;
        this.destinations = destinations;
        this.policies = policies;
        this.statistics = statistics;
        this.rates = rates;
        this.clock = clock;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<DestinationRow> page, String about, long after) throws RequestRejectedException {
        if (!about.isEmpty()) {
            fill(page, about);
            return;
        }
        DestinationPages.fill(page, destinations::numberAfter, after, number -> {
            MessageQueue queue = destinations.queueByNumber(number);
            Topic topic = queue == null ? destinations.topicByNumber(number) : null;
            if (topic != null && page.shows(PermissionScope.topic(topic.name()))) {
                add(page, topic);
            } else if (queue != null
                    && !queue.fullName().isTopic()
                    && page.shows(PermissionScope.queue(queue.name()))) {
                add(page, queue);
            }
        });
    }

    private void fill(ReportPageBuilder<DestinationRow> page, String about) throws RequestRejectedException {
        PermissionScope scope = Report.scope(about);
        MessageQueue queue = scope.kind() == PermissionScope.Kind.QUEUE ? destinations.findQueue(scope.name()) : null;
        Topic topic = scope.kind() == PermissionScope.Kind.TOPIC ? destinations.findTopic(scope.name()) : null;
        if (!page.shows(scope) || queue == null && topic == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + about);
        } else if (queue == null) {
            add(page, topic);
        } else {
            add(page, queue);
        }
    }

    private void add(ReportPageBuilder<DestinationRow> page, MessageQueue queue) {
        QueueStatistics figures = QueueStatistics.of(queue);
        DequeueCounters exits = statistics.of(queue);
        DestinationProperties properties = policies.properties(queue.name(), false);
        DestinationLimits limits = policies.limits(queue.name(), false);
        int window = duplicateWindow(queue.name(), false);
        page.add(new DestinationRow(
                queue.fullName().uri(),
                figures.messages(),
                figures.bytes(),
                figures.inFlight(),
                figures.delayed(),
                figures.oldestAgeMs(
                        clock.time(), destinations.sendDestinations().ages()),
                figures.consumers(),
                0L,
                figures.added(),
                exits.acknowledged(figures.removed()),
                exits.redelivered(),
                exits.deadLettered(),
                exits.expired(),
                policies.isForDeadLetters(queue.name()),
                properties.paused(),
                properties.pauseReason(),
                limits.maxMessages(),
                limits.maxBytes(),
                limits.maxAgeMs(),
                limits.atLimit().label(),
                exits.evicted(),
                retainedBytes(queue.number()),
                destinations.duplicateIds().idCount(queue.number()),
                window,
                destinations.duplicateIds().effectiveWindow(queue.number(), window),
                deliveryRate(queue.fullName()),
                rates.isThrottled(queue),
                exits.timedOut()));
    }

    private void add(ReportPageBuilder<DestinationRow> page, Topic topic) {
        List<MessageQueue> subscriptions = topic.ownSubscriptions();
        QueueStatistics figures = QueueStatistics.NONE;
        DestinationProperties properties = policies.properties(topic.name(), true);
        DestinationLimits limits = policies.limits(topic.name(), true);
        int window = duplicateWindow(topic.name(), true);
        DequeueCounters ended = statistics.ofEnded(topic.name());
        long acknowledged = ended.acknowledged(0);
        long redelivered = ended.redelivered();
        long deadLettered = ended.deadLettered();
        long limited = ended.evicted();
        long expired = ended.expired();
        long timedOut = ended.timedOut();
        for (int i = 0; i < subscriptions.size(); i++) {
            QueueStatistics each = QueueStatistics.of(subscriptions.get(i));
            DequeueCounters exits = statistics.of(subscriptions.get(i));
            figures = figures.plus(each);
            acknowledged += exits.acknowledged(each.removed());
            redelivered += exits.redelivered();
            deadLettered += exits.deadLettered();
            limited += exits.evicted();
            expired += exits.expired();
            timedOut += exits.timedOut();
        }
        page.add(new DestinationRow(
                "topic://" + topic.name(),
                figures.messages(),
                figures.bytes(),
                figures.inFlight(),
                figures.delayed(),
                figures.oldestAgeMs(
                        clock.time(), destinations.sendDestinations().ages()),
                figures.consumers(),
                subscriptions.size(),
                topic.publishedCount(),
                acknowledged,
                redelivered,
                deadLettered,
                expired,
                false,
                properties.paused(),
                properties.pauseReason(),
                limits.maxMessages(),
                limits.maxBytes(),
                limits.maxAgeMs(),
                limits.atLimit().label(),
                limited,
                retainedBytes(topic.number()),
                destinations.duplicateIds().idCount(topic.number()),
                window,
                destinations.duplicateIds().effectiveWindow(topic.number(), window),
                deliveryRate(QueueName.ofTopic(topic.name())),
                subscriptions.stream().anyMatch(rates::isThrottled),
                timedOut));
    }

    private String deliveryRate(QueueName name) {
        double rate = policies.consumerLimits(name).deliveryRate();
        return rate == 0 ? "" : BigDecimal.valueOf(rate).stripTrailingZeros().toPlainString();
    }

    /** The setting, or 0 if the destination checks no ids. */
    private int duplicateWindow(String name, boolean isTopic) {
        DuplicateDetection detection = policies.duplicateDetection(name, isTopic);
        return detection.isOn() ? detection.window() : 0;
    }

    private long retainedBytes(int destination) {
        RetainedDestination retained = archive.find(destination);
        if (retained == null) {
            return 0;
        }
        Retention retention = policies.retention(retained.name(), !retained.isQueue());
        return retained.sizes()
                .bytesAfter(retained.sizes()
                        .expiredUpTo(
                                retention,
                                clock.time(),
                                destinations.sendDestinations().ages()));
    }
}
