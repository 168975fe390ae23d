package io.epona.tools.offline;

import io.epona.journal.DurabilityLevel;
import io.epona.journal.DurabilityListener;
import io.epona.journal.Journal;
import io.epona.journal.JournalConfig;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalOpenException;
import io.epona.journal.JournalRecoveryHandler;
import io.epona.journal.SegmentJournal;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Writes a journal as fast as the disk allows, from a single thread that blocks on it. */
final class BlockingJournalWriter implements AutoCloseable {
    private static final long STEP_LENGTH = 4L * 1024 * 1024;
    private static final long TIMEOUT_MS = 300_000;

    private final DurabilityWaiter waiter = new DurabilityWaiter();
    private final Journal journal;
    private final DurabilityLevel level;
    private long stepPosition;

    private BlockingJournalWriter(JournalConfig config, DurabilityLevel level, JournalRecoveryHandler onRecovered)
            throws JournalOpenException {
        this.level = level;
        journal = SegmentJournal.open(config, onRecovered, waiter);
        stepPosition = journal.appendPosition();
    }

    /**
     * Opens or creates a journal.
     *
     * @param onRecovered receives every existing record
     */
    static BlockingJournalWriter open(JournalConfig config, JournalRecoveryHandler onRecovered)
            throws JournalOpenException {
        return new BlockingJournalWriter(config, config.level(), onRecovered);
    }

    /** Creates a journal that is not used before it is closed, so only {@link #close} waits for an fsync. */
    static BlockingJournalWriter openSyncedOnClose(JournalConfig config) throws JournalOpenException {
        return new BlockingJournalWriter(config, DurabilityLevel.OS, _ -> {});
    }

    Journal journal() {
        return journal;
    }

    /** Whether enough has been appended since the last {@link #sync} that another is due. */
    boolean isSyncDue() {
        return journal.appendPosition() - stepPosition >= STEP_LENGTH;
    }

    /** Ends the batch, so that the following records get their own timestamp. */
    void flush() {
        journal.flush(level);
    }

    /**
     * Waits until all complete groups are durable at the journal's level.
     *
     * @throws IOException if the wait times out
     * @throws JournalFailedException if the journal has failed
     */
    void sync() throws IOException {
        flush();
        long target = journal.appendPosition();
        waiter.await(journal, target);
        stepPosition = target;
    }

    @Override
    public void close() {
        journal.close();
    }

    /** Receives durability callbacks on the journal's writer thread and wakes the waiting thread. */
    private static final class DurabilityWaiter implements DurabilityListener {
        private Throwable failure;

        @Override
        public synchronized void onDurable(long position) {
            notifyAll();
        }

        @Override
        public synchronized void onFailed(Throwable cause) {
            failure = cause;
            notifyAll();
        }

        synchronized void await(Journal journal, long target) throws IOException {
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
            while (journal.durablePosition() < target) {
                if (failure != null) {
                    throw new JournalFailedException("journal has failed", failure);
                }
                long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
                if (remainingMs <= 0) {
                    throw new IOException("journal write timed out: waitedMs=" + TIMEOUT_MS);
                }
                try {
                    wait(remainingMs);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IOException("interrupted while waiting for the disk", e);
                }
            }
        }
    }
}
