package io.epona.jms.link;

import static io.epona.jms.link.AdminRequest.flag;

import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.shard.CutProgress;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.wire.BackupCompletedEncoder;
import io.epona.protocol.wire.BeginBackupEncoder;
import io.epona.protocol.wire.CutStep;
import io.epona.protocol.wire.EndBackupEncoder;
import io.epona.protocol.wire.EndBackupHoldEncoder;
import io.epona.protocol.wire.ReadBackupEncoder;
import io.epona.protocol.wire.TakeCutEncoder;
import java.util.List;

/** Defines the requests of a backup, which has a connection of its own to each shard. */
public final class BackupRequests {
    private BackupRequests() {}

    public static AdminRequest<BackupSnapshot> begin(boolean isHeld) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                BackupSnapshot.class,
                "begin backup",
                List.of(),
                (request, buffer, offset, header) -> new BeginBackupEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .hold(flag(isHeld))
                        .encodedLength());
    }

    public static AdminRequest<Void> endHold(long snapshot) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "end backup hold",
                List.of(),
                (request, buffer, offset, header) -> new EndBackupHoldEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .snapshot(snapshot)
                        .encodedLength());
    }

    /** A step of a cut for the shards' standbys. */
    public static AdminRequest<CutProgress> takeCut(CutStep step, long token, ShardCut cut) {
        String text = cut.toString();
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                CutProgress.class,
                "take cut step=" + step,
                List.of(text),
                (request, buffer, offset, header) -> new TakeCutEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .step(step)
                        .token(token)
                        .cut(text)
                        .encodedLength());
    }

    public static AdminRequest<BackupChunk> read(BackupRange range) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                BackupChunk.class,
                "read backup position=" + range.position(),
                List.of(),
                (request, buffer, offset, header) -> range.encode(
                                new ReadBackupEncoder().wrapAndApplyHeader(buffer, offset, header))
                        .request(request)
                        .encodedLength());
    }

    public static AdminRequest<Void> end(long snapshot) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "end backup",
                List.of(),
                (request, buffer, offset, header) -> new EndBackupEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .snapshot(snapshot)
                        .encodedLength());
    }

    public static AdminRequest<Void> complete(long timeMs) {
        return new AdminRequest<>(
                ShardRouting.ADDRESSED,
                Void.class,
                "complete backup",
                List.of(),
                (request, buffer, offset, header) -> new BackupCompletedEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .timeMs(timeMs)
                        .encodedLength());
    }
}
