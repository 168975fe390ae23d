package io.epona.journal;

import io.epona.journal.read.ReadStatistics;
import io.epona.journal.timing.DurationHistogram;

/**
 * Keeps a journal's owner from waiting for the disk. A reader first <em>fetches</em> what it needs. If that is not in
 * memory, reader threads load it, and the reader {@linkplain #park parks} and later tries again:
 *
 * <pre>{@code
 * if (!reads.fetch(position, length)) {
 *     reads.park(this::step);
 *     return;
 * }
 * journal.read(position, view);
 * }</pre>
 *
 * <p>What a fetch has found stays in memory only until another fetch fails, the owner flushes, or its current task
 * ends. So a reader must make progress with one record at a time. A read without a fetch is correct too, but may
 * block. Owner thread only.
 */
public interface JournalReads {
    /** For a journal without files, in which every fetch succeeds. */
    JournalReads IN_MEMORY = new JournalReads() {};

    /** Runs tasks on the owner's thread. Any thread may call it. */
    @FunctionalInterface
    interface Scheduler {
        void schedule(long delayMs, Runnable task);
    }

    /** A read of another file than a segment. */
    @FunctionalInterface
    interface Pending {
        /** Whether the read has ended. If not, the caller may {@linkplain #park park} until it has. */
        boolean fetch();
    }

    /** Sets the owner, and forgets the parked tasks of a former one. Until then fetches succeed, and reads block. */
    default void attach(Scheduler owner) {}

    /** Undoes {@link #attach}, and forgets the parked tasks. */
    default void detach() {}

    /** Whether a record is recent enough to be in memory without a fetch. */
    default boolean isInTail(long position) {
        return false;
    }

    /**
     * Whether {@link Journal#read} would return or throw without waiting for the disk. If not, starts to load the
     * record.
     *
     * @param expectedLength an estimate of the record's size. One that is too low costs a second read
     */
    default boolean fetch(long position, int expectedLength) {
        return true;
    }

    /**
     * Starts to load a record that will soon be fetched. Neighbours that are named in ascending order share one read.
     *
     * @return false if enough is being loaded already, so that further calls are useless for now
     */
    default boolean readAhead(long position, int expectedLength) {
        return false;
    }

    /** How many bytes one reader should read ahead at most. */
    default int maxReadAheadLength() {
        return 0;
    }

    /** The reads since the owner was attached. Any thread. */
    default ReadStatistics statistics() {
        return new ReadStatistics(new DurationHistogram(), 0, 0);
    }

    /**
     * Reads another file of the same volume on a reader thread.
     *
     * @param length about how many bytes it reads
     * @param read keeps its result or failure, which the owner may use once {@link Pending#fetch} has returned true
     */
    default Pending start(int length, Runnable read) {
        read.run();
        return () -> true;
    }

    /**
     * Runs a task on the owner's thread once the read has ended for which a fetch last returned false. The task must
     * fetch again. Equal tasks that wait for the same read run once.
     */
    default void park(Runnable resume) {
        throw new IllegalStateException("no fetch has failed");
    }
}
