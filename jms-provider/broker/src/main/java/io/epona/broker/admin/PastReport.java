package io.epona.broker.admin;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Publisher;
import io.epona.broker.destination.Selectors;
import io.epona.broker.history.History;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.message.EncodedMessage;
import io.epona.broker.message.EncodedMessage.Part;
import io.epona.broker.past.PastMessages;
import io.epona.broker.queue.MessageQueue;
import io.epona.broker.report.OpenSearches;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.broker.selector.Selector;
import io.epona.broker.store.EffectWriter.StoredMessage;
import io.epona.broker.store.MessageRecord;
import io.epona.broker.users.Scope;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reports the messages in the log, consumed or not. The argument has four space-separated parts: a destination or
 * {@code *}, start and end time in milliseconds, and a selector. Each page reads a bounded part of the log.
 */
final class PastReport implements Report {
    private static final List<String> COLUMNS = List.of(
            "messageId", "destination", "cameMs", "state", "bytes", "priority", "timestampMs", "type", "correlationId");
    private static final int PIECE_LENGTH = 512 * 1024;
    private static final int WORDS = 4;

    private final Publisher publisher;
    private final IndexedLog log;
    private final History history;
    private final boolean isDurable;
    private final OpenSearches<Search> searches = new OpenSearches<>();
    private final EncodedMessage encoded = new EncodedMessage();

    /** @param isDurable whether there is a log on disk */
    PastReport(Publisher publisher, IndexedLog log, History history, boolean isDurable) {
        this.history = history;
        this.publisher = publisher;
        this.log = log;
        this.isDurable = isDurable;
    }

    /** @param destination null for all destinations */
    private record Search(Scope destination, long last, Selector selector, PastMessages past) {}

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) throws RefusedException {
        Search search = after == 0 ? begin(about) : searches.take(after);
        if (search == null || search.past().isLost()) {
            throw new RefusedException(
                    ErrorCode.ILLEGAL_STATE, "search was interrupted, start it again: about=" + about);
        }
        try {
            search.past().refill(PIECE_LENGTH);
            while (!sheet.isFull() && search.past().next(search.last())) {
                add(sheet, search);
            }
        } catch (JournalFailedException e) {
            throw new RefusedException(ErrorCode.ILLEGAL_STATE, "log cannot be read: cause=" + e.getMessage());
        }
        if (!search.past().isAtEnd()) {
            sheet.goOnBehind(searches.keep(search));
        }
    }

    private Search begin(String about) throws RefusedException {
        if (!isDurable) {
            throw new RefusedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        String[] words = about.split(" ", WORDS);
        try {
            Scope destination = words[0].equals("*") ? null : Scope.parse(words[0]);
            long after = Math.max(1, TimeUnit.MILLISECONDS.toMicros(Long.parseLong(words[1])));
            long to = TimeUnit.MILLISECONDS.toMicros(Long.parseLong(words[2]));
            Selector selector = Selectors.parse(words.length < WORDS ? "" : words[WORDS - 1]);
            PastMessages past = new PastMessages(log, history, after, log.sought(selector)).includeCopies(after);
            return new Search(destination, to == 0 ? Long.MAX_VALUE : to, selector, past);
        } catch (IllegalArgumentException | ArrayIndexOutOfBoundsException e) {
            throw new RefusedException(
                    ErrorCode.INVALID_DESTINATION,
                    "expected a destination or *, two times in ms and a selector: about=\"" + about + '"');
        }
    }

    private void add(Sheet sheet, Search search) {
        MessageRecord message = search.past().message();
        Selector selector = search.selector();
        if (selector != null && !selector.matches(message.buffer(), message.offset(), message.length())) {
            return;
        }
        encoded.wrap(message.buffer(), message.offset(), message.length());
        String name = encoded.text(Part.DESTINATION);
        Scope destination = encoded.isForQueue() ? Scope.queue(name) : Scope.topic(name);
        boolean isMeant = (search.destination() == null || search.destination().equals(destination))
                && sheet.viewer().mayReadMessages(destination);
        String state = isMeant ? state(search.past(), message) : null;
        if (state != null) {
            sheet.add(
                    encoded.text(Part.MESSAGE_ID),
                    destination.toString(),
                    TimeUnit.MICROSECONDS.toMillis(search.past().found()),
                    state,
                    (long) message.length(),
                    (long) encoded.priority(),
                    encoded.timestampMs(),
                    encoded.text(Part.TYPE),
                    encoded.isCorrelationIdBytes() ? "" : encoded.text(Part.CORRELATION_ID));
        }
    }

    /**
     * Returns the message's state in the queue or subscription that lags most; null if the scan will meet the message
     * again.
     */
    private String state(PastMessages past, MessageRecord message) {
        String[] state = {"gone"};
        boolean[] comesAgain = {false};
        StoredMessage stored = new StoredMessage(message.buffer(), message.offset(), message.length());
        for (MessageQueue queue : publisher.queuesOf(stored)) {
            queue.show(past.found(), encoded.priority(), (chunk, index) -> {
                comesAgain[0] |= past.comesAgainAt(chunk.position(index));
                if (chunk.dueMs(index) != 0) {
                    state[0] = "delayed";
                } else if (!chunk.isInFlight(index)) {
                    state[0] = "waiting";
                } else if (state[0].equals("gone")) {
                    state[0] = "inFlight";
                }
            });
        }
        return comesAgain[0] ? null : state[0];
    }
}
