package io.epona.cluster.membership;

import io.epona.broker.replica.ResyncJournalFile;
import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.BootstrapDirectory;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.membership.NodeLifecycle.Handler;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.BootstrapStatus.Stage;
import io.epona.cluster.peer.NodeStatusReport;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerStatusPoller;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Bootstraps a new cluster from the journal of one node, the <em>origin</em>, by a two-phase commit:
 *
 * <ol>
 *   <li>The origin closes its journal, and each other node completes a durable copy for that incarnation of the origin.
 *   <li>The origin becomes a member. Until then it may serve on as a single broker, which makes all copies out of date.
 *   <li>The others see a member, and install their copies.
 * </ol>
 *
 * These are steps of the {@link NodeLifecycle}; {@link #status} is for any thread.
 */
final class ClusterBootstrap {
    /** The log shows this name, which follows the command {@code epona cluster seed}. */
    private static final Logger LOGGER = LoggerFactory.getLogger("io.epona.cluster.membership.Seeding");

    private final long incarnation = new SecureRandom().nextLong();
    private final NodeLifecycle lifecycle;
    private final NodeSettings settings;
    private final PeerStatusPoller peers;
    private final NodeDataDirectories directory;
    private final BootstrapDirectory bootstrap;
    private final BootstrapCopier copier;
    private final ChangedConditionLogger problemLogger = new ChangedConditionLogger();

    /** How far a node without a journal has come. */
    enum Outcome {
        /** This bootstrap does not apply, since no node has a journal. */
        UNUSED,
        COPYING,
        /**
         * This node has a copy, but no node has the original journal. The node waits, because an empty cluster would
         * hide that the origin was started in the wrong directory.
         */
        ORIGIN_MISSING,
        /** The cluster exists, but this node has no complete copy. It must resync once the cluster has a leader. */
        COPY_LOST,
        INSTALLED
    }

    ClusterBootstrap(
            NodeLifecycle lifecycle,
            NodeSettings settings,
            NodeDataDirectories directory,
            PeerStatusPoller peers,
            ClusterNodeCounters counters,
            BooleanSupplier isClosed)
            throws IOException {
        this.lifecycle = lifecycle;
        this.settings = settings;
        this.peers = peers;
        this.directory = directory;
        bootstrap = directory.bootstrap();
        copier = new BootstrapCopier(lifecycle, bootstrap, peers, counters, isClosed);
    }

    /** @param stage {@link Stage#COPYING} for a node without a journal */
    BootstrapStatus status(Stage stage) {
        return stage == Stage.COPYING ? copier.status() : new BootstrapStatus(stage, incarnation, 0, "");
    }

    static Optional<NodeStatusReport> origin(List<NodeStatusReport> others) {
        return others.stream()
                .filter(other -> other.state().journalId() != ResyncJournalFile.NO_JOURNAL)
                .findFirst();
    }

    /**
     * Takes one round of the bootstrap on a node without a journal: asks the origin for its stage, and copies or
     * installs accordingly.
     */
    void follow(List<NodeStatusReport> others, Handler<Outcome> onEnd) throws IOException {
        Optional<NodeStatusReport> origin = origin(others);
        if (origin.isEmpty()) {
            onEnd.accept(bootstrap.exists() ? Outcome.ORIGIN_MISSING : Outcome.UNUSED);
            return;
        }
        lifecycle.start(() -> ask(origin.get()), source -> onOrigin(origin.get(), source, onEnd), cause -> {
            LOGGER.debug("origin does not answer: cause={}", cause.getMessage());
            onEnd.accept(Outcome.COPYING);
        });
    }

    private void onOrigin(NodeStatusReport origin, BootstrapStatus source, Handler<Outcome> onEnd) throws IOException {
        Stage stage = source.stage();
        if (stage == Stage.MEMBER && bootstrap.completedIncarnation().isPresent()) {
            directory.installBootstrap();
            onEnd.accept(Outcome.INSTALLED);
        } else if (stage == Stage.OPEN || stage == Stage.CLOSED) {
            copier.update(settings.members().get(origin.node()), source, () -> onEnd.accept(Outcome.COPYING));
        } else {
            onEnd.accept(stage == Stage.MEMBER ? Outcome.COPY_LOST : Outcome.COPYING);
        }
    }

    /** Whether another node has a complete copy of this one's journal as it is now. Blocks. */
    boolean isCopiedBy(NodeStatusReport other) {
        try {
            Optional<BootstrapStatus> copy =
                    Optional.of(ask(other)).filter(status -> status.incarnation() == incarnation);
            copy.map(BootstrapStatus::problem)
                    .filter(problem -> !problem.isEmpty() && problemLogger.isDue(problem))
                    .ifPresent(problem -> LOGGER.warn(
                            "node waits, since another cannot copy its journal: other={} cause={}",
                            other.node(),
                            problem));
            return copy.filter(status -> status.stage() == Stage.COPIED).isPresent();
        } catch (IOException e) {
            LOGGER.debug("node does not answer: node={} cause={}", other.node(), e.getMessage());
            return false;
        }
    }

    private BootstrapStatus ask(NodeStatusReport other) throws IOException {
        try (PeerConnection call = peers.connect(settings.members().get(other.node()))) {
            return call.bootstrapStatus();
        }
    }

    /** Deletes the bootstrap directory, after the copy was installed or the cluster has started without it. */
    void end() throws IOException {
        bootstrap.delete();
    }
}
