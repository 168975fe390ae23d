package io.epona.broker.storage.effect;

import io.epona.broker.effects.HistoryCommittedEncoder;
import io.epona.broker.effects.HistoryDeletedEncoder;
import io.epona.broker.effects.HistoryRescheduledEncoder;
import io.epona.broker.effects.Kind;
import io.epona.broker.effects.MessageHeaderEncoder;
import java.nio.charset.StandardCharsets;
import org.agrona.MutableDirectBuffer;

/** Encodes the effects on message history through a {@link JournalEffectWriter}. */
public final class HistoryRecordEncoder {
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    private final JournalEffectWriter effects;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    public HistoryRecordEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /** Records new due times for messages, which may be never. */
    public void rescheduled(long[] numbers, long[] duesMs) {
        int length = HEADER
                + HistoryRescheduledEncoder.BLOCK_LENGTH
                + HistoryRescheduledEncoder.MessagesEncoder.HEADER_SIZE
                + numbers.length * HistoryRescheduledEncoder.MessagesEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = effects.claim(EffectType.HISTORY_RESCHEDULED, length);
        HistoryRescheduledEncoder.MessagesEncoder group = new HistoryRescheduledEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .messagesCount(numbers.length);
        for (int i = 0; i < numbers.length; i++) {
            group.next().number(numbers[i]).dueMs(duesMs[i]);
        }
        effects.commit();
    }

    /** Records that the messages sent to this name, up to a message number, belong to a deleted destination. */
    public void deleted(boolean isQueue, String name, long lastMessage) {
        byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
        int length =
                HEADER + HistoryDeletedEncoder.BLOCK_LENGTH + HistoryDeletedEncoder.nameHeaderLength() + encoded.length;
        MutableDirectBuffer buffer = effects.claim(EffectType.HISTORY_DELETED, length);
        new HistoryDeletedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .lastMessage(lastMessage)
                .kind(isQueue ? Kind.QUEUE : Kind.TOPIC)
                .putName(encoded, 0, encoded.length);
        effects.commit();
    }

    /**
     * Records the destinations that a large transaction delivered to. Writes nothing if they are unknown (null) or too
     * many for one record; readers then assume all destinations.
     */
    public void committed(long transaction, long lastMessage, int[] destinations) {
        if (destinations == null || destinations.length > HistoryCommittedEncoder.DestinationsEncoder.countMaxValue()) {
            return;
        }
        int length = HEADER
                + HistoryCommittedEncoder.BLOCK_LENGTH
                + HistoryCommittedEncoder.DestinationsEncoder.HEADER_SIZE
                + destinations.length * HistoryCommittedEncoder.DestinationsEncoder.sbeBlockLength();
        MutableDirectBuffer buffer = effects.claim(EffectType.HISTORY_COMMITTED, length);
        HistoryCommittedEncoder.DestinationsEncoder group = new HistoryCommittedEncoder()
                .wrapAndApplyHeader(buffer, effects.claimOffset(), header)
                .transaction(transaction)
                .lastMessage(lastMessage)
                .destinationsCount(destinations.length);
        for (int destination : destinations) {
            group.next().destination(destination);
        }
        effects.commit();
    }
}
