package io.epona.broker.storage.effect;

import io.epona.broker.effects.HistoryArchivedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.journal.JournalRecordView;
import org.agrona.DirectBuffer;

/** Iterates over the messages of a run, in number order. Not thread-safe. */
public final class HistoryRunRecord {
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final HistoryArchivedDecoder run = new HistoryArchivedDecoder();

    /** Null if no run is wrapped. */
    private HistoryArchivedDecoder.MessagesDecoder messages;

    private StoredMessage message;

    /**
     * Decodes a record. The results are valid as long as the view is.
     *
     * @return false if the record is not a run
     */
    public boolean wrap(JournalRecordView view) {
        messages = null;
        if (view.type() == HistoryArchivedDecoder.TEMPLATE_ID) {
            wrap(view.buffer(), view.offset());
        }
        return messages != null;
    }

    /** Decodes the body of a record that is a run. */
    public void wrap(DirectBuffer buffer, int offset) {
        messages = run.wrapAndApplyHeader(buffer, offset, header).messages();
    }

    public int destination() {
        return (int) run.destination();
    }

    /** The run has its destination's history up to this message number. */
    public long last() {
        return run.last();
    }

    /** Advances to the next message. At the end it returns false without reading the buffer. */
    public boolean next() {
        if (messages == null || !messages.hasNext()) {
            return false;
        }
        int length = messages.next().messageLength();
        int offset = run.limit() + HistoryArchivedDecoder.MessagesDecoder.messageHeaderLength();
        message = new StoredMessage(run.buffer(), offset, length, messages.checksum());
        messages.skipMessage();
        return true;
    }

    public long number() {
        return messages.number();
    }

    /** The due time, including any rescheduling before the run was written; 0 for at once. */
    public long dueMs() {
        return messages.dueMs();
    }

    public StoredMessage message() {
        return message;
    }

    /** Whether all remaining messages match their checksums. Advances over them. */
    public boolean isIntact() {
        while (next()) {
            if (!message.isIntact()) {
                return false;
            }
        }
        return true;
    }
}
