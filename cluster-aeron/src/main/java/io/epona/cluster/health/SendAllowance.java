package io.epona.cluster.health;

import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * How much the leader may store until it hears of the members' disks again. Without it, fast producers would use up a
 * reserve between two reports.
 *
 * @param proposedLimit the total of proposed bytes from which sends are rejected
 * @param journalRoom how much all journals can grow before a node is full
 * @param journalCapacity how long the leader's journal may be for the full nodes to hold it
 * @param shortage the reason for rejecting sends
 */
record SendAllowance(long proposedLimit, long journalRoom, long journalCapacity, String shortage) {
    static final SendAllowance UNLIMITED = new SendAllowance(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE, "");

    /** The part of the allowance that compaction leaves to sends until the next report. */
    private static final long KEPT_FOR_SENDS = 16L << 20;

    /**
     * @param absent full nodes that may only be restarting
     * @param proposed the total of proposed bytes before the oldest report was measured
     */
    static SendAllowance of(ClusterDiskRule rule, List<NodeDisk> absent, long proposed, IntFunction<String> hosts) {
        List<NodeDisk> storing = rule.storing();
        List<NodeDisk> full = Stream.concat(storing.stream().filter(NodeDisk::isFull), absent.stream())
                .toList();
        if (!full.isEmpty()) {
            long capacity = full.stream().mapToLong(NodeDisk::capacity).min().orElseThrow();
            return new SendAllowance(0, 0, rule.budget().journalCapacity(capacity), describe(full, hosts));
        }
        return storing.stream()
                .min(Comparator.comparingLong(NodeDisk::usable))
                .map(least -> new SendAllowance(
                        proposed + rule.budget().sendCredit(least.usable()),
                        storing.stream().mapToLong(rule::journalRoom).min().orElseThrow(),
                        Long.MAX_VALUE,
                        describe(List.of(least), hosts)))
                .orElse(UNLIMITED);
    }

    private static String describe(List<NodeDisk> disks, IntFunction<String> hosts) {
        return disks.stream()
                .map(disk -> hosts.apply(disk.node()) + " usableSpace=" + disk.usable())
                .collect(Collectors.joining(", ", "too few nodes have room: full=", ""));
    }

    boolean isFull() {
        return proposedLimit == 0;
    }

    /** Whether compaction may go on after this total of proposed bytes, without causing sends to be rejected. */
    boolean permitsCopies(long proposed) {
        return isFull() || proposed < proposedLimit - KEPT_FOR_SENDS;
    }

    /** Why a send is rejected after this total of proposed bytes; empty if it is not. */
    String shortageAt(long proposed) {
        return proposed >= proposedLimit ? shortage : "";
    }
}
