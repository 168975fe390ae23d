package io.epona.cluster.raft;

import io.epona.broker.replica.NodeResyncReason;
import io.epona.broker.replica.NodeResyncRequiredException;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.consensus.TruncationListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

/** Syncs a truncation of the Raft log, and takes the node out of the cluster if one fails or is refused. */
final class RaftLogTruncations implements TruncationListener {
    private final Path directory;
    private final Consumer<Throwable> onFault;
    private volatile long count;

    RaftLogTruncations(Path directory, Consumer<Throwable> onFault) {
        this.directory = directory;
        this.onFault = onFault;
    }

    /** Any thread. */
    long count() {
        return count;
    }

    @Override
    public void onTruncating() {
        count++;
    }

    @Override
    public void sync(long recordingId, long position) throws IOException {
        RaftLogStartupRepair.cut(directory, recordingId, position);
    }

    @Override
    public void onFailed(IOException cause) {
        onFault.accept(cause);
    }

    @Override
    public void onDiverged(String details) {
        onFault.accept(new NodeResyncRequiredException(NodeResyncReason.DIVERGED, details));
    }
}
