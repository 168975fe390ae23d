package io.epona.broker.history.retention;

import io.epona.broker.storage.archive.HistoryArchive;
import io.epona.broker.storage.archive.HistoryRun;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.HistoryRunEncoder;
import io.epona.broker.storage.effect.HistoryRunRecord;
import io.epona.broker.storage.effect.JournalEffectWriter;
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
 * current due times and omits cancelled messages, so it does not depend on the records that said so.
 *
 * <p>A run is collected one record at a time, and may wait for reads in between. Event loop only.
 */
final class HistoryRunWriter {
    private static final AsyncLogger LOGGER = AsyncLogger.of(HistoryRunWriter.class);

    /** A record is never split, so runs are small enough to fill a segment well. */
    private static final int RUNS_PER_SEGMENT = 8;

    /** How many original records are read at once. */
    private static final int READ_AHEAD_COUNT = 64;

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

    // The originals that the encoder is collecting, or null, and the index of the next one.
    private LongArrayList originals;
    private int nextOriginal;

    // The first and last of the runs that the encoder is merging. The first is null if it merges none.
    private HistoryRun firstMerged;
    private HistoryRun lastMerged;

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
     * @return false if a read is awaited, after which the same call continues
     */
    boolean append(RetainedDestination destination, LongArrayList messages, int averageLength) {
        if (messages != originals) {
            clear();
            originals = messages;
        }
        for (; nextOriginal < messages.size(); nextOriginal += 2) {
            long number = messages.getLong(nextOriginal);
            if (number <= destination.start()) {
                continue;
            } else if (!fetchOriginal(averageLength)) {
                return false;
            } else if (readOriginal(number, messages.getLong(nextOriginal + 1))) {
                encoded.wrap(original.buffer(), original.offset(), original.length());
                encoder.add(number, encoded.dueMs(), original.stored());
            }
        }
        long last = messages.getLong(messages.size() - 2);
        if (last > destination.start()) {
            write(destination, destination.archivedUpTo(), last);
        }
        return true;
    }

    private void clear() {
        encoder.clear();
        originals = null;
        nextOriginal = 0;
        firstMerged = null;
    }

    private boolean fetchOriginal(int length) {
        if (journal.reads().fetch(originals.getLong(nextOriginal + 1), length)) {
            return true;
        }
        int end = Math.min(originals.size(), nextOriginal + 2 * READ_AHEAD_COUNT);
        int ahead = nextOriginal + 2;
        while (ahead < end && journal.reads().readAhead(originals.getLong(ahead + 1), length)) {
            ahead += 2;
        }
        return false;
    }

    /** @return false if the message is damaged */
    private boolean readOriginal(long number, long position) {
        return (read(position) ? original.wrap(record) : original.readDamaged(journal, position))
                && original.seek(number);
    }

    /**
     * Copies a run, and merges the destination's following ones into it as far as they fit.
     *
     * @return false if a read is awaited, after which the same call continues
     */
    boolean relocate(HistoryRun run) {
        RetainedDestination destination = archive.find(run.destination());
        // A disk that has filled up meanwhile may have no room for the runs that were merged.
        if (!run.equals(firstMerged) || journal.isFull()) {
            clear();
            if (!fetch(run)) {
                return false;
            } else if (!addMessagesOf(destination, run)) {
                LOGGER.error(
                        "retained messages are lost to corruption: destination={} position={}",
                        destination.name(),
                        run.position());
                write(destination, run.last(), run.last());
                return true;
            }
            firstMerged = run;
            lastMerged = run;
        }
        for (HistoryRun next = destination.runAfter(lastMerged.last());
                isMergeable(lastMerged, next);
                next = destination.runAfter(lastMerged.last())) {
            if (!fetch(next)) {
                return false;
            } else if (!addMessagesOf(destination, next)) {
                break;
            }
            lastMerged = next;
        }
        write(destination, Math.max(run.after(), destination.start()), lastMerged.last());
        return true;
    }

    private boolean fetch(HistoryRun run) {
        return journal.reads().fetch(run.position(), run.length());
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
                encoder.add(copied.number(), copied.dueMs(), copied.message());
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

    private void write(RetainedDestination destination, long after, long last) {
        // While a read was awaited, the collected messages may have been rescheduled, cancelled or truncated.
        encoder.updateDueTimes(
                (number, dueMs) ->
                        number > destination.start() ? history.dueMs(number, dueMs) : MessageHistoryMetadata.CANCELLED,
                MessageHistoryMetadata.CANCELLED);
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
