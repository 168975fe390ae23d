package io.epona.broker.simulation;

import io.epona.broker.effects.BodyDeletedDecoder;
import io.epona.broker.storage.batch.MessageBatchRecord;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.journal.Journal;
import io.epona.journal.JournalCursor;
import io.epona.journal.JournalRecordView;
import io.epona.protocol.wire.BranchVerb;
import java.util.EnumSet;
import java.util.Set;
import java.util.TreeSet;

/** Records what the trials have sent on the wire and written to the journal, to find gaps in the generator. */
final class WireCoverage {
    /** The template ids of frames in both directions. */
    final Set<Integer> templates = new TreeSet<>();

    /** The number of messages that arrived compressed at a client. */
    long compressedCount;

    /** The values of {@code relocated} in the batch records that were seen in a journal. */
    final Set<Boolean> batchRecords = new TreeSet<>();

    /** Whether a batch record had different queues for its messages, by the value of {@code relocated}. */
    final Set<Boolean> selectiveBatchRecords = new TreeSet<>();

    /** Whether a broker has changed to fine message numbers. */
    boolean hasFineNumbers;

    /** Whether a limit has rejected a message of a batch frame, after accepting the two before it. */
    boolean hasLimitWithinBatch;

    /** Whether a sparse chunk was compacted during recovery, and whether one was while the broker was serving. */
    boolean isCompactedInRecovery;

    boolean isCompactedWhileServing;

    /** Whether a recovery left a chunk on disk, and whether one was paged in. */
    boolean isPagedOutAfterRecovery;

    boolean isPagedIn;
    boolean hasKeyIndex;

    boolean hasSortedBacklog;

    /** The types of the records that were seen in a journal. */
    final Set<Integer> recordTypes = new TreeSet<>();

    final Set<ModelStandby.Event> siteEvents = EnumSet.noneOf(ModelStandby.Event.class);
    final Set<String> properties = new TreeSet<>();
    final Set<BranchVerb> verbs = EnumSet.noneOf(BranchVerb.class);

    /** Scans a log, until all kinds of batch record and the deletion of an external body have been seen. */
    void addRecordsOf(Journal journal) {
        JournalCursor cursor = journal.cursor(journal.oldestPosition(), journal.appendPosition());
        JournalRecordView record = new JournalRecordView();
        JournalMessageRecord messages = new JournalMessageRecord();
        while ((batchRecords.size() < 2
                        || selectiveBatchRecords.size() < 2
                        || !recordTypes.contains(BodyDeletedDecoder.TEMPLATE_ID))
                && cursor.next(record)) {
            recordTypes.add(record.type());
            if (messages.wrap(record) && messages.hasNext()) {
                batchRecords.add(messages.isRelocated());
                if (new MessageBatchRecord()
                        .wrap(record.buffer(), record.offset())
                        .isSelective()) {
                    selectiveBatchRecords.add(messages.isRelocated());
                }
            }
        }
    }
}
