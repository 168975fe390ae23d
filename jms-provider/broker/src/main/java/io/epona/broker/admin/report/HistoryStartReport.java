package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.SendDestination;
import io.epona.broker.destination.Topic;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.HistoryStartRow;

/**
 * Reports from when the history of a destination is complete or, without an argument, that of each. There is no row for
 * one that is unknown, a wildcard, or not visible.
 */
final class HistoryStartReport implements Report<HistoryStartRow> {

    private final DestinationRegistry destinations;
    private final MessageHistoryMetadata history;

    HistoryStartReport(DestinationRegistry destinations, MessageHistoryMetadata history) {
        this.destinations = destinations;
        this.history = history;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<HistoryStartRow> page, String about, long after)
            throws RequestRejectedException {
        if (!about.isEmpty()) {
            add(page, Report.scope(about));
            return;
        }
        DestinationPages.fill(page, destinations::numberAfter, after, number -> {
            MessageQueue queue = destinations.queueByNumber(number);
            Topic topic = destinations.topicByNumber(number);
            if (topic != null) {
                add(page, PermissionScope.topic(topic.name()));
            } else if (queue != null && !queue.fullName().isTopic()) {
                add(page, PermissionScope.queue(queue.name()));
            }
        });
    }

    private void add(ReportPageBuilder<HistoryStartRow> page, PermissionScope scope) {
        SendDestination destination = page.shows(scope) ? find(scope) : null;
        if (destination != null) {
            page.add(new HistoryStartRow(
                    scope.toString(),
                    MessageNumbers.ceilingMs(
                            history.oldestStart(destination.number(), destination.isQueue(), destination.name()))));
        }
    }

    private SendDestination find(PermissionScope scope) {
        if (scope.kind() == PermissionScope.Kind.QUEUE) {
            MessageQueue queue = destinations.findQueue(scope.name());
            return queue == null ? null : destinations.sendDestinations().of(queue);
        }
        Topic topic = destinations.findTopic(scope.name());
        return topic == null || topic.isPattern()
                ? null
                : destinations.sendDestinations().of(topic);
    }
}
