package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.ClusterView.Role;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.MemberList;
import io.epona.cluster.base.Membership;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.peer.MembershipReport;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.progress.ReplicationStatus;
import io.epona.cluster.raft.RaftStatus;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A participating node's part in changes of the members, on a thread of its own. The leader takes the steps of the
 * {@link MemberChangeRule}. A node without a leader asks the others whether it has missed one. Thread-safe.
 */
public final class MemberChangeAgent implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(MemberChangeAgent.class);

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * The interval between the leader's rounds in {@link Membership.Stage#HANDOVER}. It is short because the cluster
     * lacks a voter in that stage.
     */
    private static final long HANDOVER_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private static final int HANDOVER_ROUNDS = 40;

    private final NodeSettings settings;
    private final PeerStatusPoller peers;
    private final ClusterParticipation participation;
    private final Supplier<ClusterView> views;
    private final ReportSource ownReports;
    private final Thread thread = ClusterNodeThreads.daemon("epona-members", this::run);
    private final ChangedConditionLogger conditions = new ChangedConditionLogger();
    private long polledVersion;
    private int handoverRoundsLeft;

    /** The version that an operator has asked this leader for, or null. */
    private Membership requested;

    private volatile String waitReason = "";
    private volatile boolean isClosed;

    /** Reports this node's state, for which it examines the node's files. */
    @FunctionalInterface
    public interface ReportSource {
        MembershipReport get() throws IOException;
    }

    public MemberChangeAgent(
            NodeSettings settings,
            PeerStatusPoller peers,
            ClusterParticipation participation,
            Supplier<ClusterView> views,
            ReportSource ownReports) {
        this.settings = settings;
        this.peers = peers;
        this.participation = participation;
        this.views = views;
        this.ownReports = ownReports;
    }

    public void start() {
        thread.start();
    }

    /** Starts the next round at once. */
    public void wake() {
        LockSupport.unpark(thread);
    }

    /** The reason why the leader does not take the next step, or an empty string. */
    public String waitReason() {
        return waitReason;
    }

    /**
     * See {@code Agreement.changeMembers}.
     *
     * @param target null to cancel
     */
    public synchronized boolean request(long version, MemberList target) {
        Membership current = settings.membership().current();
        ClusterView view = views.get();
        MemberChangeRule rule = rule(current, view);
        MemberList wanted = target == null ? rule.cancellation() : target;
        if (version > current.version()) {
            throw new IllegalStateException(
                    "membership version has not begun: version=" + version + " current=" + current.version());
        } else if (version < current.version() || wanted.equals(current.target()) || pendingRequest(current) != null) {
            return false;
        }
        Optional<String> rejection = target == null
                ? Optional.empty()
                : MemberChangeRule.olderRelease(view).or(() -> rule.rejection(target));
        if (rejection.isPresent()) {
            throw new IllegalStateException(rejection.get());
        }
        requested = rule.begin(wanted, participation.member().head().clusterId());
        wake();
        return true;
    }

    /**
     * Returns the membership that an operator has requested, or null. The request is dropped once its version number is
     * reached, or this node no longer leads.
     */
    private synchronized Membership pendingRequest(Membership current) {
        if (requested != null && (requested.version() <= current.version() || role() != Role.LEADER)) {
            requested = null;
        }
        return requested;
    }

    private Role role() {
        return participation.status().map(RaftStatus::role).orElse(Role.STARTING);
    }

    private static MemberChangeRule rule(Membership current, ClusterView view) {
        Set<Integer> healthy = view.members().stream()
                .filter(member -> member.role().isHealthy())
                .map(ClusterView.Member::node)
                .collect(Collectors.toSet());
        return new MemberChangeRule(current, healthy, view.self().activeEffectsVersion());
    }

    private void run() {
        while (!isClosed) {
            try {
                round();
            } catch (IOException | RuntimeException e) {
                if (conditions.isDue(e.toString())) {
                    LOGGER.warn("membership cannot be updated, which is tried again: cause={}", e.toString());
                }
            }
            if (!isClosed) {
                LockSupport.parkNanos(handoverRoundsLeft > 0 ? HANDOVER_INTERVAL_NS : INTERVAL_NS);
                handoverRoundsLeft = Math.max(0, handoverRoundsLeft - 1);
            }
        }
    }

    /** Polls the others if there is a reason, and acts. Called by its thread, or by a simulation in its place. */
    public void round() throws IOException {
        Membership current = settings.membership().current();
        boolean isDriving = pendingRequest(current) != null || role() == Role.LEADER && current.isChanging();
        if (!isDriving) {
            waitReason = "";
        }
        // One poll in each version also resolves the new members' names, before Aeron needs them.
        if (!isDriving && role().isHealthy() && polledVersion == current.version()) {
            return;
        }
        polledVersion = current.version();
        Map<MemberEndpoints, MembershipReport> reports = new HashMap<>(peers.pollMemberships());
        settings.membership().adopt(MemberAdmission.latest(current, reports.values()));
        MembershipReport own = ownReports.get();
        MemberAdmission admission = MemberAdmission.of(
                own.membership(),
                own.node(),
                settings.own(),
                own.raftState(),
                own.storage().copyEnd(),
                reports);
        if (admission == MemberAdmission.EXIT) {
            participation.fail(MemberAdmission.removal(settings));
        } else if (admission == MemberAdmission.COPY_AGAIN) {
            participation.resync(new NodeResyncRequiredException(
                    NodeResyncReason.LEFT_BEHIND, "node is added again, and its log is too old"));
        } else if (isDriving && own.membership().equals(current)) {
            reports.put(settings.own(), own);
            drive(current, reports);
        }
    }

    private void drive(Membership current, Map<MemberEndpoints, MembershipReport> reports) {
        Membership request = pendingRequest(current);
        if (request == null && !current.isChanging()) {
            return;
        }
        Map<MemberEndpoints, ReplicationStatus> replication = peers.replication();
        participation.replication().ifPresent(own -> replication.put(settings.own(), own));
        MemberChangeRule.Step step = rule(current, views.get()).next(request, reports, replication);
        waitReason = step instanceof MemberChangeRule.Wait(String reason) ? reason : "";
        switch (step) {
            case MemberChangeRule.Propose(Membership next) -> {
                participation.propose(next);
                handoverRoundsLeft = next.stage() == Membership.Stage.HANDOVER ? HANDOVER_ROUNDS : 0;
            }
            case MemberChangeRule.StepDown() -> {
                LOGGER.info("leader steps down, since it is to be replaced: node={}", settings.node());
                participation.stepDown();
            }
            case MemberChangeRule.Wait(String reason) -> {
                if (conditions.isDue(reason)) {
                    LOGGER.info("change of the members waits: {}", reason);
                }
            }
        }
    }

    /** Blocks until its thread has ended. */
    @Override
    public void close() {
        isClosed = true;
        wake();
        ClusterNodeThreads.join(thread);
    }
}
