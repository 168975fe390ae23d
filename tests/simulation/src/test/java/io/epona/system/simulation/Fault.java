package io.epona.system.simulation;

/** The faults of which a seed enables a random subset. */
enum Fault {
    PAUSE_BROKER,
    PAUSE_CLIENT,
    /** A socket is reset at any byte of either direction. */
    CUT,
    /** A socket loses everything from any byte on, and at most one side is told. */
    HALF_OPEN,
    /** A client's frames, up to its {@code Disconnect}, arrive when it may already use another socket. */
    LATE_FRAMES,
    /** The same for a new socket, from its {@code Hello} on. */
    LATE_HELLO,
    LATE_RESPONSES,
    SLOW_LINK,
    PARTITION,
    RESTART,
    KILL_BROKER,
    POWER_LOSS,
    KILL_CLIENT,
    FULL_DISK,
    SLOW_DISK,
    REVOKE_PERMISSION,
    INTERRUPT;

    /** Whether it delays all clients of a broker. */
    boolean isOutage() {
        return switch (this) {
            case PAUSE_BROKER, RESTART, KILL_BROKER, POWER_LOSS, FULL_DISK, SLOW_DISK -> true;
            default -> false;
        };
    }
}
