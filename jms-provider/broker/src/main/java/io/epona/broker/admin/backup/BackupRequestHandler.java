package io.epona.broker.admin.backup;

import io.epona.broker.admin.AdminRequest;
import io.epona.broker.admin.AdminResponseEncoder;
import io.epona.broker.destination.policy.ShardMembership;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.site.PrimaryCuts;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.transaction.xa.BackupGuard;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.EpochClock;

/**
 * Serves snapshots of the log to backup clients. Event loop only; the files are read on a background thread.
 *
 * <p>A shard <em>holds</em> all output to other clients from its snapshot until the backup has the snapshots of all
 * shards. Shards affect each other only through clients, so no snapshot then has a consequence of what another one
 * lacks: they form a consistent cut.
 *
 * <p>A log with a damaged record cannot be restored, and only the broker's memory knows what that record has changed.
 * So a read that meets one ends the snapshot, and is rejected once compaction has dropped the segment.
 */
public final class BackupRequestHandler {
    private static final long POLL_MS = 5;

    /** Ends before the client's default request timeout. A snapshot that still has the damage is given up again. */
    private static final long DROP_WAIT_NS = TimeUnit.SECONDS.toNanos(20);

    private final IndexedJournal indexedJournal;
    private final Journal journal;
    private final ShardMembership shards;
    private final JournalEffectWriter effects;
    private final PendingCorruptionReports damage;
    private final BackupGuard guard;
    private final boolean isDurable;
    private final BrokerEventLoop loop;
    private final EpochClock clock;
    private final SnapshotLeases leases;
    private final CutRequestHandler cuts;
    private final SnapshotFileReader files = new SnapshotFileReader();

    private int pendingReadCount;

    public BackupRequestHandler(
            IndexedJournal indexedJournal,
            ShardMembership shards,
            JournalEffectWriter effects,
            PendingCorruptionReports damage,
            BackupGuard guard,
            Optional<PrimaryCuts> site,
            boolean isDurable,
            BrokerEventLoop loop,
            EpochClock clock) {
        this.shards = shards;
        this.effects = effects;
        this.damage = damage;
        this.guard = guard;
        this.indexedJournal = indexedJournal;
        this.journal = indexedJournal.journal();
        this.isDurable = isDurable;
        this.loop = loop;
        this.clock = clock;
        this.leases = new SnapshotLeases(indexedJournal.pins(), loop);
        this.cuts = new CutRequestHandler(site, guard, loop, clock);
    }

    /** The cuts for standby sites, which share the guard. */
    public CutRequestHandler cuts() {
        return cuts;
    }

    /**
     * The snapshot ends at the append position, not at the durable one: the live records of a segment that was just
     * dropped may have their only copies in between.
     */
    public void begin(AdminRequest request, boolean isHeld) throws RequestRejectedException {
        request.authorizer().requireBackup();
        if (!isDurable) {
            throw rejection("broker keeps its messages in memory, so there is nothing to back up");
        } else if (isHeld && shards.map() == null) {
            throw rejection("broker is not a shard");
        } else if (!isHeld && shards.map() != null && shards.map().addresses().size() > 1) {
            throw rejection("broker is one of several shards, which must be backed up together; use epona backup of the"
                    + " broker's release: shard=" + shards.shard());
        }
        if (isHeld) {
            guard.beforeSnapshot(clock.time());
        }
        SnapshotLeases.Lease lease = leases.add(journal.oldestPosition(), journal.appendPosition());
        if (isHeld) {
            leases.hold(lease, request.holdOtherClients());
        }
        request.authorizer().audit("backup started", "bytes", lease.end() - lease.start());
        respondWhenSynced(request, lease, clock.time());
    }

    /** Until records are synced, a power loss or a failover may give their positions to others. */
    private void respondWhenSynced(AdminRequest request, SnapshotLeases.Lease lease, long timeMs) {
        if (!request.isCurrent()) {
            leases.remove(lease.id());
        } else if (!leases.has(lease.id())) {
            request.reject(rejection("journal was not synced in time: waitedMs=" + SnapshotLeases.LEASE_MS));
        } else if (journal.syncedPosition() < lease.end()) {
            journal.requestSync();
            loop.schedule(POLL_MS, () -> respondWhenSynced(request, lease, timeMs));
        } else {
            boolean isClustered = journal.isReplicated();
            long origin = isClustered
                    ? journal.clusterId()
                    : journal.records(journal.oldestPosition()).journalId();
            BackupSnapshot snapshot =
                    new BackupSnapshot(lease.id(), isClustered, origin, lease.start(), lease.end(), timeMs);
            request.respond(socket -> AdminResponseEncoder.backupBegun(socket, request.number(), snapshot));
        }
    }

    /** Succeeds only if no client can have learned anything from this shard since its snapshot. */
    public void endHold(AdminRequest request, long snapshot) throws RequestRejectedException {
        request.check(() -> request.authorizer().requireBackup());
        if (!leases.endHold(snapshot)) {
            throw rejection("shard has restarted or failed over, or the snapshots of all shards took longer than "
                    + SnapshotLeases.HOLD_MS + " ms");
        }
        if (journal.isReplicated()) {
            // A successor may be serving clients already. If so, this node cannot commit a record.
            shards.set(shards.shard(), shards.map(), effects);
        }
        request.whenDurable(request::done);
    }

    public void read(AdminRequest request, BackupRange range) throws RequestRejectedException {
        request.authorizer().requireBackup();
        SnapshotLeases.Lease lease = leases.require(range.snapshot());
        long position = range.position();
        if (position < lease.start() || position >= lease.end() || range.maxLength() < 0) {
            throw rejection("range is outside the snapshot: position=" + position + " maxLength=" + range.maxLength());
        } else if (position < journal.oldestPosition()) {
            throw dropped(position);
        } else if (pendingReadCount >= BackupRange.MAX_PENDING_CHUNKS * SnapshotLeases.LIMIT) {
            throw rejection("too many reads of backups are pending: count=" + pendingReadCount);
        }
        // The rest of a segment that has filled up since the snapshot may not be written yet.
        SegmentRecords records = journal.records(position).before(lease.end());
        leases.renew(lease, records.segment().basePosition());
        long oldestPosition = journal.oldestPosition();
        pendingReadCount++;
        loop.offload(() -> {
            try {
                files.forgetBefore(oldestPosition);
                Optional<BackupChunk> chunk = files.read(records, range);
                return () -> onRead(request, range, chunk, null);
            } catch (IOException | RuntimeException e) {
                return () -> onRead(request, range, Optional.empty(), e);
            }
        });
    }

    /** A segment that the journal still has was not recycled while it was read. */
    private void onRead(AdminRequest request, BackupRange range, Optional<BackupChunk> chunk, Exception failure) {
        long position = range.position();
        pendingReadCount--;
        if (position < journal.oldestPosition()) {
            request.reject(dropped(position));
        } else if (failure != null) {
            request.reject(rejection("broker cannot read its journal: position=" + position + " cause=" + failure));
        } else if (chunk.isEmpty()) {
            leases.remove(range.snapshot());
            onDamaged(request, journal.segment(position));
        } else {
            request.respond(socket -> AdminResponseEncoder.backupRead(socket, request.number(), chunk.get()));
        }
    }

    private void onDamaged(AdminRequest request, JournalSegment segment) {
        String text = "broker's journal has a damaged segment, which it is replacing: file=" + segment.file();
        if (journal.isReplicated()) {
            // The node resyncs instead, which also keeps the damaged message.
            request.reject(rejection(text));
        } else {
            damage.requestDrop(segment.basePosition());
            rejectWhenDropped(request, text, loop.nanoTime() + DROP_WAIT_NS);
        }
    }

    private void rejectWhenDropped(AdminRequest request, String text, long deadlineNs) {
        if (damage.isDropRequested(journal.oldestPosition()) && loop.nanoTime() - deadlineNs < 0) {
            loop.schedule(POLL_MS, () -> rejectWhenDropped(request, text, deadlineNs));
        } else {
            request.reject(new RequestRejectedException(ErrorCode.SEGMENT_DAMAGED, text));
        }
    }

    public void end(AdminRequest request, long snapshot) throws RequestRejectedException {
        request.authorizer().requireBackup();
        if (leases.remove(snapshot)) {
            request.authorizer().audit("backup ended");
        }
        request.done();
    }

    /** A time in the future would silence the alert for the age of the last backup. */
    public void complete(AdminRequest request, long timeMs) throws RequestRejectedException {
        request.authorizer().requireBackup();
        indexedJournal.onBackedUp(Math.min(timeMs, clock.time()));
        request.done();
    }

    private static RequestRejectedException dropped(long position) {
        return rejection(
                "broker has dropped a segment of the snapshot, since its disk is nearly full: position=" + position);
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
