package io.epona.cluster.membership;

import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.files.BootstrapDirectory;
import io.epona.cluster.files.BootstrapFile;
import io.epona.cluster.membership.NodeLifecycle.Step;
import io.epona.cluster.peer.BootstrapStatus;
import io.epona.cluster.peer.BootstrapStatus.Stage;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an empty node's {@link BootstrapDirectory} up to date with the origin, the broker from whose journal the
 * cluster will start. It copies the segments while its journal is open, and the rest once it is closed. These are steps
 * of the {@link NodeLifecycle}; {@link #status} is for any thread.
 */
final class BootstrapCopier {
    /** The log shows this name, which follows the command {@code epona cluster seed}. */
    private static final Logger LOGGER = LoggerFactory.getLogger("io.epona.cluster.membership.SeedCopier");

    private static final long OPEN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FAILURE_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final NodeLifecycle lifecycle;
    private final BootstrapDirectory bootstrap;
    private final PeerStatusPoller peers;
    private final ClusterNodeCounters counters;
    private final BooleanSupplier isClosed;
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private volatile BootstrapStatus status;

    BootstrapCopier(
            NodeLifecycle lifecycle,
            BootstrapDirectory bootstrap,
            PeerStatusPoller peers,
            ClusterNodeCounters counters,
            BooleanSupplier isClosed)
            throws IOException {
        this.lifecycle = lifecycle;
        this.bootstrap = bootstrap;
        this.peers = peers;
        this.counters = counters;
        this.isClosed = isClosed;
        OptionalLong incarnation = bootstrap.completedIncarnation();
        status = new BootstrapStatus(
                incarnation.isPresent() ? Stage.COPIED : Stage.COPYING, incarnation.orElse(0), 0, "");
    }

    BootstrapStatus status() {
        return status;
    }

    /** Copies what is missing. A failure goes to the log and the status. */
    void update(MemberEndpoints origin, BootstrapStatus source, Step onDone) throws IOException {
        if (status.incarnation() != source.incarnation()) {
            LOGGER.info("node copies the journal from which the cluster will start: from={}", origin.text());
            status = new BootstrapStatus(Stage.COPYING, source.incarnation(), 0, "");
        } else if (status.stage() == Stage.COPIED) {
            onDone.run();
            return;
        }
        lifecycle.enter(NodeState.BOOTSTRAPPING);
        boolean isFinal = source.stage() == Stage.CLOSED;
        new FileCopier<>(lifecycle, new Origin(origin, isFinal), bootstrap, this::onCopied)
                .start(() -> onUpdated(isFinal, onDone), cause -> onFailed(origin, cause, onDone));
    }

    private void onUpdated(boolean isFinal, Step onDone) {
        if (isFinal) {
            counters.resyncs.incrementAndGet();
            LOGGER.info("copy of the journal is complete: remainderBytes={}", counters.copiedBytes.get());
        }
        status = new BootstrapStatus(
                isFinal ? Stage.COPIED : Stage.COPYING, status.incarnation(), status.position(), "");
        failureLogger.end();
        counters.copiedBytes.set(0);
        lifecycle.after(isFinal ? 0 : OPEN_PAUSE_NS, onDone);
    }

    private void onFailed(MemberEndpoints origin, IOException cause, Step onDone) {
        String problem = FileErrors.describe(cause);
        status = new BootstrapStatus(Stage.COPYING, status.incarnation(), status.position(), problem);
        if (!isClosed.getAsBoolean() && failureLogger.isDue(problem)) {
            LOGGER.warn("copy fails, and is tried again: from={} cause={}", origin.text(), problem);
        }
        counters.copiedBytes.set(0);
        lifecycle.after(FAILURE_PAUSE_NS, onDone);
    }

    /**
     * Fetches files from the broker whose journal is copied. That broker pins no files, so each request uses a new
     * connection.
     */
    private final class Origin implements FileCopier.Source<BootstrapFile> {
        private final MemberEndpoints address;
        private final boolean isFinal;

        Origin(MemberEndpoints address, boolean isFinal) {
            this.address = address;
            this.isFinal = isFinal;
        }

        @Override
        public List<BootstrapFile> list() throws IOException {
            try (PeerConnection call = peers.connect(address)) {
                return call.bootstrapFiles().stream()
                        .filter(file -> isFinal || file.isSegment())
                        .toList();
            }
        }

        @Override
        public boolean fetch(BootstrapFile file, Path copy, PeerConnection.CopyProgress progress) throws IOException {
            try (PeerConnection call = peers.connect(address)) {
                boolean isKept = call.fetch(file, copy, progress);
                if (!isKept && isFinal) {
                    throw new IOException("its files have changed during the copy");
                }
                return isKept;
            }
        }

        @Override
        public void onPassed(BootstrapFile file) {
            if (file.isSegment() && file.firstRecordPosition() > status.position()) {
                status = new BootstrapStatus(Stage.COPYING, status.incarnation(), file.firstRecordPosition(), "");
            }
        }

        @Override
        public void finish() throws IOException {
            if (isFinal) {
                bootstrap.complete(status.incarnation());
            }
        }
    }

    private void onCopied(int length, boolean isSent) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw new InterruptedIOException("node is stopping");
        }
        counters.copiedBytes.addAndGet(isSent ? length : 0);
    }
}
