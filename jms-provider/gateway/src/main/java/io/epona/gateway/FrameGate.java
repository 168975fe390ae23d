package io.epona.gateway;

/**
 * Holds back a connection's frames while one of them waits for the core, such as a login or a new consumer, so that
 * these take effect in order. Event loop only.
 */
public final class FrameGate {
    private final Runnable onOpened;
    private int suspensions;
    private boolean isShut;

    /** @param onOpened continues with the frames that were held back */
    public FrameGate(Runnable onOpened) {
        this.onOpened = onOpened;
    }

    /** Holds back the later frames until {@link #resume()}. */
    public void suspend() {
        suspensions++;
    }

    /** Ends one suspension. */
    public void resume() {
        if (--suspensions == 0 && !isShut) {
            onOpened.run();
        }
    }

    /** First runs the rest of the frame that has suspended the gate, unless that is shut. */
    public void resume(Runnable rest) {
        if (!isShut) {
            rest.run();
            resume();
        }
    }

    /** Holds back all further frames, because the connection closes. */
    public void shut() {
        isShut = true;
    }

    /** Whether the next frame may be processed. */
    public boolean isOpen() {
        return suspensions == 0 && !isShut;
    }

    /** Whether the connection closes. */
    public boolean isShut() {
        return isShut;
    }
}
