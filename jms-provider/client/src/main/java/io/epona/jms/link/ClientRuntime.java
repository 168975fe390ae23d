package io.epona.jms.link;

import io.epona.jms.xa.XaParticipantRegistry;

/**
 * The resources that connections share: the event loop and sockets, which exist while a connection needs them, and the
 * registry of XA branches. Thread-safe.
 */
public final class ClientRuntime {
    /** The default runtime of the process. */
    public static final ClientRuntime SHARED = new ClientRuntime();

    private final SharedEventLoop loop = new SharedEventLoop();
    private final XaParticipantRegistry branches = new XaParticipantRegistry();

    SharedEventLoop loop() {
        return loop;
    }

    XaParticipantRegistry branches() {
        return branches;
    }
}
