package io.epona.broker.storage.effect;

import io.epona.broker.effects.ConsumersAttachedEncoder;
import io.epona.broker.effects.ConsumersDetachedEncoder;
import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.MessagesIndexedEncoder;
import io.epona.broker.effects.MessagesRemovedEncoder;
import io.epona.broker.message.queue.PackedEntries;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects on a queue's entries and consumers; the {@link JournalEffectWriter} commits them. */
final class QueueRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    private final VersionCheckingEffectSink sink;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessagesRemovedEncoder messagesRemoved = new MessagesRemovedEncoder();
    private final MessagesIndexedEncoder messagesIndexed = new MessagesIndexedEncoder();
    private final ConsumersAttachedEncoder consumersAttached = new ConsumersAttachedEncoder();
    private final ConsumersDetachedEncoder consumersDetached = new ConsumersDetachedEncoder();

    QueueRecordEncoder(VersionCheckingEffectSink sink) {
        this.sink = sink;
    }

    void messagesRemoved(int queue, LongArrayList numbers, int start, int count) {
        int length = HEADER
                + MessagesRemovedEncoder.BLOCK_LENGTH
                + MessagesRemovedEncoder.NumbersEncoder.HEADER_SIZE
                + count * MessagesRemovedEncoder.NumbersEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = sink.claim(EffectType.MESSAGES_REMOVED, length);
        messagesRemoved.wrapAndApplyHeader(buffer, sink.claimOffset(), header).queue(queue);
        MessagesRemovedEncoder.NumbersEncoder group = messagesRemoved.numbersCount(count);
        for (int i = start; i < start + count; i++) {
            group.next().number(numbers.getLong(i));
        }
    }

    void messagesIndexed(int queue, int priority, PackedEntries packed) {
        int length = HEADER
                + MessagesIndexedEncoder.BLOCK_LENGTH
                + MessagesIndexedEncoder.entriesHeaderLength()
                + packed.length();
        MutableDirectBuffer buffer = sink.claim(EffectType.MESSAGES_INDEXED, length);
        messagesIndexed
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .queue(queue)
                .priority((short) priority)
                .count(packed.count());
        ChunkSummaryFields.write(packed.summary(), messagesIndexed);
        messagesIndexed.putEntries(packed.bytes(), 0, packed.length());
    }

    void consumersAttached(ConnectionId connection, int queue) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.CONSUMERS_ATTACHED, HEADER + ConsumersAttachedEncoder.BLOCK_LENGTH);
        consumersAttached
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .connectionIdHigh(connection.high())
                .connectionIdLow(connection.low())
                .queue(queue);
    }

    void consumersDetached(ConnectionId connection, int queue) {
        MutableDirectBuffer buffer =
                sink.claim(EffectType.CONSUMERS_DETACHED, HEADER + ConsumersDetachedEncoder.BLOCK_LENGTH);
        consumersDetached
                .wrapAndApplyHeader(buffer, sink.claimOffset(), header)
                .connectionIdHigh(connection.high())
                .connectionIdLow(connection.low())
                .queue(queue);
    }
}
