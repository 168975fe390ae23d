package io.epona.broker.users;

import io.epona.protocol.BearerToken;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.Protocol;
import io.epona.protocol.scram.ScramVerifier;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * A user account.
 *
 * @param verifier the SCRAM verifier of the password; for a directory user, a fingerprint of the credentials of the
 *     login
 * @param roles the roles that determine the user's permissions; see {@link Users#decide}
 * @param source {@code SCRAM} for the users file, and otherwise the directory that knows the user
 */
public record User(String name, ScramVerifier verifier, Set<String> roles, LoginMechanism source) {
    /** The role that has all permissions. */
    public static final String ADMIN = "admin";
    /** The role with read-only access to all reports and metrics. */
    public static final String MONITOR = "monitor";

    private static final Pattern ROLE = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

    /** @throws IllegalArgumentException if the name or a role is not allowed */
    public User {
        checkName(name);
        roles.forEach(User::checkRole);
        roles = new TreeSet<>(roles);
    }

    /** Creates a user of the users file. */
    public User(String name, ScramVerifier verifier, Set<String> roles) {
        this(name, verifier, roles, LoginMechanism.SCRAM);
    }

    /** Whether a directory knows this user, and not the users file. */
    public boolean isFromDirectory() {
        return source != LoginMechanism.SCRAM;
    }

    /**
     * Whether two logins, each null if anonymous, are of the same user. A directory user is a new object after each
     * lookup.
     */
    public static boolean isSame(User one, User other) {
        return one == other
                || one != null
                        && other != null
                        && one.isFromDirectory()
                        && one.source == other.source
                        && one.name.equals(other.name);
    }

    static boolean isRole(String name) {
        return ROLE.matcher(name).matches();
    }

    /** @throws IllegalArgumentException if the role name is invalid */
    static void checkRole(String role) {
        if (!isRole(role)) {
            throw new IllegalArgumentException("role must be 1 to 64 ASCII letters, digits, _ . or -: role=" + role);
        }
    }

    /** @throws IllegalArgumentException if the user name is invalid */
    public static void checkName(String name) {
        int length = name.getBytes(StandardCharsets.UTF_8).length;
        if (length == 0 || length > Protocol.MAX_USER_LENGTH) {
            throw new IllegalArgumentException(
                    "user name must have 1 to " + Protocol.MAX_USER_LENGTH + " bytes: length=" + length);
        } else if (BearerToken.isIn(name)) {
            // Names are logged.
            throw new IllegalArgumentException("user name is a token, send it as the password");
        }
        boolean isPlain =
                name.chars().noneMatch(c -> Character.isWhitespace(c) || Character.isISOControl(c) || c == '\u00a0');
        if (!isPlain || name.startsWith("#")) {
            throw new IllegalArgumentException(
                    "user name must not begin with # nor contain spaces or control characters: name=" + name);
        }
    }

    /** Whether both users have the same password verifier. */
    public boolean hasPasswordOf(User other) {
        return verifier.text().equals(other.verifier.text());
    }

    /** Whether the user has a role. */
    public boolean has(String role) {
        return roles.contains(role);
    }
}
