package io.epona.journal;

import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.timing.Durations;
import org.agrona.MutableDirectBuffer;

/**
 * An append-only log of opaque records, addressed by 64-bit positions.
 *
 * <p>One thread, the owner, calls every method except {@link #durablePosition()}, {@link #syncedPosition()} and
 * {@link #isFull()}, which any thread may call. No method but {@link #flushHere} and {@link #close()} waits for the disk
 * to sync. Records are appended in groups: a group is one record or several, and recovers whole or not at all. An appended
 * record is in memory only; it is durable once {@link #durablePosition()} is greater than its position. The durable
 * position always lies between two groups.
 *
 * <p>The owner says which records it still needs ({@link #retain}, {@link #release}), copies those that stand in the way
 * from the oldest segment to the head, and drops the segment ({@link #dropBefore}). What remains must be enough to recover
 * from. A checkpoint ({@link #beginCheckpoint}) spares recovery the records before it.
 *
 * <p>A failed write or sync is final: {@link DurabilityListener#onFailed} is told once, every later append throws
 * {@link JournalFailedException}, and the durable position never moves again.
 */
public interface Journal extends JournalSegment.References, AutoCloseable {
    /**
     * Starts a record at the tail. The caller writes exactly {@code length} bytes at {@link #claimOffset()} of the
     * returned buffer and then calls {@link #commit} before anything else. Never blocks.
     *
     * @param type what the record is, known to the caller alone, 1 to 32767
     * @param version of the schema that encodes the body, 0 to 65535
     * @param length of the body, 0 to {@link #maxRecordLength()}, however short segments are
     * @return the buffer to write the body into, valid until {@link #commit}
     * @throws IllegalArgumentException if an argument is out of its range
     * @throws JournalFailedException if the journal has failed
     */
    MutableDirectBuffer claim(int type, int version, int length);

    /** Offset in the buffer that {@link #claim} returned at which the body starts. */
    int claimOffset();

    /**
     * Ends the record that was claimed.
     *
     * @param endsGroup false if further records belong to the same group
     * @return the position of the record
     */
    long commit(boolean endsGroup);

    /**
     * Hands the complete groups appended so far to the writer, which makes them durable as soon as the disk is free: once
     * they have reached at least this level. Called once at the end of a duty cycle. Never blocks.
     */
    void flush(DurabilityLevel level);

    /**
     * As {@link #flush}, but writes and syncs on the caller's thread if the disk is idle and has been quick, which spares
     * two thread hand-overs: for an owner that has nothing better to do than to wait. Blocks for one sync at most.
     *
     * @return whether all complete groups are durable now; if so, the listener is not told
     */
    boolean flushHere(DurabilityLevel level);

    /** All records before this position have reached the level that they were flushed with. Any thread. */
    long durablePosition();

    /** All groups before this position have been synced, whatever they were flushed with. Any thread. */
    long syncedPosition();

    /** Has what is written by now synced soon, whatever it was flushed with. What is written meanwhile waits for that. */
    default void requestSync() {
        // A journal without files has nothing to sync.
    }

    /**
     * Whether the owner may hand out what the journal tells of. One of several that share a log may find, after it has stood
     * still, that another does; until that is known this is false. Called in every duty cycle; after false the listener is told
     * of something durable once it may.
     */
    default boolean mayHandOut() {
        return true;
    }

    /** Whether so much waits for the disk that the caller should stop taking in new work until the next sync. */
    boolean isSaturated();

    /**
     * Reads a record that was committed, from memory if it was appended recently, else through the page cache.
     *
     * @param position as {@link #commit} or recovery gave it
     * @param view is pointed at the record's body; valid until the next read or {@linkplain #flush flush}, so that it can be
     *     copied to the end of the log
     * @throws IllegalArgumentException if the position is outside the log
     * @throws JournalFailedException if the record cannot be read or its checksum does not match
     */
    void read(long position, RecordView view);

    /**
     * Copies bytes of a segment file as they are, to salvage a {@linkplain JournalFailedException#isDamage damaged} record.
     *
     * @param length cut off at the end of the segment; zeros stand for what the file lacks
     */
    default byte[] readUnchecked(long position, int length) {
        throw new IllegalArgumentException("journal has no files: position=" + position);
    }

    /** Whether other nodes keep copies of the records in files of their own. */
    default boolean isReplicated() {
        return false;
    }

    /** From the start of the oldest segment to the append position. */
    long logLength();

    /** Length of the segments made from now on; a record that is longer gets one that holds it. */
    int segmentLength();

    /** Where the oldest segment ends and the next starts; {@link #oldestPosition()} if it is the newest as well. */
    long oldestEndPosition();

    /**
     * The records of a segment, for another thread to read; of the newest, those that are synced.
     *
     * @param position that lies in it
     * @throws IllegalArgumentException if it lies in none
     */
    default SegmentRecords records(long position) {
        throw new IllegalArgumentException("journal has no files: position=" + position);
    }

    /** Whether anything in the oldest segment is retained. */
    boolean isOldestRetained();

    /**
     * Drops the segments that end at or before a position, oldest first, in the background, once all that has been
     * appended up to this call is synced, whatever level it was flushed with. They can no longer be read from this call
     * on, and nothing in them may be retained. Never blocks. If the disk refuses, they are kept until it does not.
     *
     * @throws IllegalStateException if a record in one of them is retained
     */
    void dropBefore(long position);

    /**
     * Walks the records from a position on, which is that of a record or where a segment starts or ends; reads in long
     * stretches, past the cache of {@link #read}.
     *
     * @param limit no record at or beyond it is returned; at most {@link #appendPosition()}
     */
    JournalCursor cursor(long position, long limit);

    /**
     * Whether the disk has no room for another segment, so that the owner should take in no new messages. Appends still
     * work as long as a reserve lasts. Any thread.
     */
    boolean isFull();

    /**
     * Whether there is room for records that have so many bytes in all, besides what still has to be written. What fits
     * into one segment always has room, if need be in one that was made in advance; for more the disk is asked.
     */
    boolean hasRoomFor(long length);

    /** How long syncs have taken since the journal was opened; nothing if it has no disk. */
    default Durations syncTimes() {
        return new Durations();
    }

    /** When the last batch had been written, by {@link System#nanoTime}; 0 if that does not say when it is durable. Any thread. */
    default long writtenNs() {
        return 0;
    }

    /** When that batch, or the one before, was durable. Any thread. */
    default long durableNs() {
        return 0;
    }

    /** Bytes that the disk has left, as far as is known, {@link Long#MAX_VALUE} without one. Asks the disk. */
    default long usableSpace() {
        return Long.MAX_VALUE;
    }

    /** Where the journal is, how much space it has and how much it wants, for error messages. May ask the disk. */
    String describeSpace();

    /**
     * Starts a checkpoint of the state as it is at the append position, which must lie between two groups. The state may
     * change while it is written: recovery hands over all records from here on again.
     *
     * @throws IllegalStateException if a group is open, or the last checkpoint is not done
     */
    CheckpointWriter beginCheckpoint();

    /** Length of the longest body that {@link #claim} accepts. */
    int maxRecordLength();

    /**
     * Makes all complete groups durable, marks the journal as closed in good order, and releases its files. A group that
     * was not completed is dropped.
     *
     * @throws JournalFailedException if the journal has failed, now or before; its files are released nevertheless
     */
    @Override
    void close();
}
