package io.epona.perf.provider;

import io.epona.harness.ChildProcess;
import java.io.IOException;

/** The ways in which a benchmark takes a cluster's leader away. */
public enum LeaderFault {
    /** SIGKILL, after which the kernel closes the node's sockets. */
    KILL,
    /** SIGTERM, a planned stop. */
    STOP,
    /** SIGSTOP. Like a dead machine, the node falls silent and closes no socket. */
    FREEZE;

    void apply(ChildProcess node) throws IOException, InterruptedException {
        if (this == KILL) {
            node.sendKill();
        } else if (this == STOP) {
            node.sendTerminate();
        } else {
            node.signal("STOP");
        }
    }
}
