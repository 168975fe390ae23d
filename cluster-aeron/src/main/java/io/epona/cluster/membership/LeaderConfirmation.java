package io.epona.cluster.membership;

import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.membership.NodeLifecycle.Handler;
import io.epona.cluster.peer.NodeJoinState;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerStatusPoller;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether a node really led when it reported its commit position. A leader that is cut off or stalled reports
 * for a while that it still leads, so a quorum must be in its term two heartbeat timeouts later. This runs beside the
 * copy, so that an election during a long copy need not invalidate it.
 */
final class LeaderConfirmation {
    /** The maximum number of polls. One is not enough, because a busy node may miss it. */
    private static final int POLLS = 3;

    private final NodeLifecycle lifecycle;
    private final NodeSettings settings;
    private final PeerStatusPoller peers;
    private final NodeJoinState leader;
    private final Set<Integer> inTerm = new HashSet<>();
    private int pollCount;
    private Outcome outcome = Outcome.PENDING;
    private Handler<Boolean> onDecided = _ -> {};

    private enum Outcome {
        PENDING,
        CONFIRMED,
        UNCONFIRMED
    }

    /** Schedules the first poll. The leader's report must already have arrived, since the wait counts from now. */
    LeaderConfirmation(NodeLifecycle lifecycle, NodeSettings settings, PeerStatusPoller peers, NodeJoinState leader) {
        this.lifecycle = lifecycle;
        this.settings = settings;
        this.peers = peers;
        this.leader = leader;
        lifecycle.after(2 * TimeUnit.MILLISECONDS.toNanos(settings.heartbeatTimeoutMs()), this::poll);
    }

    NodeJoinState leader() {
        return leader;
    }

    /** Keeps the node in {@link NodeState#CONFIRMING} until the handler is given whether the leader is confirmed. */
    void await(Handler<Boolean> handler) throws IOException {
        lifecycle.enter(NodeState.CONFIRMING);
        onDecided = handler;
        if (outcome != Outcome.PENDING) {
            handler.accept(outcome == Outcome.CONFIRMED);
        }
    }

    /** Sends no further poll. */
    void cancel() {
        pollCount = POLLS;
    }

    private void poll() {
        if (pollCount++ < POLLS) {
            lifecycle.start(() -> peers.poll(NodeStatusReport.Query.NONE), this::onReports);
        }
    }

    private void onReports(List<NodeStatusReport> others) throws IOException {
        others.stream().filter(this::isInTerm).forEach(other -> inTerm.add(other.node()));
        boolean isConfirmed = inTerm.contains(leader.node()) && inTerm.size() >= settings.quorum();
        if (isConfirmed || pollCount >= POLLS) {
            outcome = isConfirmed ? Outcome.CONFIRMED : Outcome.UNCONFIRMED;
            onDecided.accept(isConfirmed);
        } else {
            poll();
        }
    }

    private boolean isInTerm(NodeStatusReport other) {
        return other.role().isHealthy() && other.state().term() == leader.term();
    }
}
