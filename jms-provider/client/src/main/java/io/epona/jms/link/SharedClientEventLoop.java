package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.CutTokens;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.loop.ClientLoop;
import io.epona.protocol.scram.ScramKeyCache;
import io.epona.protocol.tls.ClientTlsContexts;
import io.epona.protocol.transport.HostAddressCache;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The event loop that the connections of a {@link SharedClientResources} share; it lives as long as one of them does,
 * or lingers a moment longer. After it has failed, new connections get another. Thread-safe.
 */
final class SharedClientEventLoop {
    /** Starting and ending a loop costs as much as a connection, which matters only if the next one follows soon. */
    static final long LINGER_MS = 100;

    /**
     * Created eagerly: an application server may have closed the class loader by the time the last connection closes.
     */
    private final ClassLoaderLeakWorkaround leakWorkaround = new ClassLoaderLeakWorkaround();

    private final ClientPlatform platform;
    private final boolean lingers;

    /** Outlives the loop. */
    private final KnownEpochs epochs = new KnownEpochs();

    /** Outlives the loop, for an application that has only one connection at a time. */
    private final HostAddressCache names = new HostAddressCache();

    /** Likewise. */
    private final KnownLeaders leaders = new KnownLeaders();

    /** Likewise. */
    private final ClientTlsContexts tlsContexts = new ClientTlsContexts();

    /** Likewise. */
    private final ScramKeyCache keys = new ScramKeyCache();

    private final Map<Lease, AtomicInteger> userCounts = new IdentityHashMap<>();
    /** The lease for new connections; null while there is none. */
    private Lease lease;

    /** The released lease whose loop lingers; null if there is none. */
    private Lease lingering;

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
            ClientTlsContexts tlsContexts,
            ScramKeyCache keys,
            LargeArrayAllocator allocator,
            ClientPlatform platform) {}

    /** @param lingers whether the loop waits for another connection after the last one has closed */
    SharedClientEventLoop(ClientPlatform platform, boolean lingers) {
        this.lingers = lingers;
        this.platform = platform;
    }

    synchronized Lease acquire() {
        if (lease == null || lease.loop().failures().cause() != null) {
            ClientLoop loop = takeLoop();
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
                    tlsContexts,
                    keys,
                    new LargeArrayAllocator(task -> platform.offload(task, "epona-client-allocator")),
                    platform);
        }
        return retain(lease);
    }

    private ClientLoop takeLoop() {
        if (lingering == null || lingering.loop().failures().cause() != null) {
            return platform.newLoop();
        }
        ClientLoop loop = lingering.loop();
        lingering = null;
        return loop;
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
     * Call once per acquire, after disconnecting. Unless the loop lingers, the last call blocks until its thread has
     * terminated, so that undeploying an application leaks nothing. Another application may connect meanwhile:
     * <ol>
     * <li>The last connection closes and detaches the loop, under the lock.
     * <li>A new connection finds no loop and starts its own.
     * <li>The old loop stops outside the lock, which blocks only the closing thread.
     * </ol>
     */
    void release(Lease used) {
        if (removeUser(used)) {
            if (!tryLinger(used)) {
                used.loop().end();
            }
            AsyncLogger.flush();
            leakWorkaround.clear();
        }
    }

    private synchronized boolean tryLinger(Lease used) {
        if (!lingers || lingering != null || used.loop().failures().cause() != null) {
            return false;
        }
        used.loop().schedule(() -> endIfLingering(used), LINGER_MS, TimeUnit.MILLISECONDS);
        lingering = used;
        return true;
    }

    /** Event loop. */
    private synchronized void endIfLingering(Lease used) {
        if (lingering == used) {
            lingering = null;
            used.loop().end();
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
