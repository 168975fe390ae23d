package io.epona.cluster.raft;

import io.epona.cluster.base.ClusterNodeThreads;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftLogFileSupply;
import io.epona.cluster.log.RaftLogSpare;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.log.RaftLogWriter;
import io.epona.cluster.log.RaftSnapshotPolicy;
import io.epona.journal.disk.PrivateFileModes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongUnaryOperator;

/** The Raft log's writer and file supply, and the two threads that run them. The simulation starts no threads. */
final class RaftLogThreads implements AutoCloseable {
    private final Thread writerThread = ClusterNodeThreads.daemon("epona-raft-writer", this::runWriter);
    private final Thread supplyThread = ClusterNodeThreads.daemon("epona-raft-files", this::runSupply);
    private final Path archive;
    private final RaftLogFileSupply files;
    private final RaftLogWriter writer;
    private final Runnable wakeRaft;
    private volatile boolean isClosed;

    /** @param onSync see {@link RaftLogWriter} */
    RaftLogThreads(
            NodeSettings settings,
            RaftLogStartupRepair.Recovered log,
            RaftPlatform platform,
            LongUnaryOperator onSync,
            Runnable wakeRaft) {
        this.wakeRaft = wakeRaft;
        archive = RaftLogStartupRepair.archive(settings.directory());
        int segmentLength = log.segmentLength() == 0 ? NodeSettings.LOG_FILE_LENGTH : log.segmentLength();
        files = new RaftLogFileSupply(
                platform.storage().apply(archive),
                new RaftLogSpare.Layout(segmentLength, NodeSettings.LOG_TERM_LENGTH),
                RaftSnapshotPolicy.purgeLength(settings.logLength()),
                platform.clock(),
                () -> LockSupport.unpark(supplyThread));
        writer = new RaftLogWriter(files, platform.clock(), onSync, () -> LockSupport.unpark(writerThread));
    }

    RaftLogFileSupply files() {
        return files;
    }

    RaftLogWriter writer() {
        return writer;
    }

    /** @param isLogEmpty whether the log has no file yet; then this blocks while the first is prepared */
    void start(boolean isLogEmpty) throws IOException {
        if (isLogEmpty) {
            PrivateFileModes.createDirectories(archive);
            files.prepareFirst();
        }
        writerThread.start();
        supplyThread.start();
    }

    private void runWriter() {
        try {
            while (!isClosed) {
                if (writer.hasWork()) {
                    writer.writeNext();
                    wakeRaft.run();
                } else {
                    LockSupport.park(this);
                }
            }
        } catch (Throwable e) {
            writer.fail(new IOException("writer thread has failed", e));
        }
    }

    private void runSupply() {
        while (!isClosed) {
            LockSupport.parkNanos(this, files.step());
        }
    }

    /** Called when the archive is closed. Blocks until both threads have ended. */
    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(writerThread);
        LockSupport.unpark(supplyThread);
        ClusterNodeThreads.join(writerThread);
        ClusterNodeThreads.join(supplyThread);
        files.close();
    }
}
