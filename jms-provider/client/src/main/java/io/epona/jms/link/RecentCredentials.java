package io.epona.jms.link;

import java.util.ArrayDeque;

/**
 * The credentials of a factory's latest connections. Reusing them spares each login the slow derivation of its keys.
 * Not thread-safe.
 */
public final class RecentCredentials {
    private static final int LIMIT = 16;

    /** Ordered by last use. */
    private final ArrayDeque<Credentials> recent = new ArrayDeque<>();

    /** Returns earlier credentials with the same user name and password, or else these. */
    public Credentials reuse(Credentials credentials) {
        Credentials known =
                recent.stream().filter(credentials::isSameAs).findAny().orElse(credentials);
        if (!recent.remove(known) && recent.size() == LIMIT) {
            recent.remove();
        }
        recent.add(known);
        return known;
    }

    /** Drops the credentials with this user name and password. */
    public void forget(Credentials credentials) {
        recent.removeIf(credentials::isSameAs);
    }
}
