package io.epona.server.cluster;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Member;
import io.epona.protocol.row.Row;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The outcome of a step-down: the former leader, and the leader of a later term. */
public record LeadershipTransferResult(Member former, Member leader) {
    /** How long to wait for the next leader by default. */
    public static final int TIMEOUT_MS = 15_000;

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Supplies the current view of the cluster, or none while no node responds. */
    @FunctionalInterface
    public interface ClusterViewSupplier<E extends Exception> {
        /** May block. */
        Optional<ClusterView> current() throws E;
    }

    /** Blocks until a later term has a leader; empty after the timeout or an interrupt. */
    public static <E extends Exception> Optional<LeadershipTransferResult> await(
            Member former, ClusterViewSupplier<E> views, Duration timeout) throws E {
        long startNs = System.nanoTime();
        while (!Thread.currentThread().isInterrupted()) {
            Optional<Member> next =
                    views.current().flatMap(ClusterView::leader).filter(leader -> leader.term() > former.term());
            if (next.isPresent() || System.nanoTime() - startNs >= timeout.toNanos()) {
                return next.map(leader -> new LeadershipTransferResult(former, leader));
            }
            LockSupport.parkNanos(POLL_NS);
        }
        return Optional.empty();
    }

    /** Describes why leadership did not move, or returns empty if it did. */
    public Optional<String> failure() {
        return leader.node() == former.node()
                ? Optional.of(
                        "leader stepped down, but was elected again: node=" + leader.node() + " term=" + leader.term())
                : Optional.empty();
    }

    /** The JSON output of a step-down. */
    public record Summary(int formerLeader, int leader, long term) implements Row {}

    public Summary summary() {
        return new Summary(former.node(), leader.node(), leader.term());
    }
}
