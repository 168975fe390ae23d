package io.epona.jms.link;

import io.epona.jms.xa.XaBranchInfo;
import io.epona.protocol.BranchXid;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ShardRow;
import io.epona.protocol.wire.BranchState;
import jakarta.jms.JMSException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * Sends the requests of a backup. Each method blocks until the broker responds, through a reconnect too. Only one
 * thread at a time may read.
 */
public final class BackupRequestSender {

    private final ClientSession session;
    private final AdminRequestSender requests;
    private final Deque<PendingRead> reads = new ArrayDeque<>();

    private record PendingRead(BackupRange range, AdminRequestSender.PendingResponse<BackupChunk> response) {}

    /** Opens a session, which ends with the connection. */
    public BackupRequestSender(ResumableConnection connection) throws JMSException {
        this.session = connection.openSession(false);
        this.requests = session.administration();
    }

    /** The broker's row of the report {@code shard}. */
    public Optional<ShardRow> shardReport() throws JMSException {
        return requests.firstRow(ReportType.SHARD, "");
    }

    /** The XA branches that are not completed, not even by an operator. */
    public List<BranchXid> openBranches() throws JMSException {
        return session.branches().list(true).stream()
                .filter(branch -> branch.state() != BranchState.HEURISTICALLY_COMMITTED
                        && branch.state() != BranchState.HEURISTICALLY_ROLLED_BACK)
                .map(XaBranchInfo::xid)
                .toList();
    }

    /**
     * Takes a snapshot, which the broker keeps until {@link #end} or until it is no longer read.
     *
     * @param isHeld whether a shard sends nothing to other clients until {@link #endHold}
     */
    public BackupSnapshot begin(boolean isHeld) throws JMSException {
        return requests.call(BackupRequests.begin(isHeld));
    }

    /** @throws JMSException with code {@code EPONA-5003} if the hold had ended earlier */
    public void endHold(long snapshot) throws JMSException {
        requests.call(BackupRequests.endHold(snapshot));
    }

    /**
     * Returns the first chunk of a range, and requests the next ones, so that the broker and the network work while the
     * caller stores it. If the caller does not go on with them, their responses are kept until the connection closes.
     *
     * @throws JMSException with code {@code EPONA-5003} if the broker no longer has the snapshot
     */
    public BackupChunk read(BackupRange range) throws JMSException {
        if (!reads.isEmpty() && !reads.getFirst().range().equals(range)) {
            reads.clear();
        }
        BackupRange next = reads.isEmpty() ? range : reads.getLast().range().afterFirstChunk();
        while (next != null && reads.size() < BackupRange.MAX_PENDING_CHUNKS) {
            reads.add(new PendingRead(next, requests.begin(BackupRequests.read(next))));
            next = next.afterFirstChunk();
        }
        return reads.remove().response().await();
    }

    /** Releases a snapshot, if the broker still has it. */
    public void end(long snapshot) throws JMSException {
        requests.call(BackupRequests.end(snapshot));
    }

    /** Reports the snapshot time of a backup that is verified and durable. */
    public void complete(long timeMs) throws JMSException {
        requests.call(BackupRequests.complete(timeMs));
    }
}
