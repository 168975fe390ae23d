package io.epona.broker.storage.site;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.SiteMarkedDecoder;
import io.epona.broker.effects.SiteMarkedEncoder;
import io.epona.buffer.NioBuffer;
import org.agrona.DirectBuffer;

/**
 * A numbered position in the replicated log, which the primary writes between two record groups. Byte positions differ
 * between sites and between nodes, but marks are the same everywhere.
 *
 * @param timeMs by the primary's clock
 * @param droppedSequence from this mark on, the log before the mark with that sequence is not needed; 0 for none
 * @param acknowledgedSequence the mark from which the primary keeps the log for its standby; 0 for none
 * @param isIndexed whether it has an entry in the {@link MarkIndex}
 * @param shard the primary's number if it is one of several shards; otherwise {@link #NO_SHARD}
 * @param shippedSequence while shipping is suspended, the last mark that may have been shipped; otherwise 0
 */
public record SiteMark(
        MarkId id,
        long timeMs,
        long droppedSequence,
        long acknowledgedSequence,
        boolean isIndexed,
        int shard,
        long shippedSequence) {
    public static final int NO_SHARD = -1;

    /** Before all marks. */
    public static final SiteMark NONE = new SiteMark(MarkId.NONE, 0, 0, 0, false, NO_SHARD);

    /** The record type. */
    public static final int TYPE = SiteMarkedEncoder.TEMPLATE_ID;

    /** A mark that sets no limit to what has been shipped. */
    public SiteMark(
            MarkId id, long timeMs, long droppedSequence, long acknowledgedSequence, boolean isIndexed, int shard) {
        this(id, timeMs, droppedSequence, acknowledgedSequence, isIndexed, shard, 0);
    }

    /** If this is the primary's last mark, the highest sequence that its standby can have. */
    public long maxStandbySequence() {
        return shippedSequence == 0 ? sequence() : shippedSequence;
    }

    public long sequence() {
        return id.sequence();
    }

    /** Decodes the body of a record of this {@link #TYPE}. */
    public static SiteMark decode(DirectBuffer buffer, int offset) {
        return of(new SiteMarkedDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()));
    }

    static SiteMark of(SiteMarkedDecoder effect) {
        return new SiteMark(
                new MarkId(effect.sequence(), effect.runId()),
                effect.timeMs(),
                effect.droppedSequence(),
                effect.acknowledgedSequence(),
                effect.indexed() == 1,
                effect.shard(),
                Math.max(0, effect.shippedSequence()));
    }

    /** @param position in a checkpoint, that of the mark's record; otherwise 0 */
    DirectBuffer encode(long position) {
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(new byte[MessageHeaderEncoder.ENCODED_LENGTH + SiteMarkedEncoder.BLOCK_LENGTH]);
        new SiteMarkedEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .sequence(id.sequence())
                .runId(id.incarnation())
                .timeMs(timeMs)
                .droppedSequence(droppedSequence)
                .acknowledgedSequence(acknowledgedSequence)
                .shippedSequence(shippedSequence)
                .position(position)
                .shard((byte) shard)
                .indexed((short) (isIndexed ? 1 : 0));
        return buffer;
    }
}
