package io.epona.broker.site;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.xa.BackupGuard;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.protocol.XidFormat;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardSets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * On a shard's primary: writes the marks of cuts, and tells the standby which one is released. Confined to the
 * journal's owner.
 */
public final class PrimaryCuts {
    /** The maximum number of XA branches at a cut, whose hashes must fit into a frame. */
    private static final int MAX_BRANCHES = 40_000;

    private final SiteStore store;
    private final ShardMembership membership;
    private final XaBranchStore branches;
    private final JournalEffectWriter effects;
    private final MarkWriter marks;
    private final PartnerSite partner;
    private final long incarnation;

    /**
     * The last cut up to which the standby may apply its log. It need not be durable, because a standby that misses it
     * gets the next.
     */
    private ShardCut released = ShardCut.NONE;

    private boolean isExposed;

    PrimaryCuts(
            ShardMembership membership,
            JournalEffectWriter effects,
            XaBranchStore branches,
            SiteStore store,
            MarkWriter marks,
            PartnerSite partner,
            long incarnation) {
        this.store = store;
        this.membership = membership;
        this.branches = branches;
        this.effects = effects;
        this.marks = marks;
        this.partner = partner;
        this.incarnation = incarnation;
    }

    /** Writes a mark, unless no standby follows or the disk is full. No group may be open. */
    public boolean tryMark() {
        boolean isReady = isReady();
        if (isReady) {
            marks.write();
        }
        return isReady;
    }

    private boolean isReady() {
        return store.state().role() == SiteRole.PRIMARY
                && membership.map() != null
                && hasStandby()
                && marks.hasRoom()
                && branches.all().size() <= MAX_BRANCHES;
    }

    /**
     * Whether a shutdown can end with a {@link ShutdownSeal}. That needs a working link, over which the next start can
     * revoke the seal.
     */
    boolean maySealShutdown() {
        return isReady()
                && partner.hasResponded()
                && Integer.bitCount(membership.map().shards()) > 1
                && ShardSets.contains(membership.map().shards(), membership.shard());
    }

    /** Notes that a client's frames may depend on what another shard has done beyond its {@link ShutdownSeal}. */
    public void onExposed() {
        isExposed = true;
    }

    /** Returns whether {@link #onExposed} was called since the last call, and resets that flag. */
    boolean takeExposure() {
        boolean wasExposed = isExposed;
        isExposed = false;
        return wasExposed;
    }

    /** This shard's part of a cut at the mark that it writes next, without branches. */
    ShardCut atNextMark() {
        long sequence = store.lastMark().sequence() + 1;
        return ShardCut.of(membership.map().shards(), store.state().cutPart(membership.shard(), sequence));
    }

    /**
     * Writes the last mark of a shutdown, and returns this shard's part of a cut at that mark. If this incarnation has
     * released no cut yet, it first raises the {@link BackupGuard} against XA branches that a restart has lost.
     */
    ShardCut sealShutdown(long nowMs) {
        if (!released.isWhole()) {
            new BackupGuard(membership, effects).beforeSnapshot(nowMs);
        }
        marks.write();
        return contribution();
    }

    boolean hasStandby() {
        return partner.is(SiteRole.STANDBY);
    }

    /**
     * This shard's part of a cut at the mark that was just written, with its XA branches. The branches of local
     * cross-shard transactions are left out, because the shards resolve those themselves.
     */
    public ShardCut contribution() {
        Set<Long> prepared = new HashSet<>();
        Set<Long> unprepared = new HashSet<>();
        for (XaBranch branch : branches.all()) {
            if (!branch.isCrossShard() && !XidFormat.isCrossShard(branch.xid())) {
                (branch.isPrepared() ? prepared : unprepared).add(ShardCut.hashOf(branch.xid()));
            }
        }
        ShardCut.Part part =
                store.state().cutPart(membership.shard(), store.lastMark().sequence());
        return new ShardCut(membership.map().shards(), List.of(part), prepared, unprepared);
    }

    /** Lets the standby apply the log up to a cut. Ignores one that is older than the last. */
    public void release(ShardCut cut) {
        long id = store.state().deploymentId();
        if (cut.sequenceOf(id) > released.sequenceOf(id)
                && cut.sequenceOf(id) <= store.lastMark().sequence()) {
            released = cut;
        }
    }

    ShardCut released() {
        return released;
    }

    /** The last mark that the standby has stored. */
    MarkId stored() {
        return partner.status().role() == SiteRole.STANDBY
                ? partner.status().shard().stored()
                : MarkId.NONE;
    }

    /** @param mayBegin false while the caller would reject a cut */
    public CutProgress progress(boolean mayBegin, ShardCut contribution) {
        SiteStatus standby = partner.status();
        boolean isNeeded = !released.isWhole()
                || !standby.shard().cut().isWhole()
                || !standby.mark().equals(store.lastMark().id());
        return new CutProgress(
                incarnation,
                store.lastMark().sequence(),
                stored().incarnation() == incarnation ? stored().sequence() : 0,
                mayBegin && isReady(),
                isNeeded,
                contribution);
    }
}
