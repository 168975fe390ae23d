package io.epona.broker.site;

import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.effects.SiteMarkedEncoder;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.MarkIndex;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.EpochClock;

/**
 * Writes the primary's marks. A mark joins the flush of the duty cycle that writes it, and needs no timer, since each
 * request of the standby causes a duty cycle. Confined to the journal's owner.
 *
 * <p>While the standby is away, shipping is <em>suspended</em>, and each mark names the last one that was shipped. The
 * loss report rejects a higher one.
 */
final class MarkWriter {
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int MAX_INTERVAL_LENGTH = 256 * 1024;
    private static final int INDEXED_PER_SEGMENT = 16;

    private static final long DUE = -1;

    private final Journal journal;
    private final SiteStore store;
    private final JournalEffectWriter effects;
    private final ShardMembership membership;
    private final StandbyProgress progress;
    private final EpochClock clock;
    private final LongSupplier nanoTime;
    private final long incarnation;

    /**
     * The bytes that the effect writer had written at the last mark. Initially a mark is due, because an earlier
     * incarnation may have left records after its last one.
     */
    private long markedLength = DUE;

    private long markedNs;

    /**
     * In a cluster, the sequence of an indexed mark that follows the last dropped segment in every node's log.
     * Followers remove the dropped files once a later mark reports that the standby has acknowledged this one, so even
     * an idle primary writes both marks.
     */
    private long afterDropSequence;

    private long shippedSequence;
    private boolean isSuspended;

    /**
     * Whether the last read had to wait for the end of a suspension. Shipping is then not suspended again, which would
     * starve a standby whose fetches are rare.
     */
    private boolean isReadWaiting;

    /** The position of the mark that has ended the last suspension. */
    private long resumedPosition = -1;

    MarkWriter(
            Journal journal,
            SiteStore store,
            JournalEffectWriter effects,
            ShardMembership membership,
            StandbyProgress progress,
            EpochClock clock,
            LongSupplier nanoTime,
            long incarnation) {
        this.journal = journal;
        this.store = store;
        this.effects = effects;
        this.membership = membership;
        this.progress = progress;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.incarnation = incarnation;
    }

    /** Restores the shipping state of the previous incarnation or leader from the last mark. */
    void recover() {
        shippedSequence = store.lastMark().maxStandbySequence();
        isSuspended = store.lastMark().shippedSequence() != 0;
    }

    void onShipped(long sequence) {
        shippedSequence = Math.max(shippedSequence, sequence);
    }

    /**
     * Suspends shipping, and requests a mark that records the last shipped one. Does nothing if all marks are shipped,
     * so that an idle primary stays idle.
     */
    void suspendShipping() {
        if (!isSuspended
                && !isReadWaiting
                && !effects.reserve().isDiskFull()
                && shippedSequence > 0
                && shippedSequence < store.lastMark().sequence()) {
            isSuspended = true;
            request();
        }
    }

    void resumeShipping() {
        isReadWaiting = false;
        endSuspension();
    }

    private void endSuspension() {
        if (isSuspended) {
            isSuspended = false;
            request();
        }
    }

    /**
     * Whether the log may be read for the standby, which requires that the mark that ends the last suspension is
     * durable. If the disk has no room for that mark, reads are allowed anyway, so that replication goes on.
     */
    boolean admitRead(long durablePosition) {
        isReadWaiting = store.lastMark().shippedSequence() == 0 ? resumedPosition >= durablePosition : hasRoom();
        return !isReadWaiting;
    }

    /** Requests a mark even if no effect is written, and returns its sequence. */
    long request() {
        markedLength = DUE;
        return store.lastMark().sequence() + 1;
    }

    /**
     * Writes a mark if one was requested, or enough bytes or time have passed. Called between record groups, before
     * each duty cycle flushes.
     */
    void writeIfDue() {
        if (isSuspended && effects.reserve().isDiskFull()) {
            // The reserve has room for this mark now, and may have none when the standby returns.
            endSuspension();
        }
        if (store.lastMark().acknowledgedSequence() < afterDropSequence && progress.hasAcknowledged(store.lastMark())) {
            request();
        }
        long unmarked = effects.writtenLength() - markedLength;
        boolean isDue = unmarked > 0
                && (markedLength == DUE
                        || unmarked >= Math.min(MAX_INTERVAL_LENGTH, indexSpacing())
                        || nanoTime.getAsLong() - markedNs >= INTERVAL_NS);
        if (isDue && hasRoom()) {
            write();
        }
    }

    /** Ends the log with a mark, unless it does so already. */
    void writeLast() {
        if (effects.writtenLength() > markedLength && hasRoom()) {
            write();
        }
    }

    boolean hasRoom() {
        return effects.reserve().admit(DiskUse.SITE_STATE, 1, SiteMarkedEncoder.BLOCK_LENGTH);
    }

    private int indexSpacing() {
        return journal.segmentLength() / INDEXED_PER_SEGMENT;
    }

    void write() {
        MarkIndex index = store.marks();
        SiteMark last = store.lastMark();
        long dropped = Math.max(last.droppedSequence(), index.forgetBefore(journal.oldestPosition()));
        if (dropped > last.droppedSequence() && journal.isReplicated()) {
            afterDropSequence = last.sequence() + 2;
        }
        boolean isIndexed = dropped > last.droppedSequence()
                || last.sequence() + 1 == afterDropSequence
                || journal.appendPosition() - index.floor(last.sequence()).position() >= indexSpacing();
        store.append(
                new SiteMark(
                        new MarkId(last.sequence() + 1, incarnation),
                        clock.time(),
                        dropped,
                        progress.keptSequence(dropped),
                        isIndexed,
                        ShardSite.numberOf(membership),
                        isSuspended ? shippedSequence : 0),
                journal);
        if (last.shippedSequence() != 0) {
            resumedPosition = index.last().position();
        }
        markedLength = effects.writtenLength();
        markedNs = nanoTime.getAsLong();
        progress.onMarked(index.last());
    }
}
