package io.epona.broker.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.protocol.shard.ShardCut;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import org.agrona.concurrent.EpochClock;

/**
 * The last mark of a shard that has shut down gracefully. Those of all shards are a cut, provided that none has served again before all had stopped.
 *
 * <p>A standby keeps the seal only as part of its primary's last status, so any later status revokes it. A primary that restarts without reaching
 * its standby cannot revoke it. It waits instead, until no new seal of another shard would be joined with its own. Confined to the journal's owner.
 */
public final class ShutdownSeal {
    /** Seals are joined only if their primaries were last heard within this time of each other. */
    private static final long MAX_SPREAD_MS = 60_000;

    /** Allows for a drain between the seal and the last status, and for the delay of messages. */
    private static final long HOLD_MS = MAX_SPREAD_MS + LogDrain.TIMEOUT_MS + 10_000;

    private final SiteStore store;
    private final PartnerSite partner;
    private final EpochClock clock;

    /** A response before the first request is one that the node has got without an agent. */
    private boolean hasSentStatus;

    private boolean isRevoked;

    ShutdownSeal(SiteStore store, PartnerSite partner, EpochClock clock) {
        this.store = store;
        this.partner = partner;
        this.clock = clock;
    }

    /** The cut of the seals that these standbys report; {@link ShardCut#NONE} unless it is safe and has all shards. */
    public static ShardCut join(Collection<SiteStatus> standbys) {
        List<SiteStatus> sealed = standbys.stream()
                .filter(status -> status.role() == SiteRole.STANDBY
                        && status.canReach(status.shard().seal()))
                .toList();
        LongSummaryStatistics silence =
                sealed.stream().mapToLong(SiteStatus::silentMs).summaryStatistics();
        if (sealed.isEmpty() || silence.getMax() - silence.getMin() > MAX_SPREAD_MS) {
            return ShardCut.NONE;
        }
        return ShardCut.join(
                sealed.stream().map(status -> status.shard().seal()).toList());
    }

    /** On a standby, the seal at its last stored mark. That of a switchover does not count, since it ends without a wait. */
    ShardCut ofPrimary(MarkId stored) {
        SiteStatus primary = partner.status();
        boolean isShutDown = primary.phase() == SitePhase.DRAINING || primary.phase() == SitePhase.STOPPING;
        return isShutDown && primary.mark().equals(stored) ? primary.shard().seal() : ShardCut.NONE;
    }

    void onStatusSent() {
        hasSentStatus = true;
    }

    void onPartnerResponded() {
        isRevoked |= hasSentStatus;
    }

    /** Whether a starting primary must wait. Only a shutdown journals a cut that names more shards than it has marks. */
    boolean holds() {
        ShardCut cut = store.cutState().cut();
        return !isRevoked
                && Integer.bitCount(cut.shards()) > cut.parts().size()
                && Math.abs(clock.time() - store.lastMark().timeMs()) < HOLD_MS;
    }
}
