package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.DurableSubscription;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.SubscriptionRow;

/**
 * Reports one durable subscription, or no row if it does not exist. A user who may receive from its topic can read it,
 * because opening a subscription with another definition would delete it.
 */
final class SingleSubscriptionReport implements Report<SubscriptionRow> {
    private final DestinationRegistry destinations;
    private final DurableSubscriptionReport all;

    SingleSubscriptionReport(DestinationRegistry destinations, DurableSubscriptionReport all) {
        this.destinations = destinations;
        this.all = all;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    /** @param about the client id, a line feed, and the name, which has no control characters */
    @Override
    public void fill(ReportPageBuilder<SubscriptionRow> page, String about, long after)
            throws RequestRejectedException {
        int end = about.lastIndexOf('\n');
        DurableSubscription subscription = destinations.subscription(
                new SubscriptionKey(about.substring(0, Math.max(0, end)), about.substring(end + 1)));
        if (subscription != null) {
            PermissionScope topic = PermissionScope.topic(subscription.topic().name());
            if (!page.shows(topic)) {
                page.authorizer().require(Permission.RECEIVE, topic);
            }
            all.add(page, subscription);
        }
    }
}
