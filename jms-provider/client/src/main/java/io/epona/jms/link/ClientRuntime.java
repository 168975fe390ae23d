package io.epona.jms.link;

import io.epona.jms.branch.SharedBranches;

/**
 * The resources that connections share: the event loop and sockets, which exist while a connection needs them, and the
 * registry of XA branches. Thread-safe.
 */
public final class ClientRuntime {
    /** The default runtime of the process. */
    public static final ClientRuntime SHARED = new ClientRuntime();

    private final SharedLoop loop = new SharedLoop();
    private final SharedBranches branches = new SharedBranches();

    SharedLoop loop() {
        return loop;
    }

    SharedBranches branches() {
        return branches;
    }
}
