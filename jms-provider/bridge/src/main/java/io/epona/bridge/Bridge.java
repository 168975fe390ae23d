package io.epona.bridge;

import io.epona.bridge.flow.Flow;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/** Runs flows until it is stopped, each on a thread of its own. Thread-safe. */
public final class Bridge {
    private static final long STOP_TIMEOUT_S = 10;

    private final List<Flow> flows;
    private final CountDownLatch ended;
    private final CompletableFuture<Void> outcome = new CompletableFuture<>();

    private Bridge(List<Flow> flows) {
        this.flows = flows;
        ended = new CountDownLatch(flows.size());
    }

    public static Bridge start(List<Flow> flows) {
        Bridge bridge = new Bridge(List.copyOf(flows));
        for (Flow flow : flows) {
            Thread thread = new Thread(
                    () -> bridge.run(flow), "epona-bridge " + flow.ends().source());
            thread.setDaemon(true);
            thread.setUncaughtExceptionHandler((_, failure) -> bridge.outcome.completeExceptionally(failure));
            thread.start();
        }
        return bridge;
    }

    private void run(Flow flow) {
        try {
            flow.run(Long.MAX_VALUE);
        } finally {
            ended.countDown();
        }
    }

    /**
     * Blocks until the bridge has stopped.
     *
     * @throws ExecutionException if a flow has died of an error that no retry can fix, such as too little memory
     */
    public void await() throws InterruptedException, ExecutionException {
        outcome.get();
    }

    /** Waits a while for the current batches. A flow that is blocked for longer is left to its daemon thread. */
    public void stop() {
        flows.forEach(Flow::stop);
        try {
            ended.await(STOP_TIMEOUT_S, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        outcome.complete(null);
    }
}
