package io.epona.broker.agent;

import java.util.List;
import org.agrona.MutableDirectBuffer;

/** The way out to one client. What is written leaves at the end of the duty cycle. Event loop only. */
public interface Peer {
    /** Starts a frame of at most this length; it is encoded at {@link #offset()}, then {@link #end} is called. */
    MutableDirectBuffer begin(int maxLength);

    /** Where the SBE header of the frame begun starts in the buffer. */
    int offset();

    /** Ends the frame; the length is that of SBE header and body. */
    void end(int length);

    /** Whether the client takes data fast enough for more to be sent. */
    boolean isWritable();

    /** Whether the budget of sockets allows a connection on this one. Administrators have a reserve. */
    default boolean isWithinSocketBudget(boolean isAdministrator) {
        return true;
    }

    /** The client has introduced itself: longer frames may come in. */
    void admit();

    /** Sends what was written, then closes. */
    void close();

    /** When something last came from the client's process, by {@link System#nanoTime}. */
    long lastReadNs();

    /** What the certificate that the client has shown calls it; empty without one. */
    default List<String> names() {
        return List.of();
    }

    /** The client's address, for logs. */
    String remoteAddress();
}
