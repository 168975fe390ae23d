package io.epona.broker.site;

import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The site that responds at {@code site.partner}, of whichever deployment. Any site with a mistyped address may send requests here, so a request alone
 * starts, delays and fences no other deployment. Confined to the journal's owner.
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

    /** As last reported; 0 if it is unknown. */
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
     * Returns why a primary must ignore a requester, and ship nothing to it. A seed goes only to the site that has responded. A seeded standby
     * has passed that check, so it still follows while only it can connect, unless another standby has responded.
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

    /** {@link SiteState#NONE} unless it has responded recently. */
    SiteState state() {
        return isRecent(respondedNs) ? last.state() : SiteState.NONE;
    }

    private boolean isRecent(long ns) {
        return nanoTime.getAsLong() - ns < TIMEOUT_NS;
    }

    /** Whether it is the primary of another deployment, and the two sites name each other, as after a restore. */
    boolean isRival() {
        return isForeignPrimary() && isMutual();
    }

    /** Whether it also sends requests to this site. */
    boolean isMutual() {
        return mutualSiteId == last.state().siteId() && isRecent(requestedNs);
    }

    /** Whether it is the primary of another deployment, and has become that after this site's epoch began. */
    boolean isLaterPrimary() {
        return isForeignPrimary() && last.state().epoch().startedAfter(store.epoch());
    }

    private boolean isForeignPrimary() {
        return last.state().deploymentId() != store.state().deploymentId()
                && state().role() == SiteRole.PRIMARY
                && !isOtherShard();
    }

    /** Two shards whose partners are swapped name each other too. */
    private boolean isOtherShard() {
        ShardSiteStatus own = shard.status();
        return own.exists()
                && last.shard().exists()
                && own.number() != last.shard().number();
    }
}
