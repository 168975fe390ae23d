package io.epona.broker.admin.report;

import io.epona.broker.destination.SelectorTextParser;
import io.epona.broker.destination.delivery.DestinationLookup;
import io.epona.broker.history.search.StoredMessageSearch;
import io.epona.broker.message.MessageAges;
import io.epona.broker.message.queue.MessageQueue;
import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.PagedSearchCache;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.archive.RetainedDestination;
import io.epona.broker.storage.effect.JournalEffectWriter.StoredMessage;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.broker.users.PermissionScope;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.EncodedMessage.MessagePart;
import io.epona.protocol.report.HistoryMessageRow;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reports the messages in the log, consumed or not. The argument has four space-separated parts: a destination or
 * {@code *}, start and end time in milliseconds, and a selector. A destination with spaces is in double quotes,
 * with its own quotes doubled. Each page reads a bounded part of the log.
 */
final class MessageHistoryReport implements Report<HistoryMessageRow> {
    private static final Pattern ARGUMENT =
            Pattern.compile("(?:\"((?:[^\"]++|\"\")*+)\"|([^ ]+)) ([^ ]+) ([^ ]+)(?: (.*))?", Pattern.DOTALL);

    private final DestinationLookup lookup;
    private final IndexedJournal journal;
    private final MessageHistoryMetadata history;
    private final MessageAges ages;
    private final boolean isDurable;
    private final PagedSearchCache<Search> searches = new PagedSearchCache<>();
    private final EncodedMessage encoded = new EncodedMessage();

    /** @param isDurable whether there is a log on disk */
    MessageHistoryReport(
            DestinationLookup lookup,
            IndexedJournal journal,
            MessageHistoryMetadata history,
            MessageAges ages,
            boolean isDurable) {
        this.ages = ages;
        this.history = history;
        this.lookup = lookup;
        this.journal = journal;
        this.isDurable = isDurable;
    }

    /** @param destination null for all destinations */
    private record Search(
            PermissionScope destination,
            long last,
            MessageSelector selector,
            StoredMessageSearch storedMessageSearch) {}

    @Override
    public boolean isByDestination() {
        return true;
    }

    @Override
    public void fill(ReportPageBuilder<HistoryMessageRow> page, String about, long after)
            throws RequestRejectedException {
        read(page, about, after == 0 ? begin(about) : searches.take(after));
    }

    private void read(ReportPageBuilder<HistoryMessageRow> page, String about, Search search)
            throws RequestRejectedException {
        if (search == null || search.storedMessageSearch().isLost()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "search was interrupted, start it again: about=" + about);
        }
        try {
            search.storedMessageSearch().refill();
            while (!page.isFull() && search.storedMessageSearch().next(search.last())) {
                add(page, search);
            }
        } catch (JournalFailedException e) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "log cannot be read: cause=" + e.getMessage());
        }
        if (search.storedMessageSearch().isAwaitingRead()) {
            page.continueAfterRead(() -> read(page, about, search));
        } else if (!search.storedMessageSearch().isAtEnd()) {
            page.continueAfter(searches.keep(search));
        }
    }

    private Search begin(String about) throws RequestRejectedException {
        if (!isDurable) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        Matcher words = ARGUMENT.matcher(about);
        try {
            if (!words.matches()) {
                throw new IllegalArgumentException("too few words");
            }
            String uri =
                    words.group(1) == null ? words.group(2) : words.group(1).replace("\"\"", "\"");
            PermissionScope destination = uri.equals("*") ? null : PermissionScope.parse(uri);
            long after = Math.max(1, ages.lastNumberBefore(Long.parseLong(words.group(3))));
            long toMs = Long.parseLong(words.group(4));
            MessageSelector selector = SelectorTextParser.parseNew(Objects.requireNonNullElse(words.group(5), ""));
            StoredMessageSearch storedMessageSearch = new StoredMessageSearch(
                    journal,
                    history,
                    after,
                    after,
                    journal.queryFor(selector),
                    each -> destination == null || destination.equals(scopeOf(each)));
            return new Search(
                    destination,
                    toMs == 0 ? Long.MAX_VALUE : ages.lastNumberBefore(toMs),
                    selector,
                    storedMessageSearch);
        } catch (IllegalArgumentException _) {
            throw new RequestRejectedException(
                    ErrorCode.INVALID_DESTINATION,
                    "expected a destination or *, two times in ms and a selector: about=\"" + about + '"');
        }
    }

    private static PermissionScope scopeOf(RetainedDestination each) {
        return each.isQueue() ? PermissionScope.queue(each.name()) : PermissionScope.topic(each.name());
    }

    private void add(ReportPageBuilder<HistoryMessageRow> page, Search search) {
        StoredMessage message = search.storedMessageSearch().message();
        MessageSelector selector = search.selector();
        if (selector != null && !selector.matches(message.buffer(), message.offset(), message.length())) {
            return;
        }
        encoded.wrap(message.buffer(), message.offset(), message.length());
        String name = encoded.text(MessagePart.DESTINATION);
        PermissionScope destination = encoded.isForQueue() ? PermissionScope.queue(name) : PermissionScope.topic(name);
        boolean isMeant = (search.destination() == null || search.destination().equals(destination))
                && page.authorizer().mayReadMessages(destination);
        String state = isMeant ? state(search.storedMessageSearch(), message) : null;
        if (state != null) {
            page.add(new HistoryMessageRow(
                    encoded.text(MessagePart.MESSAGE_ID),
                    destination.toString(),
                    ages.arrivalMs(search.storedMessageSearch().found()),
                    state,
                    message.size(),
                    encoded.priority(),
                    encoded.timestampMs(),
                    encoded.text(MessagePart.TYPE),
                    encoded.correlationIdText()));
        }
    }

    /**
     * Returns the message's state in the queue or subscription that lags most; null if the scan will meet the message
     * again.
     */
    private String state(StoredMessageSearch storedMessageSearch, StoredMessage message) {
        String[] state = {"gone"};
        boolean[] comesAgain = {false};
        for (MessageQueue queue : lookup.queuesOf(message)) {
            queue.entries().visit(storedMessageSearch.found(), encoded.priority(), (chunk, index) -> {
                comesAgain[0] |= storedMessageSearch.isRepeatedAt(chunk.position(index));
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
