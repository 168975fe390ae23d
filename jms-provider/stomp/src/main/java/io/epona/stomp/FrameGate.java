package io.epona.stomp;

/** Holds back a connection's frames while an earlier one waits for the core, and for good once the connection closes. */
final class FrameGate {
    private final Runnable onOpened;
    private int suspensions;
    private boolean isShut;

    FrameGate(Runnable onOpened) {
        this.onOpened = onOpened;
    }

    /** Holds back the later frames until {@link #resume}. */
    void suspend() {
        suspensions++;
    }

    /** Runs the rest of the frame that has suspended the gate, then the later frames; neither if it is shut. */
    void resume(Runnable rest) {
        if (!isShut) {
            rest.run();
            suspensions--;
            onOpened.run();
        }
    }

    void shut() {
        isShut = true;
    }

    boolean isOpen() {
        return suspensions == 0 && !isShut;
    }

    boolean isShut() {
        return isShut;
    }
}
