package io.epona.broker.storage.batch;

import io.epona.broker.effects.GroupSizeEncodingEncoder;
import io.epona.broker.effects.MessageBatchEncoder;
import io.epona.broker.effects.MessageBatchEncoder.EntriesEncoder;
import io.epona.broker.effects.MessageBatchEncoder.TargetsEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.buffer.NioBuffer;
import io.epona.protocol.MessageBatch;
import io.epona.protocol.MessageChecksum;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Collects copies of messages, and encodes them as one batch record. Not thread-safe. */
public final class MessageBatchRecordBuilder {
    /** The limit for the messages of a record together. It is that of a frame, so that a frame needs one record. */
    public static final int MAX_MESSAGES_LENGTH = MessageBatch.MAX_LENGTH;

    private static final ByteOrder ORDER = ByteOrder.LITTLE_ENDIAN;

    private final GroupSizeEncodingEncoder groupHeader = new GroupSizeEncodingEncoder();
    private final MessageHeaderEncoder sbeHeader = new MessageHeaderEncoder();
    private final MessageBatchEncoder encoder = new MessageBatchEncoder();
    private final IntArrayList checksums = new IntArrayList();
    private final IntArrayList ends = new IntArrayList();
    private final NioBuffer messages = NioBuffer.growable(1024);
    private int messagesLength;

    public void clear() {
        checksums.clear();
        ends.clear();
        messagesLength = 0;
    }

    public int count() {
        return ends.size();
    }

    /** The size of the messages together. */
    public int length() {
        return messagesLength;
    }

    public boolean hasRoomFor(int length) {
        return length <= MAX_MESSAGES_LENGTH - messagesLength;
    }

    /** Appends a message for which the batch {@linkplain #hasRoomFor has room}. */
    public void add(DirectBuffer buffer, int offset, int length, int checksum) {
        assert hasRoomFor(length) : "batch is full: length=" + messagesLength + " added=" + length;
        messages.checkLimit(messagesLength + length);
        messages.putBytes(messagesLength, buffer, offset, length);
        messagesLength += length;
        checksums.addInt(checksum);
        ends.addInt(messagesLength);
    }

    /** The size of the record's body. */
    public int encodedLength(MessageBatchHeader header) {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + MessageBatchEncoder.BLOCK_LENGTH
                + TargetsEncoder.HEADER_SIZE
                + header.targets().size() * TargetsEncoder.sbeBlockLength()
                + EntriesEncoder.HEADER_SIZE
                + count() * entryLength(header)
                + MessageBatchEncoder.messagesHeaderLength()
                + messagesLength;
    }

    public void encode(MessageBatchHeader header, MutableDirectBuffer buffer, int offset) {
        encoder.wrapAndApplyHeader(buffer, offset, sbeHeader)
                .number(header.number())
                .producerId(header.producerId())
                .sequence(header.sequence())
                .relocated((short) (header.isRelocated() ? 1 : 0));
        TargetsEncoder targets = encoder.targetsCount(header.targets().size());
        for (int i = 0; i < header.targets().size(); i++) {
            targets.next().queue(header.targets().getInt(i));
        }
        // The generated encoder cannot omit the selections.
        int entryLength = entryLength(header);
        groupHeader.wrap(buffer, encoder.limit()).blockLength(entryLength).numInGroup(count());
        int at = encoder.limit() + EntriesEncoder.HEADER_SIZE;
        int checked = encoder.offset() + MessageBatchEncoder.numberEncodingOffset();
        encoder.headerChecksum(MessageChecksum.of(buffer, checked, at - checked));
        boolean isSelective = !header.selections().isEmpty();
        for (int i = 0; i < count(); i++) {
            int selection = isSelective ? header.selections().getInt(i) : 0;
            buffer.putInt(at + EntriesEncoder.checksumEncodingOffset(), checksums.getInt(i) ^ selection, ORDER);
            buffer.putShort(at + EntriesEncoder.endEncodingOffset(), (short) ends.getInt(i), ORDER);
            if (isSelective) {
                buffer.putInt(at + EntriesEncoder.selectionEncodingOffset(), selection, ORDER);
            }
            at += entryLength;
        }
        encoder.limit(at);
        encoder.putMessages(messages, 0, messagesLength);
    }

    private static int entryLength(MessageBatchHeader header) {
        return header.selections().isEmpty()
                ? EntriesEncoder.selectionEncodingOffset()
                : EntriesEncoder.sbeBlockLength();
    }
}
