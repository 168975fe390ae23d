package io.epona.broker.site;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.effects.BranchOutcome;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.XaBranchRecordEncoder;
import io.epona.broker.storage.site.CutState;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.xa.XaBranch;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import io.epona.journal.RecoveredRecordHandler;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.shard.ShardPromotion;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The part of a {@link SiteAgent} for a broker that is one of several shards, whose roles change together. Confined to
 * the journal's owner.
 */
final class ShardSite {
    private static final AsyncLogger LOGGER = AsyncLogger.of(ShardSite.class);
    private static final long CUT_TIMEOUT_MS = 15_000;

    private final ShardMembership membership;
    private final XaBranchStore branches;
    private final EffectsSchemaVersions versions;
    private final SiteStore store;
    private final Journal journal;
    private final SiteJournal siteJournal;
    private final RecoveredRecordHandler memory;
    private final PrimaryCuts primary;
    private final StandbyCuts standby;
    private final ShutdownSeal shutdownSeal;
    private final LongSupplier nanoTime;
    private ShardCut seal = ShardCut.NONE;
    private boolean isHandoverAllowed;
    private long seenLimit = -1;

    /** When the standby has last got a cut, or needed none. */
    private long cutNs;

    private long waitedMs;

    ShardSite(
            ShardMembership membership,
            EffectsSchemaVersions versions,
            XaBranchStore branches,
            SiteStore store,
            Journal journal,
            SiteJournal siteJournal,
            RecoveredRecordHandler memory,
            PrimaryCuts primary,
            ShutdownSeal shutdownSeal,
            LongSupplier nanoTime) {
        this.membership = membership;
        this.branches = branches;
        this.versions = versions;
        this.store = store;
        this.journal = journal;
        this.siteJournal = siteJournal;
        this.memory = memory;
        this.primary = primary;
        this.shutdownSeal = shutdownSeal;
        this.standby = new StandbyCuts(store, siteJournal);
        this.nanoTime = nanoTime;
    }

    /**
     * The broker's shard number, or {@link SiteMark#NO_SHARD} if it is not one of several shards. A drained shard keeps
     * its number, because the last cut may still include it.
     */
    static int numberOf(ShardMembership membership) {
        boolean isAlone = membership.map() == null
                || membership.shard() == 0 && membership.map().addresses().size() == 1;
        return isAlone ? SiteMark.NO_SHARD : membership.shard();
    }

    private int number() {
        return Math.max(numberOf(membership), store.spool().shard());
    }

    private boolean exists() {
        return number() != SiteMark.NO_SHARD;
    }

    PrimaryCuts primary() {
        return primary;
    }

    private boolean is(SiteRole role) {
        return store.state().role() == role;
    }

    private CutState.Change change() {
        return store.cutState().change();
    }

    private void write(ShardCut cut, CutState.Change change) {
        write(store.cutState().with(cut, change));
    }

    private void write(CutState next) {
        if (!store.cutState().equals(next)) {
            siteJournal.write(next);
        }
    }

    private void require(boolean isMet, String reason) throws RequestRejectedException {
        if (!isMet) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    reason + " (shard=" + number() + " role="
                            + store.state().role().label() + ")");
        }
    }

    /** Rejects a command that would change the role of this shard only. */
    void requireAlone() throws RequestRejectedException {
        require(!exists(), "broker is one of several shards, which change their roles together");
    }

    /**
     * Adopts the cut that the primary has released, and measures how long the standby has waited for one. Called while
     * the site does not serve.
     */
    void follow(ShardCut released) {
        if (!exists()) {
            waitedMs = 0;
            seenLimit = -1;
            return;
        }
        if (is(SiteRole.STANDBY) && !isFrozen()) {
            write(store.cutState().cut(), CutState.Change.NONE);
            standby.adopt(released);
        }
        boolean needsCut = is(SiteRole.STANDBY)
                && (!store.spool().isEmpty() || !store.cutState().cut().isWhole());
        if (!needsCut || standby.limit() != seenLimit) {
            seenLimit = standby.limit();
            cutNs = nanoTime.getAsLong();
        }
        waitedMs = TimeUnit.NANOSECONDS.toMillis(nanoTime.getAsLong() - cutNs);
    }

    /**
     * Whether this serving primary belongs to an interrupted switchover, which may be repeated without the usual
     * checks. A reachable standby is enough, because cuts may take too long while the shards serve at different sites.
     */
    boolean mustFinishSwitchover(SitePhase phase) {
        return phase == SitePhase.SERVING && change() == CutState.Change.SWITCHOVER && primary.hasStandby();
    }

    /**
     * Rejects a switchover until this incarnation has released a cut. That cut has ruled out the XA branches that a
     * restart lost, which the switchover's last mark could not list.
     */
    void checkSeal() throws RequestRejectedException {
        require(exists(), "broker is not one of several shards");
        require(
                primary.released().isWhole(),
                "cannot switch over, " + SiteProblem.Kind.NO_CUTS.with("").message());
    }

    void onSealed() {
        if (exists()) {
            seal = primary.contribution();
        }
    }

    /**
     * Releases the cut of a switchover to the standby, and journals it, because this site will be a standby at that
     * cut.
     */
    void release(ShardCut cut, SitePhase phase) throws RequestRejectedException {
        requireSealedAt(cut, phase);
        primary.release(cut);
        write(cut, CutState.Change.SWITCHOVER);
    }

    void allowHandover(SitePhase phase) throws RequestRejectedException {
        requireSealedAt(store.cutState().cut(), phase);
        isHandoverAllowed = true;
    }

    private void requireSealedAt(ShardCut cut, SitePhase phase) throws RequestRejectedException {
        require(
                phase == SitePhase.SEALED
                        && exists()
                        && cut.isShort()
                        && cut.parts().containsAll(seal.parts()),
                "shard is not sealed at this cut");
    }

    boolean mayHandOver() {
        return isHandoverAllowed || !exists();
    }

    boolean isFrozen() {
        return change() == CutState.Change.PROMOTION;
    }

    void freeze() throws RequestRejectedException {
        require(exists(), "broker is not one of several shards");
        write(is(SiteRole.STANDBY) ? store.cutState().cut() : ShardCut.NONE, CutState.Change.PROMOTION);
    }

    void advance(ShardCut cut) throws RequestRejectedException {
        require(isFrozen() && !is(SiteRole.PRIMARY), "forced promotion was cancelled, or is finished");
        if (is(SiteRole.FENCED) && cut.isShort() && !cut.isWhole()) {
            write(cut, change());
        } else {
            require(standby.adopt(cut), "standby has passed the cut, or lacks its records");
        }
    }

    void requireFrozenAt(ShardCut cut) throws RequestRejectedException {
        require(
                isFrozen()
                        && store.cutState().cut().equals(cut)
                        && store.lastMark().sequence() >= standby.limit(),
                "standby is not frozen at this cut");
    }

    /** Warns if the spool has records, which the coming promotion discards. */
    void logDiscardedRecords() {
        if (!store.spool().isEmpty()) {
            LOGGER.warn(
                    "promotion discards the records after the cut, take the old site's loss report: forcedMark={} receivedMark={}",
                    store.lastMark().sequence(),
                    store.storedMark().sequence());
        }
    }

    /** The XIDs of the prepared branches that a promotion keeps. */
    List<String> branchesInDoubt() {
        return branches.all().stream()
                .map(XaBranch::xid)
                .filter(xid -> !store.cutState().cut().isPartlyPrepared(xid))
                .map(BranchXid::toString)
                .toList();
    }

    void cancel() throws RequestRejectedException {
        require(!isFrozen() || !is(SiteRole.PRIMARY), "shard is already promoted");
        write(store.cutState().cut(), CutState.Change.NONE);
    }

    /**
     * Finishes a promotion, and forgets the cut, which no longer describes the state once the core runs. Called before
     * the core starts, and again after a crash.
     */
    void beforeServing(long nowMs) {
        if (isFrozen()) {
            finishPromotion(store.cutState().cut(), nowMs);
        } else {
            write(ShardCut.NONE, change());
        }
        shutdownSeal.beforeServing();
        membership
                .supervised()
                .onSiteServing(
                        store.state().epoch().forced().timeMs(),
                        store.cutState().promotion());
    }

    private void finishPromotion(ShardCut cut, long nowMs) {
        branches.all().stream()
                .map(XaBranch::xid)
                .filter(cut::isPartlyPrepared)
                .toList()
                .forEach(xid -> rollBack(xid, nowMs));
        ShardMap map = membership.map();
        long mapVersion = map == null ? 0 : map.version();
        if (!cut.isWhole() && map != null) {
            markAsRestored();
            // A shard that is not promoted still has the latest map.
            mapVersion = cut.parts().size() < map.addresses().size() ? Long.MAX_VALUE : mapVersion;
        }
        ShardPromotion promotion = new ShardPromotion(mapVersion, cut);
        write(new CutState(ShardCut.NONE, CutState.Change.NONE, promotion, CutState.Seal.NONE));
    }

    /**
     * Rolls back an XA branch that only some shards had prepared at the cut. Otherwise a transaction manager that has
     * since logged its commit would commit only this shard's part.
     */
    private void rollBack(BranchXid xid, long nowMs) {
        LOGGER.warn(
                "transaction is rolled back, only some of its shards had prepared it at the promoted cut: xid={}", xid);
        JournalEffectWriter effects = newWriter();
        new XaBranchRecordEncoder(effects).completed(xid, BranchOutcome.ROLLED_BACK, nowMs, 0);
        JournalRecordView view = new JournalRecordView();
        journal.read(effects.lastPosition(), view);
        memory.onRecord(view);
    }

    /**
     * Flags a shard that is promoted alone as restored, so that it is reconciled. It may lack changes of the map and of
     * definitions.
     */
    private void markAsRestored() {

        membership.setRestoredFrom(store.lastMark().timeMs());
        membership.set(membership.shard(), membership.map(), newWriter());
    }

    /** Opens a writer for effects that precede the start of the core, whose own writer is not open yet. */
    private JournalEffectWriter newWriter() {
        JournalEffectWriter effects = new JournalEffectWriter(Durability.FSYNC, versions);
        effects.open(journal);
        return effects;
    }

    ShardSiteStatus status() {
        if (!exists()) {
            return ShardSiteStatus.NONE;
        }
        int shards = membership.map() == null ? 0 : membership.map().shards();
        CutState durable = siteJournal.durableCutState();
        boolean isPrimary = siteJournal.durableState().role() == SiteRole.PRIMARY;
        CutState.Seal shutdown = shutdownSeal.durable();
        return new ShardSiteStatus(
                number(),
                shards,
                isPrimary ? primary.stored() : siteJournal.durableStoredMark(),
                isPrimary ? primary.released() : durable.cut(),
                isPrimary && !shutdown.exists() ? seal : shutdown.cut(),
                durable.change(),
                shutdownSeal.ageMs(shutdown.timeMs()),
                shutdownSeal.ageMs(shutdown.exposedMs()));
    }

    SiteProblem unfinishedChange(SitePhase phase) {
        if (phase == SitePhase.SERVING && change() == CutState.Change.SWITCHOVER) {
            return SiteProblem.Kind.SWITCHOVER_UNFINISHED.with("shard=" + number());
        }
        return isFrozen() && is(SiteRole.STANDBY)
                ? SiteProblem.Kind.PROMOTION_UNFINISHED.with("shard=" + number())
                : SiteProblem.NONE;
    }

    SiteProblem lackOfCuts() {
        return waitedMs < CUT_TIMEOUT_MS ? SiteProblem.NONE : SiteProblem.Kind.NO_CUTS.with("waitedMs=" + waitedMs);
    }
}
