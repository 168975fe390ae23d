package io.epona.cluster.raft;

import io.epona.cluster.files.ResyncPinnedFiles;
import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/** Tasks for the Raft thread. Aeron's clients are not thread-safe, so other threads go through this queue. */
final class RaftTaskQueue {
    private static final long LIMIT_S = 5;

    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private final Runnable onAdded;

    RaftTaskQueue(Runnable onAdded) {
        this.onAdded = onAdded;
    }

    void submit(Runnable task) {
        waiting.add(task);
        onAdded.run();
    }

    /** Blocks until the files are pinned. If that takes too long, a pin that comes later is released. */
    ResyncPinnedFiles call(Callable<ResyncPinnedFiles> pin) throws IOException {
        CompletableFuture<ResyncPinnedFiles> result = new CompletableFuture<>();
        submit(() -> {
            try {
                ResyncPinnedFiles pinned = pin.call();
                if (!result.complete(pinned)) {
                    pinned.release().getAsBoolean();
                }
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        try {
            return result.orTimeout(LIMIT_S, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new IOException("Raft log cannot be pinned: cause=" + e.getCause(), e);
        }
    }

    /** On the Raft thread. */
    void runWaiting() {
        for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            task.run();
        }
    }
}
