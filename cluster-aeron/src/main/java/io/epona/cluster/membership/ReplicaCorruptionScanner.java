package io.epona.cluster.membership;

import io.epona.broker.replica.ClusterView;
import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.files.JournalIntegrityCheck;
import io.epona.cluster.files.NodeDataDirectories;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.raft.RaftStatus;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.job.JobRetry;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for latent damage in a participating node's journal and Raft log, on a thread of its own: soon after the start,
 * then daily at a limited rate, and at full speed on request. A leader's broker scrubs its journal itself.
 */
public final class ReplicaCorruptionScanner implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(ReplicaCorruptionScanner.class);
    private static final long FIRST_DELAY_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long INTERVAL_NS = TimeUnit.DAYS.toNanos(1);
    private static final long REQUEST_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int STEP_LENGTH = 256 * 1024;

    private final NodeSettings settings;
    private final NodeDataDirectories directory;
    private final Supplier<Optional<RaftStatus>> status;
    private final long bytesPerSecond;
    private final Thread thread = ClusterNodeThreads.daemon("epona-replica-scrub", this::run);
    private final NanoClock clock;
    private final BackgroundJobs jobs;
    private final JobRetry retry;
    private long dueNs;
    private long restedNs;
    private long unpaidLength;
    private volatile boolean isRequested;
    private volatile boolean isClosed;
    private volatile NodeResyncRequiredException damage;

    /** @param bytesPerSecond 0 to scrub on request only */
    ReplicaCorruptionScanner(
            NodeSettings settings,
            NodeDataDirectories directory,
            Supplier<Optional<RaftStatus>> status,
            long bytesPerSecond,
            NanoClock clock) {
        this.settings = settings;
        this.directory = directory;
        this.status = status;
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        jobs = new BackgroundJobs(clock::nanoTime);
        retry = jobs.newRetry("node scrub");
        restedNs = clock.nanoTime();
        dueNs = restedNs + FIRST_DELAY_NS;
    }

    void start() {
        thread.start();
    }

    /** Requests a scrub at full speed. Any thread. */
    public void request() {
        isRequested = true;
        LockSupport.unpark(thread);
    }

    /** The damage found, if any. Any thread. */
    public Optional<NodeResyncRequiredException> damage() {
        return Optional.ofNullable(damage);
    }

    /** See {@link BackgroundJobs#failures}. The scanner outlives the node's journal, so it reports by itself. */
    String failures() {
        return jobs.failures();
    }

    private void run() {
        while (!isClosed && damage == null) {
            LockSupport.parkNanos(doWork());
        }
    }

    /** Scrubs if that is due, and returns how many nanoseconds the next call may wait for a request. For one thread. */
    public long doWork() {
        if (damage != null || !isRequested && bytesPerSecond <= 0) {
            return INTERVAL_NS;
        }
        long waitNs = (isRequested ? restedNs : dueNs) - clock.nanoTime();
        if (waitNs > 0) {
            return waitNs;
        }
        // The log is checked up to the commit position, which a node knows only after an election.
        boolean isCommitKnown = status.get()
                .filter(raft -> raft.role().isHealthy() && raft.commitPosition() > 0)
                .isPresent();
        if (!isCommitKnown && !isRequested) {
            return FIRST_DELAY_NS;
        }
        long pauseNs = REQUEST_INTERVAL_NS;
        boolean isComplete = false;
        try {
            isComplete = scrub();
        } catch (IOException e) {
            pauseNs = Math.max(pauseNs, TimeUnit.MILLISECONDS.toNanos(retry.onFailure(e)));
        }
        if (isComplete) {
            retry.onSuccess();
        }
        restedNs = clock.nanoTime() + pauseNs;
        dueNs = isComplete && isCommitKnown ? clock.nanoTime() + INTERVAL_NS : restedNs;
        isRequested &= !isComplete;
        return 0;
    }

    /**
     * Scrubs the node's files, and returns whether the pass was complete. The files change while they are read, so
     * damage or a failure counts only if a second pass finds it too.
     */
    private boolean scrub() throws IOException {
        try {
            try {
                return pass();
            } catch (NodeResyncRequiredException _) {
                isRequested = true;
                return pass();
            } catch (IOException _) {
                return pass();
            }
        } catch (NodeResyncRequiredException e) {
            LOGGER.error("node has damaged files, and resyncs once the cluster can spare it: {}", e.getMessage());
            damage = e;
        } catch (CancellationException e) {
            LOGGER.debug("scrub is interrupted: cause={}", e.toString());
        }
        return false;
    }

    private boolean pass() throws IOException {
        Optional<RaftStatus> before = status.get();
        if (before.isEmpty()) {
            return false;
        } else if (isRequested || before.get().role() != ClusterView.Role.LEADER) {
            JournalIntegrityCheck.run(directory.journal(), this::pay);
        }
        long limit = before.get().commitPosition();
        long end;
        try {
            end = new RaftLogStartupRepair(settings.directory()).scrub(limit, this::pay);
        } catch (NodeResyncRequiredException e) {
            throw new NodeResyncRequiredException(NodeResyncReason.RAFT_LOG_DAMAGED, e.getMessage(), e);
        }
        // A part that was purged during the scan reads as missing. The status may not show that purge yet, but the
        // catalog does.
        if (end < limit && end >= new RaftLogStartupRepair(settings.directory()).start()) {
            throw new NodeResyncRequiredException(
                    NodeResyncReason.RAFT_LOG_DAMAGED, "Raft log is damaged: position=" + end);
        }
        return true;
    }

    private void pay(int length) {
        if (isClosed) {
            throw new CancellationException("node is stopping");
        }
        unpaidLength += length;
        if (unpaidLength >= STEP_LENGTH) {
            if (!isRequested && bytesPerSecond > 0) {
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(unpaidLength) / bytesPerSecond);
            }
            unpaidLength = 0;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(thread);
        ClusterNodeThreads.join(thread);
    }
}
