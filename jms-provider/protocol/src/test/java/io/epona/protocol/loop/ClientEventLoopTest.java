package io.epona.protocol.loop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which thread runs the client event loop: its own, or an application thread that makes one request after another. */
class ClientEventLoopTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long LONG_NS = TIMEOUT.toNanos();

    private final ClientEventLoop loop = EventLoops.newClientLoop("test-client");

    @AfterEach
    void stop() {
        loop.shutdownGracefully(0, LONG_NS, TimeUnit.NANOSECONDS).awaitUninterruptibly();
    }

    /** Issues requests one at a time until this thread gets to run the loop. */
    private void borrow() {
        while (!loop.tryBorrow()) {
            loop.beginWait();
            loop.endWait(true);
        }
    }

    private void onLoan(Runnable test) {
        // The loop starts with its first task.
        askWhoRuns().join();
        assertTimeoutPreemptively(TIMEOUT, () -> {
            borrow();
            test.run();
        });
    }

    private CompletableFuture<Thread> askWhoRuns() {
        CompletableFuture<Thread> runner = new CompletableFuture<>();
        loop.execute(() -> runner.complete(Thread.currentThread()));
        return runner;
    }

    @Test
    void runsTasksOnTheThreadThatWaits() {
        onLoan(() -> {
            CompletableFuture<Thread> runner = askWhoRuns();
            loop.runBorrowed(LONG_NS);
            assertEquals(Thread.currentThread(), runner.join());
        });
    }

    @Test
    void goesBackToItsThreadWhenAnotherNeedsItBetweenCalls() {
        onLoan(() -> {
            loop.runBorrowed(1);
            assertNotEquals(Thread.currentThread(), askWhoRuns().join());
        });
    }

    @Test
    void goesBackToItsThreadWhenNobodyAsksAnyMore() {
        onLoan(() -> {
            CompletableFuture<Thread> runner = new CompletableFuture<>();
            assertFalse(loop.inEventLoop());
            loop.runBorrowed(1);
            loop.schedule(() -> runner.complete(Thread.currentThread()), 1, TimeUnit.MILLISECONDS);
            assertNotEquals(Thread.currentThread(), runner.join());
        });
    }

    @Test
    void staysWithItsThreadWhileSeveralWait() {
        onLoan(() -> {
            loop.runBorrowed(1);
            loop.beginWait();
            assertFalse(loop.tryBorrow());
            loop.endWait(false);
        });
    }

    @Test
    void leavesAnInterruptToWhomItIsMeantFor() {
        onLoan(() -> {
            Thread.currentThread().interrupt();
            loop.runBorrowed(LONG_NS);
            assertTrue(Thread.interrupted());
        });
    }

    @Test
    void knowsItsThread() {
        assertEquals(askWhoRuns().join(), askWhoRuns().join());
        assertFalse(loop.inEventLoop());
    }
}
