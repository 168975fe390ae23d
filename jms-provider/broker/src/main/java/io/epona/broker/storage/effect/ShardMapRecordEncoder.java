package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ShardMapSetEncoder;
import io.epona.protocol.shard.ShardMap;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/** Encodes the effect that makes a broker a shard. */
public final class ShardMapRecordEncoder {
    private ShardMapRecordEncoder() {}

    /** Records the broker's number and its map, and ends the group. */
    public static void write(JournalEffectWriter effects, int shard, ShardMap map) {
        byte[] text = map.toString().getBytes(StandardCharsets.UTF_8);
        MutableDirectBuffer buffer = effects.claim(
                EffectType.SHARD_MAP_SET,
                MessageHeaderEncoder.ENCODED_LENGTH
                        + ShardMapSetEncoder.BLOCK_LENGTH
                        + ShardMapSetEncoder.textHeaderLength()
                        + text.length);
        new ShardMapSetEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .shard((short) shard)
                .putText(text, 0, text.length);
        effects.commit();
    }
}
