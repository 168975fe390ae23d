package io.epona.broker.site;

import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;

/**
 * Decides whether a primary, or a site without a role, may serve after its journal was opened. Confined to the
 * journal's owner.
 *
 * <p>A journal without a role may be empty, restored, or new to sites, and cannot tell whether a silent partner serves.
 * It therefore begins a deployment only for a partner that asks it for a bootstrap, or by force. One that is new to
 * sites goes on serving until then, as it did without them.
 */
final class SiteStartup {
    /**
     * The longest time without a serving leader that counts as a failover. After a longer outage, the other site may
     * have been promoted.
     */
    private static final long MAX_FAILOVER_MS = 60_000;

    private final boolean startsAsStandby;
    private final boolean isEmpty;
    private final boolean isNewlyRestored;
    private final boolean isCluster;
    private final boolean isCompacted;
    private final long logLength;
    private final SiteStore store;
    private final PartnerSite partner;
    private final DialedSite dialed;

    /** Whether a copy of this journal serves at the other site, so that this one must not. */
    private boolean isServedByCopy;

    /**
     * Whether the other site has become the primary of another deployment since this site's last mark. This stays set
     * if the other site falls silent or restarts.
     */
    private boolean mayBeReplaced;

    /**
     * Whether the last response came from a site that may have the same data as this one. This stays set if that site
     * falls silent.
     */
    private boolean hasOtherClaimant;

    /**
     * The evidence that the other site runs although its role is unknown. A rejection is remembered even if that site
     * falls silent or restarts.
     */
    private LinkFailure.Kind signOfLife = LinkFailure.Kind.SILENCE;

    private boolean mayBeginDeployment;

    enum Decision {
        WAIT,
        BOOTSTRAP,
        SERVE
    }

    /** @throws JournalOpenException if a site that starts as a standby has a primary's data */
    SiteStartup(
            SiteSettings settings,
            BrokerRecovery recovery,
            Journal journal,
            SiteStore store,
            PartnerSite partner,
            DialedSite dialed)
            throws JournalOpenException {
        this.startsAsStandby = settings.startsAsStandby();
        this.isEmpty = !recovery.hasEffects();
        this.isNewlyRestored = recovery.isNewlyRestored();
        this.isCluster = journal.isReplicated();
        this.isCompacted = journal.oldestPosition() > 0;
        this.logLength = journal.logLength();
        this.store = store;
        this.partner = partner;
        this.dialed = dialed;
        if (startsAsStandby
                && !isEmpty
                && store.role().isWritable()
                && store.epoch().number() <= 1) {
            throw new JournalOpenException(
                    "a standby must start with an empty data directory, and this one has a primary's journal;"
                            + " move it away, or remove site.standby to serve it",
                    null);
        }
    }

    void onResponse(SiteStatus status, SiteProblem mismatch) {
        signOfLife = LinkFailure.Kind.SILENCE;
        // Of two journals without a role, the shorter one is a standby that lacks its setting, or an older copy.
        hasOtherClaimant =
                status.role() == SiteRole.NONE ? status.logLength() >= logLength : status.role() != SiteRole.SEEDING;
        // A copy stays one while the original restarts.
        // A cluster that lists its own nodes has only heard its former leader.
        isServedByCopy &= !isCluster;
        isServedByCopy |= mismatch.kind() == SiteProblem.Kind.SAME_SITE && status.phase() == SitePhase.SERVING;
        // A replacement's next request fences this site. One that has served beside it must not stop its failovers.
        mayBeReplaced &= mismatch.exists();
        mayBeReplaced |= dialed.isLaterPrimary()
                && dialed.state().epoch().startedMs() >= store.lastMark().timeMs();
    }

    /**
     * Notes whether a failed attempt shows that the other site runs. That is ignored if this cluster's last leader
     * served during the same failure, because a broken link must not prevent a failover.
     */
    void onUnreachable(LinkFailure failure, long nowMs) {
        long idleMs = Math.max(0, nowMs - store.lastMark().timeMs());
        if (isCluster && idleMs < Math.min(failure.respondingMs(), MAX_FAILOVER_MS)) {
            signOfLife = LinkFailure.Kind.SILENCE;
        } else if (signOfLife != LinkFailure.Kind.REJECTION) {
            signOfLife = failure.kind();
        }
    }

    /** Whether the other site lives, and neither its responses nor its requests have told whether it was promoted. */
    boolean awaitsPartnerRole() {
        return signOfLife != LinkFailure.Kind.SILENCE && !partner.isReachable();
    }

    /** Lets a site without a role begin a deployment. */
    void force() {
        mayBeginDeployment = true;
    }

    /** Whether a site without a role may become the primary. */
    boolean mayBeginDeployment() {
        mayBeginDeployment |= dialed.state().role() == SiteRole.SEEDING && dialed.isMutual();
        return mayBeginDeployment;
    }

    /**
     * @throws JournalOpenException if this site would have to be bootstrapped and cannot be, or is behind its standby
     */
    Decision decide() throws JournalOpenException {
        return store.role() == SiteRole.NONE ? decideWithoutRole() : decideAsPrimary();
    }

    private Decision decideWithoutRole() throws JournalOpenException {
        SiteState other = dialed.state();
        if (isEmpty && (startsAsStandby || other.deploymentId() != 0)) {
            if (isCluster) {
                throw new JournalOpenException(
                        "an empty cluster cannot be seeded as a standby; seed a single broker, and turn that into a cluster",
                        null);
            }
            return Decision.BOOTSTRAP;
        }
        // A restored copy of a site's journal keeps its marks, and the start of its epoch.
        boolean isNewToSites = !isEmpty
                && !isNewlyRestored
                && store.lastMark().sequence() == 0
                && store.epoch().startedMs() == 0;
        return mayBeginDeployment() || isNewToSites && partner.hasBeenAsked() && !hasOtherClaimant
                ? Decision.SERVE
                : Decision.WAIT;
    }

    private Decision decideAsPrimary() throws JournalOpenException {
        SiteMark mark = store.lastMark();
        long standbySequence = partner.standbySequence(store.epoch());
        if (standbySequence > mark.sequence() && !hasServedSince(partner.status())) {
            throw new JournalOpenException(
                    "the standby has records that this journal lacks, as after a disk snapshot or a repair;"
                            + " promote the standby, or stop it to serve this copy and then reseed it: standbyMark="
                            + standbySequence + " primaryMark=" + mark.sequence(),
                    null);
        }
        return partner.hasBeenAsked() && !isServedByCopy && !mayBeReplaced && !awaitsPartnerRole()
                ? Decision.SERVE
                : Decision.WAIT;
    }

    /**
     * Whether this journal has changes that the standby lacks, although its last mark has a lower sequence. Either an
     * older copy has served on purpose, or an earlier build has dropped all marks while it ran without site settings.
     */
    private boolean hasServedSince(SiteStatus standby) {
        SiteMark mark = store.lastMark();
        return mark.sequence() == 0
                ? isCompacted
                : mark.sequence() < standby.mark().sequence()
                        && mark.id().incarnation() != standby.mark().incarnation()
                        && mark.timeMs() > standby.markTimeMs();
    }
}
