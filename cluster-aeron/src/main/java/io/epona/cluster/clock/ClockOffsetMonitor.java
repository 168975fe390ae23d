package io.epona.cluster.clock;

import io.epona.broker.replica.ClusterView;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs when this node's clock disagrees with the others', and decides when it must step down for that: only if a quorum
 * of healthy members with agreeing clocks can take over. Until then it leads by their time. For one thread.
 */
public final class ClockOffsetMonitor {
    private static final Logger LOGGER = LoggerFactory.getLogger(ClockOffsetMonitor.class);

    /** Long enough for new measurements, as after the machine was suspended or all clocks were stepped. */
    private static final long CONFIRMATION_NS = TimeUnit.SECONDS.toNanos(1);

    /** Members that reach the leader may not reach each other, and each step-down would then cost an outage. */
    private static final long RETRY_NS = TimeUnit.MINUTES.toNanos(5);

    private boolean isWrong;
    private long wrongSinceNs;
    private boolean isLogged;
    private boolean isAwaitingSuccessor;
    private long steppedDownNs;

    /**
     * Called in each round of the node's health checks.
     *
     * @return whether the node must step down now
     */
    public boolean run(ClusterView view, long nowNs) {
        long offsetMs = view.clockOffsetMs(view.self());
        wrongSinceNs = isWrong ? wrongSinceNs : nowNs;
        isWrong = view.isClockWrong(view.self());
        boolean isConfirmed = isWrong && nowNs - wrongSinceNs >= CONFIRMATION_NS;
        if (isConfirmed && !isLogged) {
            LOGGER.warn("clock disagrees with the other nodes', synchronize it: offsetMs={}", offsetMs);
        } else if (!isConfirmed && isLogged) {
            LOGGER.info("clock agrees with the other nodes' again");
        }
        isLogged = isConfirmed;
        boolean isLeader = view.self().role() == ClusterView.Role.LEADER;
        isAwaitingSuccessor &= (isLeader || view.leader().isEmpty()) && nowNs - steppedDownNs < RETRY_NS;
        if (!isConfirmed || !isLeader || isAwaitingSuccessor || !canOthersTakeOver(view)) {
            return false;
        }
        LOGGER.warn("leader steps down, since its clock disagrees with the majority: offsetMs={}", offsetMs);
        isAwaitingSuccessor = true;
        steppedDownNs = nowNs;
        return true;
    }

    private static boolean canOthersTakeOver(ClusterView view) {
        long agreeing = view.members().stream()
                .filter(member -> member.role().isHealthy())
                .filter(member -> view.clockOffsetsMs().containsKey(member.node()) && !view.isClockWrong(member))
                .count();
        return agreeing >= view.quorum() && view.canStop(view.node());
    }
}
