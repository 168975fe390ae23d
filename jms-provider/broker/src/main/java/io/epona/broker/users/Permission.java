package io.epona.broker.users;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/** A permission on a destination or on the broker; see {@link Users#decide}. */
public enum Permission {
    /** Send messages. */
    SEND,
    /** Consume messages, and create, use and delete subscriptions. */
    RECEIVE,
    /** Read messages without consuming them. */
    BROWSE,
    /** Create the destination, by a command or on first use. */
    CREATE,
    /** View statistics, set properties, purge, move and delete. */
    ADMINISTER,
    /** Send messages whose {@code JMSXUserID} is another user. */
    IMPERSONATE;

    /** Returns the name used in the permissions file. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether it shows a queue's messages. An administrator can search them, and move them elsewhere. */
    boolean revealsMessages() {
        return this == RECEIVE || this == BROWSE || this == ADMINISTER;
    }

    /** @throws IllegalArgumentException if there is no permission of this name */
    public static Permission named(String label) {
        return Arrays.stream(values())
                .filter(permission -> permission.label().equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no such permission: right=" + label + " allowed="
                        + Arrays.stream(values()).map(Permission::label).collect(Collectors.joining(","))));
    }
}
