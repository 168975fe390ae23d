package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.RouteResolver;
import io.epona.broker.message.queue.QueueName;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.DuplicateDetectionRow;
import java.util.List;

/**
 * Reports the distinct settings of duplicate detection that a destination's messages meet when its routes divert them,
 * to a user who may send to it. The targets are not named, since that user needs no permission on them.
 */
final class DivertedDuplicateDetectionReport implements Report<DuplicateDetectionRow> {
    private final DestinationRegistry destinations;

    DivertedDuplicateDetectionReport(DestinationRegistry destinations) {
        this.destinations = destinations;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<DuplicateDetectionRow> page, String about, long after)
            throws RequestRejectedException {
        if (about.isEmpty()) {
            return;
        }
        PermissionScope scope = Report.scope(about);
        page.authorizer().require(Permission.SEND, scope);
        boolean isTopic = scope.kind() == PermissionScope.Kind.TOPIC;
        QueueName source = isTopic ? QueueName.ofTopic(scope.name()) : QueueName.ofQueue(scope.name());
        if (isTopic || scope.kind() == PermissionScope.Kind.QUEUE) {
            List<DuplicateDetectionRow> rows = RouteResolver.substitutesOf(source, destinations).stream()
                    .map(target -> DuplicateDetectionReport.rowOf(target.destination(), target.isTopic(), destinations))
                    .distinct()
                    .toList();
            for (long next = Math.max(0, after); next < rows.size(); next++) {
                if (page.isFull()) {
                    page.continueAfter(next);
                    return;
                }
                page.add(rows.get((int) next));
            }
        }
    }
}
