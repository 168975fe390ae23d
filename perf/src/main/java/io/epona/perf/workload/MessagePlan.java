package io.epona.perf.workload;

import java.util.List;

/**
 * Derives a message's destination, priority, partition and group from its sequence number. Producers and consumers use
 * the same plan, so a consumer can detect misrouted messages. Each attribute advances once per full cycle of the
 * previous one, so that all combinations occur. Immutable.
 */
public final class MessagePlan {
    private final int destinationCount;
    private final List<Integer> priorities;
    private final int parts;
    private final int groups;
    private final int hotPercent;
    private final boolean isOrderedByGroup;
    private final boolean isOrdered;
    private final boolean hasDisconnects;

    /** The plan of a workload. */
    public MessagePlan(BenchmarkWorkload workload) {
        destinationCount = workload.destinations().count();
        priorities = workload.messageSettings().priorities();
        parts = workload.partitions();
        groups = workload.messageSettings().groups();
        hotPercent = workload.messageSettings().hotPercent();
        boolean areCompeting =
                !workload.destinations().isTopic() && workload.consuming().consumers() > destinationCount * parts;
        isOrderedByGroup =
                groups > 0 && (areCompeting || workload.destinations().isPartitioned());
        isOrdered = !areCompeting || isOrderedByGroup;
        hasDisconnects = workload.cutIntervalS() > 0;
    }

    /** The number of destinations. */
    public int destinationCount() {
        return destinationCount;
    }

    /** Index of the destination. */
    public int destinationIndex(long sequence) {
        // The usual case avoids a division, which would be a noticeable part of the cost of a message.
        return destinationCount == 1 ? 0 : (int) (sequence % destinationCount);
    }

    /**
     * False for competing consumers without groups, since a broker may pass one consumer's prefetched messages on to
     * another.
     */
    public boolean isOrdered() {
        return isOrdered;
    }

    /**
     * Order is guaranteed within a lane only: a priority and, with competing consumers or a partitioned destination, a
     * group.
     */
    public int lane(long sequence) {
        return priorityIndex(sequence) + (isOrderedByGroup ? group(sequence) * priorities.size() : 0);
    }

    private int priorityIndex(long sequence) {
        return priorities.size() == 1 ? 0 : (int) (sequence / destinationCount % priorities.size());
    }

    /** The number of lanes. */
    public int lanes() {
        return priorities.size() * (isOrderedByGroup ? groups : 1);
    }

    /** The JMS priority. */
    public int priority(long sequence) {
        return priorities.get(priorityIndex(sequence));
    }

    /** The partition: the index of the destination's consumer whose selector matches the message. */
    public int part(long sequence) {
        return (int) (sequence / destinationCount / priorities.size() % parts);
    }

    /** Whether messages carry a partition property. */
    public boolean hasParts() {
        return parts > 1;
    }

    /** The group number. Call only if {@link #hasGroups} is true. */
    public int group(long sequence) {
        long turn = sequence / destinationCount / priorities.size() / parts;
        if (hotPercent == 0) {
            return (int) (turn % groups);
        }
        // The hot group's turns are spread evenly, and the other turns go round all groups.
        long hotTurns = turn * hotPercent / 100;
        return (turn + 1) * hotPercent / 100 > hotTurns ? 0 : (int) ((turn - hotTurns) % groups);
    }

    /** Whether consumers get disconnected, so that messages may be redelivered late and to other consumers. */
    public boolean hasDisconnects() {
        return hasDisconnects;
    }

    /** Whether messages carry a group. */
    public boolean hasGroups() {
        return groups > 0;
    }
}
