package io.epona.broker.catchup;

import io.epona.broker.destination.SendDestination;
import io.epona.broker.history.MessageHistoryMetadata;
import io.epona.broker.index.IndexedJournal;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.MessagePart;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.selector.MessageSelector;
import io.epona.broker.store.JournalEffectWriter.StoredMessage;
import io.epona.broker.store.JournalMessageRecord;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Reads the history of one queue or topic: exactly the committed, uncancelled messages that arrived since it was
 * created, each once and in order. Throws if the journal cannot provide that. Replays, seeks and catch-up subscriptions
 * all use it. Event loop only.
 */
public final class MessageHistoryReader {
    private final IndexedJournal log;
    private final MessageHistoryMetadata history;
    private final SendDestination source;
    private final MessageSelector selector;
    private final EncodedMessage encoded = new EncodedMessage();
    private JournalMessageScanner scanner;
    private long dueMs;

    /**
     * Creates a reader of the messages that have been appended so far.
     *
     * @param selector null for all messages
     * @param after the message number after which to start; the history must be {@linkplain #requireComplete complete}
     *     from there
     */
    public MessageHistoryReader(
            IndexedJournal log,
            MessageHistoryMetadata history,
            SendDestination source,
            MessageSelector selector,
            long after) {
        this.log = log;
        this.history = history;
        this.source = source;
        this.selector = selector;
        open(start(history, source, after));
    }

    private static long start(MessageHistoryMetadata history, SendDestination source, long after) {
        return Math.max(after, history.deletedUpTo(source.isQueue(), source.nameText()));
    }

    /** Rejects a start position from which the history is incomplete, and reports the oldest valid time. */
    public static void requireComplete(MessageHistoryMetadata history, SendDestination source, long after)
            throws RequestRejectedException {
        long complete = history.completeAfter(source.number());
        if (start(history, source, after) < complete) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE,
                    "start time is before the retained history: from=" + timeOf(after) + " oldest="
                            + timeOf(complete + TimeUnit.MILLISECONDS.toMicros(1) - 1));
        }
    }

    /** The arrival time of the message with this number. */
    static Instant timeOf(long number) {
        return Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(number));
    }

    private void open(long after) {
        scanner = JournalMessageScanner.ofDestination(log, history, after, log.queryFor(selector), source.number());
    }

    /** Sets how many journal bytes may be read next, and renews the pin. */
    public void refill(int length) {
        scanner.refill(length);
    }

    /**
     * Advances to the next message.
     *
     * @param last the highest message number to return
     * @return false at the end, or if the read budget is spent
     * @throws JournalFailedException if messages were dropped or cannot be read; the journal itself has not failed
     */
    public boolean next(long last) {
        while (scanner.next(last)) {
            if (isWanted(scanner.message())) {
                dueMs = history.dueMs(scanner.found(), encoded.dueMs());
                if (dueMs != MessageHistoryMetadata.CANCELLED) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isWanted(JournalMessageRecord message) {
        return encoded.wrap(message.buffer(), message.offset(), message.length())
                && encoded.isForQueue() == source.isQueue()
                && encoded.has(MessagePart.DESTINATION, source.name())
                && (selector == null || selector.matches(message.buffer(), message.offset(), message.length()));
    }

    /** The current message, valid until this reader or the journal is next used. */
    public StoredMessage message() {
        JournalMessageRecord message = scanner.message();
        return new StoredMessage(message.buffer(), message.offset(), message.length());
    }

    /** The message's earliest delivery time, or 0 if it is due. */
    public long dueMs(long nowMs) {
        return dueMs > nowMs ? dueMs : 0;
    }

    int priority() {
        return encoded.priority();
    }

    /** The message's journal position. */
    long position() {
        return scanner.position();
    }

    /** The number of the last message scanned, which is the current one if {@link #next} returned true. */
    public long number() {
        return scanner.number();
    }

    /** Whether there are no more messages. */
    public boolean isAtEnd() {
        return scanner.isAtEnd();
    }

    /** See {@link JournalMessageScanner#extend}. */
    boolean extend(int length) {
        return scanner.extend(length);
    }

    /** Pins the log until {@link #close}, however long the reader is idle. */
    void keepPinned() {
        scanner.pin().keep();
    }

    /**
     * After {@link #next} has failed, continues after the gap. Not needed after a corrupt record, which {@link #next}
     * has already skipped.
     *
     * @return false if nothing follows the gap
     */
    boolean skipGap() {
        long after = history.completeAfter(source.number());
        if (after <= scanner.number() && !scanner.isLost()) {
            after = scanner.lastNumberOfSegment();
        }
        boolean hasMore = after != Long.MAX_VALUE && (after > scanner.number() || scanner.isLost());
        close();
        if (hasMore) {
            open(Math.max(after, scanner.number()));
            keepPinned();
        }
        return hasMore;
    }

    /** Releases the pin. */
    public void close() {
        scanner.close();
    }
}
