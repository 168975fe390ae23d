package io.epona.broker.site;

import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.site.MarkId;
import io.epona.broker.storage.site.SiteMark;
import io.epona.broker.storage.site.SiteRole;
import io.epona.broker.storage.site.SiteState;
import io.epona.broker.storage.site.SiteStore;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.RecoveredRecordHandler;
import io.epona.journal.job.JobRetry;
import io.epona.journal.segment.JournalRecordFormat;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * On the standby: applies shipped records to the journal, and to the memory of a core whose recovery has not finished.
 * A promotion only has to finish it, whatever the size of the backlog.
 *
 * <p>The records up to a mark are applied together, so the state is always the primary's at some mark. A bootstrap is
 * applied group by group. One of several shards spools the records instead, and applies them up to each cut. Confined
 * to the journal's owner.
 */
final class LogReceiver {
    /** The records that wait for their mark may take this fraction of the heap. */
    private static final int HEAP_DIVISOR = 3;

    private static final int MAX_PENDING_LENGTH = 1 << 30;

    /** This fraction of a segment stays free for the records of a drop or a promotion. */
    private static final int MARGIN_DIVISOR = 16;

    /** The bytes of the spool that one step applies. The agent takes no call during a step. */
    private static final int APPLY_STEP_LENGTH = 4 * 1024 * 1024;

    private final Journal journal;
    private final SiteJournal siteJournal;
    private final SiteStore store;
    private final RecoveredRecordHandler memory;
    private final StandbyRetention retention;
    private final ShippedRecords pending = new ShippedRecords();
    private final ShippedRecords spooled = new ShippedRecords();
    private final StandbyCuts cuts;
    private final JobRetry retry;
    private final JournalRecordView view = new JournalRecordView();
    private LogOffset received = LogOffset.NONE;
    private long bootstrapSequence;
    private boolean hasPartialBootstrap;

    /** The spooled mark that was last found to have effects beyond the cut. */
    private long withheldSequence;

    /** The disk space for which the next records are waiting; 0 if they are not waiting. */
    private long neededLength;

    LogReceiver(
            Journal journal,
            SiteJournal siteJournal,
            SiteStore store,
            RecoveredRecordHandler memory,
            StandbyRetention retention) {
        this.journal = journal;
        this.siteJournal = siteJournal;
        this.store = store;
        this.memory = memory;
        this.retention = retention;
        this.cuts = new StandbyCuts(store, siteJournal);
        this.retry = journal.jobs().newRetry("standby spool");
    }

    private boolean isBootstrapping() {
        return store.state().role() == SiteRole.SEEDING;
    }

    /** The next request for records; empty while the disk has no room for them. */
    Optional<SiteRequest.Fetch> nextFetch() {
        if (neededLength > 0 && !isBootstrapping()) {
            retention.dropUnneeded(lacksRoom());
        }
        return lacksRoom() ? Optional.empty() : Optional.of(new SiteRequest.Fetch(storedMark(), received));
    }

    private MarkId storedMark() {
        return isBootstrapping() ? MarkId.NONE : store.storedMark();
    }

    /** Whether a chunk begins the bootstrap again, which cannot be applied on top of the part that the journal has. */
    boolean restartsBootstrap(LogChunk chunk) {
        return isBootstrapping()
                && hasPartialBootstrap
                && chunk.start().received().equals(LogOffset.NONE);
    }

    /**
     * Adds a chunk to the pending records, and applies or spools those that it completes.
     *
     * @param maxVersion the highest effects version that this site can store
     * @return false if the chunk is ignored, because it does not follow what this site has
     */
    boolean accept(LogChunk chunk, SiteState primary, int maxVersion) throws SiteProblemException {
        boolean isFirst = chunk.start().received().equals(LogOffset.NONE);
        if (isFirst
                ? !chunk.start().after().equals(storedMark())
                : !chunk.start().received().equals(received)) {
            return false;
        }
        if (chunk.checksum() != LogChunk.checksumOf(chunk.records())) {
            throw new SiteProblemException(
                    SiteProblem.Kind.DAMAGED_STREAM, "position=" + chunk.end().position());
        }
        if (isFirst) {
            pending.clear();
            bootstrapSequence = chunk.bootstrapSequence();
        }
        if (isBootstrapping()) {
            // Checked before the chunk is taken, so that the bootstrap can continue once there is room.
            requireRoom(4L * (pending.length() + chunk.length()));
        }
        long start = journal.appendPosition();
        received = LogOffset.NONE;
        try {
            add(chunk.records());
            applyComplete(primary, maxVersion);
            received = chunk.end();
        } finally {
            if (journal.appendPosition() > start) {
                siteJournal.sync();
            }
        }
        return true;
    }

    private void add(ByteBuffer records) throws SiteProblemException {
        long limit = Math.min(MAX_PENDING_LENGTH, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
        if (pending.length() + records.remaining() > limit) {
            pending.clear();
            throw new SiteProblemException(SiteProblem.Kind.INTERVAL_TOO_LONG, "limit=" + limit);
        }
        pending.addAll(records);
    }

    private void applyComplete(SiteState primary, int maxVersion) throws SiteProblemException {
        int applied = 0;
        while (pending.next()) {
            check(maxVersion);
            if (isBootstrapping() ? pending.endsGroup() : isNextMark()) {
                int end = pending.end();
                store(applied, end);
                applied = end;
                onApplied(primary);
            } else if (!isBootstrapping() && pending.mark().id().equals(storedMark())) {
                applied = pending.end();
            }
        }
        if (pending.end() != pending.length()) {
            throw new SiteProblemException(SiteProblem.Kind.DAMAGED_STREAM, "recordOffset=" + pending.end());
        }
        pending.removeBefore(applied);
    }

    private void store(int start, int end) throws SiteProblemException {
        SiteMark mark = pending.mark();
        if (isBootstrapping()) {
            apply(pending, start, end);
        } else if (cuts.mustSpool(mark)) {
            // Each spooled record is written again, and a promotion must find room for that.
            long spoolLength =
                    Math.max(0, journal.appendPosition() - store.spool().startPosition());
            requireRoom(2 * (spoolLength + journalLength(pending, start, end)));
            cuts.beforeSpooling(mark);
            pending.spoolFrom(start, store.spool(), journal);
            cuts.onSpooled(mark);
        } else {
            requireRoom(journalLength(pending, start, end));
            apply(pending, start, end);
        }
    }

    /** Applies the next part of the spool that the cut allows. */
    void applySpooled() throws SiteProblemException {
        retention.resume(neededLength > 0 && lacksRoom());
        long start = journal.appendPosition();
        try {
            while (journal.appendPosition() - start < APPLY_STEP_LENGTH && readSpooled()) {
                requireRoom(journalLength(spooled, 0, spooled.length()));
                apply(spooled, 0, spooled.length());
                retention.dropUnneeded(false);
            }
        } finally {
            spooled.clear();
            if (journal.appendPosition() > start) {
                siteJournal.sync();
            }
        }
    }

    /**
     * Reads the spooled records up to the next mark, and returns whether they may be applied. Beyond the cut, that
     * holds only for marks without effects, such as the one that ends the cut. An idle shard therefore has no lag, and
     * needs no further cut.
     */
    private boolean readSpooled() {
        long next = store.lastMark().sequence() + 1;
        boolean isReleased = next <= cuts.limit();
        if (store.spool().isEmpty() || cuts.limit() == 0 || !isReleased && next == withheldSequence) {
            retry.onSuccess();
            return false;
        } else if (journal.isSaturated() || retry.isPaused() || !readSpooled(next)) {
            return false;
        } else if (!isReleased && spooled.hasEffects()) {
            withheldSequence = next;
            return false;
        }
        return true;
    }

    /** Returns false if a read is awaited or has failed, after which the same call continues. */
    private boolean readSpooled(long sequence) {
        spooled.clear();
        try {
            if (store.spool().read(sequence, journal, bytes -> spooled.addAll(ByteBuffer.wrap(bytes)))) {
                retry.onSuccess();
                return true;
            }
            siteJournal.tickAfterRead();
        } catch (JournalFailedException e) {
            if (e.isDamage()) {
                throw e;
            }
            retry.onFailure(e);
        }
        return false;
    }

    /**
     * Rejects the current record if its version or type is unsupported. This precedes storing it, so that this release
     * can still open the journal.
     */
    private void check(int maxVersion) throws SiteProblemException {
        if (pending.version() > maxVersion) {
            throw new SiteProblemException(
                    SiteProblem.Kind.OLDER_VERSION, "primary=" + pending.version() + " standby=" + maxVersion);
        } else if (EffectType.of(pending.type()) == null || !SiteStore.isShipped(pending.type())) {
            throw new SiteProblemException(SiteProblem.Kind.DAMAGED_STREAM, "recordType=" + pending.type());
        }
    }

    /**
     * Whether the current record is the next mark; throws if marks are missing. An earlier mark is a repetition: a
     * stream starts with the mark that it follows, and a cluster node that crashes within a Raft entry appends all of
     * it again. The records between two copies of a mark are skipped, because they have been applied or will follow
     * again.
     */
    private boolean isNextMark() throws SiteProblemException {
        long sequence = pending.mark().sequence();
        long expected = store.storedMark().sequence() + 1;
        if (sequence > expected) {
            throw new SiteProblemException(
                    SiteProblem.Kind.CUT_OFF, "expectedMark=" + expected + " nextMark=" + sequence);
        }
        return sequence == expected;
    }

    /**
     * An upper bound of the journal space that some records need. It allows for the rest of a segment that is wasted
     * when a record does not fit.
     */
    private long journalLength(ShippedRecords records, int start, int end) {
        long length = 0;
        int longest = 0;
        records.seek(start);
        while (records.end() < end && records.next()) {
            int recordLength = JournalRecordFormat.recordLength(records.bodyLength());
            length += recordLength;
            longest = Math.max(longest, recordLength);
        }
        return length + Math.min(length, longest * (1 + 2 * length / journal.segmentLength()));
    }

    private void requireRoom(long length) throws SiteProblemException {
        neededLength = length + journal.segmentLength() / MARGIN_DIVISOR;
        if (lacksRoom()) {
            // The wait for the removal of dropped segments is no reason for an alarm.
            boolean isRemovalDue = neededLength <= journal.capacity() - journal.logLength();
            throw isRemovalDue
                    ? new SiteProblemException(SiteProblem.Kind.NONE, "")
                    : new SiteProblemException(SiteProblem.Kind.DISK_FULL, journal.describeSpace());
        }
        neededLength = 0;
    }

    /**
     * Whether the disk lacks room for the next records. For more than a segment it asks the file system, because the
     * journal watches the free space only once it is full.
     */
    private boolean lacksRoom() {
        return neededLength > journal.freeLength()
                && (neededLength <= journal.segmentLength() || !journal.hasRoomFor(neededLength));
    }

    private void apply(ShippedRecords records, int start, int end) {
        records.seek(start);
        while (records.end() < end && records.next()) {
            journal.read(records.appendTo(journal), view);
            memory.onRecord(view);
        }
    }

    private void onApplied(SiteState primary) {
        long sequence = store.lastMark().sequence();
        if (!isBootstrapping()) {
            retention.dropUnneeded(false);
        } else if (sequence >= bootstrapSequence) {
            siteJournal.write(new SiteState(
                    primary.deploymentId(), store.state().siteId(), SiteRole.STANDBY, primary.epoch(), sequence));
        } else {
            hasPartialBootstrap = true;
        }
    }
}
