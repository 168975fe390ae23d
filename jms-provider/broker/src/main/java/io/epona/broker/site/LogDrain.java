package io.epona.broker.site;

import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.logging.AsyncLogger;

/** Decides for how long a primary that is shutting down ships the end of its log. Confined to the journal's owner. */
final class LogDrain {
    private static final long TIMEOUT_MS = 20_000;

    private static final AsyncLogger LOGGER = AsyncLogger.of(LogDrain.class);

    /**
     * How long a cluster's leader drains its log. It is short because clients wait for the next leader meanwhile, and
     * that leader ships the rest.
     */
    private static final long CLUSTER_TIMEOUT_MS = 2_000;

    /**
     * How long a leader whose quorum is stopping waits before it steps down. A leader that was elected before those
     * followers had left would revoke the {@link ShutdownSeal}.
     */
    private static final long QUORUM_LOSS_MS = 5_000;

    private final SiteStore store;
    private final SiteJournal siteJournal;
    private final MarkWriter marks;
    private final PartnerSite partner;
    private final long timeoutMs;
    private boolean isOver;
    private boolean isBeforeQuorumLoss;

    LogDrain(SiteStore store, SiteJournal siteJournal, MarkWriter marks, PartnerSite partner, boolean isCluster) {
        this.store = store;
        this.siteJournal = siteJournal;
        this.marks = marks;
        this.partner = partner;
        this.timeoutMs = isCluster ? CLUSTER_TIMEOUT_MS : TIMEOUT_MS;
    }

    /** Ends the log with a durable mark. */
    void markEnd() {
        marks.writeLast();
        siteJournal.sync();
    }

    /**
     * Ends the drain once the standby has the last mark, cannot get it, or has taken too long.
     *
     * @param refusal the reason why the standby's last fetch was refused, if any
     */
    void tick(long elapsedMs, SiteProblem refusal) {
        long last = store.lastMark().sequence();
        if (isOver || store.role() != SiteRole.PRIMARY || partner.standbySequence(store.epoch()) == last) {
            isOver = true;
        } else if (elapsedMs >= timeoutMs || refusal.exists() || !partner.is(SiteRole.STANDBY) || partner.isAway()) {
            isOver = true;
            marks.suspendShipping();
            markEnd();
            LOGGER.warn(
                    "primary stops, and the standby has not confirmed the end of the log: mark={} standbyMark={} waitedMs={}",
                    last,
                    partner.status().mark().sequence(),
                    elapsedMs);
        }
    }

    /**
     * Prepares the drain of a leader that is not stopping itself, but could not commit its {@link ShutdownSeal} later.
     */
    void beforeQuorumLoss() {
        LOGGER.info("leader stops serving and ships the end of its log, the nodes of its quorum are shutting down");
        isBeforeQuorumLoss = true;
    }

    boolean isBeforeQuorumLoss() {
        return isBeforeQuorumLoss;
    }

    /**
     * Whether a leader that has drained {@link #beforeQuorumLoss} has waited long enough, and must step down in case
     * the quorum has survived.
     */
    boolean mustRestart(long elapsedMs) {
        return isBeforeQuorumLoss && elapsedMs >= QUORUM_LOSS_MS;
    }

    /** Whether a node that is shutting down may exit. */
    boolean isOver() {
        return isOver && !isBeforeQuorumLoss;
    }
}
