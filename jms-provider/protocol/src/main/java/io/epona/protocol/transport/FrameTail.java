package io.epona.protocol.transport;

import org.agrona.MutableDirectBuffer;

/** The end of an outgoing frame, which is read only as its fragments are sent. Event loop only. */
public interface FrameTail {
    /** How many bytes have not been read yet. */
    int remaining();

    /**
     * How many of the next bytes, at most this many, can be read without waiting for the disk. Starts to load the rest.
     */
    int fetch(int maxLength);

    /**
     * After a {@link #fetch} that fell short: runs a task once more has been loaded, unless the tail is closed first.
     */
    void park(Runnable resume);

    /** Copies the next bytes. May block unless they were just fetched. */
    void read(MutableDirectBuffer target, int offset, int length);

    /** Called once, last, whether or not all has been read. */
    void close();
}
