package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.NumbersGivenDecoder;
import io.epona.broker.effects.SegmentsDroppedDecoder;
import io.epona.broker.effects.SegmentsDroppedEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * The position at which the log must start according to its own records, which distinguishes dropped segments from
 * missing ones. Each drop is preceded by a record that lies after everything dropped and is synced before a file is
 * deleted. Confined to the recovery thread, and then to the event loop.
 */
public final class ExpectedJournalStart {
    /** The type of that record. It contains a position, so it is valid only in the log it was written to. */
    public static final int TYPE = SegmentsDroppedEncoder.TEMPLATE_ID;

    /** Effects version 6 records that segments were dropped, but not which. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    /** The record always has this version, so that a follower or standby that writes it activates nothing. */
    public static final int SINCE_VERSION = EffectType.SEGMENTS_DROPPED.sinceVersion();

    private long position;

    /** Records that the segments before a position are about to be dropped. */
    public static void write(EffectSink sink, long position) {
        int length = MessageHeaderEncoder.ENCODED_LENGTH + SegmentsDroppedEncoder.BLOCK_LENGTH;
        MutableDirectBuffer buffer = sink.claim(TYPE, SINCE_VERSION, length);
        MessageHeaderEncoder header = new MessageHeaderEncoder();
        new SegmentsDroppedEncoder()
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .position(position);
        header.version(SINCE_VERSION);
        sink.commit();
    }

    /** Like {@link #write}, but never goes back behind a drop that recovery has found. */
    public void writeAtLeast(EffectSink sink, long start) {
        write(sink, isDropped(start) ? position : start);
    }

    /** Applies a drop during recovery. */
    public void restore(SegmentsDroppedDecoder effect) {
        position = effect.position();
    }

    /** Applies the effect with which version 6 marks a drop. */
    public void restore(NumbersGivenDecoder effect) {
        if (effect.actingVersion() < SINCE_VERSION) {
            position = UNKNOWN;
        }
    }

    /**
     * Whether the segment with this end was dropped before the broker stopped. If it still exists, its file had not
     * been removed yet, and the later log has all of its state.
     */
    public boolean isDropped(long segmentEnd) {
        return position != UNKNOWN && segmentEnd <= position;
    }

    /**
     * A complete log starts at or before this position, or {@link #UNKNOWN}. Valid once the whole log has been read.
     */
    public long position() {
        return position;
    }
}
