package io.epona.broker.storage.effect;

import io.epona.broker.effects.DuplicateIdsAddedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import java.util.List;
import java.util.UUID;
import org.agrona.MutableDirectBuffer;

/** Encodes the effect that adds ids to a destination's duplicate window. */
public final class DuplicateIdRecordEncoder {
    private DuplicateIdRecordEncoder() {}

    /**
     * @param start the lowest ordinal in the window
     * @param first the ordinal of the first id
     * @param ids null for an ordinal whose id is unknown
     * @return the position of the record
     */
    public static long write(JournalEffectWriter effects, int destination, long start, long first, List<UUID> ids) {
        MutableDirectBuffer buffer = effects.claim(
                EffectType.DUPLICATE_IDS_ADDED,
                MessageHeaderEncoder.ENCODED_LENGTH
                        + DuplicateIdsAddedEncoder.BLOCK_LENGTH
                        + DuplicateIdsAddedEncoder.IdsEncoder.HEADER_SIZE
                        + ids.size() * DuplicateIdsAddedEncoder.IdsEncoder.sbeBlockLength());
        DuplicateIdsAddedEncoder.IdsEncoder group = new DuplicateIdsAddedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), new MessageHeaderEncoder())
                .start(start)
                .first(first)
                .destination(destination)
                .idsCount(ids.size());
        for (UUID id : ids) {
            group.next()
                    .high(id == null ? 0 : id.getMostSignificantBits())
                    .low(id == null ? 0 : id.getLeastSignificantBits());
        }
        return effects.commit();
    }
}
