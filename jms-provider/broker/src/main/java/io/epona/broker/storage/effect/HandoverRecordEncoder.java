package io.epona.broker.storage.effect;

import io.epona.broker.effects.HandoverReceivedEncoder;
import io.epona.broker.effects.HandoverTakenEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import java.util.function.Consumer;
import org.agrona.MutableDirectBuffer;

/**
 * Appends the effects of a handover between shards. The caller fills in the fields; each method returns the record's
 * position.
 */
public final class HandoverRecordEncoder {
    private HandoverRecordEncoder() {}

    public static long taken(JournalEffectWriter effects, int messageCount, Consumer<HandoverTakenEncoder> fields) {
        MutableDirectBuffer buffer = effects.claim(
                EffectType.HANDOVER_TAKEN,
                MessageHeaderEncoder.ENCODED_LENGTH
                        + HandoverTakenEncoder.BLOCK_LENGTH
                        + HandoverTakenEncoder.MessagesEncoder.HEADER_SIZE
                        + messageCount * HandoverTakenEncoder.MessagesEncoder.sbeBlockLength());
        fields.accept(new HandoverTakenEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder()));
        return effects.commit();
    }

    public static long received(
            JournalEffectWriter effects, int sourceCount, int textLength, Consumer<HandoverReceivedEncoder> fields) {
        MutableDirectBuffer buffer = effects.claim(
                EffectType.HANDOVER_RECEIVED,
                MessageHeaderEncoder.ENCODED_LENGTH
                        + HandoverReceivedEncoder.BLOCK_LENGTH
                        + HandoverReceivedEncoder.sparedMovesHeaderLength()
                        + textLength
                        + HandoverReceivedEncoder.SourcesEncoder.HEADER_SIZE
                        + sourceCount * HandoverReceivedEncoder.SourcesEncoder.sbeBlockLength());
        fields.accept(new HandoverReceivedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder()));
        return effects.commit();
    }
}
