package io.epona.broker.storage.site;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ShardCutSetDecoder;
import io.epona.broker.effects.ShardCutSetEncoder;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.shard.ShardCut;
import io.epona.protocol.shard.ShardPromotion;
import org.agrona.DirectBuffer;

/**
 * The journaled state of a shard's site that concerns all shards.
 *
 * @param cut on a standby, the cut beyond which it has applied no effect
 * @param change the change that a command has begun, and has not finished on this shard
 * @param promotion this site's last promotion, which clients must learn for as long as a replaced primary may serve
 * @param seal the end of the log at the primary's last graceful shutdown, until the standby knows that the primary has
 *     started again
 */
public record CutState(ShardCut cut, Change change, ShardPromotion promotion, Seal seal) {
    public static final CutState NONE = new CutState(ShardCut.NONE, Change.NONE, ShardPromotion.NONE, Seal.NONE);

    /** The record type. */
    public static final int TYPE = ShardCutSetEncoder.TEMPLATE_ID;

    /** A change of the roles of all shards. The ordinals are stored. */
    public enum Change {
        NONE,
        /** A switchover is unfinished, and other shards may have switched over already. */
        SWITCHOVER,
        /** Other shards may have been promoted already, so this standby must not follow its primary any further. */
        PROMOTION
    }

    /**
     * The end of a shard's log. The times are by this site's clock.
     *
     * @param cut the shard's contribution at its last mark
     * @param exposedMs the last time at which a shard that served beyond its own seal may have affected this one
     */
    public record Seal(ShardCut cut, long timeMs, long exposedMs) {
        public static final Seal NONE = new Seal(ShardCut.NONE, 0, 0);

        public boolean exists() {
            return !cut.parts().isEmpty();
        }

        /** The sequence of its mark; 0 for none. */
        public long sequence() {
            return exists() ? cut.parts().getFirst().sequence() : 0;
        }
    }

    public CutState with(Seal newSeal) {
        return new CutState(cut, change, promotion, newSeal);
    }

    public CutState with(ShardCut newCut, Change newChange) {
        return new CutState(newCut, newChange, promotion, seal);
    }

    static CutState of(ShardCutSetDecoder effect) {
        ShardCut cut = ShardCut.parse(effect.cut());
        ShardPromotion promotion = ShardPromotion.parse(effect.promotion());
        String seal = effect.seal();
        return new CutState(
                cut,
                Change.values()[effect.change()],
                promotion,
                seal.isEmpty() ? Seal.NONE : new Seal(ShardCut.parse(seal), effect.sealedMs(), effect.exposedMs()));
    }

    DirectBuffer encode() {
        String text = cut.toString();
        String promotionText = promotion.toString();
        String sealText = seal.exists() ? seal.cut().toString() : "";
        NioBuffer buffer = NioBuffer.allocate(MessageHeaderEncoder.ENCODED_LENGTH
                + ShardCutSetEncoder.BLOCK_LENGTH
                + ShardCutSetEncoder.cutHeaderLength()
                + text.length()
                + ShardCutSetEncoder.promotionHeaderLength()
                + promotionText.length()
                + ShardCutSetEncoder.sealHeaderLength()
                + sealText.length());
        new ShardCutSetEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .change((short) change.ordinal())
                .sealedMs(seal.timeMs())
                .exposedMs(seal.exposedMs())
                .cut(text)
                .promotion(promotionText)
                .seal(sealText);
        return buffer;
    }
}
