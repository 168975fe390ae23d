package io.epona.cluster.membership;

import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.broker.replica.OfflineReplicationApplier;
import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeDiskBudget;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.log.RaftLogExtent;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.BootstrapStatus.Stage;
import io.epona.cluster.peer.MemberListReport;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeJoinState.Phase;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.peer.StorageReport;
import io.epona.journal.JournalOpenException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Decides when a node may start Aeron: at once if its own files are sound, or after a {@link Resync} if they are lost
 * or unfit. If no node has participated before, the cluster is new, and all nodes start together. A {@link
 * MemberListGuard} holds back a node whose member list has changed. These are the steps of the {@link NodeLifecycle}
 * up to {@link NodeState#ADMITTED}. Not thread-safe, except where stated.
 */
public final class ClusterJoinCoordinator implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClusterJoinCoordinator.class);
    private static final long NEW_CLUSTER_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(3);

    /** An operator may take this long to start all nodes of a new cluster before the first one warns. */
    private static final long FIRST_START_NS = TimeUnit.MINUTES.toNanos(5);
    /** An empty node asks silent members for their membership in every so many rounds. */
    private static final int MEMBERSHIP_ROUNDS = 20;

    private static final String LACK_OF_LEADER =
            "node waits, since it has no data of its own to trust and others have: a majority of them must serve"
                    + " before it may join; if a majority has lost its data, recover from the"
                    + " node that epona cluster inspect shows to have the most, with epona cluster detach";

    private final NodeLifecycle lifecycle;
    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final PeerStatusPoller peers;
    private final Resync resync;
    private final ClusterBootstrap bootstrap;
    private final MemberListGuard memberList;
    private final BooleanSupplier isClosed;
    private final long startNs;
    private final ChangedConditionLogger waiting = new ChangedConditionLogger();
    private Map<MemberEndpoints, MembershipReport> memberships = Map.of();
    private int round;
    private volatile Phase phase;
    private volatile long journalId;
    private volatile boolean isResyncing;
    private volatile boolean isClaimed;

    /**
     * The extent of the Raft log that this node has copied while it waits to become a member; null if it has no copy,
     * or has not read it.
     */
    private volatile RaftLogExtent copy;

    public ClusterJoinCoordinator(
            NodeLifecycle lifecycle,
            NodeSettings settings,
            NodeDiskBudget budget,
            NodeDataDirectories directory,
            PeerStatusPoller peers,
            ClusterNodeCounters counters,
            BooleanSupplier isClosed)
            throws IOException {
        this.lifecycle = lifecycle;
        this.settings = settings;
        this.directory = directory;
        this.peers = peers;
        this.isClosed = isClosed;
        startNs = lifecycle.nowNs();
        resync = new Resync(lifecycle, settings, budget, directory, peers, counters, isClosed);
        memberList = new MemberListGuard(settings, directory, peers, lifecycle::nowNs);
        bootstrap = new ClusterBootstrap(lifecycle, settings, directory, peers, counters, isClosed);
        isClaimed = directory.isMember();
        loadMembership();
        phase = directory.isMember() ? Phase.FOLLOWS : Phase.NEW;
        // Read the journal's id before any peer can ask for this node's state. Otherwise the peers would start a new
        // cluster without this journal.
        journalId = directory.originJournalId();
        lifecycle.after(0, this::poll);
    }

    private void loadMembership() throws IOException {
        try {
            settings.membership().load();
        } catch (NodeResyncRequiredException e) {
            directory.requireResync(e);
        }
        Membership current = settings.membership().current();
        MemberList configured = settings.membership().configured();
        if (!configured.equals(current.members()) && !configured.equals(current.target())) {
            LOGGER.warn(
                    "cluster.members is out of date, and the committed list counts; update the setting: configured={} members={}",
                    configured,
                    current.target());
        }
    }

    /**
     * The state reported to peers while Aeron is not running. Any thread.
     *
     * @param hasHistory whether the node has applied entries since it was admitted
     */
    public NodeJoinState state(boolean hasHistory) {
        return new NodeJoinState(
                settings.node(), settings.describe(), hasHistory ? Phase.FOLLOWS : phase, journalId, -1, 0, 0);
    }

    /** Whether the node is resyncing, or waiting for a source to resync from. Any thread. */
    public boolean isResyncing() {
        return isResyncing;
    }

    /** The Raft log of a node that waits to start; null if it has not read it, or cannot trust it. Any thread. */
    public RaftLogExtent log() {
        return isResyncing ? resync.ownLog() : memberList.log();
    }

    /** See {@link StorageReport#copyEnd}. Any thread. */
    public long copyEnd() {
        RaftLogExtent log = copy;
        return log == null ? StorageReport.NO_COPY : log.end();
    }

    /** See {@link MemberListGuard#report}. */
    public MemberListReport memberList(NodeStatusReport own) throws IOException {
        return memberList.report(own.isParticipating(), own.log());
    }

    /** This node's progress in the bootstrap of a new cluster. Any thread. */
    public BootstrapStatus bootstrapStatus() {
        // In the reverse order of the writes, so that a member never appears as an origin.
        Stage unclaimed = journalId == ResyncJournalFile.NO_JOURNAL
                ? Stage.COPYING
                : phase == Phase.READY ? Stage.CLOSED : Stage.OPEN;
        return bootstrap.status(isClaimed ? Stage.MEMBER : unclaimed);
    }

    /** Whether the node may open its journal. */
    public boolean isAdmitted() {
        return lifecycle.state() == NodeState.ADMITTED;
    }

    /**
     * One duty cycle. Returns how many nanoseconds the next may wait for a wake-up.
     *
     * @throws IOException if the node can never join, or was stopped
     */
    public long doWork() throws IOException {
        if (isClosed.getAsBoolean()) {
            throw new IOException("node was stopped while it waited for the others");
        }
        return Math.min(lifecycle.doWork(), PAUSE_NS);
    }

    private void poll() {
        lifecycle.enter(NodeState.POLLING);
        lifecycle.start(() -> peers.poll(NodeStatusReport.Query.NONE), this::onReports);
    }

    private void pollAgain(long pauseNs) {
        lifecycle.enter(NodeState.WAITING);
        round++;
        lifecycle.after(pauseNs, this::poll);
    }

    private void onReports(List<NodeStatusReport> others) throws IOException {
        peers.requireNoOldMember();
        boolean isNewCluster = !directory.isMember()
                && !hasCommittedMembers()
                && peers.otherDirectories().isEmpty()
                && others.stream().noneMatch(other -> other.state().phase().hasPast());
        // A node with sound files need not ask before it starts: the others do not hear it if it has missed a change.
        if (isNewCluster ? !mayHaveMissedChange(others) : round == 0 && hasSoundFiles()) {
            check(others, isNewCluster);
            return;
        }
        lifecycle.start(peers::pollMemberships, reports -> {
            if (learnMembership(reports)) {
                pollAgain(0);
            } else {
                check(others, isNewCluster);
            }
        });
    }

    private boolean hasSoundFiles() throws IOException {
        return directory.isMember() && directory.resyncReason().isEmpty();
    }

    private void check(List<NodeStatusReport> others, boolean isNewCluster) throws IOException {
        lifecycle.enter(NodeState.CHECKING);
        checkMembers(others, directory.isMember());
        if (!isNewCluster) {
            rejoin(others);
        } else if (journalId == ResyncJournalFile.NO_JOURNAL) {
            bootstrap.follow(others, outcome -> onBootstrap(outcome, others));
        } else {
            bootstrapTogether(others);
        }
    }

    private void admit(Phase next) {
        lifecycle.execute(this::deleteUnusedCopies, () -> {
            phase = next;
            isResyncing = false;
            lifecycle.enter(NodeState.ADMITTED);
        });
    }

    private void deleteUnusedCopies() throws IOException {
        bootstrap.end();
        directory.deleteDraft();
    }

    private boolean hasCommittedMembers() {
        return settings.membership().current().isCommitted();
    }

    /**
     * Whether to ask the other nodes for a later membership. Silence is a reason too: with encryption, members give no
     * status to a former member, and so appear to be down.
     */
    private boolean mayHaveMissedChange(List<NodeStatusReport> others) {
        return others.stream().anyMatch(this::hasOtherList)
                || others.size() < settings.members().size() - 1 && round % MEMBERSHIP_ROUNDS == 0;
    }

    private boolean hasOtherList(NodeStatusReport other) {
        return !other.state().members().equals(settings.describe());
    }

    /** Adopts the latest membership in the reports, and returns whether it is later than the node's own. */
    private boolean learnMembership(Map<MemberEndpoints, MembershipReport> reports) throws IOException {
        Membership known = settings.membership().current();
        memberships = reports;
        Membership latest = MemberAdmission.latest(known, memberships.values());
        settings.membership().adopt(latest);
        return latest.version() > known.version();
    }

    private void followMembership(List<NodeStatusReport> others) throws IOException {
        Membership current = settings.membership().current();
        MemberAdmission admission = MemberAdmission.of(
                current, settings.node(), settings.own(), memberList.raftState(), copyEnd(), memberships);
        switch (admission) {
            case PROCEED -> proceed(others);
            case EXIT -> throw MemberAdmission.removal(settings);
            case LINGER -> await("node is no member of the cluster, and exits once a quorum confirms that", others);
            case AWAIT_STEP -> await("node waits to become a member; epona cluster status says for what", others);
            case AWAIT_LEADER -> await(LACK_OF_LEADER, others);
            case COPY_AGAIN -> resync.refresh(copy, this::onRefreshed);
            default -> throw new IllegalStateException("unknown admission: admission=" + admission);
        }
    }

    private void onRefreshed() {
        copy = null;
        pollAgain(PAUSE_NS);
    }

    private void inspectCopy() throws IOException {
        if (copy == null && !settings.isVoter() && hasSoundFiles()) {
            try {
                copy = new RaftLogStartupRepair(settings.directory()).inspect();
            } catch (NodeResyncRequiredException e) {
                directory.requireResync(e);
            }
        }
    }

    /**
     * Checks that the other nodes have the same member list, and distinct numbers. A node that is already a member only
     * logs a mismatch, because its recorded list shows whether its own setting is the wrong one.
     */
    private void checkMembers(List<NodeStatusReport> others, boolean isMember) throws IOException {
        Optional<String> problem = others.stream()
                .filter(other -> !hasCommittedMembers() && hasOtherList(other))
                .findFirst()
                .map(other -> "nodes differ in cluster.members, which must be the same on all: other=" + other.node()
                        + " there=" + MemberList.ofDescription(other.state().members()) + " here="
                        + settings.memberList());
        List<Integer> numbers = others.stream().map(NodeStatusReport::node).toList();
        if (problem.isEmpty()
                && (numbers.contains(settings.node()) || Set.copyOf(numbers).size() < numbers.size())) {
            problem = Optional.of("two nodes have one number, each needs a cluster.node of its own: cluster.node="
                    + settings.node() + " others=" + numbers);
        }
        if (problem.isPresent() && !isMember) {
            throw new IOException(problem.get());
        }
        problem.filter(waiting::isDue).ifPresent(LOGGER::error);
    }

    /**
     * The participating members that have the directory of another cluster. This node must not vote with them.
     *
     * @throws IOException if a quorum has, so that this node's directory is the wrong one
     */
    public static List<NodeStatusReport> foreignMembers(NodeSettings settings, PeerStatusPoller peers)
            throws IOException {
        List<NodeStatusReport> foreign = peers.otherDirectories();
        if (foreign.size() >= settings.quorum()) {
            throw new IOException(
                    "this directory belongs to another cluster; keep it, since it may have the only copy of its messages, and"
                            + " check cluster.members; to join without them, move it aside: directory="
                            + settings.directory().getParent() + " clusterId="
                            + Long.toHexString(peers.identity().clusterId())
                            + " others="
                            + Long.toHexString(foreign.getFirst().clusterId()));
        }
        return foreign.stream().filter(NodeStatusReport::isParticipating).toList();
    }

    private void rejoin(List<NodeStatusReport> others) throws IOException {
        if (!directory.isMember() && journalId != ResyncJournalFile.NO_JOURNAL) {
            String members = others.stream()
                    .filter(other -> other.state().phase().hasPast())
                    .map(other -> Integer.toString(other.node()))
                    .collect(Collectors.joining(","));
            throw new IOException("this directory has the messages of a broker that is no part of the cluster;"
                    + " keep it, since it may be their only copy; to form a new cluster from it, as after a detach or"
                    + " a restore, stop the nodes with the old cluster's data and move their directories aside:"
                    + " cluster.node=" + settings.node() + " nodesWithClusterData=" + members);
        }
        List<NodeStatusReport> foreign = foreignMembers(settings, peers);
        if (!foreign.isEmpty()) {
            await("node waits, since node " + foreign.getFirst().node() + " has the data of another cluster", others);
        } else if (hasCommittedMembers()) {
            lifecycle.execute(this::inspectCopy, () -> followMembership(others));
        } else {
            lifecycle.start(() -> memberList.permitsStart(others), isPermitted -> {
                if (isPermitted) {
                    proceed(others);
                } else {
                    pollAgain(PAUSE_NS);
                }
            });
        }
    }

    /**
     * Admits the node if its files are sound, and otherwise attempts a resync. The member list must have been checked.
     */
    private void proceed(List<NodeStatusReport> others) throws IOException {
        if (hasSoundFiles()) {
            admit(Phase.FOLLOWS);
            return;
        }
        isResyncing = true;
        boolean hasLeader = PeerStatusPoller.leader(others).isPresent();
        if (hasLeader) {
            bootstrap.end();
        }
        resync.attempt(others, isFit -> {
            if (isFit) {
                onResynced();
            } else if (hasLeader) {
                pollAgain(PAUSE_NS);
            } else {
                await(LACK_OF_LEADER, others);
            }
        });
    }

    private void onResynced() {
        phase = Phase.FOLLOWS;
        isResyncing = false;
        if (settings.isVoter()) {
            admit(Phase.FOLLOWS);
        } else {
            pollAgain(PAUSE_NS);
        }
    }

    private void onBootstrap(ClusterBootstrap.Outcome outcome, List<NodeStatusReport> others) throws IOException {
        switch (outcome) {
            case UNUSED -> bootstrapTogether(others);
            case INSTALLED -> {
                onClaimed();
                journalId = ResyncJournalFile.journalId(directory.journal());
                admit(Phase.READY);
            }
            case ORIGIN_MISSING -> awaitNewCluster("node waits for the broker whose journal it has copied", others);
            case COPY_LOST -> awaitNewCluster(LACK_OF_LEADER, others);
            default -> {
                phase = Phase.NEW;
                pollAgain(NEW_CLUSTER_PAUSE_NS);
            }
        }
    }

    private void bootstrapTogether(List<NodeStatusReport> others) throws IOException {
        Optional<NodeStatusReport> origin = ClusterBootstrap.origin(others);
        if (others.size() < settings.members().size() - 1) {
            report(
                    journalId == ResyncJournalFile.NO_JOURNAL
                            ? "node waits, since it has no data: it may begin with all others, or while a majority of them serves"
                            : "node waits for all others, to start a new cluster with its messages",
                    others,
                    lifecycle.nowNs() - startNs < FIRST_START_NS ? Level.INFO : Level.WARN);
            pollAgain(NEW_CLUSTER_PAUSE_NS);
        } else if (origin.isPresent() && origin.get().state().journalId() != journalId) {
            throw new IOException(
                    "nodes have the messages of different brokers, at most one may have some: cluster.node="
                            + settings.node() + " other=" + origin.get().node());
        } else if (phase == Phase.NEW && journalId != ResyncJournalFile.NO_JOURNAL) {
            lifecycle.execute(this::restartHistory, () -> becomeReady(others));
        } else {
            becomeReady(others);
        }
    }

    /**
     * Reports this node as ready to form a new cluster, and admits it once all others are ready. Only reports that were
     * requested after this node became ready count.
     */
    private void becomeReady(List<NodeStatusReport> others) {
        boolean wasReady = phase == Phase.READY;
        phase = Phase.READY;
        lifecycle.start(() -> wasReady && others.stream().allMatch(this::isReady), areReady -> {
            if (areReady) {
                directory.claimForNewCluster();
                onClaimed();
                admit(Phase.READY);
            } else {
                pollAgain(NEW_CLUSTER_PAUSE_NS);
            }
        });
    }

    private boolean isReady(NodeStatusReport other) {
        boolean needsCopy = journalId != ResyncJournalFile.NO_JOURNAL
                && other.state().journalId() != journalId
                && !other.isParticipating();
        return needsCopy ? bootstrap.isCopiedBy(other) : other.state().phase() == Phase.READY;
    }

    private void onClaimed() throws IOException {
        directory.recordMembers(RecordedMembers.first(settings.memberList()));
        isClaimed = true;
    }

    /** Makes a single broker's journal the initial state of a new cluster. */
    private void restartHistory() throws IOException {
        try {
            OfflineReplicationApplier.restartHistory(directory.journal());
        } catch (JournalOpenException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void await(String reason, List<NodeStatusReport> others) {
        report(reason, others, Level.WARN);
        pollAgain(PAUSE_NS);
    }

    private void awaitNewCluster(String reason, List<NodeStatusReport> others) {
        report(reason, others, Level.WARN);
        pollAgain(NEW_CLUSTER_PAUSE_NS);
    }

    private void report(String what, List<NodeStatusReport> others, Level level) {
        if (lifecycle.nowNs() - startNs >= QUIET_NS && waiting.isDue(level + what + peers.missing())) {
            Consumer<String> log = level == Level.WARN ? LOGGER::warn : LOGGER::info;
            log.accept(what + ": answering=" + others.size() + " missing=" + peers.missing());
        }
    }

    /** Ends a copy that is under way, once no job is running. The reports stay available. */
    @Override
    public void close() {
        resync.close();
    }
}
