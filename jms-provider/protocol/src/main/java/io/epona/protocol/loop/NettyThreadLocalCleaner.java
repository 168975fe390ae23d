package io.epona.protocol.loop;

import io.epona.shaded.io.netty.util.concurrent.FastThreadLocal;
import io.epona.shaded.io.netty.util.internal.InternalThreadLocalMap;

/**
 * Removes the thread-locals that Netty leaves on an application's thread. A server's threads outlive its applications,
 * and such a value pins Netty's class loader, often the application's own. A thread that already had some is left
 * alone: its application uses Netty itself.
 */
public final class NettyThreadLocalCleaner {
    static {
        NettyDefaults.install();
    }

    private NettyThreadLocalCleaner() {}

    /** Whether the calling thread has none. Call it before using Netty, and pass the result to {@link #clear}. */
    public static boolean areNone() {
        return InternalThreadLocalMap.getIfSet() == null;
    }

    /** @param wereNone the earlier result of {@link #areNone} */
    public static void clear(boolean wereNone) {
        if (wereNone) {
            FastThreadLocal.removeAll();
        }
    }
}
