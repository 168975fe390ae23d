package io.epona.broker.site;

import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteMark;
import io.epona.protocol.shard.ShardCut;

/**
 * The part of a {@link SiteStatus} that only one of several shards has.
 *
 * @param number the shard's number, or {@link SiteMark#NO_SHARD}
 * @param shards the set of shards in its map
 * @param stored the last mark that the standby has durably applied or spooled
 * @param cut on a primary the last that was released; on a standby that up to which it applies the log
 * @param seal on a sealed primary, its contribution to the cut of a switchover; after a shutdown, the
 *     {@link ShutdownSeal} at both sites
 * @param sealAgeMs the time since that shutdown
 * @param exposureAgeMs the time since the {@linkplain CutState.Seal#exposedMs last exposure} before it
 */
public record ShardSiteStatus(
        int number,
        int shards,
        MarkId stored,
        ShardCut cut,
        ShardCut seal,
        CutState.Change change,
        long sealAgeMs,
        long exposureAgeMs) {
    /** The status of a broker that is not one of several shards. */
    public static final ShardSiteStatus NONE = new ShardSiteStatus(
            SiteMark.NO_SHARD, 0, MarkId.NONE, ShardCut.NONE, ShardCut.NONE, CutState.Change.NONE, 0, 0);

    public boolean exists() {
        return number != SiteMark.NO_SHARD;
    }
}
