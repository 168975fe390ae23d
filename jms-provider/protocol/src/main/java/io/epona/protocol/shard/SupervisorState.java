package io.epona.protocol.shard;

import java.util.Locale;

/**
 * The state of a shard's supervisor, or the result of its check of an address. The shard report carries it as the text
 * of {@link #toString}.
 *
 * @param cause empty if there is no problem; never contains a secret
 */
public record SupervisorState(Kind kind, String cause) {
    /** See {@link Kind#ABSENT}. */
    public static final SupervisorState ABSENT = new SupervisorState(Kind.ABSENT, "");

    /** See {@link Kind#CONNECTING}. */
    public static final SupervisorState CONNECTING = new SupervisorState(Kind.CONNECTING, "");

    /** See {@link Kind#CONNECTED}. */
    public static final SupervisorState CONNECTED = new SupervisorState(Kind.CONNECTED, "");

    private static final String SEPARATOR = ": ";
    private static final int MAX_CAUSE_LENGTH = 1_000;

    /** The states of a supervisor. Only a connected one does all of its work. */
    public enum Kind {
        /** The broker is embedded. */
        ABSENT,
        /** The first attempt has not ended. */
        CONNECTING,
        /** The supervisor has reached all shards, and may administer them. */
        CONNECTED,
        /** The supervisor has reached only some shards, and relays messages between those. */
        PARTIAL,
        /** The supervisor cannot connect, and the broker lacks the settings for it. */
        UNCONFIGURED,
        /** The supervisor cannot connect with its settings, or its work fails. */
        FAILED
    }

    public SupervisorState {
        cause = cause.substring(0, Math.min(cause.length(), MAX_CAUSE_LENGTH));
    }

    /** Parses the text of {@link #toString}. A kind of a later release counts as a failure. */
    public static SupervisorState parse(String text) {
        String[] parts = text.split(SEPARATOR, 2);
        for (Kind kind : Kind.values()) {
            if (label(kind).equals(parts[0])) {
                return new SupervisorState(kind, parts.length == 1 ? "" : parts[1]);
            }
        }
        return new SupervisorState(Kind.FAILED, text);
    }

    private static String label(Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }

    /** Whether the supervisor does all of its work. */
    public boolean isConnected() {
        return kind == Kind.CONNECTED;
    }

    @Override
    public String toString() {
        return cause.isEmpty() ? label(kind) : label(kind) + SEPARATOR + cause;
    }
}
