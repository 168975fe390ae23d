package io.epona.jms.link;

import io.epona.jms.errors.JmsExceptionFactory;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.wire.BackupCompletedEncoder;
import io.epona.protocol.wire.BeginBackupEncoder;
import io.epona.protocol.wire.EndBackupEncoder;
import io.epona.protocol.wire.EndBackupHoldEncoder;
import io.epona.protocol.wire.ReadBackupEncoder;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Sends the requests of a backup. Any thread; each method blocks until the broker responds, through a reconnect too. */
public final class BackupRequestSender {

    private final ResumableConnection connection;
    private final AdminRequestSender requests;

    /** Opens a session, which ends with the connection. */
    public BackupRequestSender(ResumableConnection connection) throws JMSException {
        this.connection = connection;
        this.requests = connection.openSession(false).administration();
    }

    /** The broker's row of the report {@code shard}; empty if it is too old to be one. */
    public Optional<Map<String, Object>> shardReport() throws JMSException {
        return connection.protocolVersion() < Protocol.SHARD_VERSION
                ? Optional.empty()
                : requests.firstRow("shard", "");
    }

    /**
     * Takes a snapshot, which the broker keeps until {@link #end} or until it is no longer read.
     *
     * @param isHeld whether a shard sends nothing to other clients until {@link #endHold}
     */
    public BackupSnapshot begin(boolean isHeld) throws JMSException {
        if (connection.protocolVersion() < Protocol.BACKUP_VERSION) {
            throw JmsExceptionFactory.of(
                    ErrorCode.NOT_SUPPORTED,
                    "broker is too old for an online backup; upgrade it, or stop it and copy its data directory:"
                            + " protocolVersion=" + connection.protocolVersion());
        }
        return (BackupSnapshot) requests.call(
                "begin backup",
                List.of(),
                (request, buffer, offset, header) -> new BeginBackupEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .hold((short) (isHeld ? 1 : 0))
                        .encodedLength());
    }

    /** @throws JMSException with code {@code EPONA-5003} if the hold had ended earlier */
    public void endHold(long snapshot) throws JMSException {
        requests.call(
                "end backup hold",
                List.of(),
                (request, buffer, offset, header) -> new EndBackupHoldEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .snapshot(snapshot)
                        .encodedLength());
    }

    /** @throws JMSException with code {@code EPONA-5003} if the broker no longer has the snapshot */
    public BackupChunk read(BackupRange range) throws JMSException {
        return (BackupChunk) requests.call(
                "read backup position=" + range.position(),
                List.of(),
                (request, buffer, offset, header) -> range.encode(
                                new ReadBackupEncoder().wrapAndApplyHeader(buffer, offset, header))
                        .request(request)
                        .encodedLength());
    }

    /** Releases a snapshot, if the broker still has it. */
    public void end(long snapshot) throws JMSException {
        requests.call(
                "end backup",
                List.of(),
                (request, buffer, offset, header) -> new EndBackupEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .snapshot(snapshot)
                        .encodedLength());
    }

    /** Reports the snapshot time of a backup that is verified and durable. An older broker is not told. */
    public void complete(long timeMs) throws JMSException {
        if (connection.protocolVersion() >= Protocol.BACKUP_COMPLETED_VERSION) {
            requests.call(
                    "complete backup",
                    List.of(),
                    (request, buffer, offset, header) -> new BackupCompletedEncoder()
                            .wrapAndApplyHeader(buffer, offset, header)
                            .request(request)
                            .timeMs(timeMs)
                            .encodedLength());
        }
    }
}
