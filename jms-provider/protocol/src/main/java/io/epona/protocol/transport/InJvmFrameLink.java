package io.epona.protocol.transport;

import io.epona.buffer.NioBuffer;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.Protocol;
import io.epona.protocol.loop.EventLoops;
import io.epona.protocol.loop.LoopClock;
import io.epona.shaded.io.netty.buffer.ByteBuf;
import io.epona.shaded.io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * One end of a link within the JVM: written frames are passed to the other end's event loop. Frames are not validated,
 * because both ends are this library.
 */
final class InJvmFrameLink implements FrameLink, OutboundFrameMemoryBudget.Backlog {
    private static final AsyncLogger LOGGER = AsyncLogger.of(InJvmFrameLink.class);
    private static final long HIGH_WATER_MARK = 1024 * 1024;
    private static final long LOW_WATER_MARK = 512 * 1024;

    private final String name;
    private final List<String> peerNames;
    private final EventLoop loop;
    private final NioBuffer view = new NioBuffer();
    private final ArrayDeque<ByteBuf> held = new ArrayDeque<>();
    /** Bytes written by this end that the peer has not read yet. */
    private final AtomicLong unreadBytes = new AtomicLong();

    private final AtomicLong cachedKindsVersion = new AtomicLong();

    /** Null for none. */
    private OutboundFrameMemoryBudget budget;

    private long writtenBytes;
    private InJvmFrameLink peer;
    /** Null except at the broker's end of a gateway's link. */
    private GatewayClient gatewayClient;

    private FrameListener listener;
    private boolean isReading = true;
    private volatile long lastReadNs;
    private boolean isClosedByPeer;
    private boolean isClosed;

    private InJvmFrameLink(String name, List<String> peerNames, EventLoop loop) {
        this.peerNames = peerNames;
        this.name = name;
        this.loop = loop;
    }

    /** Creates both ends of a link. Each gets its listener on its own event loop before any frame can arrive. */
    static void connect(
            String name, List<String> certificateNames, Transports.Endpoint accepting, Transports.Endpoint connecting) {
        connect(new InJvmFrameLink(name, certificateNames, accepting.loop()), accepting, connecting);
    }

    /** The same for a gateway: the accepting end describes the gateway's client. */
    static void connect(GatewayClient gatewayClient, Transports.Endpoint accepting, Transports.Endpoint connecting) {
        InJvmFrameLink server =
                new InJvmFrameLink(gatewayClient.protocol(), gatewayClient.certificateNames(), accepting.loop());
        server.gatewayClient = gatewayClient;
        connect(server, accepting, connecting);
    }

    private static void connect(InJvmFrameLink server, Transports.Endpoint accepting, Transports.Endpoint connecting) {
        InJvmFrameLink client = new InJvmFrameLink(server.name, List.of(), connecting.loop());
        server.peer = client;
        client.peer = server;
        server.lastReadNs = LoopClock.nanoTime(server.loop);
        client.lastReadNs = server.lastReadNs;
        server.loop.execute(() -> {
            if (accepting.budgets() != null) {
                server.budget = accepting.budgets().outbound();
                server.budget.add(server);
            }
            server.listener = accepting.listeners().apply(server);
            if (!EventLoops.execute(
                    client.loop, () -> client.listener = connecting.listeners().apply(client))) {
                server.end();
            }
        });
    }

    @Override
    public void write(ByteBuf frames) {
        handOver(List.of(frames));
    }

    /**
     * In one task, or the peer would wake up for a batch's first buffer, and spend a write or an fsync on that alone.
     */
    @Override
    public void writeAll(Supplier<ByteBuf> buffers) {
        List<ByteBuf> all = new ArrayList<>();
        for (ByteBuf frames = buffers.get(); frames != null; frames = buffers.get()) {
            all.add(frames);
        }
        handOver(all);
    }

    private void handOver(List<ByteBuf> buffers) {
        for (ByteBuf frames : buffers) {
            writtenBytes += frames.readableBytes();
            unreadBytes.addAndGet(frames.readableBytes());
        }
        if (!EventLoops.execute(peer.loop, () -> peer.receive(buffers))) {
            // The other side shut its event loop down without closing the link, as a stopped broker does.
            buffers.forEach(ByteBuf::release);
            loop.execute(this::end);
        }
    }

    @Override
    public boolean tryWriteDirectly(ByteBuf frames) {
        return false;
    }

    private void receive(List<ByteBuf> buffers) {
        lastReadNs = LoopClock.nanoTime(loop);
        if (isClosed) {
            buffers.forEach(ByteBuf::release);
        } else {
            // Always behind the held frames: a send that overtook them would make them look like duplicates.
            held.addAll(buffers);
            deliverHeld();
        }
    }

    private void deliver(ByteBuf frames) {
        int length = frames.readableBytes();
        try {
            while (!isClosed && frames.isReadable()) {
                int start = frames.readerIndex();
                int frameLength = frames.getIntLE(start);
                ByteBuffer memory = frames.nioBufferCount() == 1
                        ? frames.internalNioBuffer(start + Protocol.LENGTH_PREFIX, frameLength)
                        : frames.nioBuffer(start + Protocol.LENGTH_PREFIX, frameLength);
                view.wrap(memory.order(ByteOrder.LITTLE_ENDIAN), memory.position(), frameLength);
                listener.onFrame(view, 0, frameLength);
                frames.readerIndex(start + Protocol.LENGTH_PREFIX + frameLength);
            }
        } finally {
            frames.release();
            peer.onRead(length);
        }
    }

    private void onRead(int length) {
        long after = unreadBytes.addAndGet(-length);
        if (after <= LOW_WATER_MARK && after + length > LOW_WATER_MARK) {
            // If the loop has ended, nobody waits to write.
            EventLoops.execute(loop, this::notifyWritable);
        }
    }

    private void notifyWritable() {
        if (!isClosed) {
            listener.onWritabilityChanged();
        }
    }

    @Override
    public boolean isWritable() {
        return unreadBytes.get() < HIGH_WATER_MARK;
    }

    @Override
    public long backlogLength() {
        return unreadBytes.get();
    }

    @Override
    public void setReading(boolean isReading) {
        this.isReading = isReading;
        if (isReading && !held.isEmpty()) {
            loop.execute(this::deliverHeld);
        }
    }

    private void deliverHeld() {
        while (isReading && !held.isEmpty()) {
            lastReadNs = LoopClock.nanoTime(loop);
            deliver(held.poll());
            listener.onFramesEnd();
        }
        if (isClosedByPeer && held.isEmpty()) {
            end();
        }
    }

    @Override
    public void setMaxFrameLength(int length) {
        // Frames come from this library, which keeps to the limits when it writes.
    }

    @Override
    public void close() {
        for (InJvmFrameLink side : List.of(peer, this)) {
            if (!EventLoops.execute(side.loop, side == this ? this::end : side::onClosedByPeer)) {
                // That side's event loop has ended, and with it everything on it.
                side.unreadBytes.set(0);
            }
        }
    }

    /** As on a socket, the frames that the peer wrote before it closed are read first. */
    private void onClosedByPeer() {
        isClosedByPeer = true;
        deliverHeld();
    }

    private void end() {
        if (!isClosed) {
            isClosed = true;
            if (budget != null) {
                budget.remove(this);
            }
            for (ByteBuf frames = held.poll(); frames != null; frames = held.poll()) {
                frames.release();
            }
            listener.onClosed();
        }
    }

    @Override
    public long heldBytes() {
        return unreadBytes.get();
    }

    @Override
    public long sentProgress() {
        return writtenBytes - unreadBytes.get();
    }

    @Override
    public void evict(String reason) {
        LOGGER.warn("link closed: peer={} reason={}", remoteAddress(), reason);
        close();
    }

    @Override
    public long lastReadNs() {
        // A gateway watches its client by that protocol's own heartbeats.
        return gatewayClient == null ? lastReadNs : LoopClock.nanoTime(loop);
    }

    @Override
    public boolean isConfidential() {
        return gatewayClient == null || gatewayClient.isConfidential();
    }

    @Override
    public GatewayClient gatewayClient() {
        return gatewayClient;
    }

    @Override
    public void invalidateCachedKinds() {
        peer.cachedKindsVersion.incrementAndGet();
    }

    @Override
    public long cachedKindsVersion() {
        return cachedKindsVersion.get();
    }

    @Override
    public List<String> peerNames() {
        return peerNames;
    }

    @Override
    public String remoteAddress() {
        return gatewayClient == null ? "vm://" + name : gatewayClient.address();
    }
}
