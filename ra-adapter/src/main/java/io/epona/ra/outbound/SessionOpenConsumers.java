package io.epona.ra.outbound;

import io.epona.logging.AsyncLogger;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The open consumers and browsers of a session, which are closed with it. A consumer leaked on a pooled connection
 * would keep prefetching messages that nobody receives. Thread-safe.
 */
final class SessionOpenConsumers {
    private static final AsyncLogger LOG = AsyncLogger.of(SessionOpenConsumers.class);

    private final Set<AutoCloseable> open = ConcurrentHashMap.newKeySet();

    void add(AutoCloseable opened) {
        open.add(opened);
    }

    void remove(AutoCloseable closed) {
        open.remove(closed);
    }

    void close() {
        for (AutoCloseable left : open) {
            try {
                left.close();
            } catch (Exception e) {
                LOG.debug("consumer could not be closed, the connection has probably failed", e);
            }
        }
        open.clear();
    }
}
