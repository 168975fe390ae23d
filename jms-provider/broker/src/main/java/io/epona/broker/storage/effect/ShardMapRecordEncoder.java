package io.epona.broker.storage.effect;

import io.epona.broker.effects.DefinitionChangedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.ShardMapSetEncoder;
import io.epona.broker.effects.ShardTaskSetEncoder;
import io.epona.protocol.shard.DefinitionChange;
import io.epona.protocol.shard.DefinitionKey;
import io.epona.protocol.shard.ShardMap;
import io.epona.protocol.text.Utf8;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects that only a shard has. */
public final class ShardMapRecordEncoder {
    private ShardMapRecordEncoder() {}

    /**
     * Records the broker's number and its map, and ends the group.
     *
     * @param restoredFromMs 0 unless the shard was restored alone, and has yet to be reconciled
     */
    public static void write(
            JournalEffectWriter effects, int shard, ShardMap map, long restoredFromMs, long backupGeneration) {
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
                .restoredFromMs(restoredFromMs)
                .backupEpoch(backupGeneration)
                .putText(text, 0, text.length);
        effects.commit();
    }

    /** Records the text of shard 0's task, and returns the record's position. */
    public static long writeTask(JournalEffectWriter effects, String task) {
        byte[] text = Utf8.encode(task);
        MutableDirectBuffer buffer = effects.claim(
                EffectType.SHARD_TASK_SET,
                MessageHeaderEncoder.ENCODED_LENGTH + ShardTaskSetEncoder.textHeaderLength() + text.length);
        new ShardTaskSetEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .putText(text, 0, text.length);
        return effects.commit();
    }

    /** Records a tombstone, and ends the group. */
    public static void writeChange(
            JournalEffectWriter effects, DefinitionKey key, DefinitionChange change, long timeUs) {
        byte[] clientId = Utf8.encode(key.clientId());
        byte[] name = Utf8.encode(key.name());
        MutableDirectBuffer buffer = effects.claim(
                EffectType.DEFINITION_CHANGED,
                MessageHeaderEncoder.ENCODED_LENGTH
                        + DefinitionChangedEncoder.BLOCK_LENGTH
                        + DefinitionChangedEncoder.clientIdHeaderLength()
                        + DefinitionChangedEncoder.nameHeaderLength()
                        + clientId.length
                        + name.length);
        new DefinitionChangedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .timeUs(timeUs)
                .subject((short) key.subject().ordinal())
                .change((short) change.ordinal())
                .putClientId(clientId, 0, clientId.length)
                .putName(name, 0, name.length);
        effects.commit();
    }
}
