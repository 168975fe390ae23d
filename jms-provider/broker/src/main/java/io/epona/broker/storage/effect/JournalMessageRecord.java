package io.epona.broker.storage.effect;

import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import io.epona.journal.segment.JournalRecordFormat;
import io.epona.protocol.MessageChecksum;
import java.util.Arrays;
import org.agrona.DirectBuffer;

/**
 * Decodes a journal record that contains messages, either originals or relocated copies. It points at one message at a
 * time; only a batch has more than one. Not thread-safe.
 */
public final class JournalMessageRecord {
    /** Exceeds the body of a batch for up to a thousand queues. */
    private static final int USUAL_BATCH_LENGTH = 32 * 1024;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageAddedDecoder added = new MessageAddedDecoder();
    private final MessageRelocatedDecoder relocated = new MessageRelocatedDecoder();
    private final PendingAddedDecoder pending = new PendingAddedDecoder();
    private final MessageBatchRecord batch = new MessageBatchRecord();
    private final MessageTargets targets = new MessageTargets();
    private DirectBuffer buffer;
    private int type;
    private long transaction;
    private int destination;
    private long number;
    private boolean isSpilled;
    private int offset;
    private int length;
    private int checksum;
    private int remaining;
    private int targetsOffset;

    /** Where the body of a damaged batch ends in the buffer; 0 for an intact record. */
    private int damagedEnd;

    /** Null until {@link #wrapCopy} needs it. */
    private NioBuffer copy;

    /**
     * Decodes a record, and points at its first message. The results are valid as long as the view is.
     *
     * @return false if the record contains no message
     */
    public boolean wrap(JournalRecordView view) {
        return wrap(view.type(), view.buffer(), view.offset());
    }

    /** Like {@link #wrap(JournalRecordView)}, for a record's body. */
    public boolean wrap(int newType, DirectBuffer newBuffer, int start) {
        if (buffer != newBuffer) {
            // Skipping a redundant store avoids the garbage collector's write barrier.
            buffer = newBuffer;
        }
        type = newType;
        transaction = 0;
        destination = 0;
        remaining = 0;
        damagedEnd = 0;
        switch (type) {
            case MessageBatchRecord.TYPE -> wrapBatch(start);
            case MessageAddedDecoder.TEMPLATE_ID -> wrapAdded(start);
            case MessageRelocatedDecoder.TEMPLATE_ID -> wrapRelocated(start);
            case PendingAddedDecoder.TEMPLATE_ID -> wrapPending(start);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Like {@link #wrap(JournalRecordView)}, but copies a batch, so that its later messages outlive the view. */
    public boolean wrapCopy(JournalRecordView view) {
        if (view.type() != MessageBatchRecord.TYPE) {
            return wrap(view);
        }
        copy = copy == null ? NioBuffer.growable(view.length()) : copy;
        copy.checkLimit(view.length());
        copy.putBytes(0, view.buffer(), view.offset(), view.length());
        return wrap(view.type(), copy, 0);
    }

    /**
     * Decodes a batch that is damaged, and points before its first message. Damaged messages are skipped from then on.
     *
     * @return false if the body is not that of a batch, or if the fields that the messages share are beyond repair
     */
    public boolean wrapDamaged(DirectBuffer newBuffer, int start, int bodyLength) {
        remaining = 0;
        DirectBuffer body = MessageBatchRecord.salvage(newBuffer, start, bodyLength);
        if (body == null) {
            return false;
        }
        wrap(MessageBatchRecord.TYPE, body, 0);
        damagedEnd = body.capacity();
        number--;
        remaining++;
        return true;
    }

    /** Like {@link #wrapDamaged}, for a copy of the record at a position. Blocks for two reads. */
    public boolean readDamaged(Journal journal, long position) {
        int header = JournalRecordFormat.HEADER_LENGTH;
        NioBuffer bytes = new NioBuffer();
        bytes.wrap(Arrays.copyOf(journal.readUnchecked(position, header), header));
        // The length may be damaged too.
        long bodyLength =
                Math.max(USUAL_BATCH_LENGTH, Integer.toUnsignedLong(JournalRecordFormat.bodyLength(bytes, 0)));
        bytes.wrap(journal.readUnchecked(position, header + (int) Math.min(bodyLength, MessageBatchRecord.MAX_LENGTH)));
        return wrapDamaged(bytes, header, bytes.capacity() - header);
    }

    /** Whether the record has messages after the current one. */
    public boolean hasNext() {
        return remaining > 0;
    }

    /** Advances to the record's next message, if it has one. */
    public boolean next() {
        while (hasNext()) {
            int index = batch.count() - remaining;
            pointAt(index);
            if (isUnharmed(index)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Points at the message with a number. A record that is not a batch stays at its only message.
     *
     * @return false if the record is a batch in which that message is missing or damaged
     */
    public boolean seek(long wanted) {
        if (!isBatch()) {
            return true;
        }
        return seekUnverified(wanted) && isUnharmed(batch.indexOf(wanted));
    }

    /** Like {@link #seek} in a batch, but also finds a damaged message as long as its bounds are plausible. */
    public boolean seekUnverified(long wanted) {
        int index = batch.indexOf(wanted);
        if (index < 0 || damagedEnd != 0 && !batch.isInBounds(index, damagedEnd)) {
            return false;
        }
        pointAt(index);
        return true;
    }

    private boolean isUnharmed(int index) {
        return damagedEnd == 0 || batch.isIntact(index, damagedEnd);
    }

    /** Whether all of the record's messages match their checksums. Points at the first one afterwards. */
    public boolean areAllIntact() {
        boolean areIntact = true;
        for (int index = isBatch() ? batch.count() - 1 : 0; index > 0; index--) {
            areIntact &=
                    MessageChecksum.matches(batch.checksum(index), buffer, batch.offset(index), batch.length(index));
        }
        if (isBatch()) {
            pointAt(0);
        }
        return areIntact && stored().isIntact();
    }

    private void wrapBatch(int start) {
        targetsOffset = batch.wrap(buffer, start).targetsOffset();
        isSpilled = false;
        pointAt(0);
    }

    private void pointAt(int index) {
        number = batch.firstNumber() + index;
        remaining = batch.count() - 1 - index;
        checksum = batch.checksum(index);
        offset = batch.offset(index);
        length = batch.limit(index) - offset;
    }

    private void wrapAdded(int start) {
        added.wrapAndApplyHeader(buffer, start, header);
        number = added.number();
        isSpilled = added.spilled() != 0;
        checksum = added.checksum();
        targetsOffset = added.limit();
        added.targets().forEach(_ -> {});
        length = added.messageLength();
        offset = added.limit() + MessageAddedDecoder.messageHeaderLength();
    }

    private void wrapRelocated(int start) {
        relocated.wrapAndApplyHeader(buffer, start, header);
        number = relocated.number();
        isSpilled = relocated.spilled() != 0;
        checksum = relocated.checksum();
        targetsOffset = relocated.limit();
        relocated.targets().forEach(_ -> {});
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

    public boolean isBatch() {
        return type == MessageBatchRecord.TYPE;
    }

    /** Whether compaction or a catch-up wrote the message, which an earlier record had added. */
    public boolean isRelocated() {
        return isBatch() ? batch.isRelocated() : type == MessageRelocatedDecoder.TEMPLATE_ID;
    }

    /** Whether this record gave the message its number: it is neither a copy nor part of a large transaction. */
    public boolean isAdded() {
        return !isRelocated() && type != PendingAddedDecoder.TEMPLATE_ID;
    }

    /** How many messages the record has. */
    public int count() {
        return isBatch() ? batch.count() : 1;
    }

    /** The queues that have the message. A record of a large transaction has a {@link #destination} instead. */
    public MessageTargets targets() {
        assert type != PendingAddedDecoder.TEMPLATE_ID;
        targets.wrap(buffer, targetsOffset, type == MessageRelocatedDecoder.TEMPLATE_ID);
        return isBatch() && batch.isSelective() ? targets.select(batch.selection(batch.indexOf(number))) : targets;
    }

    /** The producer that sent the messages, 0 if the record does not say. */
    public long producerId() {
        return switch (type) {
            case MessageBatchRecord.TYPE -> batch.producerId();
            case MessageAddedDecoder.TEMPLATE_ID -> added.producerId();
            default -> 0;
        };
    }

    /** The producer's sequence number of the message; 0 in a transaction and in a copy. */
    public long sequence() {
        return switch (type) {
            case MessageBatchRecord.TYPE ->
                batch.firstSequence() == 0 ? 0 : batch.firstSequence() + batch.indexOf(number);
            case MessageAddedDecoder.TEMPLATE_ID -> added.sequence();
            default -> 0;
        };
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
