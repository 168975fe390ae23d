package io.epona.broker.storage.effect;

import io.epona.broker.effects.GroupSizeEncodingEncoder;
import io.epona.broker.effects.MessageAddedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.MessageRelocatedEncoder;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.storage.effect.JournalEffectWriter.ProducerSequence;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.nio.ByteOrder;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects that put a message into queues; the {@link JournalEffectWriter} commits them. */
final class EnqueueRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int COUNT_OFFSET = MessageRelocatedEncoder.TargetsEncoder.deliveryCountEncodingOffset();
    private static final int DUE_OFFSET = MessageRelocatedEncoder.TargetsEncoder.dueMsEncodingOffset();
    private static final int FLAG_OFFSET = MessageRelocatedEncoder.TargetsEncoder.firstUncountedEncodingOffset();

    private final VersionCheckingEffectSink sink;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final GroupSizeEncodingEncoder groupHeader = new GroupSizeEncodingEncoder();
    private final MessageAddedEncoder messageAdded = new MessageAddedEncoder();
    private final MessageRelocatedEncoder messageRelocated = new MessageRelocatedEncoder();

    EnqueueRecordEncoder(VersionCheckingEffectSink sink) {
        this.sink = sink;
    }

    void added(long number, ProducerSequence origin, IntArrayList targets, boolean isSpilled, StoredMessage message) {
        int targetsLength = MessageAddedEncoder.TargetsEncoder.HEADER_SIZE
                + targets.size() * MessageAddedEncoder.TargetsEncoder.sbeBlockLength();
        int length = HEADER
                + MessageAddedEncoder.BLOCK_LENGTH
                + targetsLength
                + MessageAddedEncoder.messageHeaderLength()
                + message.length();
        MutableDirectBuffer buffer = sink.claim(EffectType.MESSAGE_ADDED, length);
        messageAdded
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .number(number)
                .producerId(origin.producerId())
                .sequence(origin.sequence())
                .spilled((short) (isSpilled ? 1 : 0))
                .checksum(message.checksumToKeep());
        MessageAddedEncoder.TargetsEncoder group = messageAdded.targetsCount(targets.size());
        for (int i = 0; i < targets.size(); i++) {
            group.next().queue(targets.getInt(i));
        }
        messageAdded.putMessage(message.buffer(), message.offset(), message.length());
    }

    void relocated(
            long number,
            boolean isSpilled,
            IntArrayList targets,
            IntArrayList histories,
            LongArrayList duesMs,
            StoredMessage message) {
        // Without a flag, the copy of an older build's record is no larger than that, as a full disk requires.
        boolean hasFlag = false;
        for (int i = 0; i < targets.size(); i++) {
            hasFlag |= DeliveryHistory.isFirstUncounted(histories.getInt(i));
        }
        int targetLength = hasFlag ? MessageRelocatedEncoder.TargetsEncoder.sbeBlockLength() : FLAG_OFFSET;
        int at = putRelocated(number, isSpilled, targets, targetLength, message);
        MutableDirectBuffer buffer = messageRelocated.buffer();
        for (int i = 0; i < targets.size(); i++) {
            int history = histories.getInt(i);
            buffer.putShort(at + COUNT_OFFSET, (short) DeliveryHistory.count(history), ByteOrder.LITTLE_ENDIAN);
            buffer.putLong(at + DUE_OFFSET, duesMs.getLong(i), ByteOrder.LITTLE_ENDIAN);
            if (hasFlag) {
                buffer.putByte(at + FLAG_OFFSET, DeliveryHistory.flag(history));
            }
            at += targetLength;
        }
    }

    /** Like {@link #relocated}, with targets that end after the queue number. */
    void relocatedAsSent(long number, boolean isSpilled, IntArrayList targets, StoredMessage message) {
        putRelocated(number, isSpilled, targets, COUNT_OFFSET, message);
    }

    /** Returns the offset of the first target. The caller writes the fields that follow each queue number. */
    private int putRelocated(
            long number, boolean isSpilled, IntArrayList targets, int targetLength, StoredMessage message) {
        int length = HEADER
                + MessageRelocatedEncoder.BLOCK_LENGTH
                + MessageRelocatedEncoder.TargetsEncoder.HEADER_SIZE
                + targets.size() * targetLength
                + MessageRelocatedEncoder.messageHeaderLength()
                + message.length();
        MutableDirectBuffer buffer = sink.claim(EffectType.MESSAGE_RELOCATED, length);
        messageRelocated
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .number(number)
                .spilled((short) (isSpilled ? 1 : 0))
                .checksum(message.checksumToKeep());
        // The generated encoder cannot omit fields.
        groupHeader
                .wrap(buffer, messageRelocated.limit())
                .blockLength(targetLength)
                .numInGroup(targets.size());
        int at = messageRelocated.limit() + MessageRelocatedEncoder.TargetsEncoder.HEADER_SIZE;
        for (int i = 0; i < targets.size(); i++) {
            buffer.putInt(at, targets.getInt(i), ByteOrder.LITTLE_ENDIAN);
            at += targetLength;
        }
        messageRelocated.limit(at);
        messageRelocated.putMessage(message.buffer(), message.offset(), message.length());
        return at - targets.size() * targetLength;
    }
}
