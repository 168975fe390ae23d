package io.epona.broker.replica;

import io.epona.journal.Journal;

/**
 * The disk space of the leader's journal, limited by that of the other nodes. The methods answer those of
 * {@link Journal} with the same names. Confined to the journal's owner.
 */
final class ClusterJournalSpace {
    /**
     * One part in this many of a segment always counts as free, for the records that drop a segment without messages.
     */
    private static final int DROP_ROOM_DIVISOR = 4;

    /**
     * This fraction of the wanted free space does not count as room. Copies pass through the Raft log, and followers
     * drop their segments later, so a burst is rejected some time before a node is full.
     */
    private static final int REPLICATION_ROOM_DIVISOR = 4;

    private final Journal journal;
    private final Agreement consensus;
    private long spareCapacity;
    private boolean hasSeenRoom;

    /** @param journal this node's own files */
    ClusterJournalSpace(Journal journal, Agreement consensus) {
        this.journal = journal;
        this.consensus = consensus;
    }

    boolean isFull() {
        return journal.isFull() || !consensus.shortage().isEmpty() || commonRoom() < 0;
    }

    long roomUntilFull() {
        long forReplication = consensus.wantedFreeSpace(journal.segmentLength()) / REPLICATION_ROOM_DIVISOR;
        return Math.min(journal.roomUntilFull(), commonRoom() - forReplication);
    }

    private long commonRoom() {
        // The nodes' reserves allow for a journal reserve of two segments.
        long addedReserve = journal.reserveLength() - 2L * journal.segmentLength();
        return consensus.journalRoom() - addedReserve;
    }

    boolean hasRoomFor(long length) {
        return journal.hasRoomFor(length) && (length <= journal.segmentLength() || length <= consensus.journalRoom());
    }

    boolean shouldDeferCopies() {
        boolean isRaftLogShort = isFull() || commonRoom() < consensus.wantedFreeSpace(journal.segmentLength());
        return isRaftLogShort && !consensus.hasLogRoomForCopies();
    }

    long freeLength() {
        // A new leader may have segments that the last one had dropped, and must be able to drop them too.
        long common = Math.max(commonCapacity() - journal.logLength(), journal.segmentLength() / DROP_ROOM_DIVISOR);
        return Math.min(journal.freeLength(), common);
    }

    /**
     * Returns the capacity of this journal, limited by that of the smallest full disk in the cluster. If another
     * program has taken a node's reserve, the node still has the two spare segments that it had when it became full.
     */
    long capacity() {
        return Math.min(journal.capacity(), commonCapacity());
    }

    private long commonCapacity() {
        return Math.max(consensus.journalCapacity(), spareCapacity);
    }

    /**
     * Follows the nodes' reports; called in each duty cycle. A leader that is elected on a full cluster grants the
     * spares only for a deficit that no earlier leader can have caused. Otherwise each failover would grant them again.
     */
    void update() {
        long common = consensus.journalCapacity();
        long withSpares = journal.logLength() + journal.reserveLength();
        if (common == Long.MAX_VALUE) {
            spareCapacity = 0;
            hasSeenRoom = true;
        } else if (spareCapacity > 0) {
            spareCapacity = Math.min(spareCapacity, withSpares);
        } else if (hasSeenRoom || common < journal.logLength() - 2 * journal.reserveLength()) {
            spareCapacity = withSpares;
        }
    }

    String describeSpace() {
        String shortage = consensus.shortage();
        return shortage.isEmpty() ? journal.describeSpace() : shortage;
    }
}
