package io.epona.broker.storage.reserve;

/** The purpose of a write, which decides how much disk space {@link DiskReserve#admit} lets it take. */
public enum DiskUse {
    /** New messages. They are refused on a full disk, and never use the reserve. */
    MESSAGES,
    /** A whole external body, before its first chunk. Each chunk is admitted again, as {@link #MESSAGES}. */
    BODY,
    /** Sends that were accepted before the disk became full. They may take what is left outside the reserve. */
    ACCEPTED_SENDS,
    /** The sends of an XA branch at its prepare. They also need the room by which they then enlarge the reserve. */
    PREPARE,
    /** The sends of a prepared branch, which its commit writes again. They may take their part of the reserve. */
    PREPARED_SENDS,
    /** New destinations, subscriptions, schedules and a move's duplicate ids, which compaction cannot free. */
    DEFINITIONS,
    /**
     * Delivery counts and redelivery delays. If they are refused, they stay in memory only, so that a consumer that
     * keeps rolling back costs no space.
     */
    DELIVERY_COUNTS,
    /** All copies of a segment, by its live size, before the first. Each is admitted again, as a {@link #COPY}. */
    SEGMENT_COPY,
    /** A record of compaction. It may take the whole reserve. */
    COPY,
    /** A small record of a site's replication state. It may take the whole reserve. */
    SITE_STATE;

    /** Whether the records that are admitted may contain messages. */
    boolean hasMessages() {
        return switch (this) {
            case MESSAGES, ACCEPTED_SENDS, PREPARE, PREPARED_SENDS, COPY -> true;
            case BODY, DEFINITIONS, DELIVERY_COUNTS, SEGMENT_COPY, SITE_STATE -> false;
        };
    }
}
