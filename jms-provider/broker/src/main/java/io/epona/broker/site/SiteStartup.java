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
 * Decides whether a primary, or a site without a role, may serve after its journal was opened. Confined to the journal's owner.
 *
 * <p>A journal without a role may be empty, restored, or new to sites, and cannot tell whether a silent partner serves. It therefore begins a deployment
 * only for a partner that asks it for a seed, or by force.
 */
final class SiteStartup {
    private final boolean startsAsStandby;
    private final boolean isEmpty;
    private final boolean isCluster;
    private final SiteStore store;
    private final PartnerSite partner;
    private final DialedSite dialed;

    /** Whether a copy of this journal serves at the other site, so that this one must not. */
    private boolean isServedByCopy;

    /** Whether another deployment has got its primary since this site's last mark. Its silence or restart does not end that. */
    private boolean mayBeReplaced;

    private boolean isForced;

    enum Decision {
        WAIT,
        SEED,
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
        this.isCluster = journal.isReplicated();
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
        // A copy stays one while the original restarts.
        // A cluster that lists its own nodes has only heard its former leader.
        isServedByCopy &= !isCluster;
        isServedByCopy |= mismatch.kind() == SiteProblem.Kind.SAME_SITE && status.phase() == SitePhase.SERVING;
        // A replacement's next request fences this site. One that has served beside it must not stop its failovers.
        mayBeReplaced &= mismatch.exists();
        mayBeReplaced |= dialed.isLaterPrimary()
                && dialed.state().epoch().startedMs() >= store.lastMark().timeMs();
    }

    /** Lets a site without a role begin a deployment. */
    void force() {
        isForced = true;
    }

    /** @throws JournalOpenException if this site would have to be seeded and cannot be, or is behind its standby */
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
            return Decision.SEED;
        }
        return isForced || other.role() == SiteRole.SEEDING && dialed.isMutual() ? Decision.SERVE : Decision.WAIT;
    }

    private Decision decideAsPrimary() throws JournalOpenException {
        SiteMark mark = store.lastMark();
        long standbySequence = partner.standbySequence(store.epoch());
        if (standbySequence > mark.sequence()) {
            throw new JournalOpenException(
                    "the standby has records that this journal lacks, as after a disk snapshot or a repair;"
                            + " promote the standby, or stop it to serve this copy and then reseed it: standbyMark="
                            + standbySequence + " primaryMark=" + mark.sequence(),
                    null);
        }
        return partner.hasBeenAsked() && !isServedByCopy && !mayBeReplaced ? Decision.SERVE : Decision.WAIT;
    }
}
