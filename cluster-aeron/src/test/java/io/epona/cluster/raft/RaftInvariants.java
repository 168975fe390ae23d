package io.epona.cluster.raft;

import io.epona.broker.replica.BatchId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Raft's safety rules. A batch counts as confirmed as soon as any node has applied it. A violation is an
 * {@link AssertionError}.
 */
final class RaftInvariants {
    /** A batch ends with this many random bytes, by which it is found in a log. */
    static final int STAMP_LENGTH = 32;

    private final List<Batch> confirmed = new ArrayList<>();
    private final Map<Long, Integer> indexByPosition = new HashMap<>();
    private final Map<Long, Integer> leaderByTerm = new HashMap<>();

    /** By node, how many of the confirmed batches its log holds. */
    private final int[] heldCounts;

    /** The members that can vote, and how many of them elect a leader. */
    private List<Integer> voters;

    private int quorum;

    /** @param position where the log continues */
    record Batch(BatchId batchId, long position, int checksum, byte[] stamp) {
        boolean isSameAs(Batch other) {
            return batchId.equals(other.batchId) && position == other.position && checksum == other.checksum;
        }

        @Override
        public String toString() {
            return batchId + "@" + position;
        }
    }

    /** A node's Raft log on its disk. */
    @FunctionalInterface
    interface Log {
        /** Whether the stamp ends at the position, or that part was purged. */
        boolean holds(long position, byte[] stamp) throws IOException;
    }

    RaftInvariants(int nodeCount) {
        heldCounts = new int[nodeCount];
        setVoters(IntStream.range(0, nodeCount).boxed().toList(), nodeCount / 2 + 1);
    }

    void setVoters(List<Integer> nodes, int votes) {
        voters = nodes;
        quorum = votes;
    }

    int confirmedCount() {
        return confirmed.size();
    }

    int termCount() {
        return leaderByTerm.size();
    }

    /** The number of batches in a journal that ends at this position. */
    int countUpTo(long position) {
        return position == 0 ? 0 : indexByPosition.get(position) + 1;
    }

    int heldCount(int node) {
        return heldCounts[node];
    }

    /** A term has one leader. */
    void onElected(int node, long term) {
        Integer former = leaderByTerm.put(term, node);
        require(former == null, "a term has two leaders: term=" + term + " nodes=" + former + "," + node);
    }

    /**
     * All nodes apply the same batches. After a restart, a node replays some that its journal has.
     *
     * @param journalCount how many batches the node's journal has
     * @return how many it has afterwards
     */
    int onApplied(int node, int journalCount, Batch batch) {
        int index = Math.min(journalCount, indexByPosition.getOrDefault(batch.position, journalCount));
        if (index == confirmed.size()) {
            indexByPosition.put(batch.position, index);
            confirmed.add(batch);
        }
        require(
                confirmed.get(index).isSameAs(batch),
                "nodes apply different batches: node=" + node + " batch=" + batch + " others=" + confirmed.get(index));
        return Math.max(journalCount, index + 1);
    }

    /** No log shrinks below a commit position. */
    void checkLog(int node, Log log, long committed) throws IOException {
        int count = heldCounts[node];
        while (count > 0 && !holds(log, count - 1)) {
            count--;
        }
        while (count < confirmed.size() && holds(log, count)) {
            count++;
        }
        heldCounts[node] = count;
        if (count < confirmed.size() && confirmed.get(count).position <= committed) {
            throw new AssertionError("log lacks a batch below its commit position: node=" + node + " batch="
                    + confirmed.get(count) + " committed=" + committed);
        }
    }

    /** The node's files were replaced, so all of its log is compared again. */
    void onLogReplaced(int node) {
        heldCounts[node] = 0;
    }

    /** A node that has lost data votes only once it has all confirmed batches that it had. */
    void checkRestored(int node, int formerCount) {
        require(
                heldCounts[node] >= formerCount,
                "node votes without batches that it has acknowledged: node=" + node + " held=" + heldCounts[node]
                        + " before=" + formerCount);
    }

    /** A node purges only what its journal has synced. */
    void checkPurge(int node, long logStart, long synced) {
        if (logStart > synced) {
            throw new AssertionError(
                    "log is purged beyond the journal: node=" + node + " logStart=" + logStart + " synced=" + synced);
        }
    }

    private boolean holds(Log log, int index) throws IOException {
        return log.holds(confirmed.get(index).position, confirmed.get(index).stamp);
    }

    /** Every quorum has a log that holds all confirmed batches. */
    void checkQuorum() {
        int lacking = 0;
        for (int node : voters) {
            lacking += heldCounts[node] == confirmed.size() ? 0 : 1;
        }
        if (lacking >= quorum) {
            throw new AssertionError("no quorum holds a confirmed batch: batch=" + confirmed.getLast() + " confirmed="
                    + confirmed.size() + " held=" + Arrays.toString(heldCounts));
        }
    }

    private static void require(boolean condition, String violation) {
        if (!condition) {
            throw new AssertionError(violation);
        }
    }
}
