package io.epona.broker.users;

import java.io.IOException;
import java.util.Map;
import java.util.Set;

/**
 * Verifies passwords or tokens outside the users file. The artifact {@code epona-directory} has the implementations for
 * LDAP and OpenID Connect. Must be thread-safe.
 */
@FunctionalInterface
public interface UserDirectory {
    /**
     * Verifies a login. It may block, but must time out by itself. The messages of its exceptions are logged, and must
     * not contain the secret.
     *
     * @param user the name that the client claims; empty with a token
     * @param secret the password or token, never empty
     * @throws LoginRefusedException if the credentials are wrong
     * @throws IOException if the directory cannot tell now; clients then retry
     */
    Account authenticate(String user, String secret) throws LoginRefusedException, IOException;

    /**
     * An authenticated user.
     *
     * @param name as the directory spells it
     * @param groups all of the user's groups: an omitted one could lift a {@code deny} rule
     * @param groupsByDn the same groups by their distinguished names, if they have any
     */
    record Account(String name, Set<String> groups, Map<String, String> groupsByDn) {
        /** Creates an account whose groups have only names. */
        public Account(String name, Set<String> groups) {
            this(name, groups, Map.of());
        }
    }
}
