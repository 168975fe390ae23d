package io.epona.tools.inspect;

import io.epona.broker.storage.batch.MessageBatchHeader;
import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.broker.storage.batch.MessageBatchRecordBuilder;
import io.epona.broker.storage.effect.EffectsSchemaVersions;
import io.epona.buffer.NioBuffer;
import io.epona.journal.JournalRecordView;
import io.epona.journal.segment.JournalRecordFormat;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Presents a damaged batch record as one record per message, so that only the damaged messages are lost. */
public final class DamagedBatchSplitter {
    private DamagedBatchSplitter() {}

    /**
     * Passes on each message of a damaged record as a complete group at that record's position.
     *
     * @return false, having done nothing, unless the record is a batch with a usable header and not part of a
     *     transaction
     */
    public static boolean split(
            JournalRecordView damaged, Consumer<JournalRecordView> onUnharmed, Consumer<JournalRecordView> onLost) {
        DirectBuffer body = MessageBatchRecord.salvage(damaged.buffer(), damaged.offset(), damaged.length());
        if (body == null) {
            return false;
        }
        MessageBatchRecord batch = new MessageBatchRecord().wrap(body, 0);
        MessageBatchHeader header = batch.header();
        if (header.sequence() == 0 && !header.isRelocated()) {
            return false;
        }
        int limit = body.capacity();
        MessageBatchRecordBuilder single = new MessageBatchRecordBuilder();
        for (int i = 0; i < batch.count(); i++) {
            single.clear();
            boolean isReadable = batch.isInBounds(i, limit) && single.hasRoomFor(batch.length(i));
            single.add(body, isReadable ? batch.offset(i) : 0, isReadable ? batch.length(i) : 0, batch.checksum(i));
            (batch.isIntact(i, limit) ? onUnharmed : onLost).accept(recordOf(header.from(i), single, damaged));
        }
        return true;
    }

    private static JournalRecordView recordOf(
            MessageBatchHeader header, MessageBatchRecordBuilder messages, JournalRecordView original) {
        int length = messages.encodedLength(header);
        NioBuffer bytes = NioBuffer.allocate(JournalRecordFormat.recordLength(length));
        JournalRecordFormat.start(bytes, 0, MessageBatchRecord.TYPE, EffectsSchemaVersions.SUPPORTED, length);
        JournalRecordFormat.putTimestampMs(bytes, 0, original.timestampMs());
        JournalRecordFormat.putEndsGroup(bytes, 0);
        messages.encode(header, bytes, JournalRecordFormat.HEADER_LENGTH);
        JournalRecordView record = new JournalRecordView();
        record.point(bytes, 0, original.position());
        return record;
    }
}
