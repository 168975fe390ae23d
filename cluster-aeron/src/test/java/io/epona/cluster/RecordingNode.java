package io.epona.cluster;

import io.epona.broker.replica.Agreement;
import io.epona.broker.replica.BatchId;
import io.epona.broker.replica.LastCommittedJournalBatch;
import io.epona.broker.replica.ResyncPinnedJournal;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.DirectBuffer;

/** A node that records the consensus events that it receives. */
class RecordingNode implements Agreement.Member {
    /** The committed batches, each identified by its first number, with their end positions in the log. */
    final List<Heard> heard = new CopyOnWriteArrayList<>();

    volatile long ledTerm = -1;
    volatile long snapshot;
    volatile BatchId committed = BatchId.START;
    volatile int commonEffectsVersion = EffectsSchemaVersions.FLOOR;
    volatile Throwable failure;
    /** Runs for each batch, to stall the consensus thread. */
    volatile Runnable burden = () -> {};

    record Heard(int number, long logPosition) {}

    List<Integer> numbers() {
        return heard.stream().map(Heard::number).toList();
    }

    @Override
    public int activeEffectsVersion() {
        return commonEffectsVersion;
    }

    @Override
    public void onCommonEffectsVersion(int version) {
        commonEffectsVersion = version;
    }

    @Override
    public void onTerm(long term, boolean isLeader) {
        ledTerm = isLeader ? term : -1;
    }

    @Override
    public void onCommitted(BatchId batchId) {
        committed = batchId;
    }

    @Override
    public void onBatch(BatchId batchId, DirectBuffer batch, int offset, int length, long logPosition) {
        burden.run();
        heard.add(new Heard(batch.getInt(offset), logPosition));
    }

    @Override
    public void onSnapshot(long logPosition) {
        snapshot = logPosition;
    }

    @Override
    public long syncedLogPosition() {
        return 0;
    }

    @Override
    public ResyncPinnedJournal pinJournal() throws IOException {
        throw new IOException("a witness has no journal");
    }

    @Override
    public LastCommittedJournalBatch head() {
        return LastCommittedJournalBatch.START;
    }

    @Override
    public long scrubRate() {
        return 0;
    }

    @Override
    public void onLeft() {
        failure = new AssertionError("node has left to resync");
    }

    @Override
    public void onDeposed() {
        ledTerm = -1;
    }

    @Override
    public void onFailed(Throwable cause) {
        failure = cause;
    }
}
