package io.epona.broker.admin.report;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.PermissionRow;
import java.util.ArrayList;
import java.util.List;

/** Lets a tool check its permissions before it changes anything. The rules themselves are only for administrators. */
final class OwnPermissionsReport implements Report<PermissionRow> {
    private final boolean isAutoCreated;

    OwnPermissionsReport(boolean isAutoCreated) {
        this.isAutoCreated = isAutoCreated;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<PermissionRow> page, String about, long after) throws RequestRejectedException {
        PermissionScope scope = about.isEmpty() ? PermissionScope.BROKER : Report.scope(about);
        List<PermissionRow> rows = new ArrayList<>();
        for (Permission permission : Permission.values()) {
            rows.add(new PermissionRow(permission.label(), page.authorizer().has(permission, scope), 0, ""));
        }
        if (!scope.equals(PermissionScope.BROKER)) {
            boolean isCreated = isAutoCreated && page.authorizer().mayCreate(scope);
            rows.add(new PermissionRow(PermissionRow.AUTO_CREATE, isCreated, 0, ""));
        }
        for (long row = Math.max(0, after); row < rows.size(); row++) {
            if (page.isFull()) {
                page.continueAfter(row);
                return;
            }
            page.add(rows.get((int) row));
        }
    }
}
