package io.epona.gateway.core;

import io.epona.protocol.scram.ScramKeys;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/**
 * Derives the SCRAM keys for passwords that clients send in the clear, on a thread of its own. It caches the latest
 * keys, since a relay may open thousands of connections as one user. Thread-safe.
 */
public final class PasswordKeys implements AutoCloseable {
    private static final int MAX_CACHED = 1_024;

    private final Map<String, ScramKeys> cache = new ConcurrentHashMap<>();
    /** Salts the cache's keys, so that they cannot be looked up in a table of hashes. */
    private final String pepper = UUID.randomUUID().toString();

    private final ExecutorService thread;

    /** @param thread needs no limit: a socket has one task at most, and those of closed sockets are skipped */
    public PasswordKeys(ExecutorService thread) {
        this.thread = thread;
    }

    Executor executor() {
        return thread;
    }

    /** Slow unless the keys are cached. */
    ScramKeys keys(String password, byte[] salt, int iterations) {
        if (cache.size() >= MAX_CACHED) {
            cache.clear();
        }
        String input = pepper + HexFormat.of().formatHex(salt) + " " + iterations + " " + password;
        return cache.computeIfAbsent(hash(input), _ -> ScramKeys.derive(password.toCharArray(), salt, iterations));
    }

    private static String hash(String text) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
