package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;

/** One end of a connection that carries frames. */
public interface FrameLink {
    /** Sends whole frames and takes over the buffer, as {@link FrameBuffer} makes it. Event loop only. */
    void write(ByteBuf frames);

    /**
     * Writes frames on the caller's thread if the link can do so and nothing is on its way, which spares waking the event
     * loop. Any thread, but no other may write meanwhile.
     *
     * @return whether the buffer was taken over; if not, {@link #write} is to take it
     */
    boolean writeHere(ByteBuf frames);

    /** Whether the peer takes data fast enough for more to be written. Any thread. */
    boolean isWritable();

    /** Stops or resumes reading from the peer. Event loop only. */
    void setReading(boolean isReading);

    /** Whether the budget of sockets allows a connection on this link. Event loop only. */
    default boolean isWithinSocketBudget(boolean isAdministrator) {
        return true;
    }

    /** Lets longer frames in, once the peer has introduced itself. Event loop only. */
    void setMaxFrameLength(int length);

    /**
     * Opens another link to the same peer over what carries this one, open or not. Event loop only.
     *
     * @param limit of links there
     * @return false if that cannot be: the listener is not made, and a socket of its own is needed
     */
    default boolean openBeside(int limit, Function<FrameLink, FrameListener> listeners) {
        return false;
    }

    /** Whether the peer gets what both links write in the order in which it was written. Any thread. */
    default boolean isBeside(FrameLink other) {
        return other == this;
    }

    /** No link is opened beside this one any more: the peer ends it, and may be about to end all of them. Event loop only. */
    default void closeToOthers() {}

    /** Sends what was written, then closes. Any thread; more than once does nothing more. */
    void close();

    /** Sends what was written, then closes what carries this link, and with it all links on that. Event loop only. */
    default void closeWithOthers() {
        close();
    }

    /** The peer is gone: ends what carries this link at once, and with it all links on that. Any thread. */
    default void drop() {
        close();
    }

    /** When something last came from the peer, for this link or another one beside it, by {@link System#nanoTime}. Any thread. */
    long lastReadNs();

    /** What the certificate that the peer has shown calls it; empty without one. Event loop only. */
    default List<String> peerNames() {
        return List.of();
    }

    /** The peer's address, for logs. */
    String remoteAddress();
}
