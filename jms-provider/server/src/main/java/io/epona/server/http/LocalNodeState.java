package io.epona.server.http;

import io.epona.broker.BrokerNode;
import io.epona.broker.EponaBroker;
import io.epona.broker.admin.backup.DataDirectoryLayout;
import io.epona.broker.replica.ClusterView;
import io.epona.broker.site.SitePhase;
import io.epona.broker.site.SiteStatus;
import io.epona.broker.users.Users;
import io.epona.journal.timing.DurationHistogram;
import io.epona.protocol.report.SiteRow;
import io.epona.server.config.ConfigKey;
import io.epona.server.config.ServerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The state of the process as the HTTP server sees it: a single broker, or a node, which has a broker only
 * while it is the leader and its site is the primary. A single broker with a second site is a node too. Thread-safe.
 */
final class LocalNodeState {
    private final boolean isConfiguredAsNode;

    private final Path journal;
    /** Null for a single broker, and while the node starts. */
    private volatile BrokerNode node;
    /** The most recently started broker; null before the first. */
    private volatile EponaBroker broker;

    LocalNodeState(ServerConfiguration configuration) {
        isConfiguredAsNode = configuration.has(ConfigKey.CLUSTER_MEMBERS);
        journal = Path.of(configuration.text(ConfigKey.DATA), DataDirectoryLayout.JOURNAL);
    }

    void onStarted(BrokerNode started) {
        node = started;
    }

    void onStarted(EponaBroker started) {
        broker = started;
    }

    boolean isClustered() {
        return isConfiguredAsNode || node != null && node.isClustered();
    }

    private boolean isNode() {
        return isConfiguredAsNode || node != null;
    }

    /** Returns empty during startup, on a follower, and after the broker has stopped. */
    Optional<EponaBroker> broker() {
        return Optional.ofNullable(broker)
                .filter(started -> !started.isClosed() && started.failure().isEmpty());
    }

    /** A node's broker also fails when it loses leadership, which is not a failure of the node. */
    boolean hasFailed() {
        return isNode()
                ? Optional.ofNullable(node).flatMap(BrokerNode::failure).isPresent()
                : Optional.ofNullable(broker).flatMap(EponaBroker::failure).isPresent();
    }

    /**
     * Whether the broker's event loop, or a node's Raft thread, makes no progress for this long. Blocks for at most
     * that time.
     */
    boolean isStuck(long durationMs) {
        if (node != null && node.isStalled(durationMs)) {
            return true;
        }
        Optional<EponaBroker> serving = broker();
        // A broker that stops during the wait is not stuck.
        return serving.isPresent() && !serving.get().responds(durationMs) && serving.equals(broker());
    }

    /** Whether this is a node that has no broker at present. */
    boolean isPassive() {
        return isNode() && broker().isEmpty();
    }

    /** Empty for a single broker, and while the node starts. */
    Optional<ClusterView> view() {
        return Optional.ofNullable(node).flatMap(BrokerNode::view);
    }

    /** Empty for a single broker, and while the node starts. */
    Optional<Users> users() {
        return Optional.ofNullable(node).flatMap(BrokerNode::users);
    }

    /** Empty unless this node speaks for a site that is not the primary, or that waits. */
    Optional<SiteRow> passiveSite() {
        return Optional.ofNullable(node)
                .flatMap(BrokerNode::siteStatus)
                .filter(SiteStatus::isPassive)
                .map(SiteStatus::row);
    }

    /** Whether the site is meant to serve, but waits for the other site or an operator. */
    boolean isSiteWaiting() {
        return Optional.ofNullable(node)
                .flatMap(BrokerNode::siteStatus)
                .filter(status -> status.phase() == SitePhase.WAITING)
                .isPresent();
    }

    /** The times of the Raft log's fsyncs. Empty without a cluster, and while the node starts. */
    Optional<DurationHistogram> syncTimes() {
        return Optional.ofNullable(node).flatMap(BrokerNode::syncTimes);
    }

    /** The free space on the journal's disk. Empty while there is no journal, as during a reseed. */
    Optional<Long> diskFreeBytes() {
        try {
            return Optional.of(Files.getFileStore(journal).getUsableSpace());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /** Describes why no broker is serving here. */
    String unavailability() {
        Optional<SiteRow> site = passiveSite();
        if (site.isPresent() && isSiteWaiting()) {
            return "site waits: problem=" + site.get().problem();
        } else if (site.isPresent()) {
            return "site is not the primary: role=" + site.get().role() + " epoch="
                    + site.get().epoch();
        } else if (isPassive()) {
            return "node does not serve clients: " + role();
        }
        return broker == null ? "broker is starting" : "broker does not respond";
    }

    /** The role of the node and the number of its leader, for error messages. */
    String role() {
        return view().map(view -> "role=" + view.self().role().label() + " leader="
                        + view.leader()
                                .map(leader -> Integer.toString(leader.node()))
                                .orElse("none")
                        + (view.self().isLagging() ? " lagMs=" + view.self().lagMs() : ""))
                .orElse("role=" + ClusterView.Role.STARTING.label());
    }
}
