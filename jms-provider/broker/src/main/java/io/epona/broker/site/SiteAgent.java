package io.epona.broker.site;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.recovery.BrokerRecovery;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteSettings;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.site.SiteEpoch;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.broker.transaction.xa.XaBranchStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalReads;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.shard.ShardCut;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Decides the role of a site, for one opening of its journal; in a cluster, on the leader. It has no thread and no
 * socket: it is given the other site's messages and the operator's commands, and its {@linkplain #phase phase} tells
 * the broker what to do. Confined to the journal's owner.
 *
 * <p>A switchover cannot leave two primaries, because the old one writes the next epoch itself, after its core has
 * stopped, and names the standby in it. Only {@link #promote} can, until the sites meet and the earlier epoch is
 * fenced.
 */
public final class SiteAgent {
    private static final AsyncLogger LOGGER = AsyncLogger.of(SiteAgent.class);

    private static final long SEAL_TIMEOUT_NS =
            TimeUnit.MILLISECONDS.toNanos(2 * RoleChangeChecks.MAX_SWITCHOVER_LAG_MS);
    private static final long TAKEOVER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Journal journal;
    private final BrokerRecovery recovery;
    private final SiteStore store;
    private final JournalEffectWriter effects;
    private final EffectsSchemaVersions versions;
    private final MessageHistoryMetadata history;
    private final IntSupplier commonVersion;
    private final EpochClock clock;
    private final LongSupplier nanoTime;
    private final LongSupplier randomIds;
    private final SiteJournal siteJournal;
    private final PartnerSite partner;
    private final StandbyProgress progress;
    private final MarkWriter marks;
    private final LogShipper shipper;
    private final FetchResponder responder;
    private final LogReceiver receiver;
    private final ShutdownSeal shutdownSeal;
    private final ShardSite shard;
    private final DialedSite dialed;
    private final SiteStartup startup;
    private final StandbyScrub scrub;
    private final LogDrain drain;
    private final SiteDiagnosis diagnosis;
    private final RoleChangeChecks checks;
    private SitePhase phase = SitePhase.STARTING;
    private long phaseNs;
    private long checkedNs;

    /**
     * Takes over a journal that has been read, but whose recovery has not been finished.
     *
     * @param commonVersion the highest effects version that all nodes of this site support
     * @param randomIds never 0
     * @throws JournalOpenException if a site that starts as a standby has a primary's data
     */
    public SiteAgent(
            SiteSettings settings,
            Journal journal,
            ShardMembership shards,
            JournalEffectWriter effects,
            XaBranchStore branches,
            MessageHistoryMetadata history,
            SiteStore store,
            BrokerRecovery recovery,
            IntSupplier commonVersion,
            EpochClock clock,
            LongSupplier nanoTime,
            LongSupplier randomIds)
            throws JournalOpenException {
        this.journal = journal;
        this.recovery = recovery;
        this.store = store;
        this.effects = effects;
        this.versions = effects.versions();
        this.history = history;
        this.commonVersion = commonVersion;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.randomIds = randomIds;
        long incarnation = randomIds.getAsLong();
        siteJournal = new SiteJournal(journal, store);
        partner = new PartnerSite(nanoTime);
        progress = new StandbyProgress(journal, siteJournal, store, settings.maxLagBytes(), clock);
        marks = new MarkWriter(journal, store, effects, shards, progress, clock, nanoTime, incarnation);
        store.setMarkWriter(marks::write);
        shipper = new LogShipper(journal, siteJournal, store, marks, progress, nanoTime, incarnation);
        receiver = new LogReceiver(
                journal,
                siteJournal,
                store,
                recovery,
                new StandbyRetention(journal, siteJournal, store, settings.historyMs()));
        PrimaryCuts cuts = new PrimaryCuts(shards, effects, branches, store, marks, partner, incarnation);
        shutdownSeal = new ShutdownSeal(store, siteJournal, cuts, clock);
        shard = new ShardSite(
                shards, versions, branches, store, journal, siteJournal, recovery, cuts, shutdownSeal, nanoTime);
        dialed = new DialedSite(store, shard, nanoTime);
        startup = new SiteStartup(settings, recovery, journal, store, partner, dialed);
        scrub = new StandbyScrub(journal, nanoTime, siteJournal);
        drain = new LogDrain(store, siteJournal, marks, partner, journal.isReplicated());
        diagnosis = new SiteDiagnosis(store, partner, progress, shard, startup, scrub, journal.jobs());
        responder = new FetchResponder(shipper, versions, diagnosis, this::status);
        checks = new RoleChangeChecks(store, partner, dialed, diagnosis);
        checkedNs = nanoTime.getAsLong();
        if (!role().isWritable()) {
            transitionTo(role() == SiteRole.SEEDING ? SitePhase.DISCARD : SitePhase.PASSIVE);
        }
    }

    public SitePhase phase() {
        return phase;
    }

    /** The interface through which the core takes part in the cuts of all shards. */
    public PrimaryCuts cuts() {
        return shard.primary();
    }

    ShardSite shard() {
        return shard;
    }

    RoleChangeChecks checks() {
        return checks;
    }

    SiteDiagnosis diagnosis() {
        return diagnosis;
    }

    public StandbyScrub scrub() {
        return scrub;
    }

    /** Sets what is compared with the other site, at the start and whenever it may have changed. */
    public void setConfiguration(SiteConfiguration configuration) {
        diagnosis.setConfiguration(configuration);
    }

    private void transitionTo(SitePhase next) {
        if (!phase.permits(next)) {
            throw new IllegalStateException("site phase: from=" + phase + " to=" + next);
        }
        phase = next;
        phaseNs = nanoTime.getAsLong();
        scrub.setEnabled(false);
        if (next == SitePhase.SERVING) {
            // The rest of the recovery may block, and then the core attaches its event loop.
            journal.reads().detach();
            diagnosis.setStreamProblem(SiteProblem.NONE);
            shard.beforeServing(clock.time());
            progress.recover();
            marks.recover();
        }
    }

    private SiteRole role() {
        return store.role();
    }

    private SiteEpoch epoch() {
        return store.epoch();
    }

    /**
     * Advances the agent while no core runs. It must be called after each other call, and at least every 100 ms.
     *
     * @throws JournalOpenException if this site would have to be bootstrapped and cannot be, or is behind its standby
     */
    public void tick() throws JournalOpenException {
        siteJournal.poll();
        if (phase == SitePhase.SERVING || phase.isFinal() || phase == SitePhase.STOPPING) {
            return;
        }
        // A cluster's journal does its upkeep here.
        journal.mayDeliver();
        long elapsedNs = nanoTime.getAsLong() - phaseNs;
        if (phase.isUndecided()) {
            start();
        } else if (phase == SitePhase.PASSIVE && role() == SiteRole.PRIMARY && siteJournal.isSettled()) {
            transitionTo(SitePhase.SERVING);
        } else if (phase == SitePhase.PASSIVE) {
            applySpooled();
            scrub.setEnabled(role() == SiteRole.STANDBY);
            scrub.tick();
        } else if (phase == SitePhase.DRAINING) {
            drain.tick(TimeUnit.NANOSECONDS.toMillis(elapsedNs), diagnosis.streamProblem());
            if (drain.mustRestart(TimeUnit.NANOSECONDS.toMillis(elapsedNs))) {
                transitionTo(SitePhase.RESTART);
            }
        } else if (phase == SitePhase.SEALED) {
            handOver(elapsedNs);
        } else if (phase == SitePhase.DEMOTED
                && (siteJournal.isSettled() && partner.is(SiteRole.PRIMARY) || elapsedNs >= TAKEOVER_TIMEOUT_NS)) {
            transitionTo(SitePhase.RESTART);
        }
        diagnosis.logChange(phase);
    }

    private void applySpooled() {
        shard.follow(partner.is(SiteRole.PRIMARY) ? partner.status().shard().cut() : ShardCut.NONE);
        try {
            receiver.applySpooled();
        } catch (SiteProblemException e) {
            diagnosis.setStreamProblem(e.problem());
        }
    }

    private void start() throws JournalOpenException {
        SiteStartup.Decision decision = startup.decide();
        if (decision == SiteStartup.Decision.BOOTSTRAP) {
            siteJournal.write(new SiteState(0, randomIds.getAsLong(), SiteRole.SEEDING, SiteEpoch.NONE, 0));
            transitionTo(SitePhase.PASSIVE);
        } else if (decision == SiteStartup.Decision.SERVE && !shutdownSeal.holds()) {
            transitionTo(SitePhase.SERVING);
        } else if (phase == SitePhase.STARTING && partner.hasBeenAsked()) {
            transitionTo(SitePhase.WAITING);
        }
    }

    /** Called by the core before each duty cycle. */
    public void beforeCycle() {
        effects.requireNoGroup();
        siteJournal.poll();
        if (role() == SiteRole.NONE && startup.mayBeginDeployment()) {
            long siteId = randomIds.getAsLong();
            history.gaps().onLeaderDrops(history.segments().dropped());
            siteJournal.write(new SiteState(
                    randomIds.getAsLong(),
                    siteId,
                    SiteRole.PRIMARY,
                    new SiteEpoch(1, siteId, nextEpochStartMs(), SiteEpoch.ForcedPromotion.NONE),
                    0));
        }
        if (role() == SiteRole.PRIMARY) {
            if (partner.isAway()) {
                marks.suspendShipping();
            }
            marks.writeIfDue();
        }
        if (nanoTime.getAsLong() - checkedNs >= CHECK_INTERVAL_NS) {
            checkedNs = nanoTime.getAsLong();
            progress.updatePin();
            shutdownSeal.poll();
            diagnosis.logChange(phase);
        }
    }

    /** Before each flush, writes a mark if a follower is stopping, since no mark can commit without a quorum. */
    public void beforeFlush() {
        if (journal.isReplicated() && role() == SiteRole.PRIMARY && partner.isNodeStopping()) {
            marks.writeLast();
        }
    }

    /** The next epoch's start, which rises even if the clock goes back, because start times order deployments. */
    private long nextEpochStartMs() {
        return Math.max(clock.time(), epoch().startedMs() + 1);
    }

    /**
     * Called once the core can write nothing more: in the phase {@link SitePhase#STOPPING}, or else for a graceful
     * shutdown.
     */
    public void onCoreStopped() {
        marks.resumeShipping();
        if (phase == SitePhase.SERVING || drain.isBeforeQuorumLoss()) {
            beginDrain();
            return;
        }
        if (role() == SiteRole.PRIMARY) {
            marks.write();
            shard.onSealed();
            siteJournal.sync();
        }
        transitionTo(role() == SiteRole.PRIMARY ? SitePhase.SEALED : SitePhase.DEMOTED);
    }

    private void beginDrain() {
        if (role() == SiteRole.PRIMARY) {
            shutdownSeal.write();
            drain.markEnd();
        }
        transitionTo(SitePhase.DRAINING);
    }

    /** Whether a shutdown has shipped all that it can, so that the journal may be closed. */
    public boolean isDrained() {
        return drain.isOver();
    }

    private void handOver(long elapsedNs) {
        if (shard.mayHandOver()
                && partner.is(SiteRole.STANDBY)
                && partner.status().mark().equals(store.lastMark().id())) {
            SiteEpoch next = new SiteEpoch(
                    epoch().number() + 1, partner.status().state().siteId(), nextEpochStartMs(), epoch().forced());
            siteJournal.write(store.state()
                    .as(SiteRole.STANDBY, next)
                    .restorableFrom(store.lastMark().sequence()));
            transitionTo(SitePhase.DEMOTED);
        } else if (elapsedNs >= SEAL_TIMEOUT_NS) {
            LOGGER.warn(
                    "switchover is cancelled, the standby or another shard has not caught up: waitedMs={} lagBytes={}",
                    TimeUnit.NANOSECONDS.toMillis(elapsedNs),
                    progress.lag().bytes());
            transitionTo(SitePhase.RESTART);
        }
    }

    /** Whether a write or a requested scrub is under way, after which a {@link #tick} has work. */
    public boolean isBusy() {
        return !siteJournal.isSettled() || scrub.isRequested();
    }

    /** Whether the next chunk must wait for the disk. */
    public boolean isSaturated() {
        return journal.isSaturated();
    }

    /** The next request to the other site. */
    public SiteRequest nextRequest() {
        shutdownSeal.onStatusSent();
        return isFollowing()
                ? new SiteRequest(status(), receiver.nextFetch(), partner.nodeStop())
                : new SiteRequest(status(), Optional.empty());
    }

    private boolean isFollowing() {
        return phase == SitePhase.PASSIVE
                && !shard.isFrozen()
                && (role() == SiteRole.STANDBY || role() == SiteRole.SEEDING);
    }

    private boolean isShipping() {
        return phase.ships()
                && role() == SiteRole.PRIMARY
                && siteJournal.durableState().role() == SiteRole.PRIMARY;
    }

    /** Responds to the other site. */
    public SiteResponse onRequest(SiteRequest request) {
        return onRequest(request, new ShippedRecords());
    }

    /** @param buffer holds the records of the response's chunk until its next use */
    public SiteResponse onRequest(SiteRequest request, ShippedRecords buffer) {
        SiteStatus standby = request.status();
        dialed.onRequest(standby);
        partner.onRequest(request);
        SiteProblem refusal = dialed.refusalOf(standby.state(), partner.lastFailure());
        SiteProblem mismatch = refusal.exists() || standby.role() == SiteRole.NONE ? refusal : onStatus(standby);
        if (mismatch.exists() || standby.role().isWritable() || request.fetch().isEmpty() || !isShipping()) {
            return new SiteResponse(status(), Optional.empty(), mismatch);
        }
        if (request.stop().endsQuorum() && phase == SitePhase.SERVING && cuts().maySealShutdown()) {
            drain.beforeQuorumLoss();
            seal();
        }
        return responder.respond(request.fetch().get(), standby, buffer);
    }

    /** Returns the response with the next chunk for the same request, which saves a round trip. */
    public SiteResponse nextResponse(LogChunk previous, ShippedRecords buffer) {
        return isShipping() ? responder.respondAfter(previous, buffer) : responder.respondWithoutChunk();
    }

    /**
     * Returns whether the last response lacks its chunk because the log is still being read. The task then runs after
     * that read, unless the journal's owner changes first, and should repeat the call.
     */
    public boolean parkIfAwaitingRead(Runnable retry) {
        return shipper.parkIfAwaitingRead(retry);
    }

    /** Sets who runs the journal's tasks while no core does. A {@link #tick} must follow each task. */
    public void attach(JournalReads.Scheduler owner) {
        journal.reads().attach(owner);
    }

    /** Handles a response of the other site. */
    public void onResponse(SiteResponse response) {
        partner.onResponded();
        dialed.onResponse(response.status());
        SiteProblem mismatch = onStatus(response.status());
        startup.onResponse(response.status(), mismatch);
        if (!mismatch.exists()) {
            shutdownSeal.onResponse(response.status());
        }
        SiteState primary = response.status().state();
        if (mismatch.exists() || !isFollowing() || epoch().supersedes(primary.epoch())) {
            return;
        }
        int version = response.status().effectsVersion();
        if (primary.role() == SiteRole.PRIMARY && version < EffectsSchemaVersions.FLOOR) {
            // Only the log is refused. The epochs of such a site count, so that it still fences a former primary.
            diagnosis.setStreamProblem(SiteProblem.ofVersions(version, storableVersion()));
        } else if (response.chunk().isEmpty()) {
            if (response.refusal().exists()) {
                diagnosis.setStreamProblem(response.refusal());
            }
        } else if (receiver.restartsBootstrap(response.chunk().get())) {
            transitionTo(SitePhase.DISCARD);
        } else {
            receive(response.chunk().get(), primary);
        }
    }

    private void receive(LogChunk chunk, SiteState primary) {
        if (role() == SiteRole.STANDBY && !primary.epoch().equals(epoch())) {
            siteJournal.write(store.state().as(SiteRole.STANDBY, primary.epoch()));
        }
        try {
            if (receiver.accept(chunk, primary, storableVersion())) {
                diagnosis.setStreamProblem(SiteProblem.NONE);
            }
            recovery.onLogStart(journal);
        } catch (SiteProblemException e) {
            diagnosis.setStreamProblem(e.problem());
        }
    }

    private int storableVersion() {
        return Math.max(versions.active(), commonVersion.getAsInt());
    }

    /** An attempt to reach the other site has failed at all of its addresses. */
    public void onUnreachable(LinkFailure failure) {
        partner.onUnreachable(failure);
        startup.onUnreachable(failure, clock.time());
        if (journal.isReplicated() && failure.kind() != LinkFailure.Kind.SILENCE) {
            // A mark tells the next leader that the site has been serving despite this failure.
            marks.request();
        }
    }

    /** Whether an attempt to reach the other site has ended. Until then, its silence means nothing. */
    public boolean hasAskedPartner() {
        return partner.hasBeenAsked();
    }

    private SiteProblem onStatus(SiteStatus heard) {
        SiteProblem mismatch = partner.onStatus(heard, store.state());
        SiteEpoch theirs = heard.state().epoch();
        if (!phase.isFinal() && role() == SiteRole.PRIMARY && dialed.isRival() && dialed.isLaterPrimary()) {
            fenceAsReplaced(dialed.state().epoch().startedMs());
        } else if (phase == SitePhase.SERVING && role() == SiteRole.NONE && dialed.isRival()) {
            LOGGER.error("site stops serving, it has no role and the other site is a primary");
            transitionTo(SitePhase.STOPPING);
        }
        if (mismatch.exists() || phase.isFinal()) {
            return mismatch;
        }
        shutdownSeal.onStatus(heard);
        if (role() == SiteRole.PRIMARY && theirs.supersedes(epoch())) {
            LOGGER.error(
                    "site is fenced, the other site has a later epoch: epoch={} laterEpoch={}",
                    epoch().number(),
                    theirs.number());
            fence(theirs);
        } else if (role() == SiteRole.PRIMARY && heard.role() == SiteRole.FENCED) {
            progress.forget();
        } else if (isFollowing() && role() == SiteRole.STANDBY && grantsEpoch(heard)) {
            siteJournal.write(store.state().as(SiteRole.PRIMARY, theirs));
        }
        return SiteProblem.NONE;
    }

    /** Whether a switchover names this site. An emptied site has another id, and an older copy another mark. */
    private boolean grantsEpoch(SiteStatus heard) {
        SiteEpoch theirs = heard.state().epoch();
        return heard.role() == SiteRole.STANDBY
                && theirs.supersedes(epoch())
                && theirs.primarySiteId() == store.state().siteId()
                && heard.mark().equals(store.lastMark().id());
    }

    /**
     * Fences this site because another deployment has replaced it. Only that deployment's start time is adopted, so
     * that a promotion of this site starts later still; its epoch numbers and marks mean nothing here.
     */
    private void fenceAsReplaced(long startedMs) {
        LOGGER.error(
                "site is fenced, the other site has replaced it with another deployment: since={}",
                Instant.ofEpochMilli(startedMs));
        fence(epoch().withStart(startedMs));
    }

    private void fence(SiteEpoch later) {
        siteJournal.write(store.state().as(SiteRole.FENCED, later));
        if (phase.isUndecided()) {
            transitionTo(SitePhase.PASSIVE);
        } else if (phase == SitePhase.SERVING) {
            transitionTo(SitePhase.STOPPING);
        } else if (phase == SitePhase.SEALED) {
            transitionTo(SitePhase.DEMOTED);
        }
    }

    /**
     * Starts a switchover, on the primary. It has succeeded once the epoch rises, and was cancelled if this site serves
     * again.
     */
    public void switchOver() throws RequestRejectedException {
        shard.requireAlone();
        checks.checkSwitchover(status());
        seal();
    }

    void seal() {
        transitionTo(SitePhase.STOPPING);
    }

    void unseal() {
        if (phase == SitePhase.SEALED) {
            transitionTo(SitePhase.RESTART);
        }
    }

    /**
     * Makes this site the primary without the other one, whose records after this site's last mark are lost. A site
     * without a role begins a deployment.
     */
    public void promote() throws RequestRejectedException {
        if (role() == SiteRole.NONE) {
            checks.requireSilentPrimary();
            startup.force();
        } else {
            checks.checkPromotion(phase, false);
            shard.requireAlone();
            forcePromotion();
        }
    }

    void forcePromotion() {
        long otherNumber = partner.status().state().epoch().number();
        siteJournal.write(store.state().promoted(store.lastMark().id(), otherNumber, nextEpochStartMs()));
    }

    /** The XIDs of the prepared branches, which are all that a site has while it does not serve. */
    public List<String> preparedBranches() {
        return shard.branchesInDoubt();
    }

    /** Sets aside the journal of a fenced site, or of a standby that cannot follow, for a new bootstrap. */
    public void reseed() throws RequestRejectedException {
        checks.checkReseed(phase, journal);
        transitionTo(SitePhase.RESEED);
    }

    public SiteStatus status() {
        siteJournal.poll();
        boolean isPrimary = siteJournal.durableState().role() == SiteRole.PRIMARY;
        SiteMark mark = isPrimary ? store.lastMark() : siteJournal.durableMark();
        return new SiteStatus(
                siteJournal.durableState(),
                phase,
                mark.id(),
                mark.timeMs(),
                isPrimary ? versions.writable() : storableVersion(),
                isShipping() ? progress.lag() : partner.status().lag(),
                partner.silentMs(),
                diagnosis.problem(phase),
                shard.status(),
                diagnosis.configuration(),
                journal.logLength());
    }
}
