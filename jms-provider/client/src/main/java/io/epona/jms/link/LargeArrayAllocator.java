package io.epona.jms.link;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Allocates the arrays of large frames off the event loop. Zeroing memory that the process has never touched takes up
 * to several milliseconds per MiB, which would delay all connections. One thread allocates them in turn, so that many
 * subscribers of one message do not occupy all cores, and exits when none is left. Thread-safe.
 */
final class LargeArrayAllocator {
    private final Executor newThread;

    /** Bounded by the unfinished frames that the sockets allow. */
    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private final AtomicInteger pendingCount = new AtomicInteger();

    private record Request(int length, CompletableFuture<byte[]> array) {}

    /** @param newThread runs a task on a thread of its own */
    LargeArrayAllocator(Executor newThread) {
        this.newThread = newThread;
    }

    /** Returns a future to poll or cancel. Its result is null if the heap has no room. */
    CompletableFuture<byte[]> allocate(int length) {
        Request request = new Request(length, new CompletableFuture<>());
        requests.add(request);
        if (pendingCount.getAndIncrement() == 0) {
            try {
                newThread.execute(this::allocateAll);
            } catch (OutOfMemoryError noThread) {
                allocateAll();
            }
        }
        return request.array();
    }

    private void allocateAll() {
        do {
            Request request = requests.remove();
            if (!request.array().isCancelled()) {
                request.array().complete(tryAllocate(request.length()));
            }
        } while (pendingCount.decrementAndGet() > 0);
    }

    /** Allocates on the calling thread. Returns null if the heap has no room. */
    static byte[] tryAllocate(int length) {
        // With -XX:+ExitOnOutOfMemoryError, the attempt would end the process.
        if (length > Runtime.getRuntime().maxMemory()) {
            return null;
        }
        try {
            return new byte[length];
        } catch (OutOfMemoryError e) {
            return null;
        }
    }
}
