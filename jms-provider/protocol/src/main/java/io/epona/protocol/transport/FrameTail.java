package io.epona.protocol.transport;

import org.agrona.MutableDirectBuffer;

/** The end of an outgoing frame, which is read only as its fragments are sent. Event loop only. */
public interface FrameTail {
    /** How many bytes have not been read yet. */
    int remaining();

    /** Copies the next bytes. */
    void read(MutableDirectBuffer target, int offset, int length);

    /** Called once, last, whether or not all has been read. */
    void close();
}
