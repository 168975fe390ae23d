package io.epona.broker.admin.report;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.protocol.report.PermissionRow;

/** Lets a tool check its permissions before it changes anything. The rules themselves are only for administrators. */
final class OwnPermissionsReport implements Report<PermissionRow> {
    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<PermissionRow> page, String about, long after) throws RequestRejectedException {
        PermissionScope scope = about.isEmpty() ? PermissionScope.BROKER : Report.scope(about);
        Permission[] permissions = Permission.values();
        for (long row = Math.max(0, after); row < permissions.length; row++) {
            if (page.isFull()) {
                page.continueAfter(row);
                return;
            }
            Permission permission = permissions[(int) row];
            page.add(new PermissionRow(permission.label(), page.authorizer().has(permission, scope), 0, ""));
        }
    }
}
