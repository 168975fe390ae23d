package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/** Receives the events of a {@link FrameLink}. Called on the link's event loop only. */
public interface FrameListener {
    /**
     * A complete frame has arrived.
     *
     * @param buffer holds the frame, valid during the call
     * @param offset of the SBE header
     * @param length of SBE header and body, at least 8
     */
    void onFrame(DirectBuffer buffer, int offset, int length);

    /** A frame of this length begins to arrive in fragments. Returns null to get it whole, in {@link #onFrame}. */
    default FrameStream stream(int length) {
        return null;
    }

    /** The warmer that previews the next frames, or null, which is the usual case. */
    default FrameCacheWarmer cacheWarmer() {
        return null;
    }

    /** All frames of this read have been dispatched; the next arrive in a later turn of the event loop. */
    void onFramesEnd();

    /**
     * The input is not valid framing. The listener sends the reason to the peer and closes; no further frame is
     * dispatched.
     */
    void onMalformed(ErrorCode code, String reason);

    /**
     * A large frame is making progress, in either direction, and the frames of a session may be waiting behind it.
     *
     * @param session {@link FrameSessions#CONNECTION} for all
     */
    default void onTransferProgress(int session) {}

    /** {@link FrameLink#isWritable} or {@link FrameLink#isSessionBusy} has changed. */
    void onWritabilityChanged();

    /** Sends one of a server's {@link PromptHeartbeats}. Returns false if this link's client expects none. */
    default boolean trySendHeartbeat() {
        return false;
    }

    /** Whether a client would lose work if it replaced this link's socket now. */
    default boolean needsSocket() {
        return false;
    }

    /** The socket is about to be closed, because its own code or a listener has thrown an unexpected exception. */
    default void onSocketException(Throwable cause) {}

    /** The link is closed; called once, last. */
    void onClosed();
}
