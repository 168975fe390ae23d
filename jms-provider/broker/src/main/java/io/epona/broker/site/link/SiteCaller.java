package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** An authenticated peer of the site port. Each check uses the current users, so a revocation applies to the next request. */
final class SiteCaller {
    private final Supplier<Users> users;
    /** As at the login; null if anonymous. */
    private final User loggedIn;

    private final String address;

    SiteCaller(Supplier<Users> users, User loggedIn, String address) {
        this.users = users;
        this.loggedIn = loggedIn;
        this.address = address;
    }

    void requireMonitor() throws RequestRejectedException {
        require(
                Users::isMonitor,
                Permission.ADMINISTER,
                "the site port requires the role monitor, or administer on the broker");
    }

    void requireAdministrator() throws RequestRejectedException {
        require(SiteCaller::administers, Permission.ADMINISTER, "this request requires administer on the broker");
    }

    /** The other site copies the whole journal, as a backup does. */
    void requirePartner() throws RequestRejectedException {
        requireAdministrator();
        require(
                Users::mayReadAllMessages,
                Permission.BROWSE,
                "a site requires browse on queue://# and receive on topic://#, with no exception");
    }

    boolean isAdministrator() {
        return administers(users.get(), loggedIn);
    }

    private static boolean administers(Users known, User user) {
        return known.decide(user, Permission.ADMINISTER, PermissionScope.BROKER).isAllowed();
    }

    private void require(BiPredicate<Users, User> rule, Permission permission, String reason)
            throws RequestRejectedException {
        Users known = users.get();
        if (!rule.test(known, current(known))) {
            audit("refused", "right", permission.label(), "destination", PermissionScope.BROKER, "reason", reason);
            throw new RequestRejectedException(ErrorCode.NOT_AUTHORIZED, "not allowed, " + reason + ": user=" + name());
        }
    }

    private User current(Users known) throws RequestRejectedException {
        if (loggedIn == null || loggedIn.isFromDirectory()) {
            return loggedIn;
        }
        User now = known.user(loggedIn.name());
        if (now == null || !now.hasPasswordOf(loggedIn)) {
            throw new RequestRejectedException(
                    ErrorCode.AUTHENTICATION_FAILED, "user was removed, or its password was changed: user=" + name());
        }
        return now;
    }

    void auditLogin() {
        if (users.get().isConfigured()) {
            audit("logged in", "client", "site-port");
        }
    }

    void audit(String event, Object... details) {
        SecurityAuditLog.log(event, name(), address, details);
    }

    private String name() {
        return loggedIn == null ? "nobody" : loggedIn.name();
    }
}
