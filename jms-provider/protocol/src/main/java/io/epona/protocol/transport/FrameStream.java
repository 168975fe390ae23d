package io.epona.protocol.transport;

import io.epona.protocol.Protocol;
import org.agrona.DirectBuffer;

/**
 * Takes the content of a long frame as its fragments arrive, so that the transport need not reassemble it. Event loop
 * only.
 */
public interface FrameStream {
    /** The most memory that a stream holds on a socket with a budget. */
    int MAX_MEMORY = Protocol.MAX_HEADERS_LENGTH + 2 * Protocol.LARGE_FRAME_LENGTH;

    /** Takes the next bytes of the frame, from its SBE header on. The last call completes the frame. */
    void write(DirectBuffer buffer, int offset, int length);

    /** Whether the sender should pause. Its fragments are not acknowledged meanwhile. */
    boolean isBusy();

    /** Called once, last, whether or not the frame is complete. */
    void close();
}
