package io.epona.broker.past;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.destination.Target;
import io.epona.broker.history.History;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.selector.Selector;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRecord;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * Reads the history of one queue or topic: exactly the committed, uncancelled messages that arrived since it was created, each
 * once and in order. Where the log cannot give that, it throws. Replays, seeks and subscriptions that catch up all read
 * through it. Event loop only.
 */
public final class HistoryReader {
    private final IndexedLog log;
    private final History history;
    private final Target source;
    private final Selector selector;
    private final EncodedMessage encoded = new EncodedMessage();
    private PastMessages past;
    private long dueMs;

    /**
     * Begins with the first message that has a higher number, and reads what has been appended so far.
     *
     * @param selector null for all
     * @param after {@linkplain #requireComplete since which the history is complete}
     */
    public HistoryReader(IndexedLog log, History history, Target source, Selector selector, long after) {
        this.log = log;
        this.history = history;
        this.source = source;
        this.selector = selector;
        open(start(history, source, after));
    }

    private static long start(History history, Target source, long after) {
        return Math.max(after, history.deletedUpTo(source.isQueue(), source.nameText()));
    }

    /** Rejects a start from which the log does not have all messages, and names the oldest time that would do. */
    public static void requireComplete(History history, Target source, long after) throws RefusedException {
        long complete = history.completeAfter(source.number());
        if (start(history, source, after) < complete) {
            throw new RefusedException(
                    ErrorCode.ILLEGAL_STATE,
                    "messages of that time are gone: from=" + timeOf(after) + " oldest="
                            + timeOf(complete + TimeUnit.MILLISECONDS.toMicros(1) - 1));
        }
    }

    /** When the message with a number arrived. */
    static Instant timeOf(long number) {
        return Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(number));
    }

    private void open(long after) {
        past = PastMessages.ofDestination(log, history, after, log.sought(selector), source.number());
    }

    /** So many bytes of the log may be read from now on. Renews the pin. */
    public void refill(int length) {
        past.refill(length);
    }

    /**
     * Goes on to the next message.
     *
     * @param last none with a higher number is wanted
     * @return false if this is at its end, or as much has been read as may be
     * @throws JournalFailedException if messages were dropped or cannot be read; the journal itself has not failed
     */
    public boolean next(long last) {
        while (past.next(last)) {
            if (isWanted(past.message())) {
                dueMs = history.dueMs(past.found(), encoded.dueMs());
                if (dueMs != History.CANCELLED) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isWanted(MessageRecord message) {
        return encoded.wrap(message.buffer(), message.offset(), message.length())
                && encoded.isForQueue() == source.isQueue()
                && encoded.has(Part.DESTINATION, source.name())
                && (selector == null || selector.matches(message.buffer(), message.offset(), message.length()));
    }

    /** The message, until the next call or one of the journal. */
    public StoredMessage message() {
        MessageRecord message = past.message();
        return new StoredMessage(message.buffer(), message.offset(), message.length());
    }

    /** Until when the message has to wait, 0 if it is due. */
    public long dueMs(long nowMs) {
        return dueMs > nowMs ? dueMs : 0;
    }

    int priority() {
        return encoded.priority();
    }

    /** Where in the log the message is. */
    long place() {
        return past.place();
    }

    /** The number of the last message that was passed; after {@link #next} has found one, of that. */
    public long number() {
        return past.number();
    }

    /** Whether there are no more messages. */
    public boolean isAtEnd() {
        return past.isAtEnd();
    }

    /** See {@link PastMessages#extend}. */
    boolean extend(int length) {
        return past.extend(length);
    }

    /** Pins the log until {@link #close}, however long the reader is idle. */
    void keepPinned() {
        past.pin().keep();
    }

    /**
     * After {@link #next} has failed, goes on with what lies behind the gap. Not needed after damage, which {@link #next} has
     * passed already.
     *
     * @return false if nothing does
     */
    boolean skipGap() {
        long after = history.completeAfter(source.number());
        if (after <= past.number() && !past.isLost()) {
            after = past.numberBehindSegment();
        }
        boolean hasMore = after != Long.MAX_VALUE && (after > past.number() || past.isLost());
        close();
        if (hasMore) {
            open(Math.max(after, past.number()));
            keepPinned();
        }
        return hasMore;
    }

    /** Releases the pin. */
    public void close() {
        past.close();
    }
}
