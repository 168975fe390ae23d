package io.epona.broker.history.search;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.message.MessageNumbers;
import io.epona.broker.message.selector.MessagePropertyReader;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.storage.index.JournalReadBudget;
import io.epona.broker.storage.index.JournalReaderPins;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;

/**
 * Reads the history of one queue or topic: exactly the committed, uncancelled messages that arrived since it was
 * created, each once and in order, without the copies that its own replays have made. Throws if the journal cannot
 * provide that. Replays, seeks and catch-up subscriptions all use it. It reads the destination's runs first, and then
 * the original records of later messages. Event loop only.
 */
public final class MessageHistoryReader {
    private static final String REPLAYED = "JMS_Epona_Replayed";
    private static final String REPLAYED_FROM = "JMS_Epona_ReplayedFrom";

    private final IndexedJournal journal;
    private final MessageHistoryMetadata history;
    private final SendDestination source;
    private final MessageSelector selector;
    private final EncodedMessage encoded = new EncodedMessage();
    private final MessagePropertyReader replayed = new MessagePropertyReader(REPLAYED);
    private final MessagePropertyReader replayedFrom = new MessagePropertyReader(REPLAYED_FROM);
    private final JournalReadBudget budget = new JournalReadBudget();

    /** Holds the whole log while runs are read: they expire only when a segment is dropped. */
    private final JournalReaderPins.Pin runsPin;

    /** Null once the runs have been read. */
    private HistoryRunScanner runs;

    /** Null until then. */
    private JournalMessageScanner scanner;

    private long dueMs;
    /** Whether the current message is a gap by itself. */
    private boolean isBodyMissing;

    /**
     * Creates a reader of the messages that have been appended so far.
     *
     * @param selector null for all messages
     * @param after the message number after which to start; the history must be {@linkplain #requireComplete complete}
     *     from there
     */
    public MessageHistoryReader(
            IndexedJournal journal,
            MessageHistoryMetadata history,
            SendDestination source,
            MessageSelector selector,
            long after) {
        this.journal = journal;
        this.history = history;
        this.source = source;
        this.selector = selector;
        runsPin = journal.pins().newPin();
        open(start(history, source, after));
    }

    private static long start(MessageHistoryMetadata history, SendDestination source, long after) {
        return Math.max(after, history.deletedUpTo(source.isQueue(), source.nameText()));
    }

    /** Rejects a start position from which the history is incomplete, and reports the oldest valid time. */
    public static void requireComplete(MessageHistoryMetadata history, SendDestination source, long after)
            throws RequestRejectedException {
        require(history, source, after, history.oldestStart(source.number(), source.isQueue(), source.name()));
    }

    /** Like {@link #requireComplete}, to continue in a range that was complete: messages since then do not matter. */
    public static void requireRetained(MessageHistoryMetadata history, SendDestination source, long after)
            throws RequestRejectedException {
        require(history, source, after, history.completeAfter(source.number()));
    }

    private static void require(MessageHistoryMetadata history, SendDestination source, long after, long complete)
            throws RequestRejectedException {
        if (start(history, source, after) < complete) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "start time is before the retained history: from=" + timeOf(after) + " oldest="
                            + Instant.ofEpochMilli(MessageNumbers.ceilingMs(complete)));
        }
    }

    /** The arrival time of the message with this number. */
    public static Instant timeOf(long number) {
        return Instant.ofEpochMilli(MessageNumbers.timeMs(number));
    }

    private void open(long after) {
        RetainedDestination retained = history.archive().find(source.number());
        if (retained == null || retained.runAfter(after) == null) {
            openOriginals(after);
        } else {
            scanner = null;
            runs = new HistoryRunScanner(journal, history, journal.queryFor(selector));
            runs.start(source.number(), after, true);
            runsPin.renew(journal.journal().oldestPosition());
        }
    }

    /** @param after the runs have no later message, so the destination has none until the original records begin */
    private void openOriginals(long after) {
        long first = Math.max(after, history.originalsCompleteAfter(source.number()));
        scanner = JournalMessageScanner.ofDestination(
                journal, history, first, journal.queryFor(selector), source.number());
        if (!runsPin.isLeased()) {
            scanner.pin().keep();
        }
        runs = null;
        runsPin.release();
    }

    /** Begins or continues a step, and renews the pin. */
    public void refill() {
        budget.refill(JournalReadBudget.STEP_LENGTH);
        if (runs == null && isOvertaken()) {
            scanner.close();
            open(scanner.number());
        }
        if (runs == null) {
            scanner.renewPin();
        } else {
            runsPin.renew(journal.journal().oldestPosition());
        }
    }

    /** Whether the step is interrupted until a read has ended. */
    public boolean isAwaitingRead() {
        return budget.isAwaitingRead();
    }

    /** See {@link IndexedJournal#continueWith}. */
    public void continueWith(Runnable step) {
        journal.continueWith(budget, step);
    }

    /** Whether compaction has archived the next messages, because the pin had expired or the disk was filling up. */
    private boolean isOvertaken() {
        return !scanner.isAtEnd()
                && history.archive().find(source.number()) != null
                && (scanner.isLost() || scanner.number() < history.originalsCompleteAfter(source.number()))
                && scanner.number() >= history.completeAfter(source.number());
    }

    /**
     * Advances to the next message.
     *
     * @param last the highest message number to return
     * @return false at the end, or if the read budget is spent
     * @throws JournalFailedException if messages were dropped or cannot be read; the journal itself has not failed
     */
    public boolean next(long last) {
        while (nextStored(last)) {
            if (isWanted(runs == null ? scanner.message().stored() : runs.message())) {
                dueMs = history.dueMs(number(), runs == null ? encoded.dueMs() : runs.dueMs());
                if (dueMs != MessageHistoryMetadata.CANCELLED) {
                    requireBody();
                    return true;
                }
            }
        }
        return false;
    }

    /** An external body is deleted ahead of its head if the reader's pin has expired, or the disk is filling up. */
    private void requireBody() {
        isBodyMissing = message().externalBody() != null && number() <= history.completeAfter(source.number());
        if (isBodyMissing) {
            throw new JournalFailedException(
                    "messages were dropped from the log before they were read: arrived=" + timeOf(number()));
        }
    }

    private boolean nextStored(long last) {
        if (runs != null && runs.next(last, budget)) {
            return true;
        } else if (runs != null && runs.isAtEnd()) {
            openOriginals(runs.number());
        }
        return runs == null && scanner.next(last, budget);
    }

    private boolean isWanted(StoredMessage message) {
        return encoded.wrap(message.buffer(), message.offset(), message.length())
                && encoded.isForQueue() == source.isQueue()
                && encoded.has(MessagePart.DESTINATION, source.name())
                && !isOwnCopy()
                && (selector == null || selector.matches(message.buffer(), message.offset(), message.length()));
    }

    /**
     * Only a queue can be the target of a replay. A message that a client has forwarded is a new one: it has lost the
     * flag, even if the client is too old to remove the other property.
     */
    private boolean isOwnCopy() {
        return source.isQueue()
                && replayed.valueOf(encoded) != null
                && source.uri().equals(replayedFrom.valueOf(encoded));
    }

    /** The current message, valid until this reader or the journal is next used. */
    public StoredMessage message() {
        StoredMessage message = runs == null ? scanner.message().stored() : runs.message();
        return new StoredMessage(message.buffer(), message.offset(), message.length());
    }

    /** The properties that a replay must add to its copies, by which later readers recognize them. */
    public Map<String, Object> copyProperties() {
        return new TreeMap<>(Map.of(REPLAYED, true, REPLAYED_FROM, source.uri()));
    }

    /** The message's earliest delivery time, or 0 if it is due. */
    public long dueMs(long nowMs) {
        return dueMs > nowMs ? dueMs : 0;
    }

    public int priority() {
        return encoded.priority();
    }

    /** The position of the message's own record; negative if it is in a run. */
    public long position() {
        return runs == null ? scanner.position() : -1;
    }

    /** The number of the last message scanned, which is the current one if {@link #next} returned true. */
    public long number() {
        return runs == null ? scanner.number() : runs.number();
    }

    /** Whether there are no more messages. */
    public boolean isAtEnd() {
        return runs == null && scanner.isAtEnd();
    }

    /** See {@link JournalMessageScanner#extend}. */
    public boolean extend() {
        return runs == null && scanner.extend(JournalReadBudget.STEP_LENGTH);
    }

    /** Pins the log until {@link #close}, however long the reader is idle. */
    public void keepPinned() {
        runsPin.keep();
        if (runs == null) {
            scanner.pin().keep();
        }
    }

    /**
     * After {@link #next} has failed, continues after the gap. Not needed after a corrupt record, which {@link #next}
     * has already skipped.
     *
     * @return false if nothing follows the gap
     */
    public boolean skipGap() {
        long after = history.completeAfter(source.number());
        if (isBodyMissing) {
            // Only one message's body is missing. The reader has already passed that message, and can continue where it
            // is.
            isBodyMissing = false;
            return true;
        } else if (runs != null) {
            open(Math.max(after, runs.number()));
            return true;
        } else if (after <= scanner.number() && !scanner.isLost()) {
            after = scanner.lastNumberOfSegment();
        }
        boolean hasMore = after != Long.MAX_VALUE && (after > scanner.number() || scanner.isLost());
        close();
        if (hasMore) {
            open(Math.max(after, scanner.number()));
        }
        return hasMore;
    }

    /** After {@link #next} has failed with a read error, continues after the last message that it has scanned. */
    public void reopen() {
        long after = number();
        close();
        open(after);
    }

    /** Releases the pin. */
    public void close() {
        runsPin.release();
        if (runs == null) {
            scanner.close();
        }
    }
}
