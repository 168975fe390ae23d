package io.epona.jms.shard;

import io.epona.jms.link.SharedClientResources;
import io.epona.jms.link.SilentShards;
import io.epona.jms.session.SessionLink;
import io.epona.protocol.loop.ClientLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * A connection's first attempt to reach a shard. Until it has ended, the shard is neither reachable nor known to be
 * down. Any thread.
 */
final class FirstAttempt {
    private final SilentShards silentShards;
    private final CompletableFuture<Void> ended;
    private final CompletableFuture<Void> endedOrSilent;

    FirstAttempt(SharedClientResources resources) {
        silentShards = resources.silentShards();
        ended = resources.platform().newFuture();
        endedOrSilent = resources.platform().newFuture();
    }

    /** Starts to measure the shard's silence. Event loop. */
    void begin(ClientLoop loop, long deploymentId, int shard) {
        if (silentShards.contains(deploymentId, shard, loop.nowNs())) {
            endedOrSilent.complete(null);
            return;
        }
        Future<?> timer = loop.schedule(
                () -> {
                    silentShards.add(deploymentId, shard, loop.nowNs());
                    endedOrSilent.complete(null);
                },
                SessionLink.SILENCE_MS,
                TimeUnit.MILLISECONDS);
        ended.thenRun(() -> timer.cancel(false));
    }

    /** The attempt has succeeded or failed, or the link is closed. */
    void end() {
        ended.complete(null);
        endedOrSilent.complete(null);
    }

    /** Blocks until the attempt has ended, which the connect timeout bounds. */
    void await() {
        ended.join();
    }

    /** Like {@link #await}, but not for a shard that is silent. */
    void awaitUnlessSilent() {
        endedOrSilent.join();
    }
}
