package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessagesIndexedDecoder;
import io.epona.broker.effects.MessagesIndexedEncoder;
import io.epona.broker.message.queue.ChunkSummary;

/** Maps a {@link ChunkSummary} to and from the fields of MessagesIndexed. */
public final class ChunkSummaryFields {
    private ChunkSummaryFields() {}

    static void write(ChunkSummary summary, MessagesIndexedEncoder effect) {
        ChunkSummary.Deadlines deadlines = summary.deadlines();
        effect.firstNumber(summary.firstNumber())
                .lastNumber(summary.lastNumber())
                .lowestPosition(summary.lowestPosition())
                .highestPosition(summary.highestPosition())
                .retainedBytes(summary.retainedBytes())
                .messageBytes(summary.byteCount())
                .grouped((short) (summary.isGrouped() ? 1 : 0))
                .earliestExpirationMs(deadlines.earliestExpirationMs())
                .delayedCount(deadlines.delayedCount())
                .earliestDueMs(deadlines.earliestDueMs())
                .latestDueMs(deadlines.latestDueMs())
                .redelivery((short) (deadlines.hasRedelivery() ? 1 : 0));
    }

    /** Returns null if the effect is of a version without these fields. */
    public static ChunkSummary read(MessagesIndexedDecoder effect) {
        if (effect.actingVersion() < MessagesIndexedDecoder.firstNumberSinceVersion()) {
            return null;
        }
        return new ChunkSummary(
                effect.count(),
                effect.firstNumber(),
                effect.lastNumber(),
                effect.lowestPosition(),
                effect.highestPosition(),
                effect.retainedBytes(),
                effect.messageBytes(),
                effect.grouped() == 1,
                new ChunkSummary.Deadlines(
                        effect.earliestExpirationMs(),
                        effect.delayedCount(),
                        effect.earliestDueMs(),
                        effect.latestDueMs(),
                        effect.redelivery() == 1));
    }
}
