package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.CutTokens;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.transport.HostAddressCache;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loop that the connections of a {@link SharedClientResources} share; it lives as long as one of them does.
 * After it has failed, new connections get another. Thread-safe.
 */
final class SharedClientEventLoop {
    /**
     * Created eagerly: an application server may have closed the class loader by the time the last connection closes.
     */
    private final ClassLoaderLeakWorkaround leakWorkaround = new ClassLoaderLeakWorkaround();

    private final ClientPlatform platform;

    /** Outlives the loop. */
    private final KnownEpochs epochs = new KnownEpochs();

    /** Outlives the loop, for an application that has only one connection at a time. */
    private final HostAddressCache names = new HostAddressCache();

    /** Likewise. */
    private final KnownLeaders leaders = new KnownLeaders();

    private final Map<Lease, AtomicInteger> userCounts = new IdentityHashMap<>();
    /** The lease for new connections; null while there is none. */
    private Lease lease;

    /** The shared resources that a connection uses until it releases them. */
    record Lease(
            ClientLoop loop,
            SharedClientSocketPool sockets,
            DialLimiter dials,
            SilentAddresses silent,
            KnownLeaders leaders,
            Map<LeaderWatch.SearchKey, LeaderSearch> searches,
            KnownEpochs epochs,
            CutTokens cutTokens,
            IsolationTurns turns,
            SharedDnsLookups lookups,
            LargeArrayAllocator allocator,
            ClientPlatform platform) {}

    SharedClientEventLoop(ClientPlatform platform) {
        this.platform = platform;
    }

    synchronized Lease acquire() {
        if (lease == null || lease.loop().failures().cause() != null) {
            ClientLoop loop = platform.newLoop();
            lease = new Lease(
                    loop,
                    new SharedClientSocketPool(),
                    new DialLimiter(loop),
                    new SilentAddresses(loop),
                    leaders,
                    new HashMap<>(),
                    epochs,
                    new CutTokens(loop::nowNs),
                    new IsolationTurns(),
                    new SharedDnsLookups(loop, platform, names),
                    new LargeArrayAllocator(task -> platform.offload(task, "epona-client-allocator")),
                    platform);
        }
        return retain(lease);
    }

    /**
     * Like {@link #acquire}, for a further link of a connection, which must run on the same loop even if that has
     * failed.
     */
    synchronized Lease retain(Lease used) {
        userCounts.computeIfAbsent(used, unused -> new AtomicInteger()).incrementAndGet();
        return used;
    }

    /**
     * Call once per acquire, after disconnecting. The last call blocks until the loop's thread has terminated, so that
     * undeploying an application leaks nothing. Another application may connect meanwhile:
     * <ol>
     * <li>The last connection closes and detaches the loop, under the lock.
     * <li>A new connection finds no loop and starts its own.
     * <li>The old loop stops outside the lock, which blocks only the closing thread.
     * </ol>
     */
    void release(Lease used) {
        if (removeUser(used)) {
            used.loop().end();
            AsyncLogger.flush();
            leakWorkaround.clear();
        }
    }

    /** Returns whether this was the last user. */
    private synchronized boolean removeUser(Lease used) {
        if (userCounts.get(used).decrementAndGet() > 0) {
            return false;
        }
        userCounts.remove(used);
        if (lease == used) {
            lease = null;
        }
        return true;
    }
}
