package io.epona.broker.security.access;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.report.UserRow;
import java.util.List;

/**
 * Reports the users in force with their roles, sorted by name, to an administrator of the broker. If anonymous clients
 * are accepted, they come first, with an empty name. Password verifiers are never reported.
 */
public final class UserListReport implements Report<UserRow> {
    private final AccessControl access;

    public UserListReport(AccessControl access) {
        this.access = access;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<UserRow> page, String about, long after) throws RequestRejectedException {
        page.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
        Users users = access.users();
        // Row 0 is that of anonymous clients.
        if (after == 0 && users.isAnonymousAllowed()) {
            page.add(new UserRow("", "", users.isMonitor(null)));
        }
        List<User> all = users.all();
        for (long row = Math.max(1, after); row <= all.size(); row++) {
            if (page.isFull()) {
                page.continueAfter(row);
                return;
            }
            User user = all.get((int) row - 1);
            page.add(new UserRow(user.name(), String.join(",", user.roles()), users.isMonitor(user)));
        }
    }
}
