package io.epona.system.simulation.world;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.AbstractChannel;
import io.epona.shaded.io.netty.channel.ChannelConfig;
import io.epona.shaded.io.netty.channel.ChannelFuture;
import io.epona.shaded.io.netty.channel.ChannelMetadata;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.epona.shaded.io.netty.channel.ChannelPromise;
import io.epona.shaded.io.netty.channel.DefaultChannelConfig;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.channel.RecvByteBufAllocator;
import io.epona.shaded.io.netty.channel.socket.DuplexChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.function.Consumer;

/**
 * One end of a simulated socket, as a Netty channel with the real outbound buffer, water marks, read sizes and
 * auto-read. After a reset its writes fail, and like an epoll channel it reads what has arrived even while reading is
 * paused.
 */
final class SimulatedChannel extends AbstractChannel implements DuplexChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final int MAX_READS = 16;

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final SimulatedEventLoop loop;
    private final SocketAddress local;
    private final SocketAddress remote;
    private final SimulatedStream input;
    private final SimulatedStream output;
    private Consumer<ByteBuf> tap = _ -> {};
    private boolean isOpen = true;
    private boolean isOutputShutdown;

    SimulatedChannel(
            SimulatedEventLoop loop,
            SocketAddress local,
            SocketAddress remote,
            SimulatedStream input,
            SimulatedStream output) {
        super(null);
        this.loop = loop;
        this.local = local;
        this.remote = remote;
        this.input = input;
        this.output = output;
        input.onReadable(this::onReady);
        output.onWritable(this::onReady);
    }

    private void onReady() {
        if (isOpen && isRegistered()) {
            loop.onReady(this);
        }
    }

    /** @param observer sees all that is written, also if it is never sent, and must not change the buffer */
    void tap(Consumer<ByteBuf> observer) {
        tap = observer;
    }

    @Override
    protected Object filterOutboundMessage(Object message) {
        tap.accept((ByteBuf) message);
        return message;
    }

    /** Writes and reads what the streams allow. Event loop. */
    void serve() {
        if (isOpen) {
            ((SimulatedUnsafe) unsafe()).writeFlushed();
            readAvailable();
        }
    }

    @SuppressWarnings("deprecation") // Netty's own channels use this type, which its successor extends.
    private void readAvailable() {
        RecvByteBufAllocator.Handle sizes = unsafe().recvBufAllocHandle();
        sizes.reset(config);
        int readCount = 0;
        while (isOpen && input.hasData() && (input.isReset() || config.isAutoRead() && readCount < MAX_READS)) {
            readCount++;
            sizes.attemptedBytesRead(sizes.guess());
            ByteBuf bytes = input.read(sizes.guess());
            sizes.lastBytesRead(bytes.readableBytes());
            pipeline().fireChannelRead(bytes);
        }
        if (readCount > 0) {
            sizes.readComplete();
            pipeline().fireChannelReadComplete();
        }
        if (isOpen && (input.isReset() || readCount == 0 && config.isAutoRead() && input.isAtEnd())) {
            unsafe().close(voidPromise());
        }
    }

    @Override
    protected void doBeginRead() {
        if (input.hasData() || input.isAtEnd() || input.isReset()) {
            loop.onReady(this);
        }
    }

    @Override
    protected void doWrite(ChannelOutboundBuffer pending) throws IOException {
        if (input.isReset()) {
            throw new IOException("Broken pipe");
        }
        for (ByteBuf next = (ByteBuf) pending.current(); next != null; next = (ByteBuf) pending.current()) {
            if (!next.isReadable()) {
                pending.remove();
            } else if (output.hasRoom()) {
                pending.removeBytes(output.write(next));
            } else {
                return;
            }
        }
    }

    @Override
    protected void doClose() {
        isOpen = false;
        loop.onClosed(this);
        input.closeReader(output);
    }

    @Override
    protected void doShutdownOutput() {
        isOutputShutdown = true;
        output.closeWriter();
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        ((SimulatedUnsafe) unsafe()).shutdownOutput(promise);
        return promise;
    }

    @Override
    public boolean isOutputShutdown() {
        return isOutputShutdown || !isOpen;
    }

    @Override
    public ChannelFuture shutdownInput() {
        return shutdownInput(newPromise());
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        throw new UnsupportedOperationException("only a close ends the input");
    }

    @Override
    public boolean isInputShutdown() {
        return !isOpen;
    }

    @Override
    public ChannelFuture shutdown() {
        return shutdownInput();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        return shutdownInput(promise);
    }

    @Override
    public boolean isShutdown() {
        return !isOpen;
    }

    private final class SimulatedUnsafe extends AbstractUnsafe {
        void writeFlushed() {
            flush0();
        }

        @Override
        public void connect(SocketAddress to, SocketAddress from, ChannelPromise promise) {
            throw new UnsupportedOperationException("it is created connected");
        }
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new SimulatedUnsafe();
    }

    @Override
    protected boolean isCompatible(EventLoop other) {
        return other == loop;
    }

    @Override
    protected SocketAddress localAddress0() {
        return local;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return remote;
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("it is created connected");
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }
}
