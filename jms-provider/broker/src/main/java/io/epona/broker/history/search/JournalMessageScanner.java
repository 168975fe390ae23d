package io.epona.broker.history.search;

import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.SegmentMessageNumberRanges;
import io.epona.broker.storage.effect.EffectType;
import io.epona.broker.storage.effect.JournalMessageRecord;
import io.epona.broker.storage.effect.MessageRole;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.IndexedJournalScan;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.JournalReaderPins;
import io.epona.broker.storage.index.MessageIndexQuery;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalRecordView;
import io.epona.journal.JournalSegment;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;
import io.epona.shaded.org.agrona.collections.LongHashSet;

/**
 * Scans the journal for the persistent messages after a given number, consumed or not, in number order. That is arrival
 * order and, unlike positions, the same on all nodes of a cluster.
 *
 * <p>Each message is returned once, from its original record and not from a copy made by compaction, unless {@linkplain
 * #includeCopies copies} are requested. The messages of a large transaction precede its commit record, interleaved with
 * others, and are returned when the scan reaches the commit; without one they are skipped. The scanner pins the part of
 * the journal that it has yet to read. Event loop only.
 */
public final class JournalMessageScanner {
    private static final int NONE = 0;

    /** The start positions of this many large transactions are remembered; others are read from the segment start. */
    private static final int BEGUN_LIMIT = 1_000;

    private static final int ORIGINALS_LIMIT = 50_000;
    private static final int ANY_DESTINATION = -1;

    private final MessageHistoryMetadata history;
    private final JournalReaderPins.Pin pin;
    /** The destination whose history must be complete, or {@link #ANY_DESTINATION}. */
    private final int destination;

    private final Journal journal;
    private final MessageIndexQuery query;
    private final JournalRecordView record = new JournalRecordView();
    private final JournalMessageRecord message = new JournalMessageRecord();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PendingCommittedDecoder committed = new PendingCommittedDecoder();
    private long number;
    private long found;
    private long recordPosition;
    /** Messages with lower numbers may exist only as copies; 0 if copies are not requested. */
    private long copiesEnd;

    private long copiesStart;

    /** The originals below {@link #copiesEnd} that were returned, so that their copies are not. */
    private final LongHashSet originals = new LongHashSet();
    /** The position at which the scan ends. */
    private long end;

    /** From this position on, only copies are returned. */
    private long originalsEnd = Long.MAX_VALUE;

    /**
     * The position of the last scanned message, or of its commit. The pin stays here, not at the read position: after a
     * restart, a reader knows only that message's number, and must be able to tell that nothing after it is missing.
     */
    private long anchor;

    private boolean isAtEnd;
    private IndexedJournalScan scan;
    /** Whether the scan waits at the start of the log, until the segment in which it begins has been found. */
    private boolean isSeeking;

    /** Start positions of the large transactions that began after the first message, by transaction number. */
    private final Long2LongHashMap transactionStarts = new Long2LongHashMap(NONE);

    private final long firstNumber;

    /** The large transaction whose messages are being read, {@link #NONE} for none. */
    private long transaction;

    private long transactionStart;
    private long shift;
    /** The position after that transaction's commit record, where the scan continues. */
    private long returnPosition;

    /**
     * Creates a scanner of all destinations that starts after a message number. It also reads records that are not
     * durable yet.
     *
     * @param query an index query for the wanted messages, though others may be returned too; null for all
     */
    public JournalMessageScanner(
            IndexedJournal indexedJournal, MessageHistoryMetadata history, long after, MessageIndexQuery query) {
        this(indexedJournal, history, after, query, ANY_DESTINATION);
    }

    private JournalMessageScanner(
            IndexedJournal indexedJournal,
            MessageHistoryMetadata history,
            long after,
            MessageIndexQuery query,
            int destination) {
        this.journal = indexedJournal.journal();
        this.history = history;
        this.query = query;
        this.destination = destination;
        pin = indexedJournal.pins().newPin();
        number = after;
        firstNumber = after;
        end = journal.appendPosition();
        beginSeek();
    }

    /** Creates a scanner that fails rather than miss a message of this destination. */
    static JournalMessageScanner ofDestination(
            IndexedJournal indexedJournal,
            MessageHistoryMetadata history,
            long after,
            MessageIndexQuery query,
            int destination) {
        return new JournalMessageScanner(indexedJournal, history, after, query, destination);
    }

    /**
     * Returns only durable messages, but also those that predate the oldest segment and survive as compaction copies,
     * at the positions of those copies. A copy need not be durable, since compaction drops the original without waiting
     * for that.
     *
     * @param after only messages with higher numbers are returned
     */
    JournalMessageScanner includeCopies(long after) {
        long dropped = history.segments().dropped();
        // A transaction that began before the oldest segment may have lost messages with higher numbers.
        long last = history.lastNumberWithCommitsBegunBy(dropped);
        originalsEnd = journal.durablePosition();
        copiesStart = after;
        copiesEnd = after < last ? last + 1 : 0;
        return this;
    }

    private PendingCommittedDecoder committed() {
        return committed.wrapAndApplyHeader(record.buffer(), record.offset(), header);
    }

    /** Starts the scan of the current transaction, or else of the log, in the segment with its first message. */
    private void beginSeek() {
        long start = history.segments().startFor(soughtNumber());
        isSeeking = start == SegmentMessageNumberRanges.AWAITING_READ;
        startAt(isSeeking ? journal.oldestPosition() : start);
    }

    private long soughtNumber() {
        return transaction == NONE ? firstNumber : transaction - 1;
    }

    /** Returns false if the seek awaits a read. A scan that has lost its messages meanwhile stays, and then fails. */
    private boolean continueSeek() {
        if (isLost()) {
            isSeeking = false;
        } else {
            beginSeek();
        }
        return !isSeeking;
    }

    private void startAt(long position) {
        if (transaction == NONE) {
            anchor = position;
            scan = pin.walk(position, end, query);
        } else {
            transactionStart = position;
            scan = pin.walk(position, anchor, query);
        }
    }

    /** Must be called before each step. */
    public void renewPin() {
        pin.renew(transaction == NONE ? anchor : Math.min(anchor, transactionStart));
    }

    /**
     * Extends the scan to the append position, durable or not, unless more than this many bytes remain anyway:
     * restarting the cursor reads some of the journal again.
     *
     * @return whether the scan now ends at the append position
     */
    public boolean extend(int length) {
        if (end < journal.appendPosition() && end - scan.position() <= length) {
            end = journal.appendPosition();
            if (transaction == NONE) {
                scan.extend(end);
                isAtEnd = false;
            }
        }
        return end == journal.appendPosition();
    }

    /**
     * Advances to the next message.
     *
     * @param last the highest message number to return; the scan ends at the first higher one
     * @return false at the end, or if the read budget is spent
     * @throws JournalFailedException if this part of the journal is unreadable or was dropped; the journal itself has
     *     not failed
     */
    public boolean next(long last, JournalReadBudget budget) {
        while (!isAtEnd && !budget.isSpent()) {
            if (isSeeking && !budget.require(continueSeek())) {
                break;
            } else if (message.hasNext()) {
                if (isNextInBatch(last)) {
                    return true;
                }
                continue;
            }
            long position = scan.position();
            boolean isFound = nextRecord(budget);
            if (transaction == NONE && scan.passedNumber() > number) {
                number = scan.passedNumber();
                anchor = position;
                isAtEnd = number > last && copiesEnd == 0;
            }
            if (isFound && (transaction == NONE ? isNext(last) : isOfTransaction(last))) {
                return true;
            } else if (!isFound && scan.isAtEnd()) {
                leave();
            }
        }
        if (isAtEnd && pin.isLeased()) {
            pin.release();
        }
        return false;
    }

    /** After it has thrown for a damaged batch, the scan continues with the batch's unharmed messages. */
    private boolean nextRecord(JournalReadBudget budget) {
        try {
            boolean isFound = scan.next(record, budget);
            recordPosition = isFound ? record.position() : recordPosition;
            return isFound;
        } catch (JournalFailedException e) {
            if (e.isDamage() && transaction == NONE && message.readDamaged(journal, scan.damagedPosition())) {
                recordPosition = scan.damagedPosition();
            }
            throw e;
        }
    }

    private boolean isNextInBatch(long last) {
        if (recordPosition < journal.oldestPosition()) {
            throw new JournalFailedException("messages were dropped from the log before they were read: position="
                    + recordPosition + " oldestPosition=" + journal.oldestPosition());
        }
        return message.next() && isWanted(last);
    }

    private boolean isWanted(long last) {
        if (message.isRelocated()) {
            return copiesEnd != 0 && isWantedCopy(last);
        }
        return recordPosition < originalsEnd && pass(message.number(), last);
    }

    private void leave() {
        if (transaction == NONE) {
            isAtEnd = true;
        } else {
            transaction = NONE;
            scan = pin.walk(returnPosition, end, query);
        }
    }

    private boolean isNext(long last) {
        return switch (EffectType.roleOf(record.type())) {
            case QUEUED -> message.wrapCopy(record) && isWanted(last);
            case PENDING -> {
                noteTransactionStart();
                yield false;
            }
            case COMMIT -> {
                enter(last);
                yield false;
            }
            case ARCHIVED, REMOVAL, REQUEUE, NONE -> false;
        };
    }

    private void noteTransactionStart() {
        if (message.wrap(record) && message.transaction() > firstNumber && transactionStarts.size() < BEGUN_LIMIT) {
            transactionStarts.putIfAbsent(message.transaction(), recordPosition);
        }
    }

    private boolean isWantedCopy(long last) {
        found = message.number();
        return found > copiesStart
                && found <= last
                && found < copiesEnd
                && !originals.contains(found)
                && !message.isSpilled();
    }

    private void enter(long last) {
        committed();
        boolean isBehind = committed.shift() >= last;
        isAtEnd = isBehind && copiesEnd == 0;
        if (!isBehind && recordPosition < originalsEnd && isToBeRead(committed.transaction())) {
            transaction = committed.transaction();
            shift = committed.shift();
            returnPosition = scan.position();
            anchor = recordPosition;
            long start = transactionStarts.remove(transaction);
            if (start == NONE) {
                beginSeek();
            } else {
                startAt(start);
            }
        }
    }

    /** Whether a committed transaction may have wanted messages. Throws if some of them may have been dropped. */
    private boolean isToBeRead(long committedTransaction) {
        MessageHistoryMetadata.CommittedLargeTransaction commit = history.commitOf(committedTransaction);
        if (destination == ANY_DESTINATION || commit == null) {
            return true;
        }
        boolean isTruncated = committedTransaction <= history.segments().dropped();
        if (isTruncated && commit.involves(destination) && commit.lastMessage() > number) {
            throw new JournalFailedException("start of a transaction was dropped from the log: committed="
                    + MessageHistoryReader.timeOf(committed.shift()));
        }
        return !isTruncated && commit.involves(destination);
    }

    private boolean isOfTransaction(long last) {
        return EffectType.roleOf(record.type()) == MessageRole.PENDING
                && message.wrap(record)
                && message.transaction() == transaction
                && pass(shift + message.number(), last);
    }

    /** A number that does not increase belongs to a copy, or to a message that was already scanned. */
    private boolean pass(long next, long last) {
        boolean isBehind = next > last;
        isAtEnd = isBehind && copiesEnd == 0;
        if (isBehind || next <= number) {
            return false;
        }
        number = next;
        found = next;
        if (next < copiesEnd && originals.size() < ORIGINALS_LIMIT) {
            originals.add(next);
        }
        anchor = transaction == NONE ? recordPosition : anchor;
        return !message.isSpilled();
    }

    /** The current message, valid until this scanner or the journal is next used. */
    public JournalMessageRecord message() {
        return message;
    }

    /** The current message's number. */
    public long found() {
        return found;
    }

    /** The current message's journal position. */
    public long position() {
        return recordPosition;
    }

    /** The position before which all messages have been returned, except those of transactions committed later. */
    public long readPosition() {
        return transaction == NONE ? unreadPosition() : anchor;
    }

    /** The position of the first record that has not been read to its end. */
    private long unreadPosition() {
        return message.hasNext() ? recordPosition : scan.position();
    }

    /**
     * Whether the scan will return this message again as a copy, because compaction is about to drop its segment.
     *
     * @param position the message's current position
     */
    public boolean isRepeatedAt(long position) {
        return found < copiesEnd && !originals.contains(found) && position > recordPosition && position < end;
    }

    /** The number of the last message scanned, wanted or not. */
    public long number() {
        return number;
    }

    /** Whether there are no more messages. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    JournalReaderPins.Pin pin() {
        return pin;
    }

    /** The last number before the segment that follows the one being read; {@link Long#MAX_VALUE} if none follows. */
    long lastNumberOfSegment() {
        JournalSegment segment = journal.segment(readPosition());
        long next = segment.basePosition() + segment.length();
        return next < journal.appendPosition() ? history.segments().before(next) : Long.MAX_VALUE;
    }

    /** Releases the pin, for a reader that stops before the end. */
    public void close() {
        pin.release();
    }

    /** Whether the read position has been dropped from the journal. */
    public boolean isLost() {
        return !isAtEnd
                && unreadPosition() < journal.oldestPosition()
                && (!isSeeking || history.segments().dropped() > soughtNumber());
    }
}
