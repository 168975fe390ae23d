package io.epona.jms.link;

import io.epona.jms.xa.XaParticipantRegistry;

/**
 * The resources that connections share: the event loop and sockets, which exist while a connection needs them, and the
 * registry of XA branches. Thread-safe.
 */
public final class SharedClientResources {
    /** The default runtime of the process. */
    public static final SharedClientResources SHARED = new SharedClientResources();

    private final SharedClientEventLoop loop = new SharedClientEventLoop();
    private final XaParticipantRegistry branches = new XaParticipantRegistry();

    SharedClientEventLoop loop() {
        return loop;
    }

    XaParticipantRegistry branches() {
        return branches;
    }
}
