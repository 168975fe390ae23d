package io.epona.broker.settings;

import io.epona.protocol.Protocol;

/**
 * Broker-wide limits.
 *
 * @param memory bytes of messages that are only in memory; beyond that they spill to the journal
 * @param producerWindow bytes that a session may send before the broker has processed them
 * @param transaction bytes that one open transaction keeps in memory; the excess spills to the journal, or is rejected
 *     if there is none. 0 means 1 MiB, or half of {@code memory} without a journal
 * @param connections the maximum number of client connections
 * @param messageSize the maximum size of a message that a client sends, with headers and properties and before
 *     compression: 64 KiB to 128 MiB. Above the default of 16 MiB, the broker needs 6 times as much heap and direct
 *     memory
 */
public record Limits(long memory, long producerWindow, long transaction, int connections, int messageSize) {
    private static final int MIN_MESSAGE_SIZE = 64 * 1024;
    private static final long DEFAULT_WINDOW = 2 * 1024 * 1024;
    private static final int DEFAULT_CONNECTIONS = 10_000;

    private static final long DEFAULT_TRANSACTION = 1024 * 1024;

    private static final int MIN_OUTCOMES = 1_000;
    private static final int MAX_OUTCOMES = 1_000_000;
    /**
     * One transaction outcome is remembered per this many bytes of {@code memory}; it takes about a quarter of that.
     */
    private static final int MEMORY_PER_OUTCOME = 1024;

    /** @throws IllegalArgumentException if a value is out of its range */
    public Limits {
        if (memory <= 0 || producerWindow <= 0 || transaction < 0 || connections <= 0) {
            throw new IllegalArgumentException("limits must be positive: memory=" + memory + " producerWindow="
                    + producerWindow + " transaction=" + transaction + " connections=" + connections);
        }
        if (messageSize < MIN_MESSAGE_SIZE || messageSize > Protocol.HIGHEST_MESSAGE_LIMIT) {
            throw new IllegalArgumentException("limit is out of range: messageSize=" + messageSize + " allowed="
                    + MIN_MESSAGE_SIZE + ".." + Protocol.HIGHEST_MESSAGE_LIMIT);
        }
    }

    /** Creates limits with the default message size. */
    public Limits(long memory, long producerWindow, long transaction, int connections) {
        this(memory, producerWindow, transaction, connections, Protocol.MAX_MESSAGE_LENGTH);
    }

    /** Defaults, with a quarter of the heap for messages in memory. */
    public static Limits defaults() {
        long memory = Runtime.getRuntime().maxMemory() / 4;
        return new Limits(memory, DEFAULT_WINDOW, 0, DEFAULT_CONNECTIONS);
    }

    /** Returns a copy with another transaction limit. */
    public Limits withTransaction(long bytes) {
        return new Limits(memory, producerWindow, bytes, connections, messageSize);
    }

    /** Returns a copy with another maximum message size. */
    public Limits withMessageSize(int bytes) {
        return new Limits(memory, producerWindow, transaction, connections, bytes);
    }

    /** Bytes of one transaction in memory, with the default filled in. */
    public long transactionMemory(boolean hasJournal) {
        if (transaction != 0) {
            return transaction;
        }
        return hasJournal ? DEFAULT_TRANSACTION : memory / 2;
    }

    /** The maximum number of remembered XA transaction outcomes. */
    public int outcomes() {
        return (int) Math.max(MIN_OUTCOMES, Math.min(MAX_OUTCOMES, memory / MEMORY_PER_OUTCOME));
    }
}
