package io.epona.broker.users;

import io.epona.protocol.LoginMechanism;
import java.util.List;
import java.util.Optional;

/** The reasons that the client port and the site port give for a refused login. None reveals whether a user exists. */
public final class LoginRefusals {
    public static final String NO_USERS = "broker has no users, connect without user and password";
    public static final String INVALID_TOKEN = "token is invalid or has expired";
    public static final String DIRECTORY_UNAVAILABLE = "directory is unavailable, see the broker's log";

    private LoginRefusals() {}

    public static String wrongPassword(String user) {
        return "user or password wrong: user=" + user;
    }

    /** @param certificateNames empty without a client certificate */
    public static String anonymous(List<String> certificateNames) {
        return certificateNames.isEmpty()
                ? "connect with user and password"
                : "certificate matches no user: names=" + certificateNames;
    }

    /** Why a password or token must not be passed to a directory; empty if it may. */
    public static Optional<String> ofDirectoryLogin(Users users, LoginMechanism mechanism, boolean isConfidential) {
        if (!users.supports(mechanism)) {
            return Optional.of("broker has no such directory: authentication=" + mechanism.label());
        }
        return isConfidential ? Optional.empty() : Optional.of("directory login requires TLS");
    }
}
