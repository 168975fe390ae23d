package io.epona.protocol;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The durability level: what a confirmation waits for, weakest first. A broker has a default level, which a message may
 * override.
 */
public enum Durability {
    /** The broker has accepted the message; nothing has been written. */
    MEMORY,
    /** Written to the operating system: survives a broker crash, but not a power loss. */
    OS,
    /** Fsynced: survives a power loss. */
    FSYNC;

    /**
     * The string property with which a message selects its level: {@code memory}, {@code os} or {@code fsync}. It
     * applies to persistent messages sent outside a transaction.
     */
    public static final String PROPERTY = "JMS_Epona_Durability";

    /** The name in settings and properties. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The level with this name, ignoring case. */
    public static Optional<Durability> named(String label) {
        return Arrays.stream(values())
                .filter(level -> level.label().equalsIgnoreCase(label))
                .findFirst();
    }

    /** The valid names, for error messages. */
    public static String labels() {
        return Arrays.stream(values()).map(Durability::label).collect(Collectors.joining(", "));
    }
}
