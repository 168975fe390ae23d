package io.epona.broker.past;

import io.epona.broker.effects.MessageAddedDecoder;
import io.epona.broker.effects.MessageHeaderDecoder;
import io.epona.broker.effects.MessageRelocatedDecoder;
import io.epona.broker.effects.PendingAddedDecoder;
import io.epona.broker.effects.PendingCommittedDecoder;
import io.epona.broker.history.History;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.index.LogPins;
import io.epona.broker.index.LogWalk;
import io.epona.broker.index.ReadBudget;
import io.epona.broker.index.Sought;
import io.epona.broker.store.MessageRecord;
import io.epona.journal.Journal;
import io.epona.journal.JournalFailedException;
import io.epona.journal.JournalSegment;
import io.epona.journal.RecordView;
import io.epona.shaded.org.agrona.collections.Long2LongHashMap;

/**
 * Reads the log for persistent messages that came after another one, whether anybody still has them or not, in the order of
 * their numbers. That is the order in which they came, and the same on all nodes of a cluster, unlike positions.
 *
 * <p>Each message comes once: where it was added, and not where reclaim has copied it to, unless {@linkplain #includeCopies copies}
 * are wanted. Those of a large transaction lie before its commit in the log, among others, and come with the commit; without one
 * they do not. It pins the log that it has yet to read. Event loop only.
 */
public final class PastMessages {
    private static final int NONE = 0;

    /** Of so many large transactions it is known where they begin; of others a segment is read from its start. */
    private static final int BEGUN_LIMIT = 1_000;

    private static final int ANY_DESTINATION = -1;

    private final History history;
    private final LogPins.Pin pin;
    /** The destination of which no message may be missing, or {@link #ANY_DESTINATION}. */
    private final int destination;

    private final Journal journal;
    private final Sought sought;
    private final ReadBudget budget = new ReadBudget();
    private final RecordView record = new RecordView();
    private final MessageRecord message = new MessageRecord();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PendingCommittedDecoder committed = new PendingCommittedDecoder();
    private long number;
    private long found;
    /** Messages with lower numbers may be in the log as copies alone; 0 if these are not wanted. */
    private long copiesEnd;

    private long copiesStart;
    /** Up to where the log is read. */
    private long end;

    /**
     * Where the last message that was passed is, or its commit. The pin stays here, not where the walk is: after a restart, a reader
     * knows only that message's number, and must be able to tell that nothing since is missing.
     */
    private long anchor;

    private boolean isAtEnd;
    private LogWalk walk;

    /** Where large transactions begin that began behind the first message, by their numbers. */
    private final Long2LongHashMap begun = new Long2LongHashMap(NONE);

    private final long firstNumber;

    /** The large transaction whose messages are being read, {@link #NONE} for none. */
    private long transaction;

    private long transactionStart;
    private long shift;
    /** Where the log goes on behind its commit. */
    private long returnPosition;

    /**
     * Begins with the first message that has a higher number.
     *
     * @param sought which messages are wanted, though others may come, too; null for all
     */
    public PastMessages(IndexedLog log, History history, long after, Sought sought) {
        this(log, history, after, sought, ANY_DESTINATION);
    }

    private PastMessages(IndexedLog log, History history, long after, Sought sought, int destination) {
        this.journal = log.journal();
        this.history = history;
        this.sought = sought;
        this.destination = destination;
        pin = log.pins().newPin();
        number = after;
        firstNumber = after;
        end = destination == ANY_DESTINATION ? journal.durablePosition() : journal.appendPosition();
        anchor = history.segments().startFor(after);
        walk = pin.walk(anchor, end, sought);
    }

    /** One that also reads what is not durable yet, and fails rather than miss a message of the destination with this number. */
    static PastMessages ofDestination(IndexedLog log, History history, long after, Sought sought, int destination) {
        return new PastMessages(log, history, after, sought, destination);
    }

    /**
     * Also has messages come that are older than the log, and are in it because reclaim has copied them. They come where the copy
     * is.
     *
     * @param after none with this number or a lower one is wanted
     */
    public PastMessages includeCopies(long after) {
        long dropped = history.segments().dropped();
        // A transaction that began before the log does may have lost messages with higher numbers.
        long last = history.isAnyCommittedAfter(0, dropped, dropped) ? Long.MAX_VALUE - 1 : dropped;
        copiesStart = after;
        copiesEnd = after < last ? last + 1 : 0;
        return this;
    }

    private PendingCommittedDecoder committed() {
        return committed.wrapAndApplyHeader(record.buffer(), record.offset(), header);
    }

    /** So many bytes of the log may be read from now on. Renews the pin. */
    public void refill(int length) {
        pin.renew(transaction == NONE ? anchor : Math.min(anchor, transactionStart));
        budget.refill(length);
    }

    /**
     * Goes on with all that has been appended since, whether that is durable or not, unless there is more than so much to read
     * anyway: to begin anew there reads some of the log again.
     *
     * @return whether it reads to the end of the log
     */
    boolean extend(int length) {
        if (end < journal.appendPosition() && end - walk.position() <= length) {
            end = journal.appendPosition();
            if (transaction == NONE) {
                walk = pin.walk(walk.position(), end, sought);
                isAtEnd = false;
            }
        }
        return end == journal.appendPosition();
    }

    /**
     * Goes on to the next message.
     *
     * @param last none with a higher number is wanted; once one is met, this is at its end
     * @return false if this is at its end, or as much has been read as may be
     * @throws JournalFailedException if the log cannot be read here, or was dropped; the journal itself has not failed
     */
    public boolean next(long last) {
        while (!isAtEnd && !budget.isSpent()) {
            long position = walk.position();
            boolean isFound = walk.next(record, budget);
            if (transaction == NONE && walk.passedNumber() > number) {
                number = walk.passedNumber();
                anchor = position;
                isAtEnd = number > last && copiesEnd == 0;
            }
            if (isFound && (transaction == NONE ? isNext(last) : isOfTransaction(last))) {
                return true;
            } else if (!isFound && walk.isAtEnd()) {
                leave();
            }
        }
        if (isAtEnd && pin.isLeased()) {
            pin.release();
        }
        return false;
    }

    private void leave() {
        if (transaction == NONE) {
            isAtEnd = true;
        } else {
            transaction = NONE;
            walk = pin.walk(returnPosition, end, sought);
        }
    }

    private boolean isNext(long last) {
        switch (record.type()) {
            case PendingCommittedDecoder.TEMPLATE_ID -> enter(last);
            case MessageAddedDecoder.TEMPLATE_ID -> {
                return message.wrap(record) && pass(message.number(), last);
            }
            case PendingAddedDecoder.TEMPLATE_ID -> {
                if (message.wrap(record) && message.transaction() > firstNumber && begun.size() < BEGUN_LIMIT) {
                    begun.putIfAbsent(message.transaction(), record.position());
                }
            }
            case MessageRelocatedDecoder.TEMPLATE_ID -> {
                return copiesEnd != 0 && message.wrap(record) && isWantedCopy(last);
            }
            default -> {
                // It speaks of something else than messages that came.
            }
        }
        return false;
    }

    private boolean isWantedCopy(long last) {
        found = message.number();
        return found > copiesStart && found <= last && found < copiesEnd && !message.isSpilled();
    }

    private void enter(long last) {
        committed();
        boolean isBehind = committed.shift() >= last;
        isAtEnd = isBehind && copiesEnd == 0;
        if (!isBehind && isToBeRead(committed.transaction())) {
            transaction = committed.transaction();
            shift = committed.shift();
            returnPosition = walk.position();
            anchor = record.position();
            long start = begun.remove(transaction);
            transactionStart = start == NONE ? history.segments().startFor(transaction - 1) : start;
            walk = pin.walk(transactionStart, anchor, sought);
        }
    }

    /** Whether a committed transaction may have wanted messages; throws if some of these may be gone. */
    private boolean isToBeRead(long committedTransaction) {
        History.Commit commit = history.commitOf(committedTransaction);
        if (destination == ANY_DESTINATION || commit == null) {
            return true;
        }
        boolean isTruncated = committedTransaction <= history.segments().dropped();
        if (isTruncated && commit.involves(destination) && commit.lastMessage() > number) {
            throw new JournalFailedException("beginning of a transaction was dropped from the log: committed="
                    + HistoryReader.timeOf(committed.shift()));
        }
        return !isTruncated && commit.involves(destination);
    }

    private boolean isOfTransaction(long last) {
        return record.type() == PendingAddedDecoder.TEMPLATE_ID
                && message.wrap(record)
                && message.transaction() == transaction
                && pass(shift + message.number(), last);
    }

    /** Numbers that do not ascend are of copies, or were dealt with before. */
    private boolean pass(long next, long last) {
        boolean isBehind = next > last;
        isAtEnd = isBehind && copiesEnd == 0;
        if (isBehind || next <= number) {
            return false;
        }
        number = next;
        found = next;
        anchor = transaction == NONE ? record.position() : anchor;
        return !message.isSpilled();
    }

    /** The message, until the next call or one of the journal. */
    public MessageRecord message() {
        return message;
    }

    /** Its number. */
    public long found() {
        return found;
    }

    /** Where in the log it is. */
    long place() {
        return record.position();
    }

    /**
     * Whether the message comes once more, as a copy: reclaim is about to drop the segment in which it was met.
     *
     * @param position where the message is kept by now
     */
    public boolean comesAgainAt(long position) {
        return found < copiesEnd && position > record.position() && position < end;
    }

    /** The number of the last message that was passed, wanted or not. */
    public long number() {
        return number;
    }

    /** Whether there are no more messages. */
    public boolean isAtEnd() {
        return isAtEnd;
    }

    LogPins.Pin pin() {
        return pin;
    }

    /** The last number before the segment that follows the one being read; {@link Long#MAX_VALUE} if none follows. */
    long numberBehindSegment() {
        JournalSegment segment = journal.segment(transaction == NONE ? walk.position() : anchor);
        long next = segment.basePosition() + segment.length();
        return next < journal.appendPosition() ? history.segments().before(next) : Long.MAX_VALUE;
    }

    /** Releases the pin, for a reader that stops before the end. */
    public void close() {
        pin.release();
    }

    /** Whether the log does not go back any more to where this is. */
    public boolean isLost() {
        return !isAtEnd && walk.position() < journal.oldestPosition();
    }
}
