package io.epona.broker.security.access;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.users.AuthorizationDecision;
import io.epona.broker.users.DeadLetterSources;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.ReloadOrigin;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Holds the current users and permissions, and the backoff for failed logins. Event loop only. */
public final class AccessControl {
    private final LoginFailureBackoff loginBackoff;
    private final DeadLetterSources deadLetterSources;
    private Users users;
    /** Null if the broker has no users file. */
    private BiConsumer<ReloadOrigin, Consumer<String>> reloader;

    private Supplier<String> reloadErrors = () -> "";

    public AccessControl(Users users, LoginFailureBackoff loginBackoff, DeadLetterSources deadLetterSources) {
        this.deadLetterSources = deadLetterSources;
        this.users = users;
        this.loginBackoff = loginBackoff;
    }

    /** Whether permission rules are configured. */
    public boolean hasPermissionRules() {
        return users.hasRights();
    }

    public Users users() {
        return users;
    }

    /** @param user null for an anonymous client */
    public AuthorizationDecision decide(User user, Permission permission, PermissionScope scope) {
        return users.decide(user, permission, scope, deadLetterSources);
    }

    public DeadLetterSources deadLetterSources() {
        return deadLetterSources;
    }

    public LoginFailureBackoff loginBackoff() {
        return loginBackoff;
    }

    /** Replaces the users and permissions. */
    public void setUsers(Users newUsers) {
        users = newUsers;
    }

    /** Sets the function that reloads users and permissions. */
    public void setReloader(BiConsumer<ReloadOrigin, Consumer<String>> newReloader) {
        reloader = newReloader;
    }

    /** Sets the source of {@link #reloadError}, which must not block. */
    public void setReloadErrors(Supplier<String> errors) {
        reloadErrors = errors;
    }

    /** Why changed users, permissions or certificates are not in force; empty if they are. */
    public String reloadError() {
        return reloadErrors.get();
    }

    /**
     * Starts a reload of users and permissions.
     *
     * @param onEnd called on any thread, with null on success and otherwise the error text
     */
    public void reload(ReloadOrigin origin, Consumer<String> onEnd) throws RequestRejectedException {
        if (reloader == null) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "nothing to reload: broker has no users file");
        }
        reloader.accept(origin, onEnd);
    }
}
