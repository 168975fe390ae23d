package io.epona.protocol.transport;

import io.epona.protocol.loop.NettyDefaults;
import io.epona.shaded.io.netty.channel.EventLoop;
import io.epona.shaded.io.netty.util.internal.PlatformDependent;

/** The file descriptors and the direct memory that all accepted sockets of an event loop may use. Event loop only. */
public final class SocketResourceBudgets {
    static {
        NettyDefaults.install();
    }

    /** While others wait for its memory, a socket that makes no progress for this long is closed. */
    public static final long STALL_TIMEOUT_MS = 5_000;

    private final FileDescriptorBudget descriptors;
    private final SpareFrameBuffers spares;
    private final InboundFrameMemoryBudget inbound;
    private final OutboundFrameMemoryBudget outbound;

    /**
     * @param socketLimit how many sockets may be open
     * @param bufferLimit bytes for partly received frames, as many again for unsent ones, and a quarter as many for
     *     spare buffers
     */
    public SocketResourceBudgets(EventLoop loop, int socketLimit, long bufferLimit, long stallTimeoutMs) {
        descriptors = new FileDescriptorBudget(socketLimit);
        spares = new SpareFrameBuffers(loop, bufferLimit / 4);
        inbound = new InboundFrameMemoryBudget(loop, bufferLimit, stallTimeoutMs);
        outbound = new OutboundFrameMemoryBudget(loop, bufferLimit, stallTimeoutMs, spares);
    }

    /** Bytes of direct memory that this JVM may allocate. Any thread. */
    public static long maxDirectMemory() {
        return PlatformDependent.maxDirectMemory();
    }

    FileDescriptorBudget descriptors() {
        return descriptors;
    }

    SpareFrameBuffers spares() {
        return spares;
    }

    InboundFrameMemoryBudget inbound() {
        return inbound;
    }

    public OutboundFrameMemoryBudget outbound() {
        return outbound;
    }

    /** How many sockets have completed the handshake. */
    public int socketCount() {
        return descriptors.establishedCount();
    }

    /** How many sockets may complete the handshake, without the reserve for administrators. */
    public int socketLimit() {
        return descriptors.establishedLimit(false);
    }

    /** Bytes that partly received and unsent frames hold now. */
    public long bufferBytes() {
        return inbound.used() + outbound.used();
    }
}
