package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.Topic;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueStatistics;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.SubscriptionRow;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.LongToIntFunction;
import org.agrona.concurrent.EpochClock;

/** Reports the durable subscriptions of one topic or of all, in creation order, with definition and backlog. */
final class DurableSubscriptionReport implements Report<SubscriptionRow> {
    private static final String TOPIC_SCHEME = "topic://";

    private final DestinationRegistry destinations;
    private final SubscriptionCatchUpCoordinator catchUp;
    private final EpochClock clock;

    DurableSubscriptionReport(
            DestinationRegistry destinations, SubscriptionCatchUpCoordinator catchUp, EpochClock clock) {
        this.destinations = destinations;
        this.catchUp = catchUp;
        this.clock = clock;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<SubscriptionRow> page, String about, long after)
            throws RequestRejectedException {
        LongToIntFunction numbers = about.isEmpty() ? this::numberAfter : numbersOf(requireTopic(page, about));
        DestinationPages.fill(page, numbers, after, number -> {
            DurableSubscription subscription = destinations.subscriptionByNumber(number);
            if (subscription != null
                    && page.shows(PermissionScope.topic(subscription.topic().name()))) {
                add(page, subscription);
            }
        });
    }

    private int numberAfter(long number) {
        return destinations.subscriptions().isEmpty() ? 0 : destinations.numberAfter(number);
    }

    private static LongToIntFunction numbersOf(Topic topic) {
        NavigableSet<Long> numbers = new TreeSet<>();
        topic.ownSubscriptions().stream()
                .filter(MessageQueue::isDurable)
                .forEach(queue -> numbers.add((long) queue.number()));
        return number -> Objects.requireNonNullElse(numbers.higher(number), 0L).intValue();
    }

    private Topic requireTopic(ReportPageBuilder<SubscriptionRow> page, String about) throws RequestRejectedException {
        if (!about.startsWith(TOPIC_SCHEME)) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION, "topic must be topic://name: destination=" + about);
        }
        String name = about.substring(TOPIC_SCHEME.length());
        Topic topic = destinations.findTopic(name);
        if (!page.shows(PermissionScope.topic(name))) {
            page.authorizer().require(Permission.ADMINISTER, PermissionScope.topic(name));
        } else if (topic == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such topic: name=" + name);
        }
        return topic;
    }

    void add(ReportPageBuilder<SubscriptionRow> page, DurableSubscription subscription) {
        QueueStatistics backlog = QueueStatistics.of(subscription.queue());
        page.add(new SubscriptionRow(
                subscription.topic().name(),
                subscription.key().clientId(),
                subscription.key().name(),
                SelectorTextParser.text(subscription.definition().selector()),
                subscription.definition().isShared(),
                subscription.definition().isNoLocal(),
                backlog.consumers(),
                backlog.messages(),
                backlog.bytes(),
                backlog.inFlight(),
                backlog.delayed(),
                backlog.oldestAgeMs(
                        clock.time(), destinations.sendDestinations().ages()),
                catchUp.isReadingHistory(subscription.queue())));
    }
}
