package io.epona.gateway.core;

/** The ways to settle a delivery. */
public enum Settlement {
    /** The message is removed. */
    ACKNOWLEDGE,
    /** It is requeued as if it had not been delivered. */
    RELEASE,
    /** The client has released it. That is like {@link #RELEASE}, with a delay if it repeats. */
    CLIENT_RELEASE,
    /** It is requeued with a higher delivery count, after the redelivery delay, or dead-lettered at the limit. */
    REDELIVER,
    /** Its consumer has ended without settling it. The core decides whether that counts as a failed delivery. */
    ABANDON,
    /** It is dead-lettered at once. */
    DEAD_LETTER,
    /** It has expired at the client, and is handled like any expired message. */
    EXPIRE
}
