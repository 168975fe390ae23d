package io.epona.broker.site;

import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteStore;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardSets;

/**
 * On a standby: decides which shipped records must wait in the spool, and how far that may be applied. Confined to the
 * journal's owner.
 */
final class StandbyCuts {
    private final SiteStore store;
    private final SiteJournal siteJournal;

    StandbyCuts(SiteStore store, SiteJournal siteJournal) {
        this.store = store;
        this.siteJournal = siteJournal;
    }

    boolean mustSpool(SiteMark next) {
        return next.shard() != SiteMark.NO_SHARD || !store.spool().isEmpty();
    }

    /** Adopts the first cut when a broker gets a second shard. Its last mark as the only shard is a cut by itself. */
    void beforeSpooling(SiteMark next) {
        if (next.shard() == 0 && store.spool().isEmpty() && store.lastMark().shard() == SiteMark.NO_SHARD) {
            adopt(alone(store.lastMark()));
        }
    }

    /** Adopts a spooled mark as a cut if the broker is the only shard again, after the others were drained. */
    void onSpooled(SiteMark mark) {
        if (mark.shard() == SiteMark.NO_SHARD) {
            adopt(alone(mark));
        }
    }

    private ShardCut alone(SiteMark mark) {
        return ShardCut.of(ShardSets.of(0), store.state().cutPart(0, mark.sequence()));
    }

    /** The mark up to which the spool may be applied; 0 before the first cut. */
    long limit() {
        return store.cutState().cut().sequenceOf(store.state().deploymentId());
    }

    /** Makes a cut the limit. Returns false if this site has passed it, or has not stored its mark. */
    boolean adopt(ShardCut cut) {
        CutState current = store.cutState();
        long id = store.state().deploymentId();
        boolean isInReach = cut.isShort()
                && canReach(cut.sequenceOf(id), limit(), store.lastMark().id(), store.storedMark());
        if (isInReach && !cut.equals(current.cut())) {
            siteJournal.write(current.with(cut, current.change()));
        }
        return isInReach;
    }

    /**
     * Whether a standby can have the state of the mark with this sequence. Marks beyond its limit have no effects, so
     * its state is that of the limit. Without a limit, as after a bootstrap, it is that of the last applied mark.
     */
    static boolean canReach(long sequence, long limit, MarkId applied, MarkId stored) {
        return sequence > 0 && sequence >= (limit == 0 ? applied.sequence() : limit) && sequence <= stored.sequence();
    }
}
