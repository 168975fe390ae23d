package io.epona.broker.security.access;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.users.AuthorizationDecision;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.PermissionRow;
import java.util.List;

/**
 * Reports how the broker decides each permission of one user on one destination, to an administrator of the broker. The
 * argument is the user's name, which is empty for anonymous clients, a space, and a destination or {@code broker}.
 * Without an argument there are no rows.
 */
public final class EffectivePermissionReport implements Report<PermissionRow> {
    private final AccessControl access;

    public EffectivePermissionReport(AccessControl access) {
        this.access = access;
    }

    @Override
    public boolean checksPermission() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<PermissionRow> page, String about, long after) throws RequestRejectedException {
        page.authorizer().require(Permission.ADMINISTER, PermissionScope.BROKER);
        if (about.isEmpty()) {
            return;
        }
        int space = about.indexOf(' ');
        PermissionScope scope = Report.scope(about.substring(space + 1));
        String name = about.substring(0, Math.max(0, space));
        Users users = access.users();
        User user = users.user(name);
        if (name.isEmpty() ? !users.isAnonymousAllowed() : user == null) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "no such user: user=" + name);
        }
        List<Permission> rights =
                scope == PermissionScope.BROKER ? List.of(Permission.ADMINISTER) : users.permissions();
        for (long row = Math.max(0, after); row < rights.size(); row++) {
            if (page.isFull()) {
                page.continueAfter(row);
                return;
            }
            Permission permission = rights.get((int) row);
            AuthorizationDecision decision = access.decide(user, permission, scope);
            String reason = decision.reason() + (decision.hint().isEmpty() ? "" : " (" + decision.hint() + ")");
            page.add(new PermissionRow(permission.label(), decision.isAllowed(), decision.line(), reason));
        }
    }
}
