package io.epona.amqp.link;

/**
 * Holds back a connection's frames while one of them waits for the core: a login, or the opening or closing of the
 * connection, a session or a link. So these take effect in order, and no link is ever half attached. Sends and commits,
 * which a full destination may block, never close the gate.
 */
public final class FrameGate {
    private final Runnable onOpened;
    private int suspensions;

    /** @param onOpened continues with the frames that were held back */
    public FrameGate(Runnable onOpened) {
        this.onOpened = onOpened;
    }

    /** Closes the gate until the returned task runs. */
    public Runnable suspend() {
        suspensions++;
        return () -> {
            if (--suspensions == 0) {
                onOpened.run();
            }
        };
    }

    /** Whether the next frame may be processed. */
    public boolean isOpen() {
        return suspensions == 0;
    }
}
