package io.epona.broker.session.outbound;

import io.epona.protocol.transport.FrameTail;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** The socket of one client, as the core sees it. Frames are sent at the end of the duty cycle. Event loop only. */
public interface ClientSocket {
    /** Starts a frame of at most this length; it is encoded at {@link #offset()}, then {@link #end} is called. */
    MutableDirectBuffer begin(int maxLength);

    /** Returns the buffer offset of the current frame's SBE header. */
    int offset();

    /** Completes the frame. The length covers the SBE header and body. */
    void end(int length);

    /** Identifies the frame that was ended last, for {@link #appendDelivery}. */
    default long lastFrame() {
        return 0;
    }

    /**
     * Appends a message to a delivery frame, which becomes a batch.
     *
     * @return false if nothing was appended: the frame is full, has been sent, or is no longer the last
     */
    default boolean appendDelivery(long frame, int checksum, DirectBuffer message, int offset, int length) {
        return false;
    }

    /** Whether the client reads fast enough for more to be sent. */
    boolean isWritable();

    /** Like {@link #isWritable()}, and the session has no long backlog behind a large frame. */
    default boolean isWritable(int session) {
        return isWritable();
    }

    /**
     * Whether there is memory to send a large message. If not, the socket reports that it is writable when there may
     * be.
     */
    default boolean admitsLarge(long messageNumber, int length) {
        return true;
    }

    /**
     * Writes a frame that ends with a large message. All sockets that send the message share one copy.
     *
     * @param head the frame up to the message
     */
    default void writeLarge(
            DirectBuffer head, long messageNumber, int checksum, DirectBuffer message, int offset, int length) {
        MutableDirectBuffer frame = begin(head.capacity() + length);
        frame.putBytes(offset(), head, 0, head.capacity());
        frame.putBytes(offset() + head.capacity(), message, offset, length);
        end(head.capacity() + length);
    }

    /**
     * Writes a frame whose end is read as it is sent, or at once if the socket has no fragments.
     *
     * @param head the frame up to the tail
     */
    default void writeStreamed(DirectBuffer head, FrameTail tail) {
        int length = head.capacity() + tail.remaining();
        MutableDirectBuffer frame = begin(length);
        frame.putBytes(offset(), head, 0, head.capacity());
        tail.read(frame, offset() + head.capacity(), tail.remaining());
        tail.close();
        end(length);
    }

    /**
     * From now on, large frames travel in fragments.
     *
     * @param sessionOfConsumer returns 0 for an unknown consumer
     */
    default void enableFragments(IntUnaryOperator sessionOfConsumer) {}

    /** Whether the socket budget allows a connection on this socket. Administrators have a reserve. */
    default boolean isWithinSocketBudget(boolean isAdministrator) {
        return true;
    }

    /** Raises the maximum frame length once the handshake is complete. */
    void onHandshakeComplete(int maxFrameLength);

    /** During a cut, sends nothing more until all shards have written their marks. */
    default void holdUntilCutEnds() {}

    /**
     * Notes that a request may depend on a shard that serves beyond the seal of its shutdown, although no token says
     * so.
     */
    default void onExposed() {}

    /** Keeps the frames for all other sockets from being sent, until the returned task runs. */
    default Runnable holdOthers() {
        return () -> {};
    }

    /** Stops or resumes reading from the client. Frames that have been read may still arrive. */
    default void setPaused(boolean isPaused) {}

    /** Whether the client is not read, because it is paused or shares a socket with one that is. */
    default boolean isPaused() {
        return false;
    }

    /** Sends the pending frames, then closes. */
    void close();

    /** Returns when data was last read from the client, by {@link System#nanoTime}. */
    long lastReadNs();

    /** Returns the names in the client's certificate; empty if it presented none. */
    default List<String> certificateNames() {
        return List.of();
    }

    /** Whether only the client can read the frames: the socket has TLS, or stays in this JVM. */
    default boolean isConfidential() {
        return false;
    }

    /** Whether the client is the broker's own process, which reads metrics without a password. */
    default boolean isBuiltInMonitor() {
        return false;
    }

    /** The protocol of the gateway that serves the client; null for a client of Epona's own protocol. */
    default String gatewayProtocol() {
        return null;
    }

    /** Whether a gateway serves the client, whose connection then cannot resume. */
    default boolean isGateway() {
        return gatewayProtocol() != null;
    }

    /** Makes the client's gateway resolve each bare name again before its next send. */
    default void invalidateCachedKinds() {}

    /** Whether the client's gateway closes a single consumer at an acknowledgement timeout. */
    default boolean detachesOnAckTimeout() {
        return false;
    }

    /** The client's address, for logs. */
    String remoteAddress();
}
