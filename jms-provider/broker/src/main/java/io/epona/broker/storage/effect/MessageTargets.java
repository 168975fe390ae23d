package io.epona.broker.storage.effect;

import io.epona.broker.effects.GroupSizeEncodingDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder.TargetsDecoder;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.storage.batch.BatchTargets;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;

/**
 * A flyweight over the queues that a record puts its messages into. The generated decoders can iterate over them only
 * once, so this reads at their offsets. Not thread-safe.
 */
public final class MessageTargets {
    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final GroupSizeEncodingDecoder group = new GroupSizeEncodingDecoder();
    private boolean hasDeliveryState;
    private boolean isSelective;
    private int selection;

    /** @param isRelocated whether a delivery count and a due time may follow each queue number */
    MessageTargets wrap(DirectBuffer buffer, int offset, boolean isRelocated) {
        group.wrap(buffer, offset);
        hasDeliveryState = isRelocated && group.blockLength() >= TargetsDecoder.firstUncountedEncodingOffset();
        isSelective = false;
        return this;
    }

    /** Leaves only the targets whose bits are set. A damaged record may have more bits than targets. */
    MessageTargets select(int bits) {
        isSelective = true;
        selection = bits & BatchTargets.firstBits(group.numInGroup());
        return this;
    }

    public int count() {
        return isSelective ? Integer.bitCount(selection) : group.numInGroup();
    }

    /** The number of a queue or durable subscription. */
    public int queue(int index) {
        return group.buffer().getInt(offset(index) + TargetsDecoder.queueEncodingOffset(), ORDER);
    }

    public int deliveryCount(int index) {
        int field = offset(index) + TargetsDecoder.deliveryCountEncodingOffset();
        return hasDeliveryState ? Short.toUnsignedInt(group.buffer().getShort(field, ORDER)) : 0;
    }

    /** See {@link DeliveryHistory}. */
    public int history(int index) {
        int field = TargetsDecoder.firstUncountedEncodingOffset();
        boolean hasFlag = hasDeliveryState && group.blockLength() > field;
        return DeliveryHistory.of(
                deliveryCount(index), hasFlag && group.buffer().getByte(offset(index) + field) == 1);
    }

    /** @param sentDueMs the message's own due time, which applies unless the record has one for each queue */
    public long dueMs(int index, long sentDueMs) {
        int field = offset(index) + TargetsDecoder.dueMsEncodingOffset();
        return hasDeliveryState ? group.buffer().getLong(field, ORDER) : sentDueMs;
    }

    private int offset(int index) {
        int element = isSelective ? selectedElement(index) : index;
        return group.offset() + GroupSizeEncodingDecoder.ENCODED_LENGTH + element * group.blockLength();
    }

    private int selectedElement(int index) {
        int bits = selection;
        for (int i = 0; i < index; i++) {
            bits ^= Integer.lowestOneBit(bits);
        }
        return Integer.numberOfTrailingZeros(bits);
    }
}
