package io.epona.server.backup;

import io.epona.jms.link.BackupRequestSender;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.ResumableConnection;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.shard.ShardMap;
import io.epona.tools.backup.ShardBackupSource;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads snapshots over a client connection, which resumes after a restart or failover. */
final class RemoteBackupSource implements ShardBackupSource, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(RemoteBackupSource.class);

    private final ResumableConnection connection;
    private final BackupRequestSender requests;

    RemoteBackupSource(BrokerUriAndCredentials broker) throws JMSException {
        connection = ResumableConnection.connect(broker, _ -> {
            // The next request reports the failure.
        });
        try {
            connection.handshake("");
            requests = new BackupRequestSender(connection);
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }

    /** The broker's number and map. */
    record Membership(int shard, ShardMap map) {}

    /** Empty if the broker is not a shard. */
    Optional<Membership> membership() throws IOException {
        try {
            return requests.shardReport()
                    .filter(row -> !row.map().isEmpty())
                    .map(row -> new Membership(row.shard(), ShardMap.parse(row.map())));
        } catch (JMSException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public ShardMap map() throws IOException {
        return membership()
                .orElseThrow(() -> new IOException("broker is no longer a shard"))
                .map();
    }

    @Override
    public BackupSnapshot begin() throws IOException {
        return begin(false);
    }

    @Override
    public BackupSnapshot beginHeld() throws IOException {
        return begin(true);
    }

    @Override
    public List<BranchXid> openBranches() throws IOException {
        try {
            return requests.openBranches();
        } catch (JMSException e) {
            throw ofSnapshot(e);
        }
    }

    @Override
    public void endHold(long snapshot) throws IOException {
        try {
            requests.endHold(snapshot);
        } catch (JMSException e) {
            throw ofSnapshot(e);
        }
    }

    private BackupSnapshot begin(boolean isHeld) throws IOException {
        try {
            return requests.begin(isHeld);
        } catch (JMSException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public BackupChunk read(BackupRange range) throws IOException {
        try {
            return requests.read(range);
        } catch (JMSException e) {
            throw ofSnapshot(e);
        }
    }

    private static IOException ofSnapshot(JMSException e) {
        if (ErrorCode.SEGMENT_DAMAGED.label().equals(e.getErrorCode())) {
            return new SegmentDamagedException(e.getMessage(), e);
        }
        return ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode())
                ? new SnapshotLostException(e.getMessage(), e)
                : new IOException(e.getMessage(), e);
    }

    @Override
    public void end(long snapshot) {
        try {
            requests.end(snapshot);
        } catch (JMSException e) {
            LOGGER.debug("snapshot is left to expire: cause={}", e.getMessage());
        }
    }

    @Override
    public void complete(long timeMs) {
        try {
            requests.complete(timeMs);
        } catch (JMSException e) {
            LOGGER.warn("backup is complete, but the broker's metric does not show it: cause={}", e.getMessage());
        }
    }

    @Override
    public void close() {
        connection.close();
    }
}
