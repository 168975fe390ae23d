package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** One of the links multiplexed over a socket. Its state belongs to the socket's event loop. */
final class MultiplexedTcpLink implements FrameLink {
    private final MultiplexedSocket socket;
    private final int number;
    private final FrameListener listener;
    private int maxFrameLength = Protocol.MAX_HANDSHAKE_FRAME_LENGTH;
    private boolean isOpen = true;
    private boolean isReading = true;
    /** Whether frames have arrived since the last {@link #onFramesEnd}. */
    private boolean isTouched;

    /** @param number identifies the link within its socket */
    MultiplexedTcpLink(MultiplexedSocket socket, int number, Function<FrameLink, FrameListener> listeners) {
        this.socket = socket;
        this.number = number;
        listener = listeners.apply(this);
    }

    int number() {
        return number;
    }

    int maxFrameLength() {
        return maxFrameLength;
    }

    /** Whether neither side has ended the link. */
    boolean isOpen() {
        return isOpen;
    }

    /** Nothing is read or written any more; {@link #onClosed} follows. */
    void end() {
        setReading(true);
        isOpen = false;
    }

    /** Returns whether this is the first frame since {@link #onFramesEnd}. */
    boolean onFrame(DirectBuffer buffer, int length) {
        boolean isFirst = !isTouched;
        isTouched = true;
        listener.onFrame(buffer, 0, length);
        return isFirst;
    }

    /** See {@link FrameListener#cachePrefetcher}. */
    FrameCpuPrefetcher cachePrefetcher() {
        return listener.cachePrefetcher();
    }

    void onFramesEnd() {
        isTouched = false;
        if (isOpen) {
            listener.onFramesEnd();
        }
    }

    void onMalformed(ErrorCode code, String reason) {
        listener.onMalformed(code, reason);
    }

    void onWritabilityChanged() {
        if (isOpen) {
            listener.onWritabilityChanged();
        }
    }

    void onClosed() {
        isOpen = false;
        listener.onClosed();
    }

    @Override
    public void write(ByteBuf frames) {
        socket.write(this, frames);
    }

    @Override
    public boolean tryWriteDirectly(ByteBuf frames) {
        return socket.tryWriteDirectly(this, frames);
    }

    @Override
    public boolean isWritable() {
        return socket.isWritable();
    }

    @Override
    public void setReading(boolean isReading) {
        if (isOpen && this.isReading != isReading) {
            this.isReading = isReading;
            socket.onReadingChanged(isReading);
        }
    }

    @Override
    public boolean isWithinSocketBudget(boolean isAdministrator) {
        return socket.isWithinBudget(isAdministrator);
    }

    @Override
    public void setMaxFrameLength(int length) {
        maxFrameLength = length;
        socket.allowSharing();
    }

    @Override
    public boolean openOnSameSocket(int limit, Function<FrameLink, FrameListener> listeners) {
        return socket.open(limit, listeners);
    }

    @Override
    public boolean sharesSocketWith(FrameLink other) {
        return other instanceof MultiplexedTcpLink that && that.socket == socket;
    }

    @Override
    public void stopSharing() {
        socket.stopSharing();
    }

    @Override
    public void close() {
        socket.close(this);
    }

    @Override
    public void closeSocket() {
        socket.closeAll();
    }

    @Override
    public void drop() {
        socket.drop();
    }

    @Override
    public long lastReadNs() {
        return socket.lastReadNs();
    }

    @Override
    public List<String> peerNames() {
        return socket.peerNames();
    }

    @Override
    public String remoteAddress() {
        return number == 0 ? socket.remoteAddress() : socket.remoteAddress() + '#' + number;
    }
}
