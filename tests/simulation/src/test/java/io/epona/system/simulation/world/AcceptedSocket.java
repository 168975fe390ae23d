package io.epona.system.simulation.world;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.ByteBufUtil;
import io.epona.shaded.io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** A gateway's side of one connection. It shows the checks what a client that has gone cannot see. */
public final class AcceptedSocket {
    /** Every error of either protocol begins with its code. */
    private static final ByteBuf ERROR_PREFIX = Unpooled.wrappedBuffer("EPONA-".getBytes(StandardCharsets.US_ASCII));

    private final SimulatedSocket socket;
    private Consumer<String> onError = _ -> {};
    private boolean isLinked;
    private long handoverCount;
    /** When the core closed its connection; 0 unless it did so while the broker was running. */
    private long unlinkedMs;

    AcceptedSocket(SimulatedSocket socket) {
        this.socket = socket;
    }

    /** @param observer gets each error that the gateway writes, whether it arrives or not, and possibly twice */
    public void onError(Consumer<String> observer) {
        onError = observer;
    }

    void onWrite(ByteBuf bytes) {
        ByteBuf rest = bytes.duplicate();
        for (int at = ByteBufUtil.indexOf(ERROR_PREFIX, rest); at >= 0; at = ByteBufUtil.indexOf(ERROR_PREFIX, rest)) {
            int end = rest.readerIndex(at).forEachByte(next -> next >= ' ');
            int length = end < 0 ? rest.readableBytes() : end - at;
            // STOMP escapes the colons of a header.
            onError.accept(rest.readCharSequence(length, StandardCharsets.US_ASCII)
                    .toString()
                    .replace("\\c", ":"));
        }
    }

    void onLinked() {
        isLinked = true;
    }

    void onHandover() {
        handoverCount++;
    }

    /** How often the gateway has passed frames of this connection to the core. */
    public long handoverCount() {
        return handoverCount;
    }

    void onUnlinked(long nowMs) {
        isLinked = false;
        unlinkedMs = nowMs;
    }

    /** Whether the connection can have no further effect, and its unsettled messages have been requeued. */
    public boolean isReleased() {
        return !socket.broker().isAlive() || socket.toBroker().isReaderClosed() && !isLinked;
    }

    /** Whether the broker's process has ended before the connection did. */
    public boolean hasLostBroker() {
        return !socket.broker().isAlive() && unlinkedMs == 0;
    }

    /** Whether the core had closed the connection by this time of its wall clock. */
    public boolean hasEndedBefore(long timeMs) {
        return unlinkedMs != 0 && unlinkedMs < timeMs;
    }
}
