package io.epona.broker.site;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.protocol.ErrorCode;

/** The preconditions of an operator's commands to a {@link SiteAgent}. Confined to the journal's owner. */
final class RoleChangeChecks {
    /**
     * Clients wait while the standby catches up, so a switchover starts only below this lag, and is cancelled after
     * twice as long.
     */
    static final long MAX_SWITCHOVER_LAG_MS = 5_000;

    private final SiteStore store;
    private final PartnerSite partner;
    private final DialedSite dialed;
    private final SiteDiagnosis diagnosis;

    RoleChangeChecks(SiteStore store, PartnerSite partner, DialedSite dialed, SiteDiagnosis diagnosis) {
        this.store = store;
        this.partner = partner;
        this.dialed = dialed;
        this.diagnosis = diagnosis;
    }

    void checkSwitchover(SiteStatus status) throws RequestRejectedException {
        if (status.phase() != SitePhase.SERVING || store.role() != SiteRole.PRIMARY) {
            throw rejection("a switchover starts at the serving primary");
        } else if (status.problem().exists() || !partner.is(SiteRole.STANDBY)) {
            throw rejection("cannot switch over, "
                    + status.problem().or(SiteProblem.Kind.NO_STANDBY.with("")).message());
        } else if (status.lag().ms() > MAX_SWITCHOVER_LAG_MS) {
            throw rejection("cannot switch over, the standby is too far behind: lagMs="
                    + status.lag().ms() + " limitMs=" + MAX_SWITCHOVER_LAG_MS);
        }
    }

    void requireSilentPrimary() throws RequestRejectedException {
        if (partner.is(SiteRole.PRIMARY) || dialed.isRival()) {
            throw rejection("cannot force a promotion while the primary responds; "
                    + (store.role() == SiteRole.FENCED
                            ? "this site is fenced, so " + diagnosis.fencedAdvice()
                            : "switch over, or stop it first"));
        } else if (partner.isRejecting()) {
            throw rejection("cannot force a promotion while the other site responds, and may serve;"
                    + " repair the link, or stop it first: " + partner.problem().detail());
        }
    }

    void checkPromotion(SitePhase phase, boolean mayPrimaryRespond) throws RequestRejectedException {
        if (store.role() == SiteRole.NONE) {
            throw rejection("a shard without a role is promoted by itself, with one --site");
        } else if (store.role().isWritable()) {
            throw rejection("site is already the primary");
        } else if (store.role() == SiteRole.SEEDING) {
            throw rejection("cannot promote a standby whose seed is incomplete");
        } else if (!mayPrimaryRespond) {
            requireSilentPrimary();
        }
        if (phase != SitePhase.PASSIVE) {
            throw rejection("site is changing its role, try again");
        }
    }

    void checkReseed(SitePhase phase, Journal journal) throws RequestRejectedException {
        if (phase != SitePhase.PASSIVE
                || store.role().isWritable()
                || !diagnosis.dataProblem(phase).exists()) {
            throw rejection("only a fenced site, or a standby that cannot follow, is reseeded");
        } else if (!partner.is(SiteRole.PRIMARY) && partner.problem().kind() != SiteProblem.Kind.OTHER_DEPLOYMENT) {
            throw rejection("cannot reseed without a primary");
        } else if (journal.isReplicated()) {
            throw rejection(
                    "a cluster cannot be seeded; stop its nodes, and start one as a single broker with an empty data directory");
        }
        requireRoomForBootstrap(journal);
    }

    private RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(
                ErrorCode.ILLEGAL_STATE,
                reason + " (role=" + store.role().label() + " epoch="
                        + store.epoch().number() + ")");
    }

    /** The old journal stays on the disk, with its spares and the rest of its last segment. Queries the file system. */
    private void requireRoomForBootstrap(Journal journal) throws RequestRejectedException {
        long bootstrapLength = dialed.logLength() > 0 ? dialed.logLength() : journal.logLength();
        long needed = bootstrapLength + journal.reserveLength() + journal.segmentLength();
        if (!journal.hasRoomFor(needed)) {
            // The journal counts free space in whole segments after a margin, so the operator is asked for more.
            throw rejection("the disk has no room for a seed beside the old journal; free space, or stop this site,"
                    + " move its data directory to another disk, and start it empty with site.standby=true:"
                    + " neededBytes=" + (needed + 2L * journal.segmentLength()));
        }
    }
}
