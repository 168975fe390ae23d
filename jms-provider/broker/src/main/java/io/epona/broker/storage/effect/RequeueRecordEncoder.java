package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageHeaderEncoder;
import io.epona.broker.effects.MessagesReturnedEncoder;
import io.epona.broker.message.DeliveryHistory;
import io.epona.broker.storage.reserve.DiskUse;
import org.agrona.MutableDirectBuffer;

/** Records that messages were requeued. */
public final class RequeueRecordEncoder {
    private static final int MAX_MESSAGES = 2048;

    private final JournalEffectWriter effects;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessagesReturnedEncoder encoder = new MessagesReturnedEncoder();

    public RequeueRecordEncoder(JournalEffectWriter effects) {
        this.effects = effects;
    }

    /**
     * Records requeued messages of a queue, in as many records as it takes.
     *
     * @return false if a full disk has no room for that
     */
    public boolean messagesReturned(int queue, RequeuedMessages messages) {
        if (messages.size() == 0) {
            return true;
        }
        boolean isAdmitted = effects.reserve().admit(DiskUse.DELIVERY_COUNTS, 1, lengthOf(messages.size()));
        if (isAdmitted) {
            messagesRescheduled(queue, messages);
        }
        return isAdmitted;
    }

    /** Records new due times for messages of a queue. A client may be waiting for that to be durable. */
    public void messagesRescheduled(int queue, RequeuedMessages messages) {
        for (int start = 0; start < messages.size(); start += MAX_MESSAGES) {
            write(queue, messages, start, Math.min(messages.size(), start + MAX_MESSAGES));
        }
    }

    /** Records the delivery counts and due times of a few messages of a queue, in one record. */
    public void write(int queue, RequeuedMessages messages) {
        write(queue, messages, 0, messages.size());
    }

    private static long lengthOf(int count) {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + MessagesReturnedEncoder.BLOCK_LENGTH
                + MessagesReturnedEncoder.MessagesEncoder.HEADER_SIZE
                + (long) count * MessagesReturnedEncoder.MessagesEncoder.sbeBlockLength();
    }

    private void write(int queue, RequeuedMessages messages, int start, int end) {
        MutableDirectBuffer buffer = effects.claim(EffectType.MESSAGES_RETURNED, (int) lengthOf(end - start));
        MessagesReturnedEncoder.MessagesEncoder group = encoder.wrapAndApplyHeader(
                        buffer, effects.claimOffset(), header)
                .queue(queue)
                .messagesCount(end - start);
        for (int i = start; i < end; i++) {
            group.next()
                    .number(messages.number(i))
                    .deliveryCount(DeliveryHistory.count(messages.history(i)))
                    .firstUncounted(DeliveryHistory.flag(messages.history(i)))
                    .dueMs(messages.dueMs(i));
        }
        effects.commit();
    }
}
