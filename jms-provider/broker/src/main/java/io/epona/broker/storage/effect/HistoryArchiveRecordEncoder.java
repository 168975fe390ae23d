package io.epona.broker.storage.effect;

import io.epona.broker.effects.HistoryIndexedEncoder;
import io.epona.broker.effects.HistoryRetainedEncoder;
import io.epona.broker.effects.HistoryTruncatedEncoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/**
 * Encodes the effects of retention per destination through a {@link JournalEffectWriter}, except the runs themselves.
 */
public final class HistoryArchiveRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int MAX_TRUNCATIONS = 1_000;
    private static final int EXTENT_VALUES = 3;
    private static final int RUN_VALUES = 4;

    private final JournalEffectWriter effects;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    /** The fixed fields of HistoryRetained. */
    public record RetainedFields(int destination, boolean isQueue, String name, long start, long countedUpTo) {}

    public HistoryArchiveRecordEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /**
     * Records that a destination retains messages.
     *
     * @param extents for each extent its first number, its last number and its size
     */
    public void retained(RetainedFields fields, LongArrayList extents) {
        byte[] name = fields.name().getBytes(StandardCharsets.UTF_8);
        int count = extents.size() / EXTENT_VALUES;
        int length = HEADER
                + HistoryRetainedEncoder.BLOCK_LENGTH
                + HistoryRetainedEncoder.ExtentsEncoder.HEADER_SIZE
                + count * HistoryRetainedEncoder.ExtentsEncoder.sbeBlockLength()
                + HistoryRetainedEncoder.nameHeaderLength()
                + name.length;
        MutableDirectBuffer buffer = effects.claim(EffectType.HISTORY_RETAINED, length);
        HistoryRetainedEncoder effect = new HistoryRetainedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .destination(fields.destination())
                .kind(fields.isQueue() ? Kind.QUEUE : Kind.TOPIC)
                .start(fields.start())
                .countedUpTo(fields.countedUpTo());
        HistoryRetainedEncoder.ExtentsEncoder group = effect.extentsCount(count);
        for (int i = 0; i < extents.size(); i += EXTENT_VALUES) {
            group.next().first(extents.getLong(i)).last(extents.getLong(i + 1)).bytes(extents.getLong(i + 2));
        }
        effect.putName(name, 0, name.length);
        effects.commit();
    }

    /** Records the new starts of destinations' histories. A long list takes several records. */
    public void truncated(IntArrayList destinations, LongArrayList starts) {
        for (int first = 0; first < destinations.size(); first += MAX_TRUNCATIONS) {
            int count = Math.min(MAX_TRUNCATIONS, destinations.size() - first);
            int length = HEADER
                    + HistoryTruncatedEncoder.BLOCK_LENGTH
                    + HistoryTruncatedEncoder.DestinationsEncoder.HEADER_SIZE
                    + count * HistoryTruncatedEncoder.DestinationsEncoder.sbeBlockLength();
            MutableDirectBuffer buffer = effects.claim(EffectType.HISTORY_TRUNCATED, length);
            HistoryTruncatedEncoder.DestinationsEncoder group = new HistoryTruncatedEncoder()
                    .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                    .destinationsCount(count);
            for (int i = first; i < first + count; i++) {
                group.next().destination(destinations.getInt(i)).start(starts.getLong(i));
            }
            effects.commit();
        }
    }

    /**
     * Records where runs are, in a checkpoint.
     *
     * @param runs for each run the number before it, its last number, its position and its size
     */
    public void indexed(int destination, LongArrayList runs) {
        int count = runs.size() / RUN_VALUES;
        int length = HEADER
                + HistoryIndexedEncoder.BLOCK_LENGTH
                + HistoryIndexedEncoder.RunsEncoder.HEADER_SIZE
                + count * HistoryIndexedEncoder.RunsEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = effects.claim(EffectType.HISTORY_INDEXED, length);
        HistoryIndexedEncoder.RunsEncoder group = new HistoryIndexedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .destination(destination)
                .runsCount(count);
        for (int i = 0; i < runs.size(); i += RUN_VALUES) {
            group.next()
                    .after(runs.getLong(i))
                    .last(runs.getLong(i + 1))
                    .position(runs.getLong(i + 2))
                    .bytes((int) runs.getLong(i + 3));
        }
        effects.commit();
    }
}
