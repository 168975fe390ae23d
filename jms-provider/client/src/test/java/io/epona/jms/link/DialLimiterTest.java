package io.epona.jms.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.session.ClientPlatform;
import io.epona.protocol.EponaUri;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.transport.FrameLink;
import io.epona.protocol.transport.FrameListener;
import io.epona.protocol.transport.Transports;
import io.epona.shaded.io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many connections that reconnect at once, on a virtual clock, to a broker that serves one handshake at a time. */
class DialLimiterTest {
    private static final int COUNT = 1_000;
    private static final int SILENT_PORT = 1;
    private static final int SERVING_PORT = 2;
    private static final int CONNECT_TIMEOUT_MS = 5_000;
    private static final int RESUME_TIMEOUT_MS = 10_000;

    private final EmbeddedChannel timers = new EmbeddedChannel();
    private final ArrayDeque<Transports.Endpoint> handshakes = new ArrayDeque<>();
    private long nowMs;
    private int silentDialCount;
    private int lookupCount;
    private int connectedCount;
    private int failedRoundCount;
    private int givenUpCount;
    private SharedClientEventLoop.Lease lease;

    private static <T> T fake(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @BeforeEach
    void createRuntime() {
        timers.freezeTime();
        ClientLoop loop = fake(
                ClientLoop.class,
                (proxy, method, arguments) -> method.getName().equals("nowNs")
                        ? TimeUnit.MILLISECONDS.toNanos(nowMs)
                        : method.invoke(timers.eventLoop(), arguments));
        ClientPlatform platform = fake(ClientPlatform.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "newLoop" -> loop;
            case "connect" -> connect((InetSocketAddress) arguments[0], (Transports.Endpoint) arguments[2]);
            case "offload" -> {
                lookupCount++;
                yield loop.submit((Runnable) arguments[0]);
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
        lease = new SharedClientEventLoop(platform, false).acquire();
    }

    private Object connect(InetSocketAddress address, Transports.Endpoint endpoint) {
        if (address.getPort() == SERVING_PORT) {
            handshakes.add(endpoint);
            // The kernel accepts at once, however busy the broker is.
            return timers.newSucceededFuture();
        }
        silentDialCount++;
        return timers.newPromise();
    }

    /** A connection that has just been lost. */
    private final class Connection {
        private final BrokerDialer dialer;
        private final ReconnectScheduler scheduler;

        Connection(String hosts) {
            EponaUri uri = EponaUri.parse("epona://" + hosts + "?connectTimeoutMs=" + CONNECT_TIMEOUT_MS
                    + "&resumeTimeoutMs=" + RESUME_TIMEOUT_MS);
            dialer = new BrokerDialer(uri, lease, link -> onConnected(), () -> {}, reason -> onRoundFailed());
            scheduler = new ReconnectScheduler(
                    uri, lease.loop(), new ReconnectBackoff(new Random(1)), dialer, reason -> givenUpCount++);
            scheduler.onLost("killed");
        }

        private FrameListener onConnected() {
            connectedCount++;
            dialer.onSucceeded();
            scheduler.onWelcomed();
            return new DiscardingFrameListener();
        }

        private void onRoundFailed() {
            failedRoundCount++;
            scheduler.onRoundFailed("");
        }
    }

    private void lose(int count, String hosts) {
        for (int i = 0; i < count; i++) {
            new Connection(hosts);
        }
        timers.runPendingTasks();
    }

    /** The broker spends its time on a handshake even if the client has given up on it. */
    private void serve(long durationMs, long handshakeMs) {
        for (long endMs = nowMs + durationMs; nowMs < endMs; ) {
            nowMs += handshakeMs;
            timers.advanceTimeBy(handshakeMs, TimeUnit.MILLISECONDS);
            if (!handshakes.isEmpty()) {
                handshakes.remove().listeners().apply(fake(FrameLink.class, (proxy, method, arguments) -> null));
            }
            // The timers that are due, and then the tasks that those submit.
            timers.runScheduledPendingTasks();
            timers.runPendingTasks();
        }
    }

    @Test
    void shouldReconnectAllToABrokerThatNeedsTenResumeTimeoutsForThem() {
        lose(COUNT, "127.0.0.1:" + SERVING_PORT);
        assertEquals(DialLimiter.INITIAL_LIMIT, handshakes.size());
        assertEquals(1, lookupCount);

        serve(10 * RESUME_TIMEOUT_MS, 10 * RESUME_TIMEOUT_MS / COUNT);

        assertEquals(COUNT, connectedCount);
        assertEquals(0, failedRoundCount);
        assertEquals(0, givenUpCount);
    }

    @Test
    void shouldRaiseTheLimitUpToItsMaximumWhileHandshakesAreQuick() {
        lose(COUNT, "127.0.0.1:" + SERVING_PORT);

        serve(COUNT / 2, 1);

        assertEquals(DialLimiter.MAX_LIMIT, handshakes.size());
    }

    @Test
    void shouldKeepBothTimeoutsOfQueuedAttemptsWhileNobodyResponds() {
        lose(COUNT, "127.0.0.1:" + SILENT_PORT);

        serve(CONNECT_TIMEOUT_MS - 10, 10);
        assertEquals(0, failedRoundCount);
        serve(10, 10);
        assertEquals(COUNT, failedRoundCount);
        serve(RESUME_TIMEOUT_MS - CONNECT_TIMEOUT_MS - 10, 10);
        assertEquals(0, givenUpCount);
        serve(10, 10);
        assertEquals(COUNT, givenUpCount);
    }

    @Test
    void shouldFailOverFromASilentNodeWithinOneConnectTimeout() {
        lose(COUNT, "127.0.0.1:" + SILENT_PORT + ",127.0.0.1:" + SERVING_PORT);

        serve(CONNECT_TIMEOUT_MS, 10);
        serve(COUNT, 1);

        assertEquals(COUNT, connectedCount);
        assertTrue(silentDialCount < COUNT, "dials=" + silentDialCount);
    }

    @Test
    void shouldNotQueueBehindAttemptsAtAnotherEndpoint() {
        lose(COUNT, "127.0.0.1:" + SILENT_PORT);
        lose(1, "127.0.0.1:" + SERVING_PORT);

        serve(1, 1);

        assertEquals(1, connectedCount);
    }
}
