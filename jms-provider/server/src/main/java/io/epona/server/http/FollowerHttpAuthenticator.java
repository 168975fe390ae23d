package io.epona.server.http;

import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.broker.users.SecurityAuditLog;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.protocol.scram.SecretFingerprints;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Authenticates and authorizes requests that a node serves without a broker, by the broker's rules. Each request is
 * checked against the users in force. Thread-safe.
 */
final class FollowerHttpAuthenticator {
    private static final int CACHE_LIMIT = 32;

    private final HttpLoginThrottle throttle;
    private final HttpDirectoryAuthenticator directory;
    /** Saves a key derivation on each scrape. An entry is valid while its user has that password. The oldest first. */
    private final Map<Caller, User> verified = new LinkedHashMap<>();

    private final SecretFingerprints fingerprints = new SecretFingerprints();

    private record Caller(String address, String user, String passwordFingerprint) {}

    FollowerHttpAuthenticator(HttpLoginThrottle throttle, HttpDirectoryAuthenticator directory) {
        this.directory = directory;
        this.throttle = throttle;
    }

    /**
     * Rejects a caller who has neither the role {@code monitor} nor the permission to administer the broker. May block.
     */
    void requireMonitor(Users users, HttpCredentials credentials, HttpPeer peer) throws HttpException {
        String address = peer.address();
        User user = credentials.isAnonymous()
                ? users.ofCertificate(peer.certificateNames())
                : authenticate(users, credentials, address);
        if (user == null) {
            if (!users.isAnonymousAllowed() || !users.isMonitor(null)) {
                throw new HttpException(HttpException.UNAUTHORIZED, "authentication required");
            }
            return;
        }
        if (!users.isMonitor(user)) {
            String reason = users.decide(user, Permission.ADMINISTER, PermissionScope.BROKER)
                    .describe();
            String right = Permission.ADMINISTER.label();
            SecurityAuditLog.log(
                    "refused",
                    user.name(),
                    address,
                    "right",
                    right,
                    "destination",
                    PermissionScope.BROKER,
                    "reason",
                    reason);
            throw new HttpException(
                    HttpException.FORBIDDEN,
                    "not allowed: user=" + user.name() + " right=" + right + " destination=" + PermissionScope.BROKER
                            + " " + reason);
        }
    }

    private User authenticate(Users users, HttpCredentials credentials, String address) throws HttpException {
        Caller caller = new Caller(address, credentials.user(), fingerprints.of(credentials.password()));
        Optional<User> fromDirectory = directory.authenticate(users, credentials, caller.address());
        if (fromDirectory.isPresent()) {
            return isVerified(caller, fromDirectory.get())
                    ? fromDirectory.get()
                    : onLoggedIn(caller, fromDirectory.get());
        }
        String name = credentials.checkedUser();
        User user = users.user(name);
        if (user != null && isVerified(caller, user)) {
            return user;
        }
        throttle.check(caller.address(), name);
        // An unknown user has a decoy verifier, so that the rejection takes equally long.
        if (!users.verifier(name).matches(credentials.password().toCharArray()) || user == null) {
            throttle.onFailure(caller.address(), name);
            SecurityAuditLog.log("login refused", name, caller.address(), "reason", "user or password wrong");
            throw new HttpException(HttpException.UNAUTHORIZED, "user or password wrong: user=" + name);
        }
        throttle.onSuccess(caller.address(), name);
        return onLoggedIn(caller, user);
    }

    private User onLoggedIn(Caller caller, User user) {
        SecurityAuditLog.log("logged in", user.name(), caller.address(), "client", "http");
        remember(caller, user);
        return user;
    }

    private synchronized boolean isVerified(Caller caller, User user) {
        User known = verified.get(caller);
        return known != null && known.hasPasswordOf(user);
    }

    private synchronized void remember(Caller caller, User user) {
        verified.put(caller, user);
        if (verified.size() > CACHE_LIMIT) {
            verified.remove(verified.keySet().iterator().next());
        }
    }
}
