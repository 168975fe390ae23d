package io.epona.broker.simulation;

import io.epona.protocol.backup.BackupChunk;
import io.epona.protocol.backup.BackupRange;
import io.epona.protocol.backup.BackupSnapshot;
import io.epona.protocol.wire.BackupBegunDecoder;
import io.epona.protocol.wire.BackupCompletedEncoder;
import io.epona.protocol.wire.BackupReadDecoder;
import io.epona.protocol.wire.BeginBackupEncoder;
import io.epona.protocol.wire.CreateDestinationEncoder;
import io.epona.protocol.wire.CreateScheduleEncoder;
import io.epona.protocol.wire.DeleteScheduleEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.EndBackupEncoder;
import io.epona.protocol.wire.ReadBackupEncoder;
import io.epona.tools.backup.BackupSource;
import java.io.IOException;

/** The requests of a backup, over a simulated connection. */
final class WireBackupSource implements BackupSource {
    private static final String NOISE = "backup.noise";

    private final WireConnection wire;
    private final Runnable beforeRead;

    WireBackupSource(WireConnection wire, Runnable beforeRead) {
        this.wire = wire;
        this.beforeRead = beforeRead;
    }

    @Override
    public BackupSnapshot begin() throws IOException {
        WireConnection.Frame frame = wire.ask(request -> new BeginBackupEncoder()
                .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                .request(request)
                .hold((short) 0)
                .limit());
        if (frame.error() != null) {
            throw new IOException(frame.error());
        }
        return BackupSnapshot.decode(new BackupBegunDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header()));
    }

    @Override
    public BackupChunk read(BackupRange range) throws IOException {
        beforeRead.run();
        WireConnection.Frame frame = wire.ask(request -> range.encode(
                        new ReadBackupEncoder().wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER))
                .request(request)
                .limit());
        if (frame.error() != null) {
            throw new SnapshotLostException(frame.error(), null);
        }
        return BackupChunk.decode(new BackupReadDecoder().wrapAndApplyHeader(frame.buffer(), 0, frame.header()));
    }

    @Override
    public void end(long snapshot) {
        wire.ask(request -> new EndBackupEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .snapshot(snapshot)
                        .limit())
                .accepted();
    }

    @Override
    public void complete(long timeMs) {
        wire.ask(request -> new BackupCompletedEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .timeMs(timeMs)
                        .limit())
                .accepted();
    }

    /** Appends garbage to the log, which makes compaction work: a schedule, which no limit blocks, and its deletion. */
    static void churn(WireConnection wire, int length) {
        wire.ask(request -> new CreateDestinationEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .kind(DestinationKind.QUEUE)
                        .name(NOISE)
                        .limit())
                .accepted();
        wire.ask(request -> {
                    CreateScheduleEncoder frame = new CreateScheduleEncoder()
                            .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                            .request(request)
                            .kind(DestinationKind.QUEUE);
                    frame.propertiesCount(0);
                    return frame.name(NOISE)
                            .cron("0 0 1 1 *")
                            .zone("UTC")
                            .destination(NOISE)
                            .putBody(new byte[length], 0, length)
                            .limit();
                })
                .accepted();
        wire.ask(request -> new DeleteScheduleEncoder()
                        .wrapAndApplyHeader(wire.buffer(), 0, WireConnection.HEADER)
                        .request(request)
                        .name(NOISE)
                        .limit())
                .accepted();
    }
}
