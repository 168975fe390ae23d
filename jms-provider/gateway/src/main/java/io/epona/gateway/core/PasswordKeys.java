package io.epona.gateway.core;

import io.epona.protocol.scram.ScramKeyCache;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * The SCRAM keys for passwords that clients send in the clear, and the thread that derives them. A relay may open
 * thousands of connections as one user. Thread-safe.
 */
public final class PasswordKeys implements AutoCloseable {
    private final ScramKeyCache cache = new ScramKeyCache();
    private final ExecutorService thread;

    /** @param thread needs no limit: a socket has one task at most, and those of closed sockets are skipped */
    public PasswordKeys(ExecutorService thread) {
        this.thread = thread;
    }

    Executor executor() {
        return thread;
    }

    ScramKeyCache cache() {
        return cache;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
