package io.epona.testing.driver;

/**
 * A broker feature that a trial may use. Each seed enables a random subset, so that no feature is drowned out by the
 * others (swarm testing).
 */
public enum ModelTestFeature {
    NON_PERSISTENT,
    PRIORITIES,
    SELECTORS,
    GROUPS,
    DELAYS,
    EXPIRY,
    TRANSACTIONS,
    XA,
    /** Checked transactions: XA branches about which the broker sends inquiries. */
    CHECKED_TRANSACTIONS,
    TOPICS,
    WILDCARDS,
    TEMPORARY_DESTINATIONS,
    /** Consumers with standing credit, which get messages that the application has not seen yet. */
    PREFETCH,
    /** Deliveries that move to another session, as those of a connection consumer do. */
    CONNECTION_CONSUMERS,
    EXCLUSIVE_CONSUMERS,
    DEAD_LETTERS,
    REDELIVERY_DELAYS,
    COUNT_LIMITS,
    BYTE_LIMITS,
    AGE_LIMITS,
    LAST_VALUES,
    DUPLICATE_IDS,
    ROUTES,
    PAUSES,
    /** Retention, replay, seek, search, and subscriptions that start from history. */
    HISTORY,
    SCHEDULES,
    /** Purge, move and reschedule. */
    SWEEPS,
    DELETION,
    /** Also of destinations that have consumers. */
    DELETION_IN_USE,
    /** Settings for all destinations in the broker's configuration. */
    PATTERN_SETTINGS,
    NO_AUTO_CREATE,
    /**
     * Clients log in with a password. In other trials that {@link BrokerSetup#hasLogins have logins}, they have a
     * certificate.
     */
    USERS,
    /** Enough traffic for the journal to be compacted many times. */
    CHURN,
    FAN_OUT,
    LONG_NAMES,
    LARGE_BODIES,
    MAXIMUM_BODIES,
    RESTARTS,
    /** Crashes in the middle of an operation, which the client repeats. */
    CRASHES,
    /** Lost sockets, damage in transit, and clients that vanish. */
    CLIENT_FAILURES,
    FULL_DISK,
    /** Two nodes, with a failover to the follower at each restart. */
    REPLICATION,
    /** The test sets the broker's clock, and need not wait for timeouts. */
    VIRTUAL_TIME,
    CLOCK_JUMPS,
    /** Clients that cannot resume, fail or reject deliveries, and use the subscriptions of other client ids. */
    GATEWAYS,
    /** Destinations that are deleted when they are idle, and names whose kind is set. */
    IDLE_DESTINATIONS
}
