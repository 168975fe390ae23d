package io.epona.protocol.transport;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/** One end of a logical connection that carries frames. Several may be multiplexed over one socket. */
public interface FrameLink {
    /**
     * Sends whole frames and takes ownership of the buffer, which comes from a {@link OutgoingFrameBuffer}. Event loop
     * only.
     */
    void write(ByteBuf frames);

    /** Like {@link #write}, for all buffers that a source returns before null. A link may pass them on together. */
    default void writeAll(Supplier<ByteBuf> buffers) {
        for (ByteBuf frames = buffers.get(); frames != null; frames = buffers.get()) {
            write(frames);
        }
    }

    /**
     * Writes frames on the caller's thread if the link supports that and nothing is queued, which saves waking the
     * event loop. Any thread, but one at a time.
     *
     * @return whether the link took ownership of the buffer; if not, pass it to {@link #write}
     */
    boolean tryWriteDirectly(ByteBuf frames);

    /** Whether the peer reads fast enough for more to be written. Any thread. */
    boolean isWritable();

    /** The bytes that were written and have not left the process yet, or more. Event loop only. */
    default long backlogLength() {
        return 0;
    }

    /** From now on, large frames travel in fragments, which other sessions' frames may overtake. Event loop only. */
    default void enableFragments(FrameSessions sessions) {}

    /** Whether large frames travel in fragments. Event loop only. */
    default boolean hasFragments() {
        return false;
    }

    /** Whether a large frame is being sent in fragments, so that frames may not leave in write order. Any thread. */
    default boolean isInterleaving() {
        return false;
    }

    /**
     * Whether a frame of this session would wait behind so many fragments that no more should be written. Event loop
     * only.
     */
    default boolean isSessionBusy(int session) {
        return false;
    }

    /** Stops or resumes reading from the peer. Event loop only. */
    void setReading(boolean isReading);

    /** Whether nothing is read because another link on the same socket has stopped reading. Event loop only. */
    default boolean isSocketPaused() {
        return false;
    }

    /** Whether the budget of sockets allows a connection on this link. Event loop only. */
    default boolean isWithinSocketBudget(boolean isAdministrator) {
        return true;
    }

    /** Raises the frame length limit after the handshake. Event loop only. */
    void setMaxFrameLength(int length);

    /**
     * Opens another link on the same socket, even if this one is closed. Event loop only.
     *
     * @param limit the maximum number of links on the socket
     * @return false if that is not possible; then no listener is created, and a new socket is needed
     */
    default boolean openOnSameSocket(int limit, Function<FrameLink, FrameListener> listeners) {
        return false;
    }

    /**
     * Whether both links share a socket, so that what either has {@linkplain #tryWriteDirectly written directly}
     * arrives before all later frames of the other. Any thread.
     */
    default boolean sharesSocketWith(FrameLink other) {
        return other == this;
    }

    /** Stops further links from sharing the socket, because the peer may be about to close it. Event loop only. */
    default void stopSharing() {}

    /** Flushes and closes. Any thread; idempotent. */
    void close();

    /** Flushes, then closes the socket with all its links. Event loop only. */
    default void closeSocket() {
        close();
    }

    /** Whether any link on the socket {@linkplain FrameListener#needsSocket needs it}. Event loop only. */
    default boolean isSocketNeeded() {
        return true;
    }

    /** Closes the socket with all its links at once, without flushing. Any thread. */
    default void drop() {
        close();
    }

    /** The {@link System#nanoTime} of the last read from the socket, for any of its links. Any thread. */
    long lastReadNs();

    /** The names in the peer's certificate; empty without one. Event loop only. */
    default List<String> peerNames() {
        return List.of();
    }

    /** Whether only the peer can read the frames: the link has TLS, or stays in this JVM. Event loop only. */
    default boolean isConfidential() {
        return false;
    }

    /** The client that a gateway serves over this link; null for a client of Epona's own protocol. */
    default GatewayClient gatewayClient() {
        return null;
    }

    /**
     * Tells a gateway that the destination kinds which it has cached may be wrong. Unlike a frame, this takes effect at
     * once, so a client that has learnt of a change on another connection cannot overtake it. Event loop only.
     */
    default void invalidateCachedKinds() {}

    /** A number that changes whenever the peer calls {@link #invalidateCachedKinds}. Any thread. */
    default long cachedKindsVersion() {
        return 0;
    }

    /** The peer's address, for logs. */
    String remoteAddress();
}
