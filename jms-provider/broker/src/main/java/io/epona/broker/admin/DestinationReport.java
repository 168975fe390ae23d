package io.epona.broker.admin;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Exits;
import io.epona.broker.delivery.Traffic;
import io.epona.broker.destination.Destinations;
import io.epona.broker.destination.Policies;
import io.epona.broker.destination.Topic;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.queue.QueueFigures;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationProperties;
import io.epona.broker.users.Scope;
import io.epona.protocol.ErrorCode;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Reports queues and topics in creation order. A topic's figures are the sums over its subscriptions, except for
 * wildcard subscriptions, which count toward their pattern.
 */
final class DestinationReport implements Report {
    private static final List<String> COLUMNS = List.of(
            "destination",
            "messages",
            "bytes",
            "inFlight",
            "delayed",
            "oldestMs",
            "consumers",
            "subscriptions",
            "received",
            "acknowledged",
            "redelivered",
            "deadLettered",
            "expired",
            "deadLetterQueue",
            "paused",
            "pauseReason",
            "maxMessages",
            "maxBytes",
            "maxAgeMs",
            "atLimit",
            "limited");

    /** The maximum destination numbers examined for one page, including those of deleted destinations. */
    private static final int LOOK_LIMIT = 2_000;

    private final Destinations destinations;
    private final Policies policies;
    private final Traffic traffic;
    private final EpochClock clock;

    DestinationReport(Destinations destinations, Policies policies, Traffic traffic, EpochClock clock) {
        this.destinations = destinations;
        this.policies = policies;
        this.traffic = traffic;
        this.clock = clock;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) throws RefusedException {
        if (!about.isEmpty()) {
            fill(sheet, about);
            return;
        }
        int last = destinations.lastNumber();
        int number = (int) after;
        for (int looked = 0; number < last && looked < LOOK_LIMIT && !sheet.isFull(); looked++) {
            number++;
            MessageQueue queue = destinations.queueByNumber(number);
            Topic topic = queue == null ? destinations.topicByNumber(number) : null;
            if (topic != null && sheet.shows(Scope.topic(topic.name()))) {
                add(sheet, topic);
            } else if (queue != null && !queue.fullName().isTopic() && sheet.shows(Scope.queue(queue.name()))) {
                add(sheet, queue);
            }
        }
        if (number < last) {
            sheet.goOnBehind(number);
        }
    }

    private void fill(Sheet sheet, String about) throws RefusedException {
        Scope scope;
        try {
            scope = Scope.parse(about);
        } catch (IllegalArgumentException e) {
            throw new RefusedException(ErrorCode.INVALID_DESTINATION, e.getMessage());
        }
        MessageQueue queue = scope.kind() == Scope.Kind.QUEUE ? destinations.findQueue(scope.name()) : null;
        Topic topic = scope.kind() == Scope.Kind.TOPIC ? destinations.findTopic(scope.name()) : null;
        if (!sheet.shows(scope) || queue == null && topic == null) {
            throw new RefusedException(ErrorCode.NO_SUCH_DESTINATION, "no such destination: name=" + about);
        } else if (queue == null) {
            add(sheet, topic);
        } else {
            add(sheet, queue);
        }
    }

    private void add(Sheet sheet, MessageQueue queue) {
        QueueFigures figures = QueueFigures.of(queue);
        Exits exits = traffic.of(queue);
        DestinationProperties properties = policies.properties(queue.name(), false);
        DestinationLimits limits = policies.limits(queue.name(), false);
        sheet.add(
                queue.fullName().uri(),
                figures.messages(),
                figures.bytes(),
                figures.inFlight(),
                figures.delayed(),
                ageMs(figures),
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
                exits.limited());
    }

    private void add(Sheet sheet, Topic topic) {
        List<MessageQueue> subscriptions = topic.ownSubscriptions();
        QueueFigures figures = QueueFigures.NONE;
        DestinationProperties properties = policies.properties(topic.name(), true);
        DestinationLimits limits = policies.limits(topic.name(), true);
        Exits ended = traffic.ofEnded(topic.name());
        long acknowledged = ended.acknowledged(0);
        long redelivered = ended.redelivered();
        long deadLettered = ended.deadLettered();
        long limited = ended.limited();
        long expired = ended.expired();
        for (int i = 0; i < subscriptions.size(); i++) {
            QueueFigures each = QueueFigures.of(subscriptions.get(i));
            Exits exits = traffic.of(subscriptions.get(i));
            figures = figures.plus(each);
            acknowledged += exits.acknowledged(each.removed());
            redelivered += exits.redelivered();
            deadLettered += exits.deadLettered();
            limited += exits.limited();
            expired += exits.expired();
        }
        sheet.add(
                "topic://" + topic.name(),
                figures.messages(),
                figures.bytes(),
                figures.inFlight(),
                figures.delayed(),
                ageMs(figures),
                figures.consumers(),
                (long) subscriptions.size(),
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
                limited);
    }

    /** Message numbers track the wall clock in microseconds. */
    private long ageMs(QueueFigures figures) {
        long number = figures.oldestNumber();
        return number == 0 ? 0 : Math.max(0, clock.time() - TimeUnit.MICROSECONDS.toMillis(number));
    }
}
