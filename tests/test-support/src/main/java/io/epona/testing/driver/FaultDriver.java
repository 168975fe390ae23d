package io.epona.testing.driver;

import java.util.Set;

/** Controls the broker's process, clock, disk and network. After a lost connection no consumer has credit. */
public interface FaultDriver {
    /** The next operation begins; whatever the driver chooses during it depends on this seed. */
    void beginOperation(long seed);

    /** Fails if the broker has stopped, is inconsistent by its own audit, or has contained an exception. */
    void checkHealth();

    long nowMs();

    /** Sets the broker's clock, and waits until the broker has noticed. */
    void setClock(long newNowMs);

    /** Restarts the broker. All clients resume, except those that are replaced by new ones. */
    void restart(RestartKind how, Set<Integer> lostClients);

    /** May stop the broker, promote a standby without lag by force, and replace all clients. Returns whether it has. */
    default boolean tryPromotion(RestartKind how) {
        return false;
    }

    /** Makes the broker crash at some point of the next call, which then resumes and repeats its requests. */
    void armCrash();

    /** Whether the broker has crashed since {@link #armCrash}. Disarms the crash. */
    boolean disarmCrash();

    /** A client loses its socket and resumes in time. That of a gateway is replaced by a new one. */
    void dropSocket(int client);

    /**
     * A client vanishes or is disconnected by an administrator, the broker discards its state, and a new client starts.
     */
    void loseClient(int client);

    /** Fills or frees the broker's disk, and returns whether the broker considers it full. */
    boolean setDiskFull(boolean isFull);

    /** Whether a full disk has kept delivery counts out of the journal, so that a restart may lower them. */
    default boolean hasOmittedDeliveryCounts() {
        return false;
    }

    /**
     * Fails unless the log shrinks to the documented bound. Nothing is queued any more, and at most so many bytes are
     * retained as history or in schedules.
     */
    void checkLogIsBounded(long retainedLength);
}
