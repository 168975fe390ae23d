package io.epona.gateway;

import io.epona.gateway.budget.Account;
import io.epona.gateway.budget.SocketBudget;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.PasswordKeys;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.gateway.GatewayHost;
import io.epona.protocol.gateway.GatewaySettings;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.tls.CertificateSubjectNames;
import io.epona.protocol.transport.GatewayClient;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.Channel;
import io.epona.shaded.io.netty.channel.ChannelDuplexHandler;
import io.epona.shaded.io.netty.channel.ChannelHandlerContext;
import io.epona.shaded.io.netty.channel.ChannelInboundHandlerAdapter;
import io.epona.shaded.io.netty.channel.ChannelPromise;
import io.epona.shaded.io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.epona.shaded.io.netty.channel.socket.DuplexChannel;
import io.epona.shaded.io.netty.handler.codec.DecoderException;
import io.epona.shaded.io.netty.handler.ssl.SslHandler;
import io.epona.shaded.io.netty.util.ReferenceCountUtil;
import io.epona.shaded.io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;

/**
 * The socket of one client, and its connection to the core. Event loop only.
 *
 * <p>The protocol writes to {@link #channel} without flushing. After each read from the client or the core, both
 * directions are flushed together, the memory budget is updated, and reading is paused or resumed.
 */
public final class GatewaySocket {
    private static final AsyncLogger LOGGER = AsyncLogger.of(GatewaySocket.class);
    /** Longer than the core blocks a send. */
    private static final long CLOSE_TIMEOUT_MS = 30_000;
    /** How long a client has to read an error and close its end. Closing with unread input would reset it. */
    private static final long LINGER_MS = 2_000;

    private final String protocol;
    private final Channel channel;
    private final String address;
    private final GatewayHost host;
    private final GatewaySettings settings;
    private final SocketBudget budget;
    private final SocketMeter meter;
    private final CoreConnection core;
    private final SocketHeartbeats heartbeats = new SocketHeartbeats(this);
    private final Runnable flush = this::flush;
    private ProtocolHandler handler;
    private Future<?> deadline;
    private boolean isInHandshake = true;
    private boolean hasInputEnded;
    private boolean isOutputOpen = true;
    private boolean isClosing;
    private boolean hasLoggedReset;
    /** The error to report once the close is complete; null for none. */
    private CoreError closeError;

    private boolean isFlushRequested;

    GatewaySocket(
            String protocol,
            Channel channel,
            GatewayHost host,
            GatewaySettings settings,
            SocketBudget budget,
            PasswordKeys passwordKeys) {
        this.protocol = protocol;
        this.channel = channel;
        this.host = host;
        this.settings = settings;
        this.budget = budget;
        this.meter = new SocketMeter(this, budget);
        InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
        this.address = remote == null ? "unknown" : remote.getHostString() + ":" + remote.getPort();
        this.core = new CoreConnection(channel.eventLoop(), host, passwordKeys, new CoreOwner());
    }

    void start(Function<GatewaySocket, ProtocolHandler> handlers) {
        // A client that closes with unread messages resets its socket. A write then fails, and must not discard
        // the frames that are still to be read. The end of the input closes the channel.
        channel.config().setAutoClose(false);
        setHandshakeDeadline(Protocol.HANDSHAKE_TIMEOUT_MS);
        long keepAliveMs = settings.timeouts().keepAliveMs();
        TcpKeepAlive.start(
                channel,
                keepAliveMs,
                () -> endInput(new CoreError(ErrorCode.PEER_SILENT, "host does not respond: waitedMs=" + keepAliveMs)));
        channel.pipeline().addLast(new TrafficHandler());
        handler = handlers.apply(this);
        channel.pipeline().addLast(new FailureHandler());
    }

    /** The client's channel, whose pipeline has dealt with TLS. */
    public Channel channel() {
        return channel;
    }

    /** The client's connection to the core. The handshake is complete once that is open. */
    public CoreConnection core() {
        return core;
    }

    /** The broker. */
    public GatewayHost host() {
        return host;
    }

    /** The gateway's settings. */
    public GatewaySettings settings() {
        return settings;
    }

    /** Describes the client. Complete once the protocol has read from it. */
    public GatewayClient client() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        List<String> names = tls == null
                ? List.of()
                : CertificateSubjectNames.ofPeer(tls.engine().getSession());
        return new GatewayClient(protocol, address, names, tls != null, settings.detachesOnAckTimeout());
    }

    /** Whether the client reads fast enough for another message to be written. */
    public boolean isWritable() {
        return channel.isWritable();
    }

    /** Whether what is written may still reach the client. Its frames may be unread even if not. */
    public boolean isOutputOpen() {
        return isOutputOpen && channel.isActive();
    }

    /** Whether the client's frames are being read, so that its silence means something. */
    boolean isReading() {
        return !hasInputEnded && channel.config().isAutoRead();
    }

    /** How much input the socket may hold at present before it is paused, in bytes. */
    public long inputLimit() {
        return meter.account().inputLimit();
    }

    ProtocolHandler handler() {
        return handler;
    }

    /** Gives the client this long from now to complete its handshake. A new socket has ten seconds. */
    public void setHandshakeDeadline(long timeoutMs) {
        setDeadline(timeoutMs, () -> fail(ErrorCode.HANDSHAKE_TIMEOUT, "handshake incomplete: waitedMs=" + timeoutMs));
    }

    private void setDeadline(long timeoutMs, Runnable task) {
        if (deadline != null) {
            deadline.cancel(false);
        }
        deadline = task == null ? null : channel.eventLoop().schedule(task, timeoutMs, TimeUnit.MILLISECONDS);
    }

    /**
     * Starts the heartbeats.
     *
     * @param sendIntervalMs the longest time without a write, after which {@code send} runs; 0 for never
     * @param timeoutMs how long the client may be silent; 0 for any time
     */
    public void startHeartbeats(long sendIntervalMs, Runnable send, long timeoutMs) {
        heartbeats.start(sendIntervalMs, send, timeoutMs);
    }

    /** Reads no more, and lets the protocol finish the frames that have arrived. */
    void endInput(CoreError error) {
        core.onClientGone();
        if (!hasInputEnded && !core.hasEnded()) {
            hasInputEnded = true;
            awaitSends();
            core.guard(() -> handler.onInputEnded(error));
            requestFlush();
        }
    }

    /**
     * Ends the connection once its sends, commits and settlements have completed. Nothing more is read.
     *
     * @param error for the protocol to report then; null for none
     */
    public void close(CoreError error) {
        if (!isClosing && !core.hasEnded()) {
            isClosing = true;
            hasInputEnded = true;
            closeError = error;
            if (error != null) {
                log(error);
            }
            awaitSends();
            core.guard(core::close);
            requestFlush();
        }
    }

    /** The last sends may follow a slow consumer for any time, as long as they advance. */
    private void awaitSends() {
        long position = core.sendPosition();
        setDeadline(CLOSE_TIMEOUT_MS, () -> {
            if (core.sendPosition() == position && !core.isThrottled()) {
                fail(ErrorCode.SEND_TIMED_OUT, "sends are still blocked: waitedMs=" + CLOSE_TIMEOUT_MS);
            } else {
                awaitSends();
            }
        });
    }

    /** Ends the connection at once, and has the protocol report this error. */
    public void fail(ErrorCode code, String text) {
        if (!core.hasEnded()) {
            CoreError error = new CoreError(code, text);
            log(error);
            core.end(error);
        }
    }

    private void log(CoreError error) {
        LOGGER.warn(
                "connection rejected or closed: protocol={} peer={} code={} reason={}",
                protocol,
                address,
                error.code().label(),
                error.text());
    }

    /** A reset discards what the client's kernel has not sent yet, which is much if backpressure has held it up. */
    private void onReset() {
        if (hasLoggedReset || hasInputEnded || core.hasEnded()) {
            return;
        }
        if (core.isThrottled() || core.isCongested() || core.isBlocked() && core.queuedBytes() > 0) {
            hasLoggedReset = true;
            LOGGER.warn(
                    "client reset its socket under backpressure, its last unconfirmed sends may be lost:"
                            + " protocol={} peer={} throttled={}",
                    protocol,
                    address,
                    core.isThrottled());
        }
    }

    /** Like {@link #fail}, but frees the socket and its buffers at once. */
    void evict(CoreError error) {
        if (error.code() == ErrorCode.BROKER_CLOSING) {
            core.end(error);
        } else {
            fail(error.code(), error.text());
        }
        budget.remove(meter.account());
        drop();
    }

    /** Bypasses the pipeline, whose handlers would wait for their goodbyes to be written. */
    private void drop() {
        channel.unsafe().close(channel.voidPromise());
    }

    /** Flushes before the event loop waits again. Needed only for writes that no input has caused. */
    public void requestFlush() {
        if (!isFlushRequested) {
            isFlushRequested = EventLoops.execute(channel.eventLoop(), flush);
        }
    }

    private void flush() {
        core.flush();
        isFlushRequested = false;
        if (core.hasEnded()) {
            meter.onFlushed();
            return;
        } else if (isInHandshake && core.isOpened() && !hasInputEnded) {
            isInHandshake = false;
            setDeadline(0, null);
            budget.onHandshakeComplete(meter.account());
        }
        core.guard(handler::beforeFlush);
        channel.flush();
        if (handler.awaitsAcknowledgements() && isOutputOpen()) {
            TcpQuickAck.request(channel);
        }
        meter.onFlushed();
    }

    private void onEnded(CoreError error) {
        heartbeats.stop();
        meter.account().closeQuotas();
        requestFlush();
        try {
            handler.onEnded(error);
        } finally {
            channel.config().setAutoRead(true);
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(_ -> shutDownOutput());
            // After an orderly close, a slow client may have yet to read messages that are already acknowledged.
            setDeadline(error == null ? CLOSE_TIMEOUT_MS : LINGER_MS, this::drop);
            channel.closeFuture().addListener(_ -> {
                setDeadline(0, null);
                budget.remove(meter.account());
            });
        }
    }

    private void shutDownOutput() {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            tls.closeOutbound();
        } else if (channel.isActive()) {
            ((DuplexChannel) channel).shutdownOutput();
        }
    }

    private final class CoreOwner implements CoreConnection.Owner {
        @Override
        public GatewayClient client() {
            return GatewaySocket.this.client();
        }

        @Override
        public void requestFlush() {
            GatewaySocket.this.requestFlush();
        }

        @Override
        public void onFramesRead() {
            if (meter.account().isOutputScarce()) {
                // A topic's copies arrive for all its subscribers before any requested flush.
                flush();
            } else {
                requestFlush();
            }
        }

        @Override
        public Account account() {
            return meter.account();
        }

        @Override
        public void onCoreEnded(CoreError error) {
            onEnded(closeError == null ? error : closeError);
        }
    }

    /** Sees all traffic, before the protocol's handlers do. */
    private final class TrafficHandler extends ChannelDuplexHandler {
        @Override
        public void channelRead(ChannelHandlerContext context, Object input) {
            heartbeats.onRead();
            if (hasInputEnded || core.hasEnded()) {
                ReferenceCountUtil.release(input);
            } else {
                int length = ((ByteBuf) input).readableBytes();
                context.fireChannelRead(input);
                meter.onRead(length);
                requestFlush();
            }
        }

        @Override
        public void write(ChannelHandlerContext context, Object output, ChannelPromise promise) {
            heartbeats.onWrite();
            meter.onWrite(((ByteBuf) output).readableBytes());
            context.write(output, promise);
        }

        /** A decoder that lacks input asks for more, even while reading is paused. */
        @Override
        public void read(ChannelHandlerContext context) {
            if (channel.config().isAutoRead()) {
                context.read();
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                // Not from within the flush that made it writable.
                core.execute(handler::onWritable);
                requestFlush();
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelOutputShutdownEvent) {
                isOutputOpen = false;
                // A paused socket shows its end only by a failed write.
                onReset();
                core.onClientGone();
                requestFlush();
            }
            context.fireUserEventTriggered(event);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            context.fireChannelInactive();
            endInput(null);
        }
    }

    private final class FailureHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            Throwable reason = cause instanceof DecoderException && cause.getCause() != null ? cause.getCause() : cause;
            if (reason instanceof SSLException) {
                endInput(new CoreError(ErrorCode.TLS_FAILED, "TLS failed: cause=" + reason.getMessage()));
            } else if (reason instanceof IOException) {
                onReset();
                context.close();
            } else if (!core.hasEnded()) {
                core.onFailure(cause);
            }
        }
    }
}
