package io.epona.protocol.transport;

import io.epona.shaded.io.netty.util.concurrent.FastThreadLocal;
import io.epona.shaded.io.netty.util.internal.InternalThreadLocalMap;

/**
 * What Netty leaves in the thread-locals of an application's thread. A server's threads outlive its applications, and one
 * such value keeps the class loader of Netty, often the application's own. So a thread that had none before gets rid of them;
 * one that had some belongs to an application that uses Netty itself.
 */
public final class ThreadTraces {
    private ThreadTraces() {}

    /** Whether the calling thread has none: to be asked before Netty is used, and then passed to {@link #clear}. */
    public static boolean areNone() {
        return InternalThreadLocalMap.getIfSet() == null;
    }

    /** @param wereNone what {@link #areNone} said before */
    public static void clear(boolean wereNone) {
        if (wereNone) {
            FastThreadLocal.removeAll();
        }
    }
}
