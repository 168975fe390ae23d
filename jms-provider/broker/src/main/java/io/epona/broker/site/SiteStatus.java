package io.epona.broker.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.protocol.report.SiteRow;
import io.epona.protocol.shard.ShardCut;

/**
 * A site's report to the other site and to operators.
 *
 * @param state always durable, since the other site acts on it
 * @param mark the site's last mark. A standby reports, and thereby acknowledges, the last that it has durably applied
 * @param markTimeMs the time at which the primary wrote that mark
 * @param effectsVersion of a primary the version that it writes, otherwise the highest that the site can store
 * @param lag as the primary has last measured it
 * @param silentMs the time since the other site was last heard, or since this one started
 * @param logLength the size of the log, which a bootstrap copies
 */
public record SiteStatus(
        SiteState state,
        SitePhase phase,
        MarkId mark,
        long markTimeMs,
        int effectsVersion,
        Lag lag,
        long silentMs,
        SiteProblem problem,
        ShardSiteStatus shard,
        SiteConfiguration configuration,
        long logLength) {
    /** The status of a cluster's follower, and of a broker in recovery. They cannot speak for their site. */
    public static final SiteStatus UNKNOWN = new SiteStatus(
            SiteState.NONE,
            SitePhase.STARTING,
            MarkId.NONE,
            0,
            0,
            Lag.NONE,
            0,
            SiteProblem.NONE,
            ShardSiteStatus.NONE,
            SiteConfiguration.UNKNOWN,
            0);

    /**
     * How far the standby is behind.
     *
     * @param bytes the length of the log that it has not acknowledged
     * @param ms the age of the oldest mark in that part
     */
    public record Lag(long bytes, long ms) {
        public static final Lag NONE = new Lag(0, 0);
    }

    /** The fields of this status that monitoring shows. */
    public SiteRow row() {
        return new SiteRow(
                role().label(),
                state.epoch().number(),
                lag.ms(),
                lag.bytes(),
                silentMs,
                problem.exists() ? problem.kind().label() : "",
                problem.message());
    }

    /**
     * Whether this shard's standby can be promoted at a cut: it has stored the cut's mark, and applied no effect beyond
     * it.
     */
    public boolean canReach(ShardCut cut) {
        long id = state.deploymentId();
        return StandbyCuts.canReach(cut.sequenceOf(id), shard.cut().sequenceOf(id), mark, shard.stored());
    }

    /** Whether the site serves no clients until the other site or an operator acts. */
    public boolean isPassive() {
        return !role().isWritable() || phase == SitePhase.WAITING;
    }

    public SiteRole role() {
        return state.role();
    }
}
