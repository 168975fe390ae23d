package io.epona.journal;

import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.journal.job.BackgroundJobs;
import io.epona.journal.timing.DurationHistogram;
import java.util.function.LongConsumer;
import org.agrona.MutableDirectBuffer;

/**
 * An append-only log of opaque records, addressed by 64-bit positions.
 *
 * <p>One thread, the owner, calls every method except {@link #durablePosition()}, {@link #syncedPosition()} and {@link
 * #isFull()}, which any thread may call. Only {@link #flushInline} and {@link #close()} wait for an fsync. Records are
 * appended in atomic groups of one or more: recovery returns all of a group or none of it. An appended record is in
 * memory only; it is durable once {@link #durablePosition()} is greater than its position. The durable position is
 * always a group boundary.
 *
 * <p>The owner drives compaction. It counts references to live records ({@link #retain}, {@link #release}), copies
 * those in the oldest segment to the end of the log, and drops the segment ({@link #dropBefore}). What remains must
 * suffice for recovery. A checkpoint ({@link #beginCheckpoint}) lets recovery skip the records before it.
 *
 * <p>A failed write or fsync is fatal: {@link DurabilityListener#onFailed} is called once, every later append throws
 * {@link JournalFailedException}, and the durable position never advances again. Only a write that finds no disk space
 * may {@linkplain DurabilityListener#waitsForSpace wait} instead.
 */
public interface Journal extends JournalSegment.SegmentReferences, AutoCloseable {
    /**
     * Starts a record at the tail. The caller writes exactly {@code length} bytes at {@link #claimOffset()} of the
     * returned buffer and then calls {@link #commit} before anything else. Never blocks.
     *
     * @param type the record type, which only the caller interprets, 1 to 32767
     * @param version the schema version of the body, 0 to 65535
     * @param length the size of the body, 0 to {@link #maxRecordLength()} regardless of the segment size
     * @return the buffer to write the body into, valid until {@link #commit}
     * @throws IllegalArgumentException if an argument is out of range
     * @throws JournalFailedException if the journal has failed
     */
    MutableDirectBuffer claim(int type, int version, int length);

    /** Offset in the buffer that {@link #claim} returned at which the body starts. */
    int claimOffset();

    /**
     * Completes the claimed record.
     *
     * @param endsGroup false if further records belong to the same group
     * @return the position of the record
     */
    long commit(boolean endsGroup);

    /**
     * Makes the record that was committed last the end of its group, for a caller that did not know that at the time.
     *
     * @throws IllegalStateException if no group is open, or a record is claimed
     */
    void endGroup();

    /** Makes the next record start a new segment, so that the present one can be dropped although it is not full. */
    default void finishSegment() {
        // A journal without files has no segments.
    }

    /**
     * Passes the complete groups appended so far to the writer, which makes them durable at this level or higher as
     * soon as the disk is free. Called once at the end of a duty cycle. Never blocks.
     */
    void flush(DurabilityLevel level);

    /**
     * Like {@link #flush}, but writes and syncs on the calling thread if the disk is idle and has been fast, which
     * saves two thread switches. Meant for an owner that would otherwise only wait. Blocks for at most one fsync.
     *
     * @return whether all complete groups are now durable; if so, the listener is not notified
     */
    boolean flushInline(DurabilityLevel level);

    /** All records before this position have reached the level that they were flushed with. Any thread. */
    long durablePosition();

    /** All groups before this position have been synced, whatever they were flushed with. Any thread. */
    long syncedPosition();

    /** Requests an fsync of everything written so far, at whatever level it was flushed. Later writes wait for it. */
    default void requestSync() {
        // A journal without files has nothing to sync.
    }

    /**
     * Whether the owner may deliver messages based on this journal. After a pause, a cluster's leader may have been
     * replaced; this is false until its leadership is confirmed. Called in every duty cycle. After it returns false,
     * the durability listener is notified once delivery may resume.
     */
    default boolean mayDeliver() {
        return true;
    }

    /** Whether so much is waiting for the disk that the caller should apply backpressure until the next fsync. */
    boolean isSaturated();

    /**
     * Whether commits have kept the volume saturated for about the last half second, so that work that can wait should.
     * That ends without a notification.
     */
    default boolean isVolumeBusy() {
        return false;
    }

    /** Excludes records of this total size, which were just appended in the background, from {@link #isVolumeBusy}. */
    default void discountCopies(long length) {
        // A journal without files is never busy.
    }

    /**
     * Reads a committed record, which blocks unless it was appended recently or has been {@linkplain #reads fetched}.
     *
     * @param position as returned by {@link #commit} or recovery
     * @param view is pointed at the record's body; valid until the next read or {@linkplain #flush flush}, so that it
     *     can be copied to the end of the log
     * @throws IllegalArgumentException if the position is outside the log
     * @throws JournalFailedException if the record cannot be read or its checksum does not match
     */
    void read(long position, JournalRecordView view);

    /** Loads records in the background. Always the same object. */
    default JournalReads reads() {
        return JournalReads.IN_MEMORY;
    }

    /**
     * Copies raw bytes of a segment file, to salvage a {@linkplain JournalFailedException#isDamage damaged} record.
     *
     * @param length truncated at the end of the segment; bytes missing from the file read as zeros
     */
    default byte[] readUnchecked(long position, int length) {
        throw new IllegalArgumentException("journal has no files: position=" + position);
    }

    /**
     * Sets the listener that learns of each damaged record that any reader meets: {@link #read}, a cursor, or
     * {@link #records}. It is called on the reader's thread, before the reader throws, and must not use the journal.
     * For another thread than the owner a dropped segment looks damaged too, so the owner confirms with a
     * {@link #fileCursor}.
     */
    default void onDamage(LongConsumer listener) {
        // A journal without files has no damage.
    }

    /** The failures of the journal's own background jobs, and of its owner's. Any thread. */
    default BackgroundJobs jobs() {
        // No job fails on a journal without files.
        return new BackgroundJobs(() -> 0);
    }

    /** Whether other nodes keep replicas of the records. */
    default boolean isReplicated() {
        return false;
    }

    /** The id that all replicas share; 0 if there are none, or their cluster has no id yet. */
    default long clusterId() {
        return 0;
    }

    /**
     * Called at a graceful shutdown, after the last append and before the checkpoint. A cluster's leader may now block
     * until its records are committed, and resign.
     */
    default void endAppends() {
        // Closing flushes the records.
    }

    /** The Raft term in which the owner leads the replicas; 0 if there are none. */
    default long term() {
        return 0;
    }

    /** The bytes from the start of the oldest segment to the append position. */
    long logLength();

    /** The size of new segments. A larger record gets a segment that fits it. */
    int segmentLength();

    /** Where the oldest segment ends and the next starts; {@link #oldestPosition()} if it is the newest as well. */
    long oldestEndPosition();

    /**
     * The records of a segment, for another thread to read. For the newest segment, only the synced ones. Those of an
     * older one may not be written yet, and then read as damaged; compare their end with {@link #syncedPosition}.
     *
     * @param position any position in the segment
     * @throws IllegalArgumentException if no segment contains the position
     */
    default SegmentRecords records(long position) {
        throw new IllegalArgumentException("journal has no files: position=" + position);
    }

    /** Whether anything in the oldest segment is retained. */
    boolean isOldestRetained();

    /** The part of {@link #liveLength} that lies in the oldest segment. */
    default long oldestLiveLength() {
        return liveLength();
    }

    /** The number of references to all segments. */
    default long totalReferenceCount() {
        return 0;
    }

    /**
     * Drops the segments that end at or before a position. They are removed in the background, oldest first, once
     * everything appended before this call is synced, at whatever level it was flushed. They are unreadable from this
     * call on, and must have no references. Never blocks. A failed deletion is retried.
     *
     * @throws IllegalStateException if a record in one of them is retained
     */
    void dropBefore(long position);

    /** Whether {@link #dropBefore} has all that it reads in memory. If not, the caller may park. */
    default boolean fetchForDrop(long position) {
        return true;
    }

    /**
     * Keeps the files of the segments that are dropped after the record at a position was appended, so that an offline
     * reader can recover the state at that record. They are removed if the disk is nearly full. After a restart they
     * are part of the log again.
     *
     * @param position replaces that of the last call; {@link Long#MAX_VALUE} keeps nothing
     */
    default void keepFilesFor(long position) {
        // A journal without files has none to keep.
    }

    /**
     * Opens a sequential cursor, which reads in large blocks.
     *
     * @param position that of a record or of a segment boundary
     * @param limit no record at or beyond it is returned; at most {@link #appendPosition()}
     */
    JournalCursor cursor(long position, long limit);

    /**
     * Like {@link #cursor}, but only to verify: reads from the files what has been written, even if it is still in
     * memory.
     */
    default JournalCursor fileCursor(long position, long limit) {
        return cursor(position, limit);
    }

    /**
     * Whether the disk has no space for another segment besides the reserve, so that the owner should accept no new
     * messages. Appends still succeed while the reserve lasts, and the owner must ration it. Any thread.
     */
    boolean isFull();

    /**
     * Whether records of this total size can be appended without using the reserve. Always true for 0, and for what
     * fits into a segment while the disk is not full; for more, queries the file system.
     */
    boolean hasRoomFor(long length);

    /**
     * Whether compaction should copy nothing for now, because disk space is short and a replica has to catch up first.
     * That ends without a notification, also if the replica never does.
     */
    default boolean shouldDeferCopies() {
        return false;
    }

    /** Whether a replica lags so much that optional copies should wait. That ends like {@link #shouldDeferCopies}. */
    default boolean isReplicaBehind() {
        return false;
    }

    /** Whether garbage may take free space: no quota is likely to end first, and no replica needs its room. */
    default boolean isFreeSpaceExpendable() {
        return true;
    }

    /**
     * Keeps more spare segments while garbage takes free space. They let compaction shorten the log, should a quota
     * that was not detected end that space.
     *
     * @return false while too many of them are missing
     */
    default boolean keepExtraSpares(boolean areWanted) {
        return true;
    }

    /** How much can be appended now, the reserve included. Negative while appended records wait for disk space. */
    default long freeLength() {
        return Long.MAX_VALUE;
    }

    /** The highest possible {@link #logLength}, the reserve included, once dropped segments have been removed. */
    default long capacity() {
        return Long.MAX_VALUE;
    }

    /**
     * How much the log can grow before the disk {@linkplain #isFull is full}, once dropped segments have been removed.
     */
    default long roomUntilFull() {
        return capacity() - logLength() - reserveLength() - segmentLength();
    }

    /**
     * Enlarges the reserve by this much instead of the former amount, for what compaction may write besides its copies.
     */
    default void setAddedReserve(long length) {
        // A journal without files has no reserve.
    }

    /** Two segments, what the owner has added, and more while the log has records near or above the segment size. */
    default long reserveLength() {
        return 2L * segmentLength();
    }

    /** The fsync latencies since the journal was opened; empty without a disk. */
    default DurationHistogram syncTimes() {
        return new DurationHistogram();
    }

    /**
     * When the last batch was written, by {@link System#nanoTime}; 0 if local writes do not determine durability. Any
     * thread.
     */
    default long writtenNs() {
        return 0;
    }

    /** When that batch, or the one before it, became durable. Any thread. */
    default long durableNs() {
        return 0;
    }

    /** The free disk space in bytes, {@link Long#MAX_VALUE} without a disk. Queries the file system. */
    default long usableSpace() {
        return Long.MAX_VALUE;
    }

    /** The directory, free space and required space, for error messages. May query the file system. */
    String describeSpace();

    /**
     * Starts a checkpoint at the append position, which must be a group boundary. The state may change while the
     * checkpoint is written, because recovery replays all records from this position.
     *
     * @throws IllegalStateException if a group is open, or the previous checkpoint is not done
     */
    CheckpointWriter beginCheckpoint();

    /** Length of the longest body that {@link #claim} accepts. */
    int maxRecordLength();

    /**
     * Makes all complete groups durable, marks the journal as cleanly closed, and releases its files. An incomplete
     * group is dropped.
     *
     * @throws JournalFailedException if the journal has failed, now or earlier; its files are still released
     */
    @Override
    void close();
}
