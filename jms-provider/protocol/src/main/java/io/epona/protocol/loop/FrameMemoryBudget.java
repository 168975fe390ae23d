package io.epona.protocol.loop;

import io.epona.shaded.io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;

/** The memory that the {@link FrameBufferPool}s of a process share, in bytes. Thread-safe. */
public final class FrameMemoryBudget {
    static {
        NettyDefaults.install();
    }

    /** Leaves most of the direct memory to the application, whose own sockets and files need it too. */
    static final FrameMemoryBudget PROCESS = new FrameMemoryBudget(
            PlatformDependent.maxDirectMemory() / 3, Runtime.getRuntime().maxMemory() / 16);

    private final long directLimit;
    private final long usedLimit;
    private final AtomicLong direct = new AtomicLong();
    private final AtomicLong used = new AtomicLong();

    /**
     * @param directLimit for direct buffers, whether in use or pooled; further buffers are on the heap
     * @param usedLimit for the buffers in use, of either kind; beyond it, senders wait
     */
    public FrameMemoryBudget(long directLimit, long usedLimit) {
        this.directLimit = directLimit;
        this.usedLimit = usedLimit;
    }

    long directLimit() {
        return directLimit;
    }

    boolean tryReserveDirect(long bytes) {
        return direct.getAndUpdate(held -> held + bytes <= directLimit ? held + bytes : held) + bytes <= directLimit;
    }

    void releaseDirect(long bytes) {
        direct.addAndGet(-bytes);
    }

    void addUsed(long bytes) {
        used.addAndGet(bytes);
    }

    boolean isExceeded() {
        return used.get() > usedLimit;
    }
}
