package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/**
 * An authenticated peer of the site port. Each check uses the current users, so a revocation applies to the next
 * request.
 */
final class SiteCaller {
    private final Supplier<Users> users;
    /** The user as it was defined at the login; null if the peer is anonymous. */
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
        require(Users::administersBroker, Permission.ADMINISTER, "this request requires administer on the broker");
    }

    /** Requires the permissions of a backup, because the other site also copies the whole journal. */
    void requirePartner() throws RequestRejectedException {
        Users known = users.get();
        User user = current(known);
        Optional<String> refusal = known.refusalToCopyJournal(user, "a site");
        if (refusal.isPresent()) {
            throw refuse(known.administersBroker(user) ? Permission.BROWSE : Permission.ADMINISTER, refusal.get());
        }
    }

    boolean isAdministrator() {
        return users.get().administersBroker(loggedIn);
    }

    private void require(BiPredicate<Users, User> rule, Permission permission, String reason)
            throws RequestRejectedException {
        Users known = users.get();
        if (!rule.test(known, current(known))) {
            throw refuse(permission, reason);
        }
    }

    private RequestRejectedException refuse(Permission permission, String reason) {
        audit("refused", "right", permission.label(), "destination", PermissionScope.BROKER, "reason", reason);
        return new RequestRejectedException(ErrorCode.NOT_AUTHORIZED, "not allowed, " + reason + ": user=" + name());
    }

    private User current(Users known) throws RequestRejectedException {
        if (loggedIn == null || loggedIn.isFromDirectory()) {
            return loggedIn;
        }
        return known.current(loggedIn)
                .orElseThrow(() -> new RequestRejectedException(
                        ErrorCode.AUTHENTICATION_FAILED,
                        "user was removed, or its password was changed: user=" + name()));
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
