package io.epona.broker.site;

import io.epona.broker.storage.site.CutState.Seal;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.protocol.shard.ShardCut;
import java.util.Collection;
import java.util.List;
import org.agrona.concurrent.EpochClock;

/**
 * The <em>seal</em> of a shard: its last mark before a graceful shutdown. The seals of all shards form a cut, unless
 * one shard has served again after its seal, and has affected another shard before that one stopped. Both sites journal
 * the seal. Confined to the journal's owner.
 *
 * <p>A primary that starts again revokes the seal at its standby before it serves. If it cannot reach the standby, it
 * first waits {@link #HOLD_MS}, and then tells its clients that it serves beyond its seal. They pass that on to the
 * other shards. A shard is <em>exposed</em> when it gets that notice, or could have missed it. Seals form a cut only if
 * no shard was exposed after another's wait could have ended.
 */
public final class ShutdownSeal {
    /**
     * An exposure within this time of the first seal is harmless, because no shard can have served beyond an unrevoked
     * seal yet.
     */
    private static final long MAX_SPREAD_MS = 60_000;

    /**
     * How long after its seal a restarted primary waits if it cannot revoke the seal. The margin allows for delayed
     * messages and adjusted clocks.
     */
    private static final long HOLD_MS = MAX_SPREAD_MS + 30_000;

    /**
     * How long a starting primary waits for a responding standby to revoke the seal. That is worth a wait, because
     * clients never forget that a shard has served beyond its seal.
     */
    private static final long REVOCATION_MS = 5_000;

    /**
     * The maximum length of a seal's text that the standby journals. A longer one might not fit into one record with a
     * cut, and is kept only in memory.
     */
    private static final int MAX_JOURNALED_LENGTH = 16_000;

    private final SiteStore store;
    private final SiteJournal siteJournal;
    private final PrimaryCuts cuts;
    private final EpochClock clock;

    /** On a primary the seal that this incarnation has written; on a standby the last that it has heard of. */
    private Seal known;

    /** On a standby, the last mark at which the primary has been heard running. */
    private long revokedSequence;

    private long exposedMs;

    /**
     * Whether this agent has sent its status to the other site. Any earlier response answers a request from before the
     * agent started, and cannot confirm a revocation.
     */
    private boolean hasSentStatus;

    private boolean isRevoked;

    /** The time of the partner's first response; 0 until then. */
    private long respondedMs;

    ShutdownSeal(SiteStore store, SiteJournal siteJournal, PrimaryCuts cuts, EpochClock clock) {
        this.store = store;
        this.siteJournal = siteJournal;
        this.cuts = cuts;
        this.clock = clock;
        known = store.role() == SiteRole.STANDBY ? journaled() : Seal.NONE;
    }

    /** The cut of the seals that these standbys report; {@link ShardCut#NONE} unless it is safe and has all shards. */
    public static ShardCut join(Collection<SiteStatus> standbys) {
        List<ShardSiteStatus> sealed = standbys.stream()
                .filter(status -> isSealed(status, standbys))
                .map(SiteStatus::shard)
                .toList();
        return sealed.isEmpty() || !exposed(sealed).isEmpty()
                ? ShardCut.NONE
                : ShardCut.join(sealed.stream().map(ShardSiteStatus::seal).toList());
    }

    /** Tells an operator why {@link #join} finds no cut. */
    public static String whyNotJoined(Collection<SiteStatus> standbys) {
        List<Integer> unsealed = standbys.stream()
                .filter(status -> !isSealed(status, standbys))
                .map(status -> status.shard().number())
                .toList();
        if (!unsealed.isEmpty()) {
            return "the logs of shards " + unsealed + " do not end with a graceful shutdown at their standbys";
        }
        List<Integer> exposed = exposed(standbys.stream().map(SiteStatus::shard).toList());
        return exposed.isEmpty()
                ? "the ends of the shards' logs are not consistent with each other"
                : "a shard may have served again without its standby, before shards " + exposed + " had stopped";
    }

    /**
     * Whether a standby has a usable seal. One that the other shards' cuts have passed, as on an old disk snapshot, is
     * not usable.
     */
    private static boolean isSealed(SiteStatus status, Collection<SiteStatus> standbys) {
        long id = status.state().deploymentId();
        ShardCut seal = status.shard().seal();
        return status.role() == SiteRole.STANDBY
                && status.canReach(seal)
                && standbys.stream().allMatch(other -> other.shard().cut().sequenceOf(id) <= seal.sequenceOf(id));
    }

    private static List<Integer> exposed(List<ShardSiteStatus> sealed) {
        long firstAgeMs =
                sealed.stream().mapToLong(ShardSiteStatus::sealAgeMs).max().orElse(0);
        return sealed.stream()
                .filter(shard -> firstAgeMs - shard.exposureAgeMs() > MAX_SPREAD_MS)
                .map(ShardSiteStatus::number)
                .toList();
    }

    private Seal journaled() {
        return store.cutState().seal();
    }

    private void journal(Seal next) {
        if (!journaled().equals(next)) {
            siteJournal.write(store.cutState().with(next));
        }
    }

    /**
     * Ends the primary's log with a seal, if it can. The seal is journaled before its mark, so the next start finds it
     * whenever that mark is durable.
     */
    void write() {
        if (cuts.maySealShutdown()) {
            poll();
            long nowMs = clock.time();
            journal(new Seal(cuts.atNextMark(), nowMs, exposedMs));
            known = new Seal(cuts.sealShutdown(nowMs), nowMs, exposedMs);
        }
    }

    /**
     * The seal to report, from the moment when its mark is durable until its revocation is durable; otherwise
     * {@link Seal#NONE}.
     */
    Seal durable() {
        boolean isGone = known.sequence() <= revokedSequence && siteJournal.isSettled();
        return !isGone && known.sequence() == siteJournal.durableStoredMark().sequence() ? known : Seal.NONE;
    }

    long ageMs(long timeMs) {
        return timeMs == 0 ? 0 : clock.time() - timeMs;
    }

    /**
     * On a standby, stores or revokes the seal according to the primary's status, which may have been delayed. The seal
     * of a switchover is ignored, because the primary may serve again after it without waiting.
     */
    void onStatus(SiteStatus primary) {
        if (store.role() != SiteRole.STANDBY || primary.role() != SiteRole.PRIMARY) {
            return;
        }
        ShardSiteStatus shard = primary.shard();
        if (primary.phase() != SitePhase.DRAINING && primary.phase() != SitePhase.STOPPING) {
            revokedSequence = Math.max(revokedSequence, primary.mark().sequence());
            if (journaled().sequence() <= revokedSequence) {
                journal(Seal.NONE);
            }
            return;
        }
        long nowMs = clock.time();
        Seal heard = new Seal(shard.seal(), nowMs - shard.sealAgeMs(), nowMs - shard.exposureAgeMs());
        if (heard.sequence() > Math.max(known.sequence(), revokedSequence)) {
            known = heard;
            boolean fits = heard.cut().toString().length() <= MAX_JOURNALED_LENGTH;
            journal(fits ? heard : Seal.NONE);
        }
    }

    void onStatusSent() {
        hasSentStatus = true;
    }

    void onResponse(SiteStatus standby) {
        respondedMs = respondedMs == 0 ? clock.time() : respondedMs;
        isRevoked |= hasSentStatus && standby.shard().seal().equals(ShardCut.NONE);
    }

    /** Whether a starting primary must wait, because its seal is not revoked yet. */
    boolean holds() {
        boolean isRecent = Math.abs(ageMs(journaled().timeMs())) < HOLD_MS;
        boolean isBeingRevoked = respondedMs != 0 && Math.abs(ageMs(respondedMs)) < REVOCATION_MS;
        return !isRevoked && journaled().exists() && (isRecent || isBeingRevoked);
    }

    /**
     * Restores the time of the last exposure. If the previous incarnation did not end with a seal, it may have been
     * exposed until now.
     */
    void beforeServing() {
        known = Seal.NONE;
        exposedMs = store.endsAtSeal() ? journaled().exposedMs() : clock.time();
        poll();
    }

    /**
     * Notes the time of a new exposure, and deletes the journaled seal once the standby has revoked or passed it.
     * Called regularly while the primary serves.
     */
    void poll() {
        if (cuts.takeExposure()) {
            exposedMs = clock.time();
        }
        if (isRevoked || cuts.stored().sequence() > journaled().sequence()) {
            journal(Seal.NONE);
        }
    }
}
