package io.epona.broker.site;

import io.epona.broker.storage.site.MarkId;
import java.util.Optional;

/**
 * The request with which one site polls the other. It may be lost or repeated.
 *
 * @param isNodeStopping whether a follower at the primary site is shutting down; the standby passes that on to its leader
 */
public record SiteRequest(SiteStatus status, Optional<Fetch> fetch, boolean isNodeStopping) {
    /** Asks only for the other site's status. */
    public static final SiteRequest STATUS = new SiteRequest(SiteStatus.UNKNOWN, Optional.empty());

    /** Likewise, from a follower that is shutting down. */
    public static final SiteRequest NODE_STOPPING = new SiteRequest(SiteStatus.UNKNOWN, Optional.empty(), true);

    public SiteRequest(SiteStatus status, Optional<Fetch> fetch) {
        this(status, fetch, false);
    }

    /**
     * A standby's request for records.
     *
     * @param after the last mark that it has applied or spooled; {@link MarkId#NONE} for a seed
     * @param received the end of the last chunk that it has accepted, if it can continue there
     */
    public record Fetch(MarkId after, LogOffset received) {}
}
