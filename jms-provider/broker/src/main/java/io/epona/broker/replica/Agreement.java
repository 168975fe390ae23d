package io.epona.broker.replica;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.SystemEpochClock;

/**
 * How the nodes of a cluster agree on batches of records and on who leads. A term begins when a node is elected, and ends when
 * the next begins. What a majority has is agreed, and stays so.
 */
public interface Agreement extends AutoCloseable {
    /**
     * Lets this node in, before its files are opened. One without a past may have confirmed something that it has lost with its
     * disk, and could now help to elect a leader that never had it. So it gets the files of another node, or finds that none
     * has a past. Blocks until that is done.
     *
     * @param journal the directory of this node's journal, which nobody uses
     */
    default void admit(Path journal) throws IOException {
        // An agreement that remembers for all nodes has nothing to ask.
    }

    /**
     * Takes part until {@link Member#onLeft} or {@link #close}.
     *
     * @param member hears what is agreed, on one thread, which it may hold up
     * @param logPosition how far this node's files reach, as {@link Member#onBatch} said; what is agreed behind it comes, and
     *     of what is before some may come again
     */
    void join(Member member, long logPosition) throws IOException;

    /**
     * Proposes a batch, as the node that leads the term, and goes on until it is agreed or the term is over. Never blocks.
     *
     * @param place the next one after the last proposed
     */
    void propose(Place place, byte[] batch);

    /** What this node's machine takes for the time of day. */
    default EpochClock clock() {
        return SystemEpochClock.INSTANCE;
    }

    /** Why no more messages should be taken in, though others may be given out; empty if nothing is against it. Any thread. */
    default String shortage() {
        return "";
    }

    /**
     * Leaves the cluster, and has the next {@link #admit} replace this node's files. Any thread.
     *
     * @return false if the implementation cannot do that
     */
    default boolean resync(ResyncException cause) {
        return false;
    }

    /** The cluster as this node sees it; empty if the implementation does not tell. Any thread; never blocks. */
    default Optional<ClusterView> view() {
        return Optional.empty();
    }

    /**
     * Has this node give up the leadership shortly, and stay out of the election that follows. Does nothing on a follower. Any
     * thread; never blocks.
     */
    default void stepDown() {
        throw new UnsupportedOperationException("this cluster cannot transfer its leadership");
    }

    /** Leaves the cluster, which goes on if a majority is left. */
    @Override
    void close();

    /** One node, as the agreement sees it. */
    interface Member {
        /**
         * A term begins, and all has come that was agreed in former ones.
         *
         * @throws ResyncException if this node was elected, and its journal is not fit to lead
         */
        void onTerm(long term, boolean isLeader);

        /**
         * The next batch is agreed.
         *
         * @param batch valid until this returns
         * @param logPosition where the nodes' common log goes on behind it
         * @throws ResyncException if the batch does not continue this node's journal
         */
        void onBatch(Place place, DirectBuffer batch, int offset, int length, long logPosition);

        /**
         * The agreement has noted where it is, so that a node need not hear all of the past when it starts. What this node has
         * up to here should be synced soon, since the common log will be dropped that far.
         */
        void onSnapshot(long logPosition);

        /** From where a restart would replay the Raft log at the earliest, as of the last snapshot whose sync has completed. */
        long syncedLogPosition();

        /**
         * Pins the journal's files for another node to copy. Any thread.
         *
         * @throws IOException if the journal is not open
         */
        PinnedJournal pinJournal() throws IOException;

        /** The last batch in the journal; on a leader, the last that it has proposed. Any thread; never blocks. */
        JournalHead head();

        /** How many bytes a second a background check of this node's files may read; 0 for no such check. */
        long scrubRate();

        /** This node has left the cluster to resync: it must close its files, and be admitted and join again. */
        void onLeft();

        /** The highest effects version in this node's journal. Any thread; never blocks. */
        int activeEffectsVersion();

        /** Every member has just advertised this effects version or a higher one. Any thread. */
        void onCommonEffectsVersion(int version);

        /** This node leads no more, or cannot know that it does. The next term may be long in coming. */
        void onDeposed();

        /** This node cannot take part any more, for good. */
        void onFailed(Throwable cause);
    }
}
