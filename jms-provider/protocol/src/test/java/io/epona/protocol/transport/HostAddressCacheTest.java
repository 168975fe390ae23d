package io.epona.protocol.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HostAddressCacheTest {
    private static final InetAddress OLD = new InetSocketAddress("127.0.0.2", 0).getAddress();
    private static final InetAddress NEW = new InetSocketAddress("127.0.0.3", 0).getAddress();

    private final AtomicInteger lookups = new AtomicInteger();
    private final HostAddressCache names = new HostAddressCache(this::lookUp);

    /** The name server's response; null for an unknown name. */
    private volatile CompletableFuture<InetAddress> response = CompletableFuture.completedFuture(OLD);

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        lookups.incrementAndGet();
        InetAddress address = response.join();
        if (address == null) {
            throw new UnknownHostException(host);
        }
        return new InetAddress[] {address};
    }

    private void assertResolvesSoon(InetAddress expected) {
        assertTimeoutPreemptively(Duration.ofSeconds(30), () -> {
            while (!names.resolve("mq").contains(expected)
                    && !Thread.currentThread().isInterrupted()) {
                Thread.yield();
            }
        });
    }

    @Test
    void shouldFailUntilALateNameResolves() throws Exception {
        response = CompletableFuture.completedFuture(null);
        assertThrows(UnknownHostException.class, () -> names.resolve("mq"));

        response = CompletableFuture.completedFuture(NEW);

        assertEquals(List.of(NEW), names.resolve("mq"));
    }

    @Test
    void shouldKeepTheLastAddressWhileLookupsFail() throws Exception {
        names.resolve("mq");

        response = CompletableFuture.completedFuture(null);

        assertEquals(List.of(OLD), names.resolve("mq"));
    }

    @Test
    void shouldNotWaitForASilentNameServerAndFollowItsLateResponse() throws Exception {
        names.resolve("mq");
        response = new CompletableFuture<>();
        try {
            assertEquals(List.of(OLD), names.resolve("mq"));
            assertEquals(List.of(OLD), names.resolve("mq"));
            assertTrue(lookups.get() <= 2, "calls share a lookup");
        } finally {
            response.complete(NEW);
        }

        assertResolvesSoon(NEW);
    }

    @Test
    void shouldForgetTheOldestNameBeyondTheLimit() throws Exception {
        for (int name = 0; name < HostAddressCache.MAX_NAMES; name++) {
            names.resolve("mq" + name);
        }
        assertFalse(names.lastKnown("mq0").isEmpty());

        names.resolve("another");

        assertTrue(names.lastKnown("mq0").isEmpty());
        assertFalse(names.lastKnown("mq1").isEmpty());
    }
}
