package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.BrowsableQueueRow;

/** Reports whether a queue exists, to a user who may browse it. Opening a browser would create the queue. */
final class QueueExistenceReport implements Report<BrowsableQueueRow> {
    private final DestinationRegistry destinations;

    QueueExistenceReport(DestinationRegistry destinations) {
        this.destinations = destinations;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<BrowsableQueueRow> page, String name, long after)
            throws RequestRejectedException {
        PermissionScope queue = PermissionScope.queue(name);
        page.authorizer().require(Permission.BROWSE, queue);
        if (destinations.findQueue(name) == null) {
            throw new RequestRejectedException(ErrorCode.NO_SUCH_DESTINATION, "no such queue: name=" + name);
        }
        page.add(new BrowsableQueueRow(queue.toString()));
    }
}
