package io.epona.broker.storage.archive;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.HistoryIndexedDecoder;
import io.epona.broker.effects.HistoryRetainedDecoder;
import io.epona.broker.effects.HistoryTruncatedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.storage.effect.EffectHandler;
import io.epona.broker.storage.effect.HistoryRunEncoder;

/** Rebuilds the {@link HistoryArchive} from its effects. */
final class HistoryArchiveRecovery implements EffectHandler.Archive {
    private final HistoryArchive archive;
    private long lastNumber;

    HistoryArchiveRecovery(HistoryArchive archive) {
        this.archive = archive;
    }

    /** The highest message number in the applied effects. */
    long lastNumber() {
        return lastNumber;
    }

    @Override
    public void onHistoryRetained(HistoryRetainedDecoder effect, long position) {
        RetainedDestination destination = archive.restore((int) effect.destination());
        destination.sizes().forgetUpTo(Long.MAX_VALUE);
        for (HistoryRetainedDecoder.ExtentsDecoder extent : effect.extents()) {
            destination.sizes().append(new RetainedSizeHistogram.Extent(extent.first(), extent.last(), extent.bytes()));
        }
        destination.setName(effect.kind() == Kind.QUEUE, effect.name());
        destination.setCountedUpTo(effect.countedUpTo());
        destination.onRecorded(position, effect.countedUpTo());
        archive.restoreTruncation(destination.number(), effect.start());
        lastNumber = Math.max(lastNumber, Math.max(effect.start(), effect.countedUpTo()));
    }

    @Override
    public void onHistoryArchived(HistoryArchivedDecoder effect, long position) {
        int length = HistoryRunEncoder.recordLength(effect.sbeDecodedLength());
        put(new HistoryRun((int) effect.destination(), effect.after(), effect.last(), position, length));
    }

    @Override
    public void onHistoryIndexed(HistoryIndexedDecoder effect, long position) {
        int destination = (int) effect.destination();
        for (HistoryIndexedDecoder.RunsDecoder run : effect.runs()) {
            put(new HistoryRun(destination, run.after(), run.last(), run.position(), run.bytes()));
        }
    }

    private void put(HistoryRun run) {
        archive.put(run);
        lastNumber = Math.max(lastNumber, run.last());
    }

    @Override
    public void onHistoryTruncated(HistoryTruncatedDecoder effect, long position) {
        for (HistoryTruncatedDecoder.DestinationsDecoder each : effect.destinations()) {
            archive.restoreTruncation((int) each.destination(), each.start());
            lastNumber = Math.max(lastNumber, each.start());
        }
    }
}
