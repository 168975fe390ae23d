package io.epona.cluster.raft;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.files.ResyncPinnedFiles;
import io.epona.cluster.log.RaftLogStartupRepair;
import java.io.IOException;
import java.util.function.Consumer;

/** Runs Aeron for a node: on the Raft thread, or in a simulation. Every method may block. */
@FunctionalInterface
public interface RaftHost {
    /** Returns when the agents are launched. See the constructor of {@link AeronNodeLifecycle} for the callbacks. */
    AeronNodeLifecycle start(RaftLogStartupRepair.Recovered log, Runnable onChange, Consumer<BatchId> onCommitted)
            throws IOException;

    default ResyncPinnedFiles pin(AeronNodeLifecycle incarnation) throws IOException {
        return incarnation.pin();
    }

    default void stop(AeronNodeLifecycle incarnation) throws IOException {
        incarnation.close();
    }
}
