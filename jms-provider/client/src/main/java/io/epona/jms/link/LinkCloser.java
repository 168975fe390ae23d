package io.epona.jms.link;

import io.epona.protocol.WaitTimeouts;
import io.epona.protocol.loop.ClientLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the close of a connection's link, since a broker that does not respond or read must not block it. The broker
 * gets a second to end the link; then the client ends it, and waits as long as its own large frames make progress.
 * Event loop only.
 */
final class LinkCloser {
    private static final long TIMEOUT_MS = 1_000;

    private final ClientLoop loop;
    private final long progressTimeoutNs;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    /** Until then, a close waits for the large frame that last made progress. */
    private long transferDeadlineNs;

    LinkCloser(ClientLoop loop, long progressTimeoutMs) {
        this.loop = loop;
        this.progressTimeoutNs = TimeUnit.MILLISECONDS.toNanos(progressTimeoutMs);
        this.transferDeadlineNs = loop.nowNs();
    }

    void onTransferProgress() {
        transferDeadlineNs = loop.nowNs() + progressTimeoutNs;
    }

    /**
     * Starts waiting for {@link #onClosed}.
     *
     * @param reader that of the link; null if there is none
     * @param whenClosed runs once the link is closed, or after the timeouts
     */
    void await(FrameReader reader, Runnable whenClosed) {
        closed.thenRun(whenClosed);
        if (reader == null) {
            onClosed();
            return;
        }
        if (reader.link().isInterleaving()) {
            // The large frame may still wait for its first acknowledgement.
            onTransferProgress();
        }
        afterTimeout(() -> {
            reader.close();
            afterTimeout(this::giveUpIfStalled);
        });
    }

    void onClosed() {
        closed.complete(null);
    }

    private void afterTimeout(Runnable task) {
        Future<?> timer = loop.schedule(task, TIMEOUT_MS, TimeUnit.MILLISECONDS);
        closed.thenRun(() -> timer.cancel(false));
    }

    private void giveUpIfStalled() {
        if (loop.nowNs() - transferDeadlineNs < 0) {
            afterTimeout(this::giveUpIfStalled);
        } else {
            WaitTimeouts.warn("connectionClose", TIMEOUT_MS);
            onClosed();
        }
    }
}
