package io.epona.consensus;

import io.epona.shaded.io.aeron.archive.Archive;

/** The configuration of an archive that leaves the writes of the Raft log to a {@link LogRecorder}. */
public final class CorrectedArchiveContext extends Archive.Context {
    private final LogRecorder recorder;
    private final int logStreamId;

    /** @param logStreamId the stream of the Raft log; Aeron writes all other recordings itself */
    public CorrectedArchiveContext(LogRecorder recorder, int logStreamId) {
        this.recorder = recorder;
        this.logStreamId = logStreamId;
    }

    LogRecorder logRecorder() {
        return recorder;
    }

    boolean isLog(int streamId) {
        return streamId == logStreamId;
    }
}
