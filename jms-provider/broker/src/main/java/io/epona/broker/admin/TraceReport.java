package io.epona.broker.admin;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.delivery.Deliveries;
import io.epona.broker.destination.Destinations;
import io.epona.broker.index.IndexedLog;
import io.epona.broker.report.OpenSearches;
import io.epona.broker.report.Report;
import io.epona.broker.report.Sheet;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import java.util.List;

/** Reports the lifecycle of one message, as far as the log records it. Each page reads a bounded part of the log. */
final class TraceReport implements Report {
    private static final List<String> COLUMNS = List.of("timeMs", "event", "destination", "detail");
    private static final int PIECE_LENGTH = 512 * 1024;

    private final Destinations destinations;
    private final Deliveries deliveries;
    private final IndexedLog log;
    private final boolean isDurable;
    private final OpenSearches<MessageTrace> searches = new OpenSearches<>();

    /** @param isDurable whether there is a log on disk */
    TraceReport(Destinations destinations, Deliveries deliveries, IndexedLog log, boolean isDurable) {
        this.destinations = destinations;
        this.deliveries = deliveries;
        this.log = log;
        this.isDurable = isDurable;
    }

    @Override
    public List<String> columns() {
        return COLUMNS;
    }

    @Override
    public void fill(Sheet sheet, String about, long after) throws RefusedException {
        if (!isDurable) {
            throw new RefusedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        MessageTrace trace = after == 0 ? new MessageTrace(log, destinations, deliveries, about) : searches.take(after);
        if (trace == null || trace.isLost()) {
            throw new RefusedException(
                    ErrorCode.ILLEGAL_STATE, "search was interrupted, start it again: messageId=" + about);
        }
        try {
            trace.read(PIECE_LENGTH, sheet);
        } catch (JournalFailedException e) {
            throw new RefusedException(ErrorCode.ILLEGAL_STATE, "log cannot be read: cause=" + e.getMessage());
        }
        if (!trace.isAtEnd()) {
            sheet.goOnBehind(searches.keep(trace));
        }
    }
}
