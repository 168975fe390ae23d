package io.epona.server.backup;

import io.epona.jms.link.BackupRequestSender;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.ResumableConnection;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.tools.backup.BackupSource;
import jakarta.jms.JMSException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads snapshots over a client connection, which resumes after a restart or failover. */
final class RemoteBackupSource implements BackupSource, AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(RemoteBackupSource.class);

    private final ResumableConnection connection;
    private final BackupRequestSender requests;

    RemoteBackupSource(BrokerUriAndCredentials broker) throws JMSException {
        connection = ResumableConnection.connect(broker, failure -> {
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

    @Override
    public BackupSnapshot begin() throws IOException {
        try {
            return requests.begin();
        } catch (JMSException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public BackupChunk read(BackupRange range) throws IOException {
        try {
            return requests.read(range);
        } catch (JMSException e) {
            throw ErrorCode.ILLEGAL_STATE.label().equals(e.getErrorCode())
                    ? new SnapshotLostException(e.getMessage(), e)
                    : new IOException(e.getMessage(), e);
        }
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
