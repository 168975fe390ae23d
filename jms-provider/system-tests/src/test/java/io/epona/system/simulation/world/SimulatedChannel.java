package io.epona.system.simulation.world;

import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.buffer.Unpooled;
import io.epona.shaded.io.netty.channel.AbstractChannel;
import io.epona.shaded.io.netty.channel.ChannelConfig;
import io.epona.shaded.io.netty.channel.ChannelMetadata;
import io.epona.shaded.io.netty.channel.ChannelOutboundBuffer;
import io.epona.shaded.io.netty.channel.ChannelPromise;
import io.epona.shaded.io.netty.channel.DefaultChannelConfig;
import io.epona.shaded.io.netty.channel.EventLoop;
import java.net.SocketAddress;

/** One end of a simulated socket, as a Netty channel with the real outbound buffer, water marks and auto-read. */
final class SimulatedChannel extends AbstractChannel {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);
    private static final int MAX_READS = 16;

    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final SimulatedEventLoop loop;
    private final SocketAddress local;
    private final SocketAddress remote;
    private final SimulatedStream input;
    private final SimulatedStream output;
    private boolean isOpen = true;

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

    /** Writes and reads what the streams allow. Event loop. */
    void serve() {
        if (isOpen && input.isReset()) {
            unsafe().close(voidPromise());
        } else if (isOpen) {
            ((SimulatedUnsafe) unsafe()).writeFlushed();
            readAvailable();
        }
    }

    private void readAvailable() {
        int readCount = 0;
        while (isOpen && config.isAutoRead() && input.hasData() && readCount < MAX_READS) {
            readCount++;
            pipeline().fireChannelRead(Unpooled.wrappedBuffer(input.read()));
        }
        if (readCount > 0) {
            pipeline().fireChannelReadComplete();
        } else if (isOpen && config.isAutoRead() && input.isAtEnd()) {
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
    protected void doWrite(ChannelOutboundBuffer pending) {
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
        output.closeWriter();
        input.closeReader();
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
