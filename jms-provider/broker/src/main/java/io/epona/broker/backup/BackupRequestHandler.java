package io.epona.broker.backup;

import io.epona.broker.inbound.ClientRequestHandler;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.runtime.BrokerEventLoop;
import io.epona.broker.runtime.ClientSocket;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.session.BrokerConnection;
import io.epona.broker.session.ResponseSender;
import io.epona.journal.Journal;
import io.epona.journal.JournalSegment.SegmentRecords;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.wire.BackupBegunEncoder;
import io.epona.protocol.wire.BackupCompletedDecoder;
import io.epona.protocol.wire.BackupReadEncoder;
import io.epona.protocol.wire.BeginBackupDecoder;
import io.epona.protocol.wire.EndBackupDecoder;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.MessageHeaderEncoder;
import io.epona.protocol.wire.ReadBackupDecoder;
import java.io.IOException;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.EpochClock;

/** Serves snapshots of the log to backup clients. Event loop only; the files are read on a background thread. */
public final class BackupRequestHandler implements ClientRequestHandler {
    private static final long SYNC_POLL_MS = 5;

    private final IndexedJournal log;
    private final Journal journal;
    private final boolean isDurable;
    private final BrokerEventLoop loop;
    private final ResponseSender responses;
    private final EpochClock clock;
    private final SnapshotLeases leases;
    private final SnapshotFileReader files = new SnapshotFileReader();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private int pendingReadCount;

    public BackupRequestHandler(
            IndexedJournal log, boolean isDurable, BrokerEventLoop loop, ResponseSender responses, EpochClock clock) {
        this.log = log;
        this.journal = log.journal();
        this.isDurable = isDurable;
        this.loop = loop;
        this.responses = responses;
        this.clock = clock;
        this.leases = new SnapshotLeases(log.pins(), loop);
    }

    /** A request whose response follows later. A client that has resumed meanwhile gets none: it resends the request. */
    private record Caller(BrokerConnection connection, int generation, long request) {
        Caller(BrokerConnection connection, long request) {
            this(connection, connection.generation(), request);
        }

        boolean isWaiting() {
            return connection.generation() == generation;
        }
    }

    @Override
    public boolean handle(BrokerConnection connection, MessageHeaderDecoder frame, DirectBuffer buffer, int offset) {
        switch (frame.templateId()) {
            case BeginBackupDecoder.TEMPLATE_ID -> {
                BeginBackupDecoder begin = new BeginBackupDecoder().wrapAndApplyHeader(buffer, offset, frame);
                Caller caller = new Caller(connection, begin.request());
                responses.readOnly(connection, caller.request(), () -> begin(caller));
            }
            case ReadBackupDecoder.TEMPLATE_ID -> {
                ReadBackupDecoder read = new ReadBackupDecoder().wrapAndApplyHeader(buffer, offset, frame);
                Caller caller = new Caller(connection, read.request());
                BackupRange range = BackupRange.decode(read);
                responses.readOnly(connection, caller.request(), () -> read(caller, range));
            }
            case EndBackupDecoder.TEMPLATE_ID -> {
                EndBackupDecoder end = new EndBackupDecoder().wrapAndApplyHeader(buffer, offset, frame);
                Caller caller = new Caller(connection, end.request());
                long snapshot = end.snapshot();
                responses.readOnly(connection, caller.request(), () -> end(caller, snapshot));
            }
            case BackupCompletedDecoder.TEMPLATE_ID -> {
                BackupCompletedDecoder completed =
                        new BackupCompletedDecoder().wrapAndApplyHeader(buffer, offset, frame);
                Caller caller = new Caller(connection, completed.request());
                long timeMs = completed.timeMs();
                responses.readOnly(connection, caller.request(), () -> complete(caller, timeMs));
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * The snapshot ends at the append position, not at the durable one: the live records of a segment that was just
     * dropped may have their only copies in between.
     */
    private void begin(Caller caller) throws RequestRejectedException {
        caller.connection().permissions().requireBackup();
        if (!isDurable) {
            throw rejection("broker keeps its messages in memory, so there is nothing to back up");
        }
        SnapshotLeases.Lease lease = leases.add(journal.oldestPosition(), journal.appendPosition());
        caller.connection().permissions().audit("backup started", "bytes", lease.end() - lease.start());
        respondWhenSynced(caller, lease, clock.time());
    }

    /** Until records are synced, a power loss or a failover may give their positions to others. */
    private void respondWhenSynced(Caller caller, SnapshotLeases.Lease lease, long timeMs) {
        if (!caller.isWaiting()) {
            leases.remove(lease.id());
        } else if (!leases.has(lease.id())) {
            reject(caller, rejection("journal was not synced in time: waitedMs=" + SnapshotLeases.LEASE_MS));
        } else if (journal.syncedPosition() < lease.end()) {
            journal.requestSync();
            loop.schedule(SYNC_POLL_MS, () -> respondWhenSynced(caller, lease, timeMs));
        } else {
            boolean isClustered = journal.isReplicated();
            long origin = isClustered
                    ? journal.clusterId()
                    : journal.records(journal.oldestPosition()).journalId();
            BackupSnapshot snapshot =
                    new BackupSnapshot(lease.id(), isClustered, origin, lease.start(), lease.end(), timeMs);
            caller.connection().write(peer -> write(peer, caller.request(), snapshot));
        }
    }

    private void read(Caller caller, BackupRange range) throws RequestRejectedException {
        caller.connection().permissions().requireBackup();
        SnapshotLeases.Lease lease = leases.require(range.snapshot());
        long position = range.position();
        if (position < lease.start() || position >= lease.end() || range.maxLength() < 0) {
            throw rejection("range is outside the snapshot: position=" + position + " maxLength=" + range.maxLength());
        } else if (position < journal.oldestPosition()) {
            throw dropped(position);
        } else if (pendingReadCount >= 2 * SnapshotLeases.LIMIT) {
            throw rejection("too many reads of backups are pending: count=" + pendingReadCount);
        }
        SegmentRecords records = journal.records(position);
        leases.renew(lease, records.segment().basePosition());
        long oldestPosition = journal.oldestPosition();
        pendingReadCount++;
        loop.offload(() -> {
            try {
                files.forgetBefore(oldestPosition);
                BackupChunk chunk = files.read(records, range, lease.end());
                return () -> onRead(caller, position, chunk, null);
            } catch (IOException | RuntimeException e) {
                return () -> onRead(caller, position, null, e);
            }
        });
    }

    /** A segment that the journal still has was not recycled while it was read. */
    private void onRead(Caller caller, long position, BackupChunk chunk, Exception failure) {
        pendingReadCount--;
        if (position < journal.oldestPosition()) {
            reject(caller, dropped(position));
        } else if (failure != null) {
            reject(caller, rejection("broker cannot read its journal: position=" + position + " cause=" + failure));
        } else if (caller.isWaiting()) {
            caller.connection().write(peer -> write(peer, caller.request(), chunk));
        }
    }

    private void end(Caller caller, long snapshot) throws RequestRejectedException {
        caller.connection().permissions().requireBackup();
        if (leases.remove(snapshot)) {
            caller.connection().permissions().audit("backup ended");
        }
        responses.done(caller.connection(), caller.request());
    }

    /** A time in the future would silence the alert for the age of the last backup. */
    private void complete(Caller caller, long timeMs) throws RequestRejectedException {
        caller.connection().permissions().requireBackup();
        log.onBackedUp(Math.min(timeMs, clock.time()));
        responses.done(caller.connection(), caller.request());
    }

    private void write(ClientSocket peer, long request, BackupSnapshot snapshot) {
        MutableDirectBuffer buffer = peer.begin(Protocol.HEADER_LENGTH + BackupBegunEncoder.BLOCK_LENGTH);
        BackupBegunEncoder frame = new BackupBegunEncoder().wrapAndApplyHeader(buffer, peer.offset(), header);
        peer.end(
                Protocol.HEADER_LENGTH + snapshot.encode(frame.request(request)).encodedLength());
    }

    private void write(ClientSocket peer, long request, BackupChunk chunk) {
        MutableDirectBuffer buffer = peer.begin(Protocol.HEADER_LENGTH
                + BackupReadEncoder.BLOCK_LENGTH
                + BackupReadEncoder.contentHeaderLength()
                + chunk.content().length);
        BackupReadEncoder frame = new BackupReadEncoder().wrapAndApplyHeader(buffer, peer.offset(), header);
        peer.end(Protocol.HEADER_LENGTH + chunk.encode(frame.request(request)).encodedLength());
    }

    private void reject(Caller caller, RequestRejectedException reason) {
        if (caller.isWaiting()) {
            responses.reject(caller.connection(), caller.request(), reason);
        }
    }

    private static RequestRejectedException dropped(long position) {
        return rejection(
                "broker has dropped a segment of the snapshot, since its disk is nearly full: position=" + position);
    }

    private static RequestRejectedException rejection(String reason) {
        return new RequestRejectedException(ErrorCode.ILLEGAL_STATE, reason);
    }
}
