package io.epona.cluster.raft;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftVoteFile;
import io.epona.cluster.simulation.SimulatedDisk;
import io.epona.consensus.Correction;
import io.epona.shaded.io.aeron.cluster.ElectionState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.Set;
import org.agrona.DirectBuffer;

/** A member across its processes: its disk, and a stand-in for the broker, which proposes and applies batches. */
final class SimulatedNode {
    private static final int MAX_UNCONFIRMED = 64;

    final int id;

    private final SimulatedCluster cluster;
    private final RaftInvariants invariants;
    private final SimulatedDisk disk;
    private final Random random;
    private Set<Correction> corrections;

    /** Null while it is down. */
    private SimulatedProcess process;

    private ElectionState election = ElectionState.INIT;
    private NodeSettings settings;
    private boolean isElected;
    private long recording = -1;
    private long committed;
    private int journalCount;
    private long journalEnd;

    /** Of the term that it leads; null otherwise. */
    private BatchId lastProposed;

    private long lastConfirmedSequence;

    SimulatedNode(int id, SimulatedCluster cluster, SimulatedDisk disk, Random random, Set<Correction> corrections) {
        this.random = random;
        this.id = id;
        this.cluster = cluster;
        this.disk = disk;
        this.corrections = corrections;
        invariants = cluster.invariants();
    }

    /** Takes effect at the next start. */
    void install(Set<Correction> release) {
        corrections = release;
    }

    void start() throws Exception {
        cluster.trace(id, "starts");
        settings = readSettings();
        BatchId last = journalCount == 0
                ? BatchId.START
                : invariants.batch(journalCount - 1).batchId();
        process = new SimulatedProcess(cluster, id);
        isElected = false;
        process.start(settings, cluster.platform(corrections), last, journalEnd);
    }

    private NodeSettings readSettings() throws IOException {
        NodeSettings read = cluster.settings(id, disk.directory());
        read.membership().load();
        return read;
    }

    /** Those of its process, or else from its disk. */
    NodeSettings settings() throws IOException {
        return isUp() ? settings : readSettings();
    }

    /** Whether Aeron has stopped because the node is no longer a member. */
    boolean hasLeft() {
        return process != null
                && !process.isRunning()
                && process.lifecycle().hasLeft()
                && process.lifecycle().fault() == null;
    }

    boolean isUp() {
        return process != null && process.isRunning();
    }

    boolean isDown() {
        return process == null;
    }

    boolean isPaused() {
        return isUp() && process.isPaused();
    }

    boolean isServing() {
        return isUp() && lastProposed != null;
    }

    /** Valid while it {@link #isUp}. */
    RaftStatus status() {
        return process.lifecycle().status();
    }

    ElectionState election() {
        return election;
    }

    int journalCount() {
        return journalCount;
    }

    long dueNs() {
        return process == null ? Long.MAX_VALUE : process.dueNs();
    }

    void turn() throws Exception {
        process.turn();
        if (process.isKilled() || hasLeft()) {
            return;
        } else if (!process.isRunning()) {
            checkLog();
            Throwable fault = process.lifecycle().fault();
            throw new AssertionError("node has ended: node=" + id + " fault=" + fault, fault);
        }
        observeConsensus();
        RaftCommittedEventQueue events = process.lifecycle().events();
        for (RaftCommittedEventQueue.Event event = events.poll(); event != null; event = events.poll()) {
            apply(event);
        }
        if (lastProposed != null && lastProposed.term() != process.lifecycle().leaderTerm()) {
            lastProposed = null;
        }
    }

    private void observeConsensus() throws IOException {
        long vote = process.module().nodeStateFile().candidateTerm().candidateTermId();
        if (process.isElected() && !isElected) {
            invariants.onElected(id, vote);
        }
        isElected = process.isElected();
        committed = Math.max(committed, commitPosition());
        recording = process.module().recordingLog().findLastTermRecordingId();
        if (process.election() != election) {
            election = process.election();
            disk.close();
            cluster.trace(id, election + " term=" + vote + " committed=" + committed + " log=" + status().log());
            cluster.onElectionState(this);
        }
    }

    private void apply(RaftCommittedEventQueue.Event event) {
        if (event instanceof RaftCommittedEventQueue.Batch batch) {
            DirectBuffer joined = batch.fragments().join();
            byte[] content = new byte[joined.capacity()];
            joined.getBytes(0, content);
            byte[] stamp = Arrays.copyOfRange(content, content.length - RaftInvariants.STAMP_LENGTH, content.length);
            journalCount = invariants.onApplied(
                    id,
                    journalCount,
                    new RaftInvariants.Batch(batch.batchId(), batch.logPosition(), Arrays.hashCode(content), stamp));
            journalEnd = Math.max(journalEnd, batch.logPosition());
            lastConfirmedSequence = batch.batchId().sequence();
        } else if (event instanceof RaftCommittedEventQueue.Term term) {
            lastProposed = term.number() == process.lifecycle().leaderTerm() ? new BatchId(term.number(), 0) : null;
            lastConfirmedSequence = 0;
        } else if (event instanceof RaftCommittedEventQueue.Snapshot snapshot) {
            journalEnd = Math.max(journalEnd, snapshot.logPosition());
        }
    }

    void checkLog() throws IOException {
        invariants.checkLog(
                id, position -> disk.readBefore(recording, position, RaftInvariants.STAMP_LENGTH), committed);
    }

    /** Most batches fit one datagram, some need several, and a few are two Raft entries. */
    void proposeAtRandom() {
        if (isServing() && !isPaused() && lastProposed.sequence() - lastConfirmedSequence < MAX_UNCONFIRMED) {
            propose(random.nextInt(100) == 0 ? 1 : 0);
        }
    }

    /** Proposes a batch of this many full Raft entries, and a short one. */
    void propose(int fullEntries) {
        int blocks = 2 + random.nextInt(random.nextInt(7) == 0 ? 200 : 20);
        // With its header the last entry then ends at a frame boundary, so that the stamp does.
        int lastLength = blocks * RaftInvariants.STAMP_LENGTH + 8;
        byte[] batch = new byte[fullEntries * PendingRaftProposals.MAX_CONTENT + lastLength];
        random.nextBytes(batch);
        lastProposed = new BatchId(lastProposed.term(), lastProposed.sequence() + 1);
        process.lifecycle().propose(lastProposed, batch);
    }

    void propose(Membership next) {
        process.lifecycle().propose(next);
    }

    /** Whether it leads, and has proposed batches, and all of them are confirmed. */
    boolean hasAllConfirmed() {
        return isServing() && lastConfirmedSequence > 0 && lastConfirmedSequence == lastProposed.sequence();
    }

    /** Valid while it {@link #isUp}. */
    long commitPosition() {
        return process.module().commitPositionCounter().get();
    }

    void takeSnapshot() {
        process.lifecycle().takeSnapshot();
    }

    void pause(long durationNs) {
        process.pauseUntil(cluster.nowNs() + durationNs);
    }

    /** May hit in the middle of a duty cycle. {@link #shutDown} must follow. */
    void kill() throws IOException {
        process.kill();
        disk.switchTo(disk.copyTo(disk));
        recording = disk.recording();
    }

    /** The Raft log was synced, but for a last write. The journal loses its end. */
    void losePower() throws IOException {
        kill();
        disk.tearWrite();
        journalCount -= random.nextInt(journalCount + 1);
        journalEnd = journalCount == 0 ? 0 : invariants.batch(journalCount - 1).position();
    }

    boolean isKilled() {
        return process != null && process.isKilled();
    }

    /** Not from within a duty cycle. */
    void shutDown() throws Exception {
        if (process != null) {
            process.shutDown();
        }
        process = null;
        election = ElectionState.INIT;
        lastProposed = null;
        disk.close();
        disk.deleteOthers();
    }

    /** Another node's files and journal at one moment. */
    record Copy(Path directory, int journalCount, long journalEnd) {}

    Copy copyFrom(SimulatedNode source) throws IOException {
        return new Copy(source.disk.copyTo(disk), source.journalCount, source.journalEnd);
    }

    /** Until now, the checks have counted the lost disk among the minority that may be lost. */
    void accept(Copy copy, long leaderTerm) throws IOException {
        RaftVoteFile.raise(copy.directory, leaderTerm);
        disk.switchTo(copy.directory);
        recording = disk.recording();
        journalCount = copy.journalCount;
        journalEnd = copy.journalEnd;
        committed = copy.journalEnd;
        invariants.onLogReplaced(id);
        checkLog();
    }
}
