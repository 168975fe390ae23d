package io.epona.broker.storage.site;

import java.util.Comparator;

/**
 * The time in which one site is the primary. Each switchover and each forced promotion starts the next.
 *
 * @param number counts from 1. If two sites that have not met use the same number, the epoch with the later start wins
 * @param forced the last forced promotion, in this epoch or an earlier one
 */
public record SiteEpoch(long number, long primarySiteId, long startedMs, ForcedPromotion forced) {
    public static final SiteEpoch NONE = new SiteEpoch(0, 0, 0, ForcedPromotion.NONE);

    private static final Comparator<SiteEpoch> ORDER = Comparator.comparingLong(SiteEpoch::number)
            .thenComparingLong(SiteEpoch::startedMs)
            .thenComparingLong(SiteEpoch::primarySiteId);

    /**
     * A promotion without the former primary.
     *
     * @param timeMs also identifies it; 0 if there was none
     * @param mark the last that the promoted site had; what the former primary wrote after it is lost
     */
    public record ForcedPromotion(long timeMs, MarkId mark) {
        public static final ForcedPromotion NONE = new ForcedPromotion(0, MarkId.NONE);
    }

    /**
     * Whether this epoch began after another. That orders the epochs of two deployments, whose numbers are unrelated.
     */
    public boolean startedAfter(SiteEpoch other) {
        return startedMs == other.startedMs ? primarySiteId > other.primarySiteId : startedMs > other.startedMs;
    }

    public SiteEpoch withStart(long timeMs) {
        return new SiteEpoch(number, primarySiteId, timeMs, forced);
    }

    /**
     * Whether this epoch ends another. It does not if both give the same number to the same site, as when an operator
     * has forced the promotion that an interrupted switchover had granted.
     */
    public boolean supersedes(SiteEpoch other) {
        return (number != other.number || primarySiteId != other.primarySiteId) && ORDER.compare(this, other) > 0;
    }
}
