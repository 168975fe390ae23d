package io.epona.cluster.membership;

import io.epona.cluster.base.ChangedConditionLogger;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.files.SeedDirectory;
import io.epona.cluster.files.SeedFile;
import io.epona.cluster.peer.PeerConnection;
import io.epona.cluster.peer.PeerStatusPoller;
import io.epona.cluster.peer.SeedStatus;
import io.epona.cluster.peer.SeedStatus.Stage;
import io.epona.logging.FileErrors;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an empty node's {@link SeedDirectory} up to date with the origin: the segments while its journal is open, and
 * the rest once it is closed. For one thread, except for {@link #status}.
 */
final class SeedCopier {
    private static final Logger LOGGER = LoggerFactory.getLogger(SeedCopier.class);
    private static final long OPEN_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long FAILURE_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final SeedDirectory seed;
    private final PeerStatusPoller peers;
    private final ClusterNodeCounters counters;
    private final BooleanSupplier isClosed;
    private final ChangedConditionLogger failureLogger = new ChangedConditionLogger();
    private volatile SeedStatus status;

    SeedCopier(SeedDirectory seed, PeerStatusPoller peers, ClusterNodeCounters counters, BooleanSupplier isClosed)
            throws IOException {
        this.seed = seed;
        this.peers = peers;
        this.counters = counters;
        this.isClosed = isClosed;
        OptionalLong run = seed.completedRun();
        status = new SeedStatus(run.isPresent() ? Stage.COPIED : Stage.COPYING, run.orElse(0), 0, "");
    }

    SeedStatus status() {
        return status;
    }

    /** Blocks while it copies what is missing. A failure goes to the log and the status. */
    void update(MemberEndpoints origin, SeedStatus source) {
        if (status.run() != source.run()) {
            LOGGER.info("node copies the journal from which the cluster will start: from={}", origin.text());
            status = new SeedStatus(Stage.COPYING, source.run(), 0, "");
        } else if (status.stage() == Stage.COPIED) {
            return;
        }
        boolean isFinal = source.stage() == Stage.CLOSED;
        try {
            copy(origin, isFinal);
            if (isFinal) {
                seed.complete(source.run());
                counters.resyncs.incrementAndGet();
                LOGGER.info("copy of the journal is complete: remainderBytes={}", counters.copiedBytes.get());
            }
            status = new SeedStatus(isFinal ? Stage.COPIED : Stage.COPYING, source.run(), status.position(), "");
            failureLogger.end();
            LockSupport.parkNanos(isFinal ? 0 : OPEN_PAUSE_NS);
        } catch (IOException e) {
            String problem = e instanceof EOFException ? "it has closed the connection" : FileErrors.describe(e);
            status = new SeedStatus(Stage.COPYING, source.run(), status.position(), problem);
            if (!isClosed.getAsBoolean() && failureLogger.isDue(problem)) {
                LOGGER.warn("copy fails, and is tried again: from={} cause={}", origin.text(), problem);
            }
            LockSupport.parkNanos(FAILURE_PAUSE_NS);
        } finally {
            counters.copiedBytes.set(0);
        }
    }

    private void copy(MemberEndpoints origin, boolean isFinal) throws IOException {
        List<SeedFile> files;
        try (PeerConnection call = peers.connect(origin)) {
            files = call.seedFiles().stream()
                    .filter(file -> isFinal || file.isSegment())
                    .toList();
        }
        seed.retain(files);
        for (SeedFile file : files) {
            if (!seed.has(file) && !fetch(origin, file) && isFinal) {
                throw new IOException("its files have changed during the copy");
            } else if (file.isSegment() && file.firstRecordPosition() > status.position()) {
                status = new SeedStatus(Stage.COPYING, status.run(), file.firstRecordPosition(), "");
            }
        }
    }

    private boolean fetch(MemberEndpoints origin, SeedFile file) throws IOException {
        try (PeerConnection call = peers.connect(origin)) {
            boolean isKept = call.fetch(file, seed.draftOf(file), this::onCopied);
            if (isKept) {
                seed.add(file);
            }
            return isKept;
        }
    }

    private void onCopied(int length) throws IOException {
        if (isClosed.getAsBoolean()) {
            throw new InterruptedIOException("node is stopping");
        }
        counters.copiedBytes.addAndGet(length);
    }
}
