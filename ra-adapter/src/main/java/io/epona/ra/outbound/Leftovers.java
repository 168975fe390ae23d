package io.epona.ra.outbound;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What an application may leave open on a pooled connection: a consumer that it forgot would go on taking messages for
 * nobody. Any thread.
 */
final class Leftovers {
    private static final Logger LOG = LoggerFactory.getLogger(Leftovers.class);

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
                LOG.debug("not closed, the connection has probably failed", e);
            }
        }
        open.clear();
    }
}
