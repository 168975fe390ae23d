package io.epona.broker.site;

import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.MarkIndex;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * On the primary: reads the durable log for the standby, one bounded chunk at a time. Confined to the journal's owner.
 */
final class LogShipper {
    /** The lower limit of a chunk's size budget. It is small because clients wait while a chunk is copied. */
    private static final int MIN_CHUNK_LENGTH = 128 * 1024;

    private static final int MAX_CHUNK_LENGTH = 1024 * 1024;

    /**
     * A chunk's size budget grows by this multiple of what clients have appended since the last chunk. A busy event
     * loop reads one chunk per duty cycle, and shipping must outpace the clients.
     */
    private static final int RATE_FACTOR = 2;

    private static final int REMEMBERED_CHUNKS = 4096;

    /** How long a mark waits to share a client's fsync. An fsync of its own would delay the clients' next one. */
    private static final long SYNC_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Journal journal;
    private final SiteJournal siteJournal;
    private final SiteStore store;
    private final MarkWriter marks;
    private final StandbyProgress progress;
    private final LongSupplier nanoTime;
    private final long incarnation;
    private final JournalRecordView view = new JournalRecordView();

    /**
     * The end positions of the last chunks. A request may continue only at one of them, because a read at an arbitrary
     * position would look like damage.
     */
    private final Set<Long> chunkEnds = new LinkedHashSet<>();

    /** The log cursor, which is kept between chunks to reuse its read buffer; null once it has reached its limit. */
    private JournalCursor cursor;

    private boolean isAwaitingRead;
    private long awaitedPosition = -1;
    private long awaitedNs;

    /** The end of the log at the last request or chunk. */
    private long seenAppended;

    LogShipper(
            Journal journal,
            SiteJournal siteJournal,
            SiteStore store,
            MarkWriter marks,
            StandbyProgress progress,
            LongSupplier nanoTime,
            long incarnation) {
        this.journal = journal;
        this.siteJournal = siteJournal;
        this.store = store;
        this.marks = marks;
        this.progress = progress;
        this.nanoTime = nanoTime;
        this.incarnation = incarnation;
    }

    /** Takes a standby's acknowledgement, and returns the first chunk that it lacks; empty if a read is awaited. */
    Optional<LogChunk> fetch(SiteRequest.Fetch fetch, SiteStatus standby, ShippedRecords records)
            throws SiteProblemException {
        isAwaitingRead = false;
        marks.resumeShipping();
        syncLastMark();
        seenAppended = journal.appendPosition();
        boolean isBootstrap = fetch.after().equals(MarkId.NONE);
        boolean isContinued = canContinue(fetch.received());
        SiteRequest.Fetch start = isContinued ? fetch : new SiteRequest.Fetch(fetch.after(), LogOffset.NONE);
        if (isBootstrap && !isContinued) {
            progress.onBootstrapStarted();
            // The live records of the last dropped segment may have their only copies at the very end of the log.
            return read(start, journal.oldestPosition(), marks.request(), records);
        } else if (!isContinued && !fetchMark(fetch.after())) {
            return Optional.empty();
        }
        long position = isContinued ? fetch.received().position() : positionOf(fetch.after(), standby.markTimeMs());
        if (isBootstrap) {
            progress.onBootstrapped(position);
        } else if (standby.role() == SiteRole.STANDBY) {
            marks.onShipped(fetch.after().sequence());
            progress.onAcknowledged(standby.mark(), standby.markTimeMs());
        }
        return read(start, position, 0, records);
    }

    /** The chunk after one that was just shipped; empty if its records have been dropped, or a read is awaited. */
    Optional<LogChunk> next(LogChunk previous, ShippedRecords records) throws SiteProblemException {
        isAwaitingRead = false;
        return canContinue(previous.end())
                ? read(
                        new SiteRequest.Fetch(previous.start().after(), previous.end()),
                        previous.end().position(),
                        0,
                        records)
                : Optional.empty();
    }

    /** Whether the last call has returned no chunk because its first record is not in memory. */
    boolean isAwaitingRead() {
        return isAwaitingRead;
    }

    /** Parks a task if a read is awaited, and returns whether it has. */
    boolean parkIfAwaitingRead(Runnable retry) {
        if (!isAwaitingRead) {
            return false;
        }
        isAwaitingRead = false;
        journal.reads().park(retry);
        return true;
    }

    private boolean fetchMark(MarkId mark) throws SiteProblemException {
        try {
            isAwaitingRead = !store.marks().fetch(mark.sequence(), journal);
            return !isAwaitingRead;
        } catch (JournalFailedException e) {
            throw unreadable(e);
        }
    }

    private boolean canContinue(LogOffset offset) {
        return offset.incarnation() == incarnation
                && chunkEnds.contains(offset.position())
                && offset.position() >= journal.oldestPosition();
    }

    private long positionOf(MarkId mark, long timeMs) throws SiteProblemException {
        Optional<MarkIndex.Entry> found;
        try {
            found = store.marks().find(mark.sequence(), journal);
        } catch (JournalFailedException e) {
            throw unreadable(e);
        }
        if (found.isPresent() && found.get().mark().id().equals(mark)) {
            return found.get().position();
        }
        progress.forget();
        long last = store.lastMark().sequence();
        // An earlier build that ran without site settings may have started the sequence again.
        boolean predatesLog = timeMs
                < store.marks().after(0).orElse(MarkIndex.Entry.NONE).mark().timeMs();
        boolean isDiverged = !predatesLog && (found.isPresent() || mark.sequence() > last);
        throw new SiteProblemException(
                isDiverged ? SiteProblem.Kind.DIVERGED : SiteProblem.Kind.CUT_OFF,
                "standbyMark=" + mark.sequence() + " primaryMark=" + last);
    }

    private void syncLastMark() {
        if (awaitedPosition < siteJournal.durablePosition()) {
            awaitedPosition = store.marks().last().position();
            awaitedNs = nanoTime.getAsLong();
        } else if (!journal.isReplicated() && nanoTime.getAsLong() - awaitedNs >= SYNC_DELAY_NS) {
            journal.requestSync();
        }
    }

    /** A chunk ends before the first record that is not in memory. */
    private Optional<LogChunk> read(
            SiteRequest.Fetch start, long position, long bootstrapSequence, ShippedRecords records)
            throws SiteProblemException {
        records.clear();
        boolean mayShip = marks.admitRead(siteJournal.durablePosition());
        long limit = mayShip ? siteJournal.durablePosition() : position;
        long length =
                Math.min(MAX_CHUNK_LENGTH, MIN_CHUNK_LENGTH + RATE_FACTOR * (journal.appendPosition() - seenAppended));
        JournalCursor reading =
                cursor != null && cursor.position() == position ? cursor : journal.cursor(position, limit);
        boolean hasNext = mayShip;
        try {
            while (hasNext && reading.position() - position < length && reading.fetch()) {
                hasNext = reading.next(view);
                if (hasNext && SiteStore.isShipped(view.type())) {
                    records.add(view);
                }
                if (hasNext && view.type() == SiteMark.TYPE) {
                    marks.onShipped(
                            SiteMark.decode(view.buffer(), view.offset()).sequence());
                }
            }
        } catch (JournalFailedException e) {
            throw unreadable(e);
        }
        cursor = hasNext ? reading : null;
        long end = reading.position();
        isAwaitingRead = hasNext && end == position;
        if (isAwaitingRead) {
            return Optional.empty();
        }
        seenAppended = journal.appendPosition();
        if (chunkEnds.add(end) && chunkEnds.size() > REMEMBERED_CHUNKS) {
            chunkEnds.remove(chunkEnds.iterator().next());
        }
        return Optional.of(new LogChunk(
                start,
                new LogOffset(incarnation, end),
                bootstrapSequence,
                records.view(),
                LogChunk.checksumOf(records.view()),
                end < limit));
    }

    /**
     * Returns the problem for a log that cannot be read, after which the standby pauses and repeats its request. A
     * damaged log is no longer pinned: compaction can then drop the damage, after which a new bootstrap succeeds.
     */
    private SiteProblemException unreadable(JournalFailedException cause) {
        cursor = null;
        if (cause.isDamage()) {
            progress.forget();
        }
        return new SiteProblemException(SiteProblem.Kind.UNREADABLE_LOG, "cause=" + cause.getMessage());
    }
}
