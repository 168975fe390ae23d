package io.epona.consensus;

import io.aeron.Counter;
import io.aeron.Image;
import io.aeron.archive.client.AeronArchive;
import io.aeron.logbuffer.BlockHandler;
import io.epona.shaded.io.aeron.archive.Archive;
import io.epona.shaded.io.aeron.archive.ArchiveConductor;
import io.epona.shaded.io.aeron.archive.ControlSession;
import io.epona.shaded.io.aeron.archive.RecordingEventsProxy;
import io.epona.shaded.io.aeron.archive.RecordingSession;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Passes the frames of the Raft log to its {@link LogRecorder}, where Aeron would write and sync them itself.
 *
 * <p>The recording's counter shows only what is synced, and acknowledgements, commits and replays all follow it. The
 * session ends only when no write is under way. Aeron stops the recording before it votes or truncates, so those wait
 * too. Confined to the archive's thread.
 */
public final class CorrectedRecordingSession extends RecordingSession {
    private final CorrectedArchiveContext context;
    private final LogRecorder log;
    private final BlockHandler appender;
    private final Image stream;
    private final Counter synced;
    private final long segmentBase;
    private final int segmentLength;
    private final boolean isLog;
    private Phase phase = Phase.NEW;
    private boolean isStopRequested;

    private enum Phase {
        NEW,
        OPEN,
        ENDED
    }

    /** Called by Aeron. */
    public CorrectedRecordingSession(
            long correlationId,
            long recordingId,
            long startPosition,
            int segmentLength,
            String channel,
            RecordingEventsProxy events,
            Image image,
            Counter position,
            Archive.Context context,
            ControlSession controlSession,
            boolean isAutoStop,
            ArchiveConductor.Recorder recorder) {
        super(
                correlationId,
                recordingId,
                startPosition,
                segmentLength,
                channel,
                events,
                image,
                position,
                context,
                controlSession,
                isAutoStop,
                recorder);
        this.context = (CorrectedArchiveContext) context;
        this.segmentLength = segmentLength;
        log = this.context.logRecorder();
        appender = (frames, offset, length, _, _) -> log.append(frames, offset, length);
        stream = image;
        synced = position;
        isLog = this.context.isLog(image.subscription().streamId());
        segmentBase = AeronArchive.segmentFileBasePosition(
                startPosition, image.joinPosition(), image.termBufferLength(), segmentLength);
    }

    @Override
    public int doWork() {
        if (!isLog) {
            return super.doWork();
        }
        try {
            return phase == Phase.ENDED ? 0 : recordLog();
        } catch (IOException e) {
            end();
            context.countedErrorHandler().onError(new UncheckedIOException(e));
            return 1;
        }
    }

    private int recordLog() throws IOException {
        if (phase == Phase.NEW) {
            log.open(sessionId(), segmentBase, segmentLength, stream.joinPosition());
            phase = Phase.OPEN;
        }
        int room = isStopRequested ? 0 : log.room();
        int work = room == 0 ? 0 : stream.blockPoll(appender, room);
        boolean isEnding = isStopRequested || stream.isEndOfStream() || stream.isClosed();
        long position = isEnding ? log.awaitSynced() : log.flush();
        if (synced.proposeMaxRelease(position)) {
            work++;
        }
        if (isEnding) {
            end();
            work++;
        }
        return work;
    }

    private void end() {
        if (phase == Phase.OPEN) {
            log.close();
        }
        phase = Phase.ENDED;
    }

    @Override
    public boolean isDone() {
        return isLog ? phase == Phase.ENDED : super.isDone();
    }

    @Override
    public void abort(String reason) {
        isStopRequested = true;
        super.abort(reason);
    }

    @Override
    public void abortClose() {
        end();
        super.abortClose();
    }

    @Override
    public void close() {
        end();
        super.close();
    }
}
