package io.epona.broker.core.transport;

import io.epona.broker.core.inbound.ClientSocketHandler;
import io.epona.broker.session.outbound.ClientSocket;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.transport.CutTokenFrames;
import io.epona.protocol.transport.FrameAssembler;
import io.epona.protocol.transport.FrameCacheWarmer;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.FrameSessions;
import io.epona.protocol.transport.FrameStream;
import io.epona.protocol.transport.FrameTail;
import io.epona.protocol.transport.OutgoingFrameBuffer;
import io.epona.protocol.transport.PromptHeartbeats;
import io.epona.protocol.wire.DeliveryBatchEncoder;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Adapts one client's frame link to the core's {@link ClientSocket}, and buffers its outgoing frames. */
final class BufferedClientSocket implements ClientSocket, FrameListener {
    private static final long MAX_BUFFERED = 1024 * 1024;

    private final BrokerTransport transport;
    private final FrameLink link;
    private final DeliveryBackpressure backpressure;
    private final OutgoingFrameBuffer frames;
    private final boolean isBuiltInMonitor;

    private FrameSessions sessions = FrameSessions.none();
    /** Null unless a frame that cannot travel in fragments waits for the disk. */
    private FrameAssembler assembler;

    private ClientSocketHandler handler;

    /** False before the handshake, and for a gateway, whose clients have no cross-shard work. */
    private boolean isNativeClient;

    private long sentCutToken;
    private long heldCutToken;
    private boolean isSealTokenDue;
    private boolean isDirty;
    private boolean isHeldUp;
    private boolean isPaused;
    private boolean isClosePending;
    private boolean isClosed;

    BufferedClientSocket(
            BrokerTransport transport, FrameLink link, DeliveryBackpressure backpressure, boolean isBuiltInMonitor) {
        this.isBuiltInMonitor = isBuiltInMonitor;
        this.transport = transport;
        this.link = link;
        this.backpressure = backpressure;
        this.frames = backpressure.newBuffer();
    }

    void bind(ClientSocketHandler peerHandler) {
        handler = peerHandler;
    }

    @Override
    public MutableDirectBuffer begin(int maxLength) {
        return frames.begin(maxLength);
    }

    @Override
    public int offset() {
        return frames.offset();
    }

    @Override
    public void end(int length) {
        frames.end(length);
        markDirty();
    }

    @Override
    public void writeLarge(
            DirectBuffer head, long messageNumber, int checksum, DirectBuffer message, int offset, int length) {
        frames.addShared(head, messageNumber, checksum, message, offset, length);
        markDirty();
    }

    @Override
    public void writeStreamed(DirectBuffer head, FrameTail tail) {
        if (link.hasFragments() && head.capacity() + tail.remaining() > Protocol.LARGE_FRAME_LENGTH) {
            frames.addStreamed(head, new GuardedFrameTail(tail, transport));
            markDirty();
        } else if (isClosed) {
            tail.close();
        } else if (tail.fetch(tail.remaining()) == tail.remaining()) {
            ClientSocket.super.writeStreamed(head, tail);
        } else {
            assembler = assembler != null ? assembler : backpressure.newAssembler(link, sessions, this::markDirty);
            assembler.add(frames, head, new GuardedFrameTail(tail, transport));
            markDirty();
        }
    }

    void markDirty() {
        if (!isDirty) {
            isDirty = true;
            transport.markDirty(this);
        }
    }

    @Override
    public long lastFrame() {
        return frames.lastFrame();
    }

    @Override
    public boolean appendDelivery(long frame, int checksum, DirectBuffer message, int offset, int length) {
        return frames.appendToBatch(frame, DeliveryBatchEncoder.TEMPLATE_ID, checksum, message, offset, length);
    }

    /** Sends the buffered frames, unless they are {@linkplain #holdOthers held}. */
    void flush() {
        isDirty = false;
        if (isClosed) {
            frames.clear();
            return;
        } else if (transport.defers(this)) {
            return;
        } else if (isClosePending) {
            close();
            return;
        }
        // Frames that wait in the assembler must not postpone a heartbeat.
        if (assembler == null) {
            handler.onSent();
        }
        send();
        resume();
    }

    private void send() {
        if (isSealTokenDue) {
            isSealTokenDue = false;
            CutTokenFrames.write(CutTokenFrames.BEYOND_SEAL, link);
        }
        long token = transport.cutToken();
        if (token != 0 && token != sentCutToken && isNativeClient) {
            sentCutToken = token;
            CutTokenFrames.write(token, link);
        }
        if (assembler == null) {
            frames.writeTo(link);
            return;
        }
        assembler.write(frames);
        if (assembler != null && assembler.isIdle()) {
            closeAssembler();
        }
    }

    private void closeAssembler() {
        if (assembler != null) {
            assembler.close();
            assembler = null;
        }
    }

    @Override
    public void holdUntilCutEnds() {
        heldCutToken = transport.cutToken();
    }

    @Override
    public void onExposed() {
        transport.core().onExposed();
    }

    boolean awaitsCut(long token) {
        return token == heldCutToken;
    }

    /** Resumes deliveries if they were paused and the socket is writable again. */
    void resume() {
        if (isHeldUp && isWritable()) {
            isHeldUp = false;
            handler.onWritable();
        }
    }

    @Override
    public boolean isWritable() {
        boolean isWritable = !isClosed
                && frames.length() < MAX_BUFFERED
                && link.isWritable()
                && backpressure.admits(this, link, frames.length());
        isHeldUp |= !isWritable;
        return isWritable;
    }

    @Override
    public boolean isWritable(int session) {
        if (assembler != null && assembler.isBusy(session)) {
            isHeldUp = true;
            return false;
        }
        return !link.isSessionBusy(session) && isWritable();
    }

    @Override
    public boolean admitsLarge(long messageNumber, int length) {
        boolean isAdmitted = backpressure.admitsLarge(this, messageNumber, length);
        isHeldUp |= !isAdmitted;
        return isAdmitted;
    }

    @Override
    public void enableFragments(IntUnaryOperator sessionOfConsumer) {
        sessions = new FrameSessions(sessionOfConsumer);
        link.enableFragments(sessions);
    }

    @Override
    public boolean isWithinSocketBudget(boolean isAdministrator) {
        return link.isWithinSocketBudget(isAdministrator);
    }

    @Override
    public void onHandshakeComplete(int maxFrameLength) {
        link.setMaxFrameLength(maxFrameLength);
        isNativeClient = !isGateway();
        isSealTokenDue = isNativeClient && transport.core().isBeyondSeal();
    }

    @Override
    public Runnable holdOthers() {
        return transport.holdAllBut(this);
    }

    @Override
    public void close() {
        isClosePending = true;
        if (!isClosed && !transport.defers(this)) {
            send();
            // The assembler asks for another flush when it has written its frames.
            if (assembler == null) {
                isClosed = true;
                link.close();
            }
        }
    }

    /** Closes the underlying socket, so that the client cannot open further connections on it. */
    void closeSocket() {
        link.closeSocket();
    }

    @Override
    public long lastReadNs() {
        return transport.isLongSaturated() ? transport.nanoTime() : link.lastReadNs();
    }

    @Override
    public List<String> certificateNames() {
        return link.peerNames();
    }

    @Override
    public boolean isConfidential() {
        return link.isConfidential();
    }

    @Override
    public boolean isBuiltInMonitor() {
        return isBuiltInMonitor;
    }

    @Override
    public String gatewayProtocol() {
        return link.gatewayClient() == null ? null : link.gatewayClient().protocol();
    }

    @Override
    public void invalidateCachedKinds() {
        link.invalidateCachedKinds();
    }

    @Override
    public boolean detachesOnAckTimeout() {
        return link.gatewayClient() != null && link.gatewayClient().detachesOnAckTimeout();
    }

    @Override
    public String remoteAddress() {
        return link.remoteAddress();
    }

    @Override
    public void onFrame(DirectBuffer buffer, int offset, int length) {
        try {
            if (transport.isRunning()) {
                transport.stalls().onWork();
                if (!link.hasFragments()) {
                    sessions.onReceived(buffer, offset, length);
                }
                handler.onFrame(buffer, offset, length);
            }
        } catch (Throwable e) {
            transport.fail(e);
        }
    }

    @Override
    public FrameStream stream(int length) {
        FrameStream stream = transport.isRunning() ? handler.stream(length) : null;
        return stream == null ? null : new GuardedFrameStream(stream, transport);
    }

    @Override
    public FrameCacheWarmer cacheWarmer() {
        return transport.isRunning() ? handler.cacheWarmer() : null;
    }

    @Override
    public void onFramesEnd() {
        transport.requestCycle();
    }

    /** A heartbeat reveals no state, so it passes the frames that are held. */
    @Override
    public boolean trySendHeartbeat() {
        boolean isExpected = isNativeClient && transport.isRunning();
        if (isExpected) {
            PromptHeartbeats.write(link);
            handler.onSent();
        }
        return isExpected;
    }

    @Override
    public void onMalformed(ErrorCode code, String reason) {
        transport.guard(() -> handler.fail(code, reason));
    }

    @Override
    public void onWritabilityChanged() {
        if (link.isWritable()) {
            isHeldUp = false;
            transport.guard(handler::onWritable);
        }
    }

    @Override
    public void setPaused(boolean isNowPaused) {
        isPaused = isNowPaused;
        updateReading();
    }

    @Override
    public boolean isPaused() {
        return isPaused || !transport.isSaturated() && link.isSocketPaused();
    }

    /** Stops reading from all clients while the journal is saturated, and from this one while it is paused. */
    void updateReading() {
        if (!isClosed) {
            link.setReading(!transport.isSaturated() && !isPaused);
        }
    }

    @Override
    public void onClosed() {
        isClosed = true;
        transport.remove(this);
        closeAssembler();
        frames.clear();
        transport.guard(() -> {
            handler.onClosed();
            transport.requestCycle();
        });
    }
}
