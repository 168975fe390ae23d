package io.epona.broker.replica;

import io.epona.journal.timing.DurationHistogram;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;

/**
 * The consensus layer: replicates batches of records and elects the leader. A term lasts from one election to the next.
 * A batch is committed, permanently, once a quorum has it.
 */
public interface Agreement extends AutoCloseable {
    /**
     * Prepares this node to join, before its journal is opened. A node without data may have acknowledged entries that
     * it lost with its disk, and could now help to elect a leader that lacks them. So it first copies another node's
     * files, or finds that no node has data. Blocks until then.
     *
     * @param journal this node's journal directory, which must not be open
     */
    default void admit(Path journal) throws IOException {
        // An implementation that keeps the state of all nodes has nothing to check.
    }

    /** Like {@link #admit(Path)}, with the size of the journal's segments, for which the disk must keep room. */
    default void admit(Path journal, int segmentLength) throws IOException {
        admit(journal);
    }

    /**
     * Participates in the cluster until {@link Member#onLeft} or {@link #close}.
     *
     * @param member receives committed batches on a single thread, which it may block
     * @param logPosition how far this node's journal reaches, as reported by {@link Member#onBatch}; all later batches
     *     are delivered, and some earlier ones may be delivered again
     */
    void join(Member member, long logPosition) throws IOException;

    /**
     * Proposes a batch as the leader, and retries until it is committed or the term ends. Never blocks.
     *
     * @param batchId the successor of the last proposed batch
     */
    void propose(BatchId batchId, byte[] batch);

    /**
     * Called before the first {@link #admit} if the broker's clients need credentials.
     *
     * @throws IllegalArgumentException if a node without any could join, and the settings do not allow that explicitly
     */
    default void requireTrustedPeers() {
        // An implementation without a network has no strangers.
    }

    /** This machine's wall clock. */
    default EpochClock clock() {
        return SystemEpochClock.INSTANCE;
    }

    /** The wall clocks of the other members, as far as they are known. Any thread; never blocks. */
    default PeerClocks peerClocks() {
        return PeerClocks.NONE;
    }

    /**
     * Sets the source of this node's {@link ClusterView.Member#reloadError}, before the first {@link #admit}.
     *
     * @param check reads files, and so may block
     */
    default void reportReloadErrors(Supplier<String> check) {
        // An implementation without a view has nowhere to report them.
    }

    /**
     * Sets the source of this node's {@link ClusterView.Fitness#listenError}, before the first {@link #admit}.
     *
     * @param probe returns for each client port why it cannot be bound, or an empty string; may block
     */
    default void reportClientPorts(Supplier<Map<Integer, String>> probe) {
        // An implementation without a view has nowhere to report them.
    }

    /** The reason to reject new messages while deliveries continue, or an empty string. Any thread. */
    default String shortage() {
        return "";
    }

    /**
     * How many bytes the journals of all nodes can grow before there is a {@link #shortage}. Any thread; never blocks.
     */
    default long journalRoom() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether all nodes, even absent ones, can hold more garbage in their journals without shortening the Raft log. Any
     * thread; never blocks.
     */
    default boolean hasSpareRoom() {
        return true;
    }

    /** The free disk space below which this node starts to economize, so the journal must keep no optional files. */
    default long wantedFreeSpace(int segmentLength) {
        return 0;
    }

    /** How long the leader's journal may be for the nodes with a full disk to hold it. Any thread; never blocks. */
    default long journalCapacity() {
        return Long.MAX_VALUE;
    }

    /**
     * Whether compaction can propose more without leaving a member behind the Raft log, as short as that is on a full
     * disk. False only for a bounded time after a member has last advanced. Any thread; never blocks.
     */
    default boolean hasLogRoomForCopies() {
        return true;
    }

    /**
     * Leaves the cluster, so that the next {@link #admit} replaces this node's files. Any thread.
     *
     * @return false if the implementation does not support a resync
     */
    default boolean resync(NodeResyncRequiredException cause) {
        return false;
    }

    /** Whether the consensus thread is running, but has made no progress for this long. Any thread; never blocks. */
    default boolean isStalled(long durationMs) {
        return false;
    }

    /** How long this node has taken for each write and fsync of its log. Any thread; never blocks. */
    default DurationHistogram syncTimes() {
        return new DurationHistogram();
    }

    /** The cluster as this node sees it, or empty if the implementation has no such view. Any thread; never blocks. */
    default Optional<ClusterView> view() {
        return Optional.empty();
    }

    /**
     * Whether this node has opened its directory, and either listens for the other nodes or waits for its address. Any
     * thread; never blocks.
     */
    default boolean hasStarted() {
        return true;
    }

    /**
     * Whether this node still leads a term that it has begun. It must be false before the other nodes can learn that it
     * has stepped down, and {@link Member#onDeposed} follows. Any thread; never blocks.
     */
    default boolean leads(long term) {
        return true;
    }

    /**
     * Makes the leader step down shortly and stay out of the following election. Does nothing on a follower. Any
     * thread; never blocks.
     */
    default void stepDown() {
        throw new UnsupportedOperationException("this cluster cannot transfer its leadership");
    }

    /**
     * Asks the leader to change the members. The request is lost with its leadership, until {@link #memberChange} shows
     * the target. Any thread; never blocks.
     *
     * @param version of the {@link MemberChange} on which the request is based
     * @param target in the form of {@code cluster.members}; empty to cancel the change that is under way
     * @return false if it has no effect: the version has ended, has that target, or has a request already
     * @throws IllegalArgumentException if the target is no valid list
     * @throws IllegalStateException if the change is unsafe now
     */
    default boolean changeMembers(long version, String target) {
        throw new IllegalStateException("this cluster cannot change its members");
    }

    /** Empty if the implementation cannot change its members. Any thread; never blocks. */
    default Optional<MemberChange> memberChange() {
        return Optional.empty();
    }

    /** Leaves the cluster, which continues if a quorum remains. */
    @Override
    void close();

    /** The callbacks through which the consensus layer drives one node. */
    interface Member {
        /**
         * A new term begins. All batches committed in earlier terms have been delivered.
         *
         * @throws NodeResyncRequiredException if this node was elected but its journal is not fit to lead
         */
        void onTerm(long term, boolean isLeader);

        /**
         * An early notice that a batch is committed, so that a leader can confirm it without a further thread handoff.
         * It is optional, and {@link #onBatch} follows. Any thread; never blocks.
         */
        default void onCommitted(BatchId batchId) {
            // A member without clients can wait for the batch itself.
        }

        /**
         * The next batch is committed.
         *
         * @param batch valid until this method returns
         * @param logPosition the Raft log position after the batch
         * @throws NodeResyncRequiredException if the batch does not continue this node's journal
         */
        void onBatch(BatchId batchId, DirectBuffer batch, int offset, int length, long logPosition);

        /** Whether {@link #onBatch} would wait for the disk. The caller then stays free to leave the cluster. */
        default boolean isSaturated() {
            return false;
        }

        /** Whether the disk has space for a batch of this size. Until it has, the caller holds the batch back. */
        default boolean hasRoomFor(int length) {
            return true;
        }

        /**
         * The consensus layer took a snapshot, and will purge the Raft log up to this position. The node should fsync
         * its journal soon.
         */
        void onSnapshot(long logPosition);

        /**
         * The disk needs the space of the Raft log before a snapshot. Repeated until {@link #syncedLogPosition} reaches
         * it.
         */
        default void requestSync(long snapshot) {
            // A member without a journal has nothing to sync.
        }

        /**
         * The earliest position from which a restart would replay the Raft log, as of the last snapshot whose fsync has
         * completed.
         */
        long syncedLogPosition();

        /**
         * Pins the journal's files for another node to copy. Any thread.
         *
         * @throws IOException if the journal is not open
         */
        ResyncPinnedJournal pinJournal() throws IOException;

        /** The last committed batch in the journal, also on a leader. Any thread; never blocks. */
        LastCommittedJournalBatch head();

        /** The rate limit of the background scrub of this node's files, in bytes per second; 0 disables it. */
        long scrubRate();

        /** The journal's part of {@link ClusterView.Disk#failingJobs}. Any thread; never blocks. */
        default String failingJobs() {
            return "";
        }

        /** This node left the cluster to resync. It must close its journal, and then be admitted and join again. */
        void onLeft();

        /** The highest effects version in this node's journal. Any thread; never blocks. */
        int activeEffectsVersion();

        /** Every member has just advertised this effects version or a higher one. Any thread. */
        void onCommonEffectsVersion(int version);

        /** This node is no longer the leader, or cannot be sure that it is. The next term may not begin soon. */
        void onDeposed();

        /** This node has failed permanently. */
        void onFailed(Throwable cause);
    }
}
