package io.epona.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.replica.ClusterView.Role;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The role that each node last reported. Each is polled by a thread of its own, since a paused node does not respond.
 * Thread-safe.
 */
final class RoleMonitor implements AutoCloseable {
    private static final long POLL_INTERVAL_MS = 100;
    private static final long MAX_AGE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Set<Role> TRANSITIONS = Set.of(Role.ELECTING, Role.RESYNCING, Role.LEADER);

    private final List<ClusterNodeProcess> nodes;
    private final ScheduledExecutorService pollers;
    private final List<Future<?>> polls;
    private final Map<ClusterNodeProcess, Sample> samples = new ConcurrentHashMap<>();
    private final AtomicReference<ClusterNodeProcess> changed = new AtomicReference<>();

    /** What the cluster is busy with. */
    enum Activity {
        ELECTION,
        CATCH_UP,
        RESYNC
    }

    private record Sample(Role role, long requestedNs) {}

    RoleMonitor(List<ClusterNodeProcess> nodes) {
        this.nodes = nodes;
        pollers = Executors.newScheduledThreadPool(nodes.size());
        polls = nodes.stream()
                .<Future<?>>map(node ->
                        pollers.scheduleWithFixedDelay(() -> poll(node), 0, POLL_INTERVAL_MS, TimeUnit.MILLISECONDS))
                .toList();
    }

    private void poll(ClusterNodeProcess node) {
        long requestedNs = System.nanoTime();
        NodeStatus status = NodeStatus.of(node);
        assertEquals("", status.alarm(), () -> "divergence alarm: " + node);
        Role role = Role.valueOf(status.role().toUpperCase(Locale.ROOT));
        Sample previous = samples.put(node, new Sample(role, requestedNs));
        if (previous != null && previous.role != role && TRANSITIONS.contains(role)) {
            changed.set(node);
        }
    }

    /** Throws if a node has raised the divergence alarm, or its status could not be parsed. */
    void check() throws Exception {
        for (Future<?> poll : polls) {
            if (poll.isDone()) {
                poll.get();
            }
        }
    }

    /** The last node that has entered an election, begun a resync or become leader since the previous call. */
    Optional<ClusterNodeProcess> takeChanged() {
        return Optional.ofNullable(changed.getAndSet(null));
    }

    boolean hasChanged() {
        return changed.get() != null;
    }

    /** Whether the node has reported that it is leader or follower, in response to a request after that time. */
    boolean isHealthySince(ClusterNodeProcess node, long sinceNs) {
        Sample sample = samples.get(node);
        return sample != null && sample.requestedNs - sinceNs > 0 && sample.role.isHealthy();
    }

    /** A node that reports that it leads, perhaps in an earlier term. */
    Optional<ClusterNodeProcess> leader() {
        return nodes.stream().filter(node -> recentRole(node) == Role.LEADER).findFirst();
    }

    private Role recentRole(ClusterNodeProcess node) {
        Sample sample = samples.get(node);
        return sample != null && System.nanoTime() - sample.requestedNs < MAX_AGE_NS ? sample.role : Role.UNREACHABLE;
    }

    /**
     * Judged by roles alone: a node that is electing while another leads counts as catching up, even if it is cut off.
     */
    List<Activity> activities() {
        List<Role> roles = nodes.stream().map(this::recentRole).toList();
        Activity ofElecting = roles.contains(Role.LEADER) ? Activity.CATCH_UP : Activity.ELECTION;
        return roles.stream()
                .filter(role -> role == Role.ELECTING || role == Role.RESYNCING)
                .map(role -> role == Role.ELECTING ? ofElecting : Activity.RESYNC)
                .distinct()
                .sorted()
                .toList();
    }

    /** A request that is under way ends with its timeout. */
    @Override
    public void close() {
        pollers.shutdownNow();
    }
}
