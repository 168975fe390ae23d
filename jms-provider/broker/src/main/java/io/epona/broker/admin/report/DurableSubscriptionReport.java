package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.destination.Topic;
import io.epona.broker.history.catchup.SubscriptionCatchUpCoordinator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.message.queue.QueueStatistics;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.SubscriptionRow;
import org.agrona.concurrent.EpochClock;

/** Reports the durable subscriptions of one topic or of all, in creation order, with definition and backlog. */
final class DurableSubscriptionReport implements Report<SubscriptionRow> {
    private static final String TOPIC_SCHEME = "topic://";

    /** The maximum destination numbers examined for one page, including those of queues and deleted destinations. */
    private static final int SCAN_LIMIT = 2_000;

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
        Topic topic = about.isEmpty() ? null : requireTopic(page, about);
        int last = destinations.subscriptions().isEmpty() ? 0 : destinations.lastNumber();
        int number = (int) after;
        for (int looked = 0; number < last && looked < SCAN_LIMIT && !page.isFull(); looked++) {
            DurableSubscription subscription = byNumber(++number);
            if (subscription != null
                    && (topic == null || subscription.topic() == topic)
                    && page.shows(PermissionScope.topic(subscription.topic().name()))) {
                add(page, subscription);
            }
        }
        if (number < last) {
            page.continueAfter(number);
        }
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

    /** Returns null if the number is not that of a subscription. */
    private DurableSubscription byNumber(int number) {
        MessageQueue queue = destinations.queueByNumber(number);
        if (queue == null || !queue.fullName().isTopic()) {
            return null;
        }
        QueueName name = queue.fullName();
        return destinations.subscription(new SubscriptionKey(name.clientId(), name.subscription()));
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
