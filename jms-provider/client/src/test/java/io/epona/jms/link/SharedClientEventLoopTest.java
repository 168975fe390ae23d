package io.epona.jms.link;

import static io.epona.jms.Await.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.link.SharedClientEventLoop.Lease;
import io.epona.jms.session.ClientPlatform;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SharedClientEventLoopTest {
    private final SharedClientEventLoop shared = new SharedClientEventLoop(ClientPlatform.SYSTEM, true);

    /** Releases a lease and acquires the next before any timer of its loop can run. */
    private Lease replace(Lease lease, Runnable meanwhile) {
        CompletableFuture<Void> isReplaced = new CompletableFuture<>();
        lease.loop().execute(isReplaced::join);
        try {
            shared.release(lease);
            meanwhile.run();
            return shared.acquire();
        } finally {
            isReplaced.complete(null);
        }
    }

    @Test
    void shouldEndTheLoopWithinTheLastReleaseUnlessItLingers() {
        SharedClientEventLoop strict = new SharedClientEventLoop(ClientPlatform.SYSTEM, false);
        Lease lease = strict.acquire();

        strict.release(lease);

        assertTrue(lease.loop().isTerminated());
    }

    @Test
    void shouldPassALingeringLoopToTheNextConnectionAndEndItAfterTheLast() throws Exception {
        Lease first = shared.acquire();

        Lease second = replace(first, () -> {});

        assertSame(first.loop(), second.loop());
        assertNotSame(first.cutTokens(), second.cutTokens());
        // Runs after the timer of the first release.
        second.loop()
                .schedule(() -> {}, SharedClientEventLoop.LINGER_MS, TimeUnit.MILLISECONDS)
                .get();
        assertFalse(second.loop().isShuttingDown());
        shared.release(second);
        await(second.loop()::isTerminated, "the end of the loop");
    }

    @Test
    void shouldReplaceAndEndALoopThatFailsWhileItLingers() {
        Lease first = shared.acquire();

        Lease second = replace(first, () -> first.loop().failures().failAll(new IllegalStateException("injected")));
        shared.release(second);

        assertNotSame(first.loop(), second.loop());
        await(() -> first.loop().isTerminated() && second.loop().isTerminated(), "the end of both loops");
    }
}
