package io.epona.cluster;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The nodes that should lead while they are healthy, such as those in the applications' zone. The same on all nodes.
 *
 * @param nodes their numbers; one that is not a member is ignored
 * @param delayMs how long the cluster must be stable before another leader hands over to one of them
 */
public record PreferredLeaders(Set<Integer> nodes, int delayMs) {
    /** Any node may lead. */
    public static final PreferredLeaders NONE = new PreferredLeaders(Set.of(), 30_000);

    /** Validates the whole. */
    public PreferredLeaders {
        nodes = Set.copyOf(nodes);
        if (nodes.stream().anyMatch(node -> node < 0 || node >= ClusterSettings.MAX_MEMBERS)) {
            throw new IllegalArgumentException("no such node: cluster.preferredLeaders=" + new TreeSet<>(nodes)
                    + " allowed=0.." + (ClusterSettings.MAX_MEMBERS - 1));
        } else if (delayMs <= 0) {
            throw new IllegalArgumentException("delay must be positive: delayMs=" + delayMs);
        }
    }

    /**
     * Reads the nodes.
     *
     * @param text such as {@code 0,1}; empty for none
     */
    public static PreferredLeaders parse(String text, int delayMs) {
        try {
            Stream<String> numbers = text.isBlank() ? Stream.empty() : Stream.of(text.split(",", -1));
            return new PreferredLeaders(
                    numbers.map(String::strip).map(Integer::valueOf).collect(Collectors.toSet()), delayMs);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "not a list of node numbers: cluster.preferredLeaders=" + text + " example=0,1", e);
        }
    }
}
