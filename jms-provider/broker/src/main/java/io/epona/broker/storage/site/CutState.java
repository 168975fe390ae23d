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
 * @param cut on a standby, it has applied no effect beyond this; on a primary that has shut down, its own last mark
 * @param change the change that a command has begun, and has not finished on this shard
 * @param promotion the last one of this site, which clients must learn for as long as a replaced primary may serve
 */
public record CutState(ShardCut cut, Change change, ShardPromotion promotion) {
    public static final CutState NONE = new CutState(ShardCut.NONE, Change.NONE, ShardPromotion.NONE);

    /** The record type. */
    public static final int TYPE = ShardCutSetEncoder.TEMPLATE_ID;

    /** A change of the roles of all shards. The ordinals are stored. */
    public enum Change {
        NONE,
        /** Other shards may have switched over already. */
        SWITCHOVER,
        /** Other shards may have been promoted already, so this standby must not follow its primary any further. */
        PROMOTION
    }

    public CutState with(ShardCut newCut, Change newChange) {
        return new CutState(newCut, newChange, promotion);
    }

    static CutState of(ShardCutSetDecoder effect) {
        return new CutState(
                ShardCut.parse(effect.cut()),
                Change.values()[effect.change()],
                ShardPromotion.parse(effect.promotion()));
    }

    DirectBuffer encode() {
        String text = cut.toString();
        String promotionText = promotion.toString();
        NioBuffer buffer = NioBuffer.allocate(MessageHeaderEncoder.ENCODED_LENGTH
                + ShardCutSetEncoder.BLOCK_LENGTH
                + ShardCutSetEncoder.cutHeaderLength()
                + text.length()
                + ShardCutSetEncoder.promotionHeaderLength()
                + promotionText.length());
        new ShardCutSetEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .change((short) change.ordinal())
                .cut(text)
                .promotion(promotionText);
        return buffer;
    }
}
