package io.epona.broker.recovery.compaction;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DestinationLookup;
import io.epona.broker.destination.delivery.MessageRelocator;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.recovery.BrokerState;
import io.epona.broker.recovery.compaction.SortBuffer.HeldRecord;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageTargets;
import io.epona.broker.storage.effect.PendingCorruptionReports;
import io.epona.broker.storage.effect.VerifyingJournalCursor;
import io.epona.broker.storage.effect.VerifyingJournalCursor.StepResult;
import io.epona.broker.transaction.large.LargeTransaction;
import io.epona.broker.transaction.large.LargeTransactionStore;
import io.epona.buffer.NioBuffer;
import io.epona.journal.Journal;
import io.epona.journal.JournalRecordView;
import io.epona.shaded.org.agrona.collections.LongArrayList;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import org.agrona.concurrent.EpochClock;

/**
 * Copies the live messages in a range of one segment to the end of the log, sorted by queue. Whether a message is live
 * is decided only when its copy is written, so anything may change between steps. Event loop only.
 */
final class SegmentCopier {
    /** How many bytes of the segment one step scans, and how many it takes from the buffer, live or not. */
    private static final int SCAN_LENGTH = 1024 * 1024;

    /** How many queues one step looks into. A short message may be in thousands of subscriptions. */
    private static final int MAX_VISITS = 16 * 1024;

    /** A longer record is worth a read of its own, and is copied at once. */
    private static final int MAX_SORTED_LENGTH = 64 * 1024;

    /** A segment is nearly empty if less than this fraction of it is live. */
    private static final int NEARLY_EMPTY_DIVISOR = 256;

    private final Journal journal;
    private final DestinationRegistry destinations;
    private final DestinationLookup lookup;
    private final LargeTransactionStore largeTransactions;
    private final PendingCorruptionReports reports;
    private final MessageRelocator relocator;
    private final int bufferCapacity;
    private final LongPredicate hasRoomFor;
    private final BiPredicate<JournalMessageRecord, MessageQueue> isWanted;
    private final JournalMessageRecord heldMessage = new JournalMessageRecord();
    private final NioBuffer heldBody = new NioBuffer();
    private final LongArrayList damaged = new LongArrayList();

    private VerifyingJournalCursor cursor;
    private SortBuffer buffer;
    private long end;
    private boolean isScanned;

    /** How a step has ended. */
    enum Progress {
        MORE,
        /** A fetch has failed, so the caller should park. */
        AWAITING_READ,
        OUT_OF_ROOM,
        DONE
    }

    /**
     * @param hasRoomFor whether the disk has space for a copy of this size
     * @param isWanted whether to copy a record, given the queue that it is sorted with, which may be null
     */
    SegmentCopier(
            Journal journal,
            BrokerState state,
            EpochClock clock,
            int bufferCapacity,
            LongPredicate hasRoomFor,
            BiPredicate<JournalMessageRecord, MessageQueue> isWanted) {
        this.journal = journal;
        this.bufferCapacity = bufferCapacity;
        this.hasRoomFor = hasRoomFor;
        this.isWanted = isWanted;
        destinations = state.destinations();
        lookup = state.router().lookup();
        largeTransactions = state.large();
        reports = state.corruption();
        relocator = new MessageRelocator(
                lookup, state.effects(), state.references(), state.origins(), state.flags(), clock);
    }

    /** Starts on the records from one position up to another, which is exclusive. */
    void open(long start, long newEnd) {
        end = newEnd;
        cursor = new VerifyingJournalCursor(journal.cursor(start, end));
        buffer = new SortBuffer(bufferCapacity);
        isScanned = false;
        damaged.clear();
    }

    boolean isOpen() {
        return cursor != null;
    }

    void close() {
        cursor = null;
        buffer = null;
    }

    /** How far the range has been read. */
    long position() {
        return cursor.position();
    }

    /** The positions of the damaged records so far, which have been reported once. */
    LongArrayList damaged() {
        return damaged;
    }

    /**
     * @param appendLimit the step ends once the log has grown to this position
     * @throws io.epona.journal.JournalFailedException if the segment cannot be read
     */
    Progress step(long appendLimit) {
        long scanLimit = cursor.position() + SCAN_LENGTH;
        long visitLimit = relocator.visitCount() + MAX_VISITS;
        long takenLength = 0;
        Progress progress = Progress.MORE;
        try {
            while (progress == Progress.MORE) {
                if (isInOldest() && !journal.isOldestRetained()) {
                    return Progress.DONE;
                } else if (cursor.position() >= scanLimit
                        || takenLength >= SCAN_LENGTH
                        || relocator.visitCount() >= visitLimit
                        || journal.appendPosition() >= appendLimit) {
                    break;
                }
                HeldRecord held = buffer.peek(isScanned || isNearlyEmpty());
                takenLength += held == null ? 0 : held.recordLength();
                progress = held != null ? copyHeld(held) : isScanned ? Progress.DONE : scanNext();
            }
            return progress;
        } finally {
            relocator.endRun();
        }
    }

    private boolean isInOldest() {
        return end <= journal.oldestEndPosition();
    }

    /** A few last messages are not held, so that the rest of their segment need not be read. */
    private boolean isNearlyEmpty() {
        return isInOldest() && journal.oldestLiveLength() < journal.segmentLength() / NEARLY_EMPTY_DIVISOR;
    }

    private Progress scanNext() {
        if (!cursor.fetch()) {
            return Progress.AWAITING_READ;
        }
        StepResult found = cursor.next();
        isScanned = found == StepResult.END;
        if (found.isDamage()) {
            damaged.addLong(cursor.start());
            reports.report(cursor.start());
        }
        return found == StepResult.MESSAGE ? onScanned(cursor.message(), cursor.record()) : Progress.MORE;
    }

    private Progress onScanned(JournalMessageRecord stored, JournalRecordView record) {
        MessageQueue queue = longestQueueOf(stored);
        if (!isWanted.test(stored, queue)) {
            return Progress.MORE;
        } else if (record.length() <= MAX_SORTED_LENGTH && !isUncommitted(stored)) {
            byte[] body = new byte[record.length()];
            record.buffer().getBytes(record.offset(), body);
            buffer.add(keyOf(stored, queue), new HeldRecord(cursor.start(), scannedLength(), record.type(), body));
            return Progress.MORE;
        }
        Progress progress = copy(stored, cursor.start(), scannedLength());
        if (progress != Progress.MORE) {
            cursor = new VerifyingJournalCursor(journal.cursor(cursor.start(), end));
        }
        return progress;
    }

    /**
     * Whether a record belongs to an open transaction. Those keep their order: their copies look like originals, and a
     * search skips an ordinal that does not increase.
     */
    boolean isUncommitted(JournalMessageRecord stored) {
        return stored.transaction() != 0 && largeTransactions.find(stored.transaction()) != null;
    }

    private int scannedLength() {
        return (int) (cursor.position() - cursor.start());
    }

    /** A record that subscriptions share is stored once, so it can lie only with one of them. Null if none is left. */
    private MessageQueue longestQueueOf(JournalMessageRecord stored) {
        MessageQueue longest = null;
        if (stored.transaction() != 0 || stored.isSpilled()) {
            for (MessageQueue queue : lookup.holdersOf(stored)) {
                longest = longer(longest, queue);
            }
        } else {
            MessageTargets targets = stored.targets();
            for (int i = 0; i < targets.count(); i++) {
                longest = longer(longest, destinations.queueByNumber(targets.queue(i)));
            }
        }
        return longest;
    }

    private static MessageQueue longer(MessageQueue first, MessageQueue second) {
        return first == null || second != null && second.messageCount() > first.messageCount() ? second : first;
    }

    /** A large transaction's messages to a destination keep their order, since only consecutive ones form batches. */
    private static long keyOf(JournalMessageRecord stored, MessageQueue queue) {
        return stored.transaction() != 0 || queue == null ? -stored.destination() : queue.number();
    }

    private Progress copyHeld(HeldRecord held) {
        heldBody.wrap(held.body());
        heldMessage.wrap(held.type(), heldBody, 0);
        Progress progress = copy(heldMessage, held.position(), held.recordLength());
        if (progress == Progress.MORE) {
            buffer.remove();
        }
        return progress;
    }

    private Progress copy(JournalMessageRecord stored, long position, int recordLength) {
        long shift = stored.transaction() == 0 ? 0 : largeTransactions.shift(stored.transaction());
        if (shift >= 0 && !relocator.fetch(shift + stored.number(), stored)) {
            return Progress.AWAITING_READ;
        }
        return relocate(stored, position, recordLength) ? Progress.MORE : Progress.OUT_OF_ROOM;
    }

    /** @return false if the disk has no space for the copy */
    private boolean relocate(JournalMessageRecord stored, long position, int recordLength) {
        if (stored.isBatch()) {
            return hasRoomFor.test(recordLength + relocator.runLength())
                    && relocator.relocateBatch(stored, position, hasRoomFor);
        }
        StoredMessage message = stored.stored();
        long number = stored.number();
        if (stored.transaction() != 0) {
            LargeTransaction open = largeTransactions.find(stored.transaction());
            if (open != null) {
                boolean hasRoom = hasRoomFor.test(stored.length());
                if (hasRoom) {
                    largeTransactions.relocate(open, stored, lookup.priorityOf(message), position);
                }
                return hasRoom;
            }
            long shift = largeTransactions.shift(stored.transaction());
            if (shift < 0) {
                return true;
            }
            number += shift;
        }
        if (!relocator.find(number, stored, position)) {
            return true;
        } else if (!hasRoomFor.test(relocator.lengthToCopy(message))) {
            return false;
        } else if (stored.transaction() != 0 && !stored.isSpilled()) {
            relocator.relocateCommitted(number, message, stored.destination());
        } else {
            relocator.relocateFound(number, message, stored.isSpilled());
        }
        return true;
    }
}
