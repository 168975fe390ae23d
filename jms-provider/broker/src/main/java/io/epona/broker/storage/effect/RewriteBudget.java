package io.epona.broker.storage.effect;

import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.buffer.NioBuffer;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.protocol.Durability;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.Arrays;
import java.util.function.Consumer;
import org.agrona.MutableDirectBuffer;

/**
 * Decides how much {@linkplain JournaledState state} one step rewrites. An item may be of any size, so each is measured
 * by encoding it. The step ends once it has written its share, or before an item for which the disk has no room. Event
 * loop only.
 */
public final class RewriteBudget {
    private final DiskReserve reserve;
    private final MeasuringSink measured = new MeasuringSink();
    private final JournalEffectWriter measuringWriter;
    private long leftLength;
    private boolean hasRefused;
    private boolean isOutOfRoom;

    /**
     * @param effects writes to the journal
     * @param length the bytes that the step may write; its last item may exceed them
     */
    public RewriteBudget(JournalEffectWriter effects, long length) {
        reserve = effects.reserve();
        leftLength = length;
        measuringWriter = new JournalEffectWriter(Durability.OS, effects.versions());
        measuringWriter.open(measured);
    }

    /**
     * Whether the caller may now write an item to the journal. After one refusal all are refused, so items keep their
     * order.
     *
     * @param item writes the item's records, and changes nothing else
     */
    public boolean admits(Consumer<JournalEffectWriter> item) {
        hasRefused |= leftLength <= 0;
        if (!hasRefused) {
            measured.lengths.clear();
            item.accept(measuringWriter);
            long[] lengths = measured.lengths.toLongArray();
            leftLength -= Arrays.stream(lengths).sum();
            isOutOfRoom = !reserve.admit(lengths);
            hasRefused = isOutOfRoom;
        }
        return !hasRefused;
    }

    /** Whether an item is left for a later step. */
    public boolean hasRefused() {
        return hasRefused;
    }

    /** Whether that item waits for disk space. */
    public boolean isOutOfRoom() {
        return isOutOfRoom;
    }

    /** Keeps only the lengths of the records. */
    private static final class MeasuringSink implements EffectSink {
        private static final int INITIAL_LENGTH = 256;

        private final NioBuffer buffer = NioBuffer.growable(INITIAL_LENGTH);
        private final LongArrayList lengths = new LongArrayList();

        @Override
        public MutableDirectBuffer claim(int type, int version, int length) {
            lengths.addLong(JournalRecordFormat.recordLength(length));
            buffer.checkLimit(length);
            return buffer;
        }

        @Override
        public int claimOffset() {
            return 0;
        }

        @Override
        public long append() {
            return 0;
        }

        @Override
        public void endGroup() {
            // Nothing is stored.
        }
    }
}
