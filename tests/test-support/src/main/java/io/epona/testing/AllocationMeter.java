package io.epona.testing;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;

/**
 * Adds up the heap that the calling thread allocates in marked sections. The JIT only removes allocations, so an upper
 * bound that holds in the interpreter holds on any machine. Not thread-safe.
 */
public final class AllocationMeter {
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private long startBytes;
    private long bytes;

    /** Begins a section. */
    public void start() {
        startBytes = threads.getCurrentThreadAllocatedBytes();
    }

    /** Ends a section. */
    public void stop() {
        bytes += threads.getCurrentThreadAllocatedBytes() - startBytes;
    }

    /** Returns the bytes of all sections since the last call. */
    public long takeBytes() {
        long taken = bytes;
        bytes = 0;
        return taken;
    }
}
