package io.epona.broker.site;

import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Tracks the site that responds at {@code site.partner}, whichever deployment it belongs to. Any site with a mistyped
 * address may send requests here, so requests alone never make this site begin a deployment, wait for another or be
 * fenced by it. Confined to the journal's owner.
 */
final class DialedSite {
    private static final long TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(PartnerSite.TIMEOUT_MS);

    private final SiteStore store;
    private final ShardSite shard;
    private final LongSupplier nanoTime;
    private SiteStatus last = SiteStatus.UNKNOWN;
    private long respondedNs;

    /** The id of the last responding site that has also sent a request. */
    private long mutualSiteId;

    private long requestedNs;

    DialedSite(SiteStore store, ShardSite shard, LongSupplier nanoTime) {
        this.store = store;
        this.shard = shard;
        this.nanoTime = nanoTime;
    }

    void onResponse(SiteStatus status) {
        last = status;
        respondedNs = nanoTime.getAsLong();
    }

    /** The size of the dialed site's log as last reported; 0 if it is unknown. */
    long logLength() {
        return last.logLength();
    }

    void onRequest(SiteStatus status) {
        if (status.state().siteId() == last.state().siteId()) {
            mutualSiteId = status.state().siteId();
            requestedNs = nanoTime.getAsLong();
        }
    }

    /**
     * Returns why a primary must ignore a requesting site, and ship nothing to it. A bootstrap goes only to the site
     * that responds at {@code site.partner}. An established standby has passed that check before, so it may follow even
     * if the primary cannot connect to it, unless another standby responds there.
     *
     * @param lastFailure of the primary's own attempts to connect
     */
    SiteProblem refusalOf(SiteState requester, SiteProblem lastFailure) {
        SiteState responder = last.state();
        if (store.role() != SiteRole.PRIMARY
                || !isFollower(requester)
                || requester.siteId() == responder.siteId()
                || requester.epoch().supersedes(store.epoch())) {
            return SiteProblem.NONE;
        } else if (isFollower(responder)) {
            return SiteProblem.Kind.SECOND_STANDBY.with("standby=" + Long.toHexString(responder.siteId()));
        }
        String detail = "the primary seeds only the site that responds at its site.partner " + lastFailure.detail();
        return requester.role() == SiteRole.SEEDING ? SiteProblem.Kind.ONE_WAY.with(detail.strip()) : SiteProblem.NONE;
    }

    private boolean isFollower(SiteState site) {
        return site.role() == SiteRole.SEEDING
                || site.role() == SiteRole.STANDBY
                        && site.deploymentId() == store.state().deploymentId();
    }

    /** The dialed site's state; {@link SiteState#NONE} unless it has responded recently. */
    SiteState state() {
        return isRecent(respondedNs) ? last.state() : SiteState.NONE;
    }

    private boolean isRecent(long ns) {
        return nanoTime.getAsLong() - ns < TIMEOUT_NS;
    }

    /**
     * Whether the dialed site is the primary of another deployment, and the two sites name each other, as after a
     * restore.
     */
    boolean isRival() {
        return isForeignPrimary() && isMutual();
    }

    /** Whether the dialed site also sends requests to this site. */
    boolean isMutual() {
        return mutualSiteId == last.state().siteId() && isRecent(requestedNs);
    }

    /** Whether the dialed site is the primary of another deployment, and its epoch began after this site's. */
    boolean isLaterPrimary() {
        return isForeignPrimary() && last.state().epoch().startedAfter(store.epoch());
    }

    private boolean isForeignPrimary() {
        return last.state().deploymentId() != store.state().deploymentId()
                && state().role() == SiteRole.PRIMARY
                && !isOtherShard();
    }

    /**
     * Whether the dialed site is a different shard. Two shards whose partners are swapped by mistake name each other,
     * but are not rivals.
     */
    private boolean isOtherShard() {
        ShardSiteStatus own = shard.status();
        return own.exists()
                && last.shard().exists()
                && own.number() != last.shard().number();
    }
}
