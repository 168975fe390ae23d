package io.epona.broker.storage.site;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ShardCutSetDecoder;
import io.epona.broker.effects.ShardCutSetEncoder;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.shard.ShardCut;
import org.agrona.DirectBuffer;

/**
 * What a site of a shard has journaled about all shards.
 *
 * @param cut on a standby, it has applied no effect beyond this
 * @param change what a command has begun, and has not finished on this shard
 */
public record CutState(ShardCut cut, Change change) {
    public static final CutState NONE = new CutState(ShardCut.NONE, Change.NONE);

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

    static CutState of(ShardCutSetDecoder effect) {
        return new CutState(ShardCut.parse(effect.cut()), Change.values()[effect.change()]);
    }

    DirectBuffer encode() {
        String text = cut.toString();
        NioBuffer buffer = NioBuffer.allocate(MessageHeaderEncoder.ENCODED_LENGTH
                + ShardCutSetEncoder.BLOCK_LENGTH
                + ShardCutSetEncoder.cutHeaderLength()
                + text.length());
        new ShardCutSetEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .change((short) change.ordinal())
                .cut(text);
        return buffer;
    }
}
