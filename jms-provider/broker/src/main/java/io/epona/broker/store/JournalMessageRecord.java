package io.epona.broker.store;

import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.journal.JournalRecordView;
import org.agrona.DirectBuffer;

/** Decodes a journal record that contains a message, either the original or a relocated copy. Not thread-safe. */
public final class JournalMessageRecord {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageAddedDecoder added = new MessageAddedDecoder();
    private final MessageRelocatedDecoder relocated = new MessageRelocatedDecoder();
    private final PendingAddedDecoder pending = new PendingAddedDecoder();
    private DirectBuffer buffer;
    private long transaction;
    private int destination;
    private long number;
    private boolean isSpilled;
    private int offset;
    private int length;
    private int checksum;

    /**
     * Decodes a record. The results are valid as long as the view is.
     *
     * @return false if the record contains no message
     */
    public boolean wrap(JournalRecordView view) {
        if (buffer != view.buffer()) {
            // Skipping a redundant store avoids the garbage collector's write barrier.
            buffer = view.buffer();
        }
        transaction = 0;
        destination = 0;
        switch (view.type()) {
            case MessageAddedDecoder.TEMPLATE_ID -> wrapAdded(view.offset());
            case MessageRelocatedDecoder.TEMPLATE_ID -> wrapRelocated(view.offset());
            case PendingAddedDecoder.TEMPLATE_ID -> wrapPending(view.offset());
            default -> {
                return false;
            }
        }
        return true;
    }

    private void wrapAdded(int start) {
        added.wrapAndApplyHeader(buffer, start, header);
        number = added.number();
        isSpilled = added.spilled() != 0;
        checksum = added.checksum();
        added.targets().forEach(target -> {});
        length = added.messageLength();
        offset = added.limit() + MessageAddedDecoder.messageHeaderLength();
    }

    private void wrapRelocated(int start) {
        relocated.wrapAndApplyHeader(buffer, start, header);
        number = relocated.number();
        isSpilled = relocated.spilled() != 0;
        checksum = relocated.checksum();
        relocated.targets().forEach(target -> {});
        length = relocated.messageLength();
        offset = relocated.limit() + MessageRelocatedDecoder.messageHeaderLength();
    }

    private void wrapPending(int start) {
        pending.wrapAndApplyHeader(buffer, start, header);
        transaction = pending.transaction();
        destination = (int) pending.destination();
        number = pending.place();
        isSpilled = pending.spilled() != 0;
        checksum = pending.checksum();
        length = pending.messageLength();
        offset = pending.limit() + PendingAddedDecoder.messageHeaderLength();
    }

    /** The large transaction that the record belongs to, 0 for none. */
    public long transaction() {
        return transaction;
    }

    /** The destination that the large transaction sent the message to, 0 if it does not survive a restart. */
    public int destination() {
        return destination;
    }

    /** The broker's message number or, in a large transaction, the message's ordinal within the transaction. */
    public long number() {
        return number;
    }

    /** Whether recovery skips the message. */
    public boolean isSpilled() {
        return isSpilled;
    }

    /** The message with its checksum. */
    public StoredMessage stored() {
        return new StoredMessage(buffer, offset, length, checksum);
    }

    /** The buffer that holds the encoded message at {@link #offset()}. */
    public DirectBuffer buffer() {
        return buffer;
    }

    public int offset() {
        return offset;
    }

    public int length() {
        return length;
    }
}
