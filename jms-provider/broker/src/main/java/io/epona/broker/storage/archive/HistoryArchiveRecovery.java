package io.epona.broker.storage.archive;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.HistoryIndexedDecoder;
import io.epona.broker.effects.HistoryRetainedDecoder;
import io.epona.broker.effects.HistoryTruncatedDecoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.storage.effect.HistoryRunEncoder;
import org.agrona.DirectBuffer;

/** Rebuilds the {@link HistoryArchive} from its effects. */
final class HistoryArchiveRecovery {
    private final HistoryArchive archive;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private long lastNumber;

    HistoryArchiveRecovery(HistoryArchive archive) {
        this.archive = archive;
    }

    /** The highest message number in the applied effects. */
    long lastNumber() {
        return lastNumber;
    }

    /** @return false for any other effect */
    boolean apply(int type, DirectBuffer buffer, int offset, long position) {
        switch (type) {
            case HistoryRetainedDecoder.TEMPLATE_ID ->
                restore(new HistoryRetainedDecoder().wrapAndApplyHeader(buffer, offset, header), position);
            case HistoryArchivedDecoder.TEMPLATE_ID ->
                restore(new HistoryArchivedDecoder().wrapAndApplyHeader(buffer, offset, header), position);
            case HistoryIndexedDecoder.TEMPLATE_ID ->
                restore(new HistoryIndexedDecoder().wrapAndApplyHeader(buffer, offset, header));
            case HistoryTruncatedDecoder.TEMPLATE_ID ->
                restore(new HistoryTruncatedDecoder().wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return false;
            }
        }
        return true;
    }

    private void restore(HistoryRetainedDecoder effect, long position) {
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

    private void restore(HistoryArchivedDecoder effect, long position) {
        int length = HistoryRunEncoder.recordLength(effect.sbeDecodedLength());
        put(new HistoryRun((int) effect.destination(), effect.after(), effect.last(), position, length));
    }

    private void restore(HistoryIndexedDecoder effect) {
        int destination = (int) effect.destination();
        for (HistoryIndexedDecoder.RunsDecoder run : effect.runs()) {
            put(new HistoryRun(destination, run.after(), run.last(), run.position(), run.bytes()));
        }
    }

    private void put(HistoryRun run) {
        archive.put(run);
        lastNumber = Math.max(lastNumber, run.last());
    }

    private void restore(HistoryTruncatedDecoder effect) {
        for (HistoryTruncatedDecoder.DestinationsDecoder each : effect.destinations()) {
            archive.restoreTruncation((int) each.destination(), each.start());
            lastNumber = Math.max(lastNumber, each.start());
        }
    }
}
