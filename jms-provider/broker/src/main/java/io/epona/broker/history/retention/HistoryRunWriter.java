package io.epona.broker.history.retention;

import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.HistoryRun;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.HistoryRunEncoder;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalEffectWriter;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.reserve.DiskReserve;
import io.epona.broker.storage.reserve.DiskUse;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.logging.AsyncLogger;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.LongArrayList;

/**
 * Writes runs at the end of the log: new ones from original records, and copies of existing ones. A run records the
 * current due times and omits cancelled messages, so it does not depend on the records that said so. Event loop only.
 */
final class HistoryRunWriter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(HistoryRunWriter.class);

    /** A record is never split, so runs are small enough to fill a segment well. */
    private static final int RUNS_PER_SEGMENT = 8;

    private final Journal journal;
    private final DiskReserve reserve;
    private final MessageHistoryMetadata history;
    private final HistoryArchive archive;
    private final HistoryRunEncoder encoder;
    private final JournalRecordView record = new JournalRecordView();
    private final JournalMessageRecord original = new JournalMessageRecord();
    private final HistoryRunRecord copied = new HistoryRunRecord();
    private final EncodedMessage encoded = new EncodedMessage();

    /** On a full disk, the log may grow up to this position. */
    private long fullDiskLimit;

    HistoryRunWriter(MessageHistoryMetadata history, JournalEffectWriter effects, Journal journal) {
        this.journal = journal;
        this.reserve = effects.reserve();
        this.history = history;
        this.archive = history.archive();
        this.encoder = new HistoryRunEncoder(effects);
    }

    /** The size up to which a run takes further messages. */
    int runLength() {
        return Math.min(HistoryRunEncoder.MAX_LENGTH, journal.segmentLength() / RUNS_PER_SEGMENT);
    }

    /**
     * The reserve of a full disk suffices for copying one segment, of which compaction has used this much. Runs get
     * only the first half: the other state is rewritten after them, and a record that does not fit wastes the end of a
     * segment.
     */
    void setCopiedLength(long length) {
        fullDiskLimit = journal.appendPosition() + journal.segmentLength() / 2 - length;
    }

    /**
     * Writes the next run of a destination.
     *
     * @param messages pairs of message number and position, in number order
     */
    void append(RetainedDestination destination, LongArrayList messages) {
        long last = messages.getLong(messages.size() - 2);
        encoder.clear();
        for (int i = 0; i < messages.size(); i += 2) {
            if (messages.getLong(i) > destination.start()
                    && readOriginal(messages.getLong(i), messages.getLong(i + 1))) {
                encoded.wrap(original.buffer(), original.offset(), original.length());
                add(messages.getLong(i), encoded.dueMs(), original.stored());
            }
        }
        if (last > destination.start()) {
            write(destination, destination.archivedUpTo(), last);
        }
    }

    /** @return false if the message is damaged */
    private boolean readOriginal(long number, long position) {
        return (read(position) ? original.wrap(record) : original.readDamaged(journal, position))
                && original.seek(number);
    }

    /** Copies a run, and merges the destination's following ones into it as far as they fit. */
    void relocate(HistoryRun run) {
        RetainedDestination destination = archive.find(run.destination());
        encoder.clear();
        if (!addMessagesOf(destination, run)) {
            LOGGER.error(
                    "retained messages are lost to corruption: destination={} position={}",
                    destination.name(),
                    run.position());
            write(destination, run.last(), run.last());
            return;
        }
        HistoryRun last = run;
        for (HistoryRun next = destination.runAfter(last.last());
                isMergeable(last, next) && addMessagesOf(destination, next);
                next = destination.runAfter(last.last())) {
            last = next;
        }
        write(destination, Math.max(run.after(), destination.start()), last.last());
    }

    private boolean isMergeable(HistoryRun run, HistoryRun next) {
        return next != null
                && run.isContinuedBy(next)
                && encoder.length() + next.length() <= runLength()
                && !journal.isFull();
    }

    /** @return false if the run is lost */
    private boolean addMessagesOf(RetainedDestination destination, HistoryRun run) {
        if (run.position() < journal.oldestPosition() || !read(run.position())) {
            return false;
        }
        copied.wrap(record);
        while (copied.next()) {
            if (copied.number() > destination.start()) {
                add(copied.number(), copied.dueMs(), copied.message());
            }
        }
        return true;
    }

    /** @return false if the record is damaged */
    private boolean read(long position) {
        try {
            journal.read(position, record);
            return true;
        } catch (JournalFailedException e) {
            if (!e.isDamage()) {
                throw e;
            }
            return false;
        }
    }

    private void add(long number, long formerDueMs, StoredMessage message) {
        long dueMs = history.dueMs(number, formerDueMs);
        if (dueMs != MessageHistoryMetadata.CANCELLED) {
            encoder.add(number, dueMs, message);
        }
    }

    private void write(RetainedDestination destination, long after, long last) {
        int length = encoder.length();
        if (reserve.admit(DiskUse.COPY, 1, length)
                && !(journal.isFull() && journal.appendPosition() + length > fullDiskLimit)) {
            long position = encoder.write(destination.number(), after, last);
            archive.put(new HistoryRun(destination.number(), after, last, position, length));
        } else {
            archive.truncate(destination, last);
        }
    }
}
