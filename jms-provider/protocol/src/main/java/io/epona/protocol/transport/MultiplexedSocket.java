package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.loop.LoopClock;
import io.epona.protocol.tls.CertificateSubjectNames;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import io.epona.shaded.io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.epona.shaded.org.agrona.collections.Int2ObjectHashMap;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * Splits a socket's bytes into frames and dispatches them to its links; the last handler of the channel's pipeline. A
 * socket starts with link 0. The client may open more with ascending numbers; a {@linkplain SocketWriter tag} then
 * selects the link of the following frames.
 */
final class MultiplexedSocket extends ChannelInboundHandlerAdapter
        implements BudgetedSocket, SocketWriteQueue.Listener {
    private static final AsyncLogger LOGGER = AsyncLogger.of(MultiplexedSocket.class);

    /** Null once a client has its first link, whose owner may be closed long before the socket is. */
    private Function<FrameLink, FrameListener> listeners;

    /** Whether this side initiated the connection. That side opens links, and closes a socket that has none left. */
    private final boolean isClient;

    private final NioBuffer view = new NioBuffer();
    private final Int2ObjectHashMap<MultiplexedTcpLink> links = new Int2ObjectHashMap<>();
    private final List<MultiplexedTcpLink> touched = new ArrayList<>();
    private int lastNumber;
    /** The link of the incoming frames; null while they belong to a closed one. */
    private MultiplexedTcpLink incoming;

    private boolean isShareable;
    private boolean isClosedToOthers;
    private boolean isEnding;
    private Future<?> idleTimer;

    private final PartialFrame partial;

    /** Null on a socket without budgets, such as a client's. */
    private final SocketResourceBudgets budgets;

    // These are null before the socket is connected, and after a TCP self-connect.
    private SocketWriter writer;
    private FragmentSender sender;
    private FragmentReceiver receiver;
    private SocketWriteBacklog backlog;
    private SocketLiveness liveness;

    /** Null on a socket without TLS. */
    private SslHandler tls;

    private volatile Channel channel;

    MultiplexedSocket(boolean isClient, Function<FrameLink, FrameListener> listeners, SocketResourceBudgets budgets) {
        this.isClient = isClient;
        this.listeners = listeners;
        this.budgets = budgets;
        this.partial = new PartialFrame(this, budgets == null ? null : budgets.inbound());
    }

    @Override
    public void channelActive(ChannelHandlerContext context) throws Exception {
        channel = context.channel();
        if (channel.localAddress().equals(channel.remoteAddress())) {
            // TCP self-connect: possible on one machine when nobody listens on a port in the ephemeral range.
            context.close();
            return;
        }
        writer = new SocketWriter(channel, this);
        sender = new FragmentSender(channel, writer, isClient);
        receiver = new FragmentReceiver(this, channel, writer, sender, !isClient, budgets);
        backlog = new SocketWriteBacklog(this, channel, writer.queue(), sender);
        PromptHeartbeats heartbeats = new PromptHeartbeats(channel, writer, this::sendHeartbeat);
        liveness = new SocketLiveness(channel, writer.queue(), backlog, heartbeats, isClient);
        incoming = add(0, listeners);
        if (isClient) {
            listeners = null;
        }
        if (budgets != null) {
            budgets.outbound().add(backlog);
            budgets.descriptors().onAccepted(this);
        }
        super.channelActive(context);
    }

    private MultiplexedTcpLink add(int number, Function<FrameLink, FrameListener> ofLink) {
        MultiplexedTcpLink link = new MultiplexedTcpLink(this, number, ofLink);
        if (link.isOpen() || isEnding) {
            links.put(number, link);
        }
        return link;
    }

    /** A heartbeat on one link counts for all. */
    private void sendHeartbeat() {
        for (MultiplexedTcpLink link : links.values()) {
            if (isEnding || link.trySendHeartbeat()) {
                return;
            }
        }
    }

    /** See {@link FrameLink#isSocketNeeded}. */
    boolean isNeeded() {
        return links.values().stream().anyMatch(MultiplexedTcpLink::needsSocket);
    }

    /** The handshake is complete, so further links may be opened. */
    void allowSharing() {
        isShareable = true;
        if (budgets != null) {
            budgets.descriptors().onEstablished(this);
        }
    }

    /** See {@link FrameLink#isWithinSocketBudget}. */
    boolean isWithinBudget(boolean isAdministrator) {
        return budgets == null || budgets.descriptors().admits(this, isAdministrator);
    }

    /** See {@link FrameLink#stopSharing}. */
    void stopSharing() {
        isClosedToOthers = true;
    }

    /** See {@link FrameLink#openOnSameSocket}. */
    boolean open(int limit, Function<FrameLink, FrameListener> ofLink) {
        boolean hasRoom =
                isClient && isShareable && !isClosedToOthers && links.size() < Math.min(limit, Protocol.MAX_LINKS);
        // Link numbers must ascend, so a new socket takes over when they are used up.
        if (!hasRoom || lastNumber == Integer.MAX_VALUE || isEnding || !channel.isActive()) {
            return false;
        }
        writer.share();
        lastNumber++;
        // The peer treats a link number below the highest as stale, so announce this one before the next.
        writer.write(lastNumber, SocketWriter.noFrames(channel.alloc()));
        add(lastNumber, ofLink);
        return true;
    }

    /**
     * Replaces Netty's decoder, which would leave a thread-local on a thread that may be the application's, keep
     * reading while reads are paused, and copy everything that follows a partial frame.
     */
    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            while (!partial.isEmpty() && in.isReadable()) {
                ByteBuf part = partial.append(in);
                dispatchFrames(part);
                if (isOver() || !part.isReadable()) {
                    partial.clear();
                    liveness.onTransferEnded();
                }
            }
            dispatchFrames(in);
            if (!isOver() && in.isReadable()) {
                partial.begin(context.alloc(), in);
            }
            partial.chargeBudget(!receiver.isIdle());
            if (isClient && partial.isLarge()) {
                onLargeFrameProgress();
            }
        } finally {
            in.release();
        }
    }

    private boolean isOver() {
        return isEnding || !channel.isOpen();
    }

    private void dispatchFrames(ByteBuf in) {
        int seenTo = in.readerIndex();
        while (!isOver() && in.readableBytes() >= Protocol.LENGTH_PREFIX) {
            int start = in.readerIndex();
            int length = in.getIntLE(start);
            int allowed = incoming == null ? Protocol.MAX_FRAME_LENGTH : incoming.maxFrameLength();
            boolean isTag = length == SocketWriter.TAG_LENGTH && isShareable;
            if (!isTag && (length < Protocol.HEADER_LENGTH || length > allowed)) {
                FrameLengthError error = FrameLengthError.of(length, allowed);
                reject(error.code(), error.reason());
            } else if (in.readableBytes() - Protocol.LENGTH_PREFIX < length) {
                return;
            } else {
                int body = start + Protocol.LENGTH_PREFIX;
                if (isTag) {
                    onTag(in.getIntLE(body));
                } else {
                    if (start >= seenTo && in.writerIndex() > body + length) {
                        seenTo = FrameLookAhead.preview(incoming, view, in, start);
                    }
                    onFrame(in, body, length);
                }
                in.readerIndex(body + length);
            }
        }
    }

    private void onFrame(ByteBuf in, int offset, int length) {
        if (incoming == null) {
            return;
        }
        ByteBuffer memory = in.internalNioBuffer(offset, length);
        view.wrap(memory.order(ByteOrder.LITTLE_ENDIAN), memory.position(), length);
        if (incoming.sessions() != null && FragmentFrames.isOne(FrameSessions.template(view, 0))) {
            receiver.onFrame(incoming, view);
        } else {
            dispatch(incoming, view, length);
        }
    }

    /** Passes a whole frame to its link, which may end as a result. */
    void dispatch(MultiplexedTcpLink link, NioBuffer frame, int length) {
        if (link.isOpen() && link.onFrame(frame, length)) {
            touched.add(link);
        }
    }

    private void onTag(int tag) {
        int number = tag & ~SocketWriter.ENDS;
        MultiplexedTcpLink link = links.get(number);
        if ((tag & SocketWriter.ENDS) != 0) {
            onEnded(link);
        } else if (link == null && number > lastNumber) {
            accept(number);
        } else {
            incoming = link;
        }
    }

    private void onEnded(MultiplexedTcpLink link) {
        if (link != null) {
            link.end();
            remove(link);
            link.onClosed();
        }
    }

    private void remove(MultiplexedTcpLink link) {
        links.remove(link.number());
        sender.remove(link);
        receiver.remove(link);
        if (incoming == link) {
            incoming = null;
        }
        if (links.isEmpty()) {
            // Only the client opens links, so it can close an unused socket at once. The server waits in case a new
            // link is on its way.
            long idleTimeoutMs = isClient ? 0 : Protocol.HANDSHAKE_TIMEOUT_MS;
            cancelIdleTimer();
            idleTimer = channel.eventLoop().schedule(this::endIfUnused, idleTimeoutMs, TimeUnit.MILLISECONDS);
        }
    }

    private void cancelIdleTimer() {
        if (idleTimer != null) {
            idleTimer.cancel(false);
        }
    }

    private void endIfUnused() {
        if (links.isEmpty()) {
            drop();
        }
    }

    private void accept(int number) {
        if (isClient || links.size() >= Protocol.MAX_LINKS) {
            incoming = null;
            drop();
        } else {
            writer.share();
            lastNumber = number;
            incoming = add(number, listeners);
        }
    }

    /** Closes the whole socket after a framing error: the start of the next frame is unknown for all links. */
    @Override
    public void reject(ErrorCode code, String reason) {
        if (incoming != null) {
            incoming.onMalformed(code, reason);
        }
        end();
    }

    private void end() {
        isEnding = true;
        sender.clear();
        links.values().forEach(receiver::remove);
        if (tls != null && !tls.handshakeFuture().isDone()) {
            // A flush would wait for a handshake that may never complete.
            channel.close();
        } else {
            writer.closeAfterAll();
            backlog.ifPeerStopsReading(channel::isOpen, this::drop);
        }
    }

    /** Notes that the socket is encrypted from now on. */
    void secure(SslHandler handler) {
        tls = handler;
    }

    boolean hasTls() {
        return tls != null;
    }

    /** See {@link FrameLink#peerNames}. */
    List<String> peerNames() {
        return tls == null
                ? List.of()
                : CertificateSubjectNames.ofPeer(tls.engine().getSession());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            failTls(handshake.cause());
        }
        super.userEventTriggered(context, event);
    }

    private void failTls(Throwable cause) {
        if (!isEnding) {
            reject(ErrorCode.TLS_FAILED, TlsRecordRecognizer.failure(cause));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        super.channelReadComplete(context);
        if (writer == null) {
            return;
        }
        liveness.onRead();
        receiver.onReadComplete();
        if (!touched.isEmpty()) {
            writer.onRead(touched.size());
        }
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).onFramesEnd();
        }
        touched.clear();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        onWritabilityChanged();
    }

    @Override
    public void onDrained() {
        liveness.onTransferEnded();
        onWritabilityChanged();
    }

    private void onWritabilityChanged() {
        liveness.onWritabilityChanged();
        List.copyOf(links.values()).forEach(MultiplexedTcpLink::onWritabilityChanged);
    }

    @Override
    public void onLargeFrameProgress() {
        if (isClient && liveness.isProgressReportDue()) {
            links.values().forEach(link -> link.onTransferProgress(FrameSessions.CONNECTION));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        cancelIdleTimer();
        partial.clear();
        if (writer == null) {
            return;
        }
        writer.queue().clear();
        sender.clear();
        links.values().forEach(receiver::remove);
        if (budgets != null) {
            budgets.outbound().remove(backlog);
            budgets.descriptors().onClosed(this);
        }
        isEnding = true;
        List<MultiplexedTcpLink> last = List.copyOf(links.values());
        links.clear();
        last.forEach(MultiplexedTcpLink::onClosed);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (isClient && cause instanceof Error && context.channel().eventLoop() instanceof ClientLoop loop) {
            // The buffer pools may be damaged, and a reconnect could meet the same shortage for ever.
            loop.failures().failAll(cause);
        } else if (tls != null && (cause instanceof SSLException || cause.getCause() instanceof SSLException)) {
            failTls(cause);
        } else if (!(cause instanceof IOException)) {
            LOGGER.error(
                    "socket closed after an exception in its listener: peer={}",
                    context.channel().remoteAddress(),
                    cause);
            links.values().forEach(link -> link.onSocketException(cause));
        }
        // A reset or a broken pipe: the listeners learn of it as the end of their links.
        context.close();
    }

    SocketWriter writer() {
        return writer;
    }

    FragmentSender fragmentSender() {
        return sender;
    }

    SocketLiveness liveness() {
        return liveness;
    }

    /** Writes a large frame, or frames that follow one. */
    void writeInterleaved(MultiplexedTcpLink link, ByteBuf frames) {
        if (isEnding || links.get(link.number()) != link) {
            frames.release();
        } else if (sender.write(link, frames) > Protocol.MAX_FRAME_LENGTH && !isClient) {
            evict("too many responses wait behind a large frame");
        }
    }

    @Override
    public void setWaitingForMemory(boolean isWaiting) {
        liveness.setWaitingForMemory(isWaiting);
    }

    @Override
    public boolean isPaused() {
        return liveness.isPaused();
    }

    void close(MultiplexedTcpLink link) {
        if (channel.eventLoop().inEventLoop()) {
            closeNow(link);
        } else {
            channel.eventLoop().execute(() -> closeNow(link));
        }
    }

    private void closeNow(MultiplexedTcpLink link) {
        if (!link.isOpen()) {
            return;
        }
        link.end();
        if (sender.isSending(link)) {
            // An acknowledgement that reaches a closed socket resets it, and the peer loses what it has not read yet.
            backlog.ifPeerStopsReading(() -> sender.isSending(link), () -> abandon(link));
        } else {
            finishClose(link);
        }
    }

    private void abandon(MultiplexedTcpLink link) {
        LOGGER.warn("large frames of a closed link dropped, its peer does not read: peer={}", link.remoteAddress());
        finishClose(link);
    }

    /** Closes a link that has been ended, and drops what it has not sent. */
    void finishClose(MultiplexedTcpLink link) {
        boolean isLast = links.isEmpty() || links.size() == 1 && links.containsKey(link.number());
        if (isLast && (isClient || lastNumber == 0)) {
            end();
        } else {
            remove(link);
            writer.writeEndTag(link.number()).addListener(written -> link.onClosed());
        }
    }

    /** See {@link FrameLink#closeSocket}. */
    void closeAll() {
        if (!isEnding) {
            end();
        }
    }

    @Override
    public void drop() {
        channel.close();
    }

    /** Closes the socket to free its memory. The client reconnects and resumes. */
    @Override
    public void evict(String reason) {
        LOGGER.warn("socket closed: peer={} reason={}", remoteAddress(), reason);
        drop();
    }

    /** A peer that is under backpressure does not count as silent. */
    long lastReadNs() {
        return !isClient && receiver.isWaiting() ? LoopClock.nanoTime(channel.eventLoop()) : liveness.lastReadNs();
    }

    String remoteAddress() {
        return String.valueOf(channel.remoteAddress());
    }
}
