package io.epona.jms.link;

import io.epona.jms.session.ClientPlatform;
import io.epona.jms.session.CutTokens;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.loop.ClientLoop;

/** The event loop that the connections of a {@link SharedClientResources} share; it lives as long as one of them does. Thread-safe. */
final class SharedClientEventLoop {
    /**
     * Created eagerly: an application server may have closed the class loader by the time the last connection closes.
     */
    private final ClassLoaderLeakWorkaround leakWorkaround = new ClassLoaderLeakWorkaround();

    private final ClientPlatform platform;

    /** Outlives the loop. */
    private final KnownEpochs epochs = new KnownEpochs();

    private Lease lease;
    private int userCount;

    /** The shared resources that a connection uses until it releases them. */
    record Lease(
            ClientLoop loop,
            SharedClientSocketPool sockets,
            DialLimiter dials,
            SilentAddresses silent,
            KnownEpochs epochs,
            CutTokens cutTokens,
            SharedDnsLookups lookups,
            LargeArrayAllocator allocator,
            ClientPlatform platform) {}

    SharedClientEventLoop(ClientPlatform platform) {
        this.platform = platform;
    }

    synchronized Lease acquire() {
        if (userCount++ == 0) {
            ClientLoop loop = platform.newLoop();
            lease = new Lease(
                    loop,
                    new SharedClientSocketPool(),
                    new DialLimiter(loop),
                    new SilentAddresses(loop),
                    epochs,
                    new CutTokens(loop::nowNs),
                    new SharedDnsLookups(loop, platform),
                    new LargeArrayAllocator(task -> platform.offload(task, "epona-client-allocator")),
                    platform);
        }
        return lease;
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
    void release() {
        ClientLoop unused = removeUser();
        if (unused != null) {
            unused.end();
            AsyncLogger.flush();
            leakWorkaround.clear();
        }
    }

    /** Returns the loop if this was its last user, else null. */
    private synchronized ClientLoop removeUser() {
        if (--userCount > 0) {
            return null;
        }
        ClientLoop unused = lease.loop();
        lease = null;
        return unused;
    }
}
