package io.epona.broker.site.link;

import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.settings.SiteEndpoint;
import java.io.IOException;

/**
 * A connection to a site that stays open for a series of requests, because clients are paused during them. It is opened
 * again after a failure. One thread at a time.
 */
final class KeptConnection implements AutoCloseable {
    /** The agent may take this long to accept a call. */
    private static final long CALL_MS = 10_000;

    private final SiteEndpoint site;
    private final LinkThreads threads;
    private final long timeoutMs;

    /** Null while there is none. */
    private SiteConnection connection;

    KeptConnection(SiteEndpoint site, LinkThreads threads, long timeoutMs) {
        this.site = site;
        this.threads = threads;
        this.timeoutMs = timeoutMs;
    }

    /** @param isQuery whether the request may be repeated if the node has stopped speaking for its site */
    BlockReader call(FrameType type, BlockWriter request, boolean isQuery)
            throws IOException, RequestRejectedException {
        boolean isNew = connection == null;
        if (isNew) {
            connection = AgentSearch.connect(site, threads, Deadline.in(timeoutMs));
            connection.extendTimeout(CALL_MS);
        }
        try {
            return connection.call(type, request);
        } catch (IOException | RequestRejectedException e) {
            close();
            if (e instanceof IOException && isQuery && !isNew) {
                return call(type, request, true);
            }
            throw e;
        }
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }
}
