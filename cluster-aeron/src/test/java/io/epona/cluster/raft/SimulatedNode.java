package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NotAMemberException;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.files.RecordedMembers;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.membership.ClusterParticipation;
import io.epona.cluster.membership.NodeState;
import io.epona.cluster.node.ClusterNode;
import io.epona.cluster.simulation.SimulatedDisk;
import io.epona.cluster.simulation.TearingDirectory;
import io.epona.consensus.Correction;
import io.epona.journal.JournalOpenException;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** A machine across its processes: its disk, the faults that end a process, and the checks of what the node does. */
final class SimulatedNode {
    private static final Set<NodeState> RESYNC_STATES = EnumSet.range(NodeState.BOOTSTRAPPING, NodeState.INSTALLING);

    final int id;
    final SimulatedDisk disk;
    final SimulatedDiskHealth diskHealth;
    private final SimulatedCluster cluster;
    private final RaftInvariants invariants;
    private final Random load;
    private final Random timing;
    private Set<Correction> corrections;

    /** Null while it is down. */
    private SimulatedRunner runner;

    private ElectionState election = ElectionState.INIT;
    private boolean isElected;
    private boolean hasStarted;
    private boolean isRemoved;
    private long recording = -1;
    private long committed;
    private int syncsUntilPowerLoss = -1;
    private boolean isDamaged;

    /** The batches that were confirmed when the node lost data. It must have them again before it votes. */
    private int owedCount;

    SimulatedNode(int id, SimulatedCluster cluster, SimulatedDisk disk, long seed, Set<Correction> corrections) {
        this.id = id;
        this.cluster = cluster;
        this.disk = disk;
        diskHealth = new SimulatedDiskHealth(cluster::nowNs);
        this.corrections = corrections;
        load = new Random(seed);
        timing = new Random(~seed);
        invariants = cluster.invariants();
    }

    /** Takes effect at the next start. */
    void install(Set<Correction> release) {
        corrections = release;
    }

    /**
     * Without the monitors, a node is a member from its first start, and one with sound files is up when this returns.
     */
    void start() throws Exception {
        cluster.trace(id, "starts");
        NodeSettings settings = cluster.settings(id, disk.directory());
        NodeDataDirectories files = new NodeDataDirectories(
                settings.node(),
                disk.directory(),
                disk.journal(),
                new DurableFileOperations(this::onSync),
                _ -> disk.usableSpace());
        if (!hasStarted && !isDamaged() && !cluster.isMonitored()) {
            files.claimForNewCluster();
            files.recordMembers(RecordedMembers.first(settings.memberList()));
        }
        hasStarted = true;
        runner = new SimulatedRunner(cluster, this, files, settings);
        runner.turn();
    }

    Optional<SimulatedRunner> runner() {
        return isAlive() ? Optional.of(runner) : Optional.empty();
    }

    /** Null while Aeron is not launched. */
    private SimulatedProcess process() {
        return runner == null ? null : runner.aeron();
    }

    /** Those of its process, or else from its disk. */
    NodeSettings settings() throws IOException {
        if (isAlive()) {
            return runner.settings;
        }
        NodeSettings read = cluster.settings(id, disk.directory());
        read.membership().load();
        return read;
    }

    boolean isAlive() {
        return runner != null && !runner.isClosed();
    }

    /** Whether Aeron runs. */
    boolean isUp() {
        return process() != null && process().isRunning();
    }

    boolean isDown() {
        return runner == null;
    }

    boolean isKilled() {
        return runner != null && runner.isClosed();
    }

    boolean isPaused() {
        return isUp() && process().isPaused();
    }

    boolean isServing() {
        return isUp() && runner.broker().isLeader();
    }

    /** True from a fault of its disk until it launches Aeron on other files. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** True once after the process has exited because the node is no member. */
    boolean takeRemoval() {
        boolean wasRemoved = isRemoved;
        isRemoved = false;
        return wasRemoved;
    }

    /** Valid while it {@link #isUp}. */
    RaftStatus status() {
        return process().lifecycle().status();
    }

    ElectionState election() {
        return process() == null ? ElectionState.INIT : election;
    }

    /** Valid while it {@link #isUp}. */
    int journalCount() {
        return runner.broker().journalCount();
    }

    /** When Aeron wants its next duty cycle. */
    long dueNs() {
        return process() == null ? Long.MAX_VALUE : process().dueNs();
    }

    long lifecycleDueNs() {
        return runner == null ? Long.MAX_VALUE : runner.dueNs();
    }

    void turn() throws Exception {
        SimulatedProcess process = process();
        process.turn();
        Throwable fault = process.lifecycle().fault();
        if (process.isRunning()) {
            observeConsensus(process);
            runner.applyEvents();
        } else if (!process.isKilled()
                && (fault != null || !process.lifecycle().hasLeft() && !process.hasWriteFailed())) {
            checkLog();
            throw new AssertionError("node has ended: node=" + id + " fault=" + fault, fault);
        }
    }

    /** Not from within a duty cycle of Aeron. */
    void turnLifecycle() throws Exception {
        if (isAlive()) {
            if (process() != null && !process().isRunning()) {
                process().shutDown();
            }
            runner.turn();
        }
        if (isKilled()) {
            shutDown();
        }
    }

    private void observeConsensus(SimulatedProcess process) throws IOException {
        long vote = process.module().nodeStateFile().candidateTerm().candidateTermId();
        if (process.isElected() && !isElected) {
            invariants.onElected(id, vote);
        }
        isElected = process.isElected();
        committed = Math.max(committed, commitPosition());
        recording = process.module().recordingLog().findLastTermRecordingId();
        if (status().log().start() > 0) {
            cluster.cover("purge");
            invariants.checkPurge(
                    id, status().log().start(), runner.broker().journal.syncedLogPosition());
        }
        if (process.election() != election) {
            election = process.election();
            disk.close();
            cluster.trace(id, election + " term=" + vote + " committed=" + committed + " log=" + status().log());
            cluster.onElectionState(this);
            process.sync(SimulatedDiskHealth.syncsBefore(election), false);
        }
    }

    void checkLog() throws IOException {
        long unsynced = unsyncedPosition();
        invariants.checkLog(
                id, (position, stamp) -> position <= unsynced && disk.holds(recording, position, stamp), committed);
    }

    private long unsyncedPosition() {
        return isUp() ? process().logFiles().unsyncedPosition() : Long.MAX_VALUE;
    }

    /** Whether entries are written to its Raft log, but not synced. */
    boolean isWriting() {
        return unsyncedPosition() != Long.MAX_VALUE;
    }

    /** The time until a job runs, or until its result arrives. */
    long delayNs() {
        boolean isDelayed = cluster.isMonitored()
                || RESYNC_STATES.contains(runner.node.lifecycle().state());
        return isDelayed ? timing.nextInt(1 << timing.nextInt(18, 27)) : 0;
    }

    /** A node without a fault of its disk may resync only because it was left behind. */
    void onEntered(NodeState state) {
        if (!isAlive()) {
            return;
        }
        Optional<NodeResyncReason> reason = runner.directory.resyncReason();
        String cause = reason.map(NodeResyncReason::name)
                .orElse(assertDoesNotThrow(runner.directory::isMember) ? "" : "EMPTY");
        if (state.compareTo(NodeState.CHECKING) > 0) {
            cluster.trace(id, "is " + state + " " + cause);
        }
        cluster.cover("state " + state);
        boolean isExpected =
                isDamaged() || cluster.isMonitored() && reason.equals(Optional.of(NodeResyncReason.LEFT_BEHIND));
        if (reason.isPresent() && !isExpected) {
            cluster.fail(new AssertionError("node resyncs without a cause: node=" + id + " reason=" + cause));
        } else if (state == NodeState.DISCARDING || state == NodeState.INSTALLING) {
            cluster.cover("resync " + cause);
            assertDoesNotThrow(() -> disk.retainLog(recording));
        }
        cluster.onLifecycleState(this, state);
    }

    void onJobDone() throws IOException {
        if (isAlive() && runner.node.lifecycle().state() == NodeState.COPYING) {
            disk.onWritten(runner.directory.clusterDraft());
            disk.onWritten(runner.directory.journalDraft());
        }
    }

    private void onSync(Path directory) throws IOException {
        if (isAlive() && syncsUntilPowerLoss >= 0 && syncsUntilPowerLoss-- == 0) {
            cluster.trace(id, "loses power before it syncs a directory");
            cluster.cover("power loss while " + runner.node.lifecycle().state());
            losePower();
        }
        disk.onSynced(directory);
    }

    BatchProposer openJournal(ClusterNode node) throws IOException, JournalOpenException {
        return new BatchProposer(cluster, id, node, load);
    }

    /** The node is about to vote. Until now, the checks have counted a lost log among the minority that may be lost. */
    Set<Correction> onLaunch() throws IOException {
        election = ElectionState.INIT;
        isElected = false;
        if (disk.releaseLog()) {
            recording = disk.recording();
            committed = runner.broker().head().logPosition();
            invariants.onLogReplaced(id);
            checkLog();
            invariants.checkRestored(id, owedCount);
            isDamaged = false;
        }
        return corrections;
    }

    /**
     * A new machine also exits if it reaches only members that do not know of it yet. Its supervisor starts it again.
     */
    void onExit(Throwable cause) throws IOException {
        cluster.trace(id, "exits: " + cause.getClass().getSimpleName());
        isRemoved = cause instanceof NotAMemberException;
        if (!isRemoved
                && !cluster.releases().takeRefusal(id, cause)
                && !String.valueOf(cause.getMessage()).startsWith("nodes differ in cluster.members")) {
            throw new AssertionError("node has failed: node=" + id + " cause=" + cause, cause);
        }
        kill();
    }

    void proposeAtRandom() {
        if (isServing() && !isPaused()) {
            runner.broker().proposeAtRandom();
        }
    }

    /** Proposes a batch of this many full Raft entries, and a short one. */
    void propose(int fullEntries) {
        runner.broker().propose(fullEntries);
    }

    void propose(Membership next) {
        process().lifecycle().propose(next);
    }

    /** Whether it leads, and has proposed batches, and all of them are confirmed. */
    boolean hasAllConfirmed() {
        return isUp() && runner.broker().hasAllConfirmed();
    }

    /** Valid while it {@link #isUp}. */
    long commitPosition() {
        return process().module().commitPositionCounter().get();
    }

    void takeSnapshot() {
        process().lifecycle().takeSnapshot();
    }

    void stepDown() {
        runner.node.membership().ifPresent(ClusterParticipation::stepDown);
    }

    /** Stalls the Raft thread alone, so that the node responds to its peers with its last status. */
    void pause(long durationNs) {
        if (isUp()) {
            process().pauseUntil(cluster.nowNs() + durationNs);
        }
    }

    /** May hit in the middle of a duty cycle or a job. {@link #shutDown} must follow. */
    void kill() throws IOException {
        crash(null);
    }

    /** Like {@link #kill}, and the kernel closes the process's connections. Not from within a duty cycle. */
    void killAndCloseSockets() throws IOException {
        kill();
        for (SimulatedNode other : cluster.nodes()) {
            if (cluster.network().isConnected(id, other.id)) {
                other.runner().ifPresent(peer -> peer.node.onPollerClosed());
            }
        }
    }

    /** Tells the node that its leader has exited, whether or not that is true. */
    void suspectLeader() {
        if (isUp()) {
            process().lifecycle().onMemberExit(process().lifecycle().followedMember());
        }
    }

    /** Tears the Raft log's last write. The journal and the files of a copy lose what was not synced. */
    void losePower() throws IOException {
        boolean mayTear = isUp() && !isDamaged();
        TearingDirectory unsyncedLog = isWriting() ? process().logFiles() : null;
        if (runner.broker() != null && runner.broker().journal.losePower(load)) {
            cluster.cover("unsynced batches lost");
        }
        if (disk.hasUnsyncedFiles()) {
            cluster.cover("unsynced copy lost");
        }
        crash(timing);
        if (unsyncedLog != null) {
            Path archive = RaftLogStartupRepair.archive(disk.directory());
            cluster.cover(Files.exists(archive.resolve("recycling")) ? "torn write in a recycled log" : "torn write");
            unsyncedLog.tear(archive, timing);
        } else if (mayTear) {
            disk.tearWrite();
        }
    }

    private void crash(Random powerLoss) throws IOException {
        if (isAlive()) {
            runner.kill();
            disk.crash(powerLoss);
            recording = disk.recording();
        }
    }

    /** Plans a power loss after this many syncs of a directory; none, if negative. */
    void losePowerAfter(int syncs) {
        syncsUntilPowerLoss = syncs;
    }

    /** Kills the node, and then destroys some of its data. */
    void loseData(SimulatedDisk.Fault fault) throws IOException {
        kill();
        isDamaged = true;
        owedCount = invariants.heldCount(id);
        disk.retainLog(recording);
        fault.apply(disk);
    }

    /** Harms the disk of a node that runs on. */
    void damage(SimulatedDisk.Fault fault) throws IOException {
        isDamaged = true;
        fault.apply(disk);
    }

    /** Not from within a duty cycle. */
    void shutDown() throws Exception {
        if (runner != null) {
            runner.shutDown();
        }
        runner = null;
        disk.close();
        disk.deleteOthers();
    }
}
