package io.epona.broker.settings;

/**
 * The settings of a broker or cluster that has a second site.
 *
 * @param startsAsStandby whether an empty data directory is bootstrapped from the other site, and never starts a
 *     deployment; afterwards the journal records the role
 * @param maxLagBytes how much of the log a primary keeps for a standby that is behind
 * @param historyMs for how long a standby keeps the log that the primary has dropped, to restore a point in time
 */
public record SiteSettings(boolean startsAsStandby, long maxLagBytes, long historyMs) {
    public static final SiteSettings DEFAULT = new SiteSettings(false, 8L << 30, 0);

    /** @throws IllegalArgumentException if a value is out of range */
    public SiteSettings {
        if (maxLagBytes <= 0 || historyMs < 0) {
            throw new IllegalArgumentException("lag limit must be positive, and history not negative: maxLagBytes="
                    + maxLagBytes + " historyMs=" + historyMs);
        }
    }
}
