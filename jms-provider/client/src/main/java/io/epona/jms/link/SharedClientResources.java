package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.xa.XaParticipantRegistry;

/**
 * The resources that connections share: the event loop and sockets, which exist while a connection needs them, and the
 * registry of XA branches. Thread-safe.
 */
public final class SharedClientResources {
    /** The default runtime of the process. */
    public static final SharedClientResources SHARED = new SharedClientResources(ClientPlatform.SYSTEM);

    private final ClientPlatform platform;
    private final SharedClientEventLoop loop;
    private final XaParticipantRegistry participants = new XaParticipantRegistry();

    public SharedClientResources(ClientPlatform platform) {
        this.platform = platform;
        this.loop = new SharedClientEventLoop(platform);
    }

    public ClientPlatform platform() {
        return platform;
    }

    SharedClientEventLoop loop() {
        return loop;
    }

    XaParticipantRegistry participants() {
        return participants;
    }
}
