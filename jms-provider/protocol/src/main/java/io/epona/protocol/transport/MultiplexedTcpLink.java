package io.epona.protocol.transport;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;
import org.agrona.DirectBuffer;

/** One of the links multiplexed over a socket. Its state belongs to the socket's event loop. */
final class MultiplexedTcpLink implements FrameLink, FragmentSender.Link {
    private final MultiplexedSocket socket;
    private final int number;
    private final FrameListener listener;
    private int maxFrameLength = Protocol.MAX_HANDSHAKE_FRAME_LENGTH;
    private boolean isOpen = true;
    private boolean isReading = true;
    /** Whether frames have arrived since the last {@link #onFramesEnd}. */
    private boolean isTouched;

    /** Null unless fragments are enabled. */
    private FrameSessions sessions;

    private volatile boolean isInterleaving;
    private boolean hasBadFragment;

    /** @param number identifies the link within its socket */
    MultiplexedTcpLink(MultiplexedSocket socket, int number, Function<FrameLink, FrameListener> listeners) {
        this.socket = socket;
        this.number = number;
        listener = listeners.apply(this);
    }

    @Override
    public int number() {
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
        if (sessions != null) {
            sessions.onReceived(buffer, 0, length);
        }
        listener.onFrame(buffer, 0, length);
        return isFirst;
    }

    /** See {@link FrameListener#stream}. */
    FrameStream stream(int length) {
        return isOpen ? listener.stream(length) : null;
    }

    /** See {@link FrameListener#cacheWarmer}. */
    FrameCacheWarmer cacheWarmer() {
        return listener.cacheWarmer();
    }

    void onFramesEnd() {
        isTouched = false;
        if (isOpen) {
            listener.onFramesEnd();
        }
    }

    /** See {@link FrameListener#trySendHeartbeat}. */
    boolean trySendHeartbeat() {
        return isOpen && listener.trySendHeartbeat();
    }

    /** See {@link FrameListener#needsSocket}. */
    boolean needsSocket() {
        return isOpen && listener.needsSocket();
    }

    @Override
    public boolean isSocketNeeded() {
        return socket.isNeeded();
    }

    void onSocketException(Throwable cause) {
        listener.onSocketException(cause);
    }

    void onMalformed(ErrorCode code, String reason) {
        listener.onMalformed(code, reason);
    }

    @Override
    public FrameSessions sessions() {
        return sessions;
    }

    boolean hasBadFragment() {
        return hasBadFragment;
    }

    void onBadFragment(ErrorCode code, String reason) {
        hasBadFragment = true;
        if (isOpen) {
            listener.onMalformed(code, reason);
        }
    }

    @Override
    public void setInterleaving(boolean isInterleaving) {
        this.isInterleaving = isInterleaving;
    }

    @Override
    public void onTransferProgress(int session) {
        listener.onTransferProgress(session);
    }

    @Override
    public void onFragmentsAcknowledged() {
        if (!isOpen) {
            socket.finishClose(this);
        }
    }

    @Override
    public void onWritabilityChanged() {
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
        if (isInterleaving || sessions != null && OutgoingFrameBuffer.isLargeFrame(frames)) {
            socket.writeInterleaved(this, frames);
        } else {
            socket.writer().write(number, frames);
        }
    }

    @Override
    public boolean tryWriteDirectly(ByteBuf frames) {
        return !isInterleaving
                && !OutgoingFrameBuffer.isLargeFrame(frames)
                && socket.writer().tryWriteDirectly(number, frames);
    }

    @Override
    public boolean isWritable() {
        return socket.writer().queue().isWritable();
    }

    @Override
    public long backlogLength() {
        return socket.writer().queue().pendingBytes();
    }

    @Override
    public void enableFragments(FrameSessions ofFrames) {
        sessions = ofFrames;
    }

    @Override
    public boolean hasFragments() {
        return sessions != null;
    }

    @Override
    public boolean isInterleaving() {
        return isInterleaving;
    }

    @Override
    public boolean isSessionBusy(int session) {
        return isInterleaving && socket.fragmentSender().isBusy(this, session);
    }

    @Override
    public void setReading(boolean isReading) {
        if (isOpen && this.isReading != isReading) {
            this.isReading = isReading;
            socket.liveness().onLinkReadingChanged(isReading);
        }
    }

    @Override
    public boolean isSocketPaused() {
        return socket.liveness().hasPausedLink();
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
    public boolean isConfidential() {
        return socket.hasTls();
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
