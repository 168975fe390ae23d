package io.epona.system.jms.shard;

import io.epona.system.proxy.FrameProxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Holds back the next frame of one type, and all that follow it on its socket, until it is closed. */
final class HeldFrame implements AutoCloseable {
    private final CompletableFuture<Void> arrival = new CompletableFuture<>();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    HeldFrame(FrameProxy proxy, int heldTemplate) {
        proxy.rule((_, template, frame) -> {
            if (template == heldTemplate && arrival.complete(null)) {
                release.join();
            }
            return frame.limit();
        });
    }

    /** Blocks until the frame has reached the proxy. */
    void await() throws Exception {
        arrival.get(ShardedJmsTest.TIMEOUT_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        release.complete(null);
    }
}
