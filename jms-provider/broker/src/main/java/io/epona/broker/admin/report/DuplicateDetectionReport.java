package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.settings.DuplicateDetection;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.DuplicateDetectionRow;

/**
 * Reports the duplicate detection in effect for a destination, which need not exist, to a user who may send to it. A
 * sender has no other way to learn which of its messages may be dropped. Without a destination there are no rows.
 */
final class DuplicateDetectionReport implements Report<DuplicateDetectionRow> {
    private final DestinationRegistry destinations;

    DuplicateDetectionReport(DestinationRegistry destinations) {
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
        if (isTopic || scope.kind() == PermissionScope.Kind.QUEUE) {
            page.add(rowOf(scope.name(), isTopic, destinations));
        }
    }

    static DuplicateDetectionRow rowOf(String name, boolean isTopic, DestinationRegistry destinations) {
        DuplicateDetection detection = destinations.policies().duplicateDetection(name, isTopic);
        Object found = isTopic ? destinations.findTopic(name) : destinations.findQueue(name);
        return new DuplicateDetectionRow(detection.idKey(), detection.window(), found != null);
    }
}
