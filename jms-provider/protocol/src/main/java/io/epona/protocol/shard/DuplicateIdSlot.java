package io.epona.protocol.shard;

import io.epona.protocol.message.DuplicateIdProperties;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.ForeignProperties;
import io.epona.protocol.message.ImportedMessageFlag;
import io.epona.protocol.message.ValueReader;
import io.epona.protocol.wire.ValueKind;
import java.nio.charset.StandardCharsets;
import org.agrona.DirectBuffer;

/**
 * Tells which messages without a group take the {@link #SLOT} of duplicate ids, instead of that of their session. A
 * repeat may come from any session, and must reach the shard that remembers the original. One slot for all ids keeps
 * those messages in order. Not thread-safe.
 */
public final class DuplicateIdSlot {
    /**
     * The slot of all ungrouped messages with a duplicate id. A shard that stays in a rule keeps its lowest slots, so
     * this one rarely moves.
     */
    public static final int SLOT = 0;

    private static final byte[] FOREIGN_KEY = ForeignProperties.DUPLICATE_ID.getBytes(StandardCharsets.UTF_8);

    private final EncodedMessage message = new EncodedMessage();
    private final ValueReader properties = new ValueReader();
    private boolean isForeignId;
    private String key = "";
    private byte[] keyBytes = {};

    /**
     * Whether an encoded message has properties, and was not imported. Only then does the destination's id key matter.
     */
    public boolean mayApplyTo(DirectBuffer buffer, int offset, int length) {
        try {
            return message.wrap(buffer, offset, length)
                    && message.isWellFormed()
                    && !ImportedMessageFlag.isSet(buffer, offset)
                    && message.properties(properties).next();
        } catch (IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    /**
     * Whether an encoded message takes the slot if it has no group.
     *
     * @param idKey the property that its destination checks; empty for none
     */
    public boolean appliesTo(DirectBuffer buffer, int offset, int length, String idKey) {
        if (idKey.isEmpty() || !mayApplyTo(buffer, offset, length)) {
            return false;
        } else if (!key.equals(idKey)) {
            key = idKey;
            keyBytes = idKey.getBytes(StandardCharsets.UTF_8);
        }
        isForeignId = false;
        try {
            boolean hasForeignId = false;
            do {
                if (properties.hasName(keyBytes) && properties.kind() != ValueKind.NOTHING) {
                    return isId();
                }
                hasForeignId |= properties.hasName(FOREIGN_KEY) && isId();
            } while (properties.next());
            isForeignId = hasForeignId && key.equals(DuplicateIdProperties.ID);
            return isForeignId;
        } catch (IndexOutOfBoundsException malformed) {
            return false;
        }
    }

    private boolean isId() {
        return properties.kind() != ValueKind.NOTHING
                && (properties.kind() != ValueKind.TEXT || properties.contentLength() > 0);
    }

    /**
     * Whether the message to which the slot last applied has its id only in {@link ForeignProperties#DUPLICATE_ID}.
     * Older clients and shards place such a message like one without an id.
     */
    public boolean isForeignId() {
        return isForeignId;
    }
}
