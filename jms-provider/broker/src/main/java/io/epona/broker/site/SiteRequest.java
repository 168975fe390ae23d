package io.epona.broker.site;

import io.epona.broker.storage.site.MarkId;
import java.util.Optional;

/**
 * The request with which one site polls the other. It may be lost or repeated.
 *
 * @param stop the notice that followers at the primary site are shutting down; the standby passes it on to their leader
 */
public record SiteRequest(SiteStatus status, Optional<Fetch> fetch, NodeStop stop) {
    /** Asks only for the other site's status. */
    public static final SiteRequest STATUS = new SiteRequest(SiteStatus.UNKNOWN, Optional.empty());

    public SiteRequest(SiteStatus status, Optional<Fetch> fetch) {
        this(status, fetch, NodeStop.NONE);
    }

    /** Like {@link #STATUS}, from a follower that may be shutting down. */
    public static SiteRequest of(NodeStop stop) {
        return new SiteRequest(SiteStatus.UNKNOWN, Optional.empty(), stop);
    }

    /**
     * A standby's request for records.
     *
     * @param after the last mark that it has applied or spooled; {@link MarkId#NONE} for a bootstrap
     * @param received the end of the last chunk that it has accepted, if it can continue there
     */
    public record Fetch(MarkId after, LogOffset received) {}
}
