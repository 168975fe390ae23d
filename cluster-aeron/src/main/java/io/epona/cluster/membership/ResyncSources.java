package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView.Role;
import io.epona.cluster.peer.NodeStatusReport;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Chooses among the safe sources of a resync. The journals of two nodes differ byte by byte, so an interrupted copy
 * returns to its source for as long as it comes closer to the end.
 */
final class ResyncSources {
    private static final int RESUME_ATTEMPTS = 3;
    private static final int NONE = -1;

    private final Map<Integer, Integer> failures = new HashMap<>();
    private int interrupted = NONE;
    private long leastRemaining;
    private int attemptsLeft;

    /** Unless a copy can resume, picks the source with the fewest failures, and among equals a follower. */
    Optional<NodeStatusReport> choose(Stream<NodeStatusReport> sources) {
        return sources.min(Comparator.<NodeStatusReport, Boolean>comparing(other -> !isResumable(other.node()))
                .thenComparing(other -> failures.getOrDefault(other.node(), 0))
                .thenComparing(other -> other.role() == Role.LEADER));
    }

    private boolean isResumable(int node) {
        return node == interrupted && attemptsLeft > 0;
    }

    /** @param remaining the bytes that were left to copy; empty if the source has not listed its files */
    void onInterrupted(int node, OptionalLong remaining) {
        if (remaining.isPresent() && (node != interrupted || remaining.getAsLong() < leastRemaining)) {
            interrupted = node;
            leastRemaining = remaining.getAsLong();
            attemptsLeft = RESUME_ATTEMPTS;
        } else if (node != interrupted || --attemptsLeft <= 0) {
            failures.merge(node, 1, Integer::sum);
        }
    }

    /** A complete copy was of no use. Returns how often this source has failed. */
    int onRejected(int node) {
        interrupted = NONE;
        return failures.merge(node, 1, Integer::sum);
    }
}
