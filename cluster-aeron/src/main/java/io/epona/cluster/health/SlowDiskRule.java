package io.epona.cluster.health;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a leader steps down because of its disk, for which every commit waits. The leadership itself may be what
 * slows a disk, as when consumers read a cold backlog. So every node remembers the leaders that were slow, and they do
 * not count as fast followers for an hour. For one thread.
 */
final class SlowDiskRule {
    static final long LASTING_NS = TimeUnit.SECONDS.toNanos(15);
    static final long MEMORY_NS = TimeUnit.HOURS.toNanos(1);
    static final int SLOW_FACTOR = 5;

    /** A faster fsync is not worth a failover. */
    static final long MIN_SLOW_MICROS = 20_000;

    private static final Logger LOGGER = LoggerFactory.getLogger(SlowDiskRule.class);

    private final Map<String, Long> slowLeaderNsByAddress = new HashMap<>();
    private long term = -1;
    private long logPosition;
    private long slowSinceNs;

    /**
     * Called in each round of the node's health checks.
     *
     * @param isChanging whether a change of the members is under way
     * @return whether the node must step down now
     */
    boolean run(ClusterView view, boolean isChanging, long nowNs) {
        slowLeaderNsByAddress.values().removeIf(seenNs -> nowNs - seenNs >= MEMORY_NS);
        Member leader = view.leader().orElse(null);
        if (leader == null || leader.term() != term || !hasFasterQuorum(view, leader)) {
            term = leader == null ? -1 : leader.term();
            slowSinceNs = nowNs;
            return false;
        }
        // An idle cluster has only old measurements.
        boolean hasWritten = leader.logPosition() != logPosition;
        logPosition = leader.logPosition();
        // The followers' reports are older than the leader's own, and they must remember it before it steps down.
        if (hasWritten && nowNs - slowSinceNs >= LASTING_NS / 2) {
            slowLeaderNsByAddress.put(leader.address(), nowNs);
        }
        boolean isDue = hasWritten && nowNs - slowSinceNs >= LASTING_NS && !isChanging;
        if (!isDue || !Handovers.isPossible(view) || !Handovers.areOthersCaughtUp(view)) {
            return false;
        }
        LOGGER.warn(
                "leader steps down, because its disk is much slower than those of a quorum: fsyncMs={} term={}",
                TimeUnit.MICROSECONDS.toMillis(view.diskOf(leader).syncMicros()),
                term);
        slowSinceNs = nowNs;
        return true;
    }

    private boolean hasFasterQuorum(ClusterView view, Member leader) {
        return view.members().stream()
                        .filter(member -> Handovers.isSuccessor(member, view))
                        .filter(member -> isMuchSlower(view, leader, member) && !wasSlowLeader(member))
                        .count()
                >= view.quorum();
    }

    /** Whether a handover to this follower would have to be taken back. */
    boolean isSlow(ClusterView view, Member follower) {
        return wasSlowLeader(follower) || isMuchSlower(view, follower, view.self());
    }

    private boolean wasSlowLeader(Member member) {
        return slowLeaderNsByAddress.containsKey(member.address());
    }

    private static boolean isMuchSlower(ClusterView view, Member one, Member other) {
        long otherMicros = view.diskOf(other).syncMicros();
        return otherMicros > 0 && view.diskOf(one).syncMicros() >= Math.max(MIN_SLOW_MICROS, SLOW_FACTOR * otherMicros);
    }
}
