package io.epona.broker.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.MarkIndex;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import java.util.Optional;
import org.agrona.concurrent.EpochClock;

/**
 * On the primary: measures the standby's lag, and pins the log that it still needs. The pin gives way at the lag limit
 * and on a disk that is filling up, so a standby never makes a client wait. Confined to the journal's owner.
 */
final class StandbyProgress {
    private static final long NONE = Long.MAX_VALUE;
    private static final int RECENT_MARKS = 1024;

    private final Journal journal;
    private final SiteJournal siteJournal;
    private final SiteStore store;
    private final long maxLagBytes;
    private final EpochClock clock;

    /** A ring of this incarnation's last marks, most of which the index lacks. */
    private final MarkIndex.Entry[] recent = new MarkIndex.Entry[RECENT_MARKS];

    private long acknowledgedSequence;
    private long neededPosition = NONE;
    private long behindSinceMs;

    /** The part of the lag that is left of a bootstrap, and does not count against the limit. */
    private long bootstrapLength;

    StandbyProgress(Journal journal, SiteJournal siteJournal, SiteStore store, long maxLagBytes, EpochClock clock) {
        this.journal = journal;
        this.siteJournal = siteJournal;
        this.store = store;
        this.maxLagBytes = maxLagBytes;
        this.clock = clock;
    }

    /**
     * Pins the log that the previous incarnation or leader kept for the standby. It must be called before compaction
     * starts.
     */
    void recover() {
        behindSinceMs = clock.time();
        if (store.state().role() == SiteRole.NONE) {
            // The marks of a restored backup name what the original's standby had.
            return;
        }
        SiteMark last = store.lastMark();
        try {
            Optional<MarkIndex.Entry> kept = store.marks().find(last.acknowledgedSequence(), journal);
            if (kept.isPresent()) {
                advanceTo(kept.get());
            } else if (last.acknowledgedSequence() > last.droppedSequence()) {
                // The standby has advanced since the last mark, and compaction has followed it.
                onBootstrapped(journal.oldestPosition());
            }
        } catch (JournalFailedException e) {
            // This must not keep the broker from starting. The standby's next request reports it.
            if (e.isDamage()) {
                forget();
            } else {
                long indexed = store.marks().floor(last.acknowledgedSequence()).position();
                onBootstrapped(Math.max(indexed, journal.oldestPosition()));
            }
        }
    }

    /**
     * The sequence of the mark from which the next incarnation must keep the log; 0 for none. During a bootstrap, that
     * is the whole log, because the bootstrap may complete without a further mark.
     */
    long keptSequence(long droppedSequence) {
        if (neededPosition == NONE || neededPosition < journal.oldestPosition()) {
            return 0;
        }
        return acknowledgedSequence == 0 ? droppedSequence + 1 : acknowledgedSequence;
    }

    boolean hasAcknowledged(SiteMark mark) {
        return acknowledgedSequence == mark.sequence();
    }

    void onMarked(MarkIndex.Entry entry) {
        long sequence = entry.mark().sequence();
        recent[(int) (sequence % RECENT_MARKS)] = entry;
        if (sequence == acknowledgedSequence + 1) {
            behindSinceMs = entry.mark().timeMs();
        }
    }

    private Optional<MarkIndex.Entry> recent(long sequence) {
        return Optional.ofNullable(recent[Math.floorMod(sequence, RECENT_MARKS)])
                .filter(entry -> entry.mark().sequence() == sequence);
    }

    /**
     * Notes that the standby has a mark on its disk. The caller must have checked that the standby's log is a prefix of
     * this one.
     */
    void onAcknowledged(MarkId mark, long timeMs) {
        if (mark.sequence() != acknowledgedSequence) {
            long position = recent(mark.sequence())
                    .orElseGet(() -> store.marks().floor(mark.sequence()))
                    .position();
            advanceTo(new MarkIndex.Entry(
                    new SiteMark(mark, timeMs, 0, 0, false, SiteMark.NO_SHARD),
                    Math.max(position, journal.oldestPosition())));
        }
    }

    private void advanceTo(MarkIndex.Entry entry) {
        acknowledgedSequence = entry.mark().sequence();
        neededPosition = entry.position();
        behindSinceMs = recent(acknowledgedSequence + 1).orElse(entry).mark().timeMs();
        updatePin();
    }

    void onBootstrapStarted() {
        bootstrapLength = journal.logLength();
        onBootstrapped(journal.oldestPosition());
    }

    /** Notes that a bootstrap has reached this position, and pins the log from there. */
    void onBootstrapped(long position) {
        acknowledgedSequence = 0;
        neededPosition = position;
        updatePin();
    }

    /** Releases the pin, because the other site needs nothing of this log. */
    void forget() {
        acknowledgedSequence = 0;
        neededPosition = NONE;
        store.pin(NONE);
    }

    /**
     * Pins the log that the standby needs, unless the lag is over its limit or the disk is filling up. May query the
     * file system.
     */
    void updatePin() {
        long length = lag().bytes();
        bootstrapLength = Math.min(bootstrapLength, length);
        boolean isKept = neededPosition != NONE
                && neededPosition >= journal.oldestPosition()
                && length - bootstrapLength <= maxLagBytes
                && (neededPosition >= journal.oldestEndPosition() || !siteJournal.isFillingUp());
        store.pin(isKept ? neededPosition : NONE);
    }

    /** The standby's lag. Without a standby, the whole log counts as unacknowledged. */
    SiteStatus.Lag lag() {
        MarkIndex.Entry last = store.marks().last();
        if (acknowledgedSequence == last.mark().sequence()) {
            return SiteStatus.Lag.NONE;
        }
        long from = neededPosition == NONE ? journal.oldestPosition() : neededPosition;
        return new SiteStatus.Lag(Math.max(0, last.position() - from), Math.max(0, clock.time() - behindSinceMs));
    }

    SiteProblem problem() {
        if (neededPosition == NONE || store.pinnedPosition() != NONE) {
            return SiteProblem.NONE;
        }
        SiteProblem.Kind kind =
                neededPosition < journal.oldestPosition() ? SiteProblem.Kind.CUT_OFF : SiteProblem.Kind.LOG_NOT_KEPT;
        return kind.with("lagBytes=" + lag().bytes() + " maxLagBytes=" + maxLagBytes);
    }
}
