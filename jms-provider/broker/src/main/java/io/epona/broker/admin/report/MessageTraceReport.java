package io.epona.broker.admin.report;

import io.epona.broker.destination.DestinationRegistry;
import io.epona.broker.destination.delivery.DeliveryStatistics;
import io.epona.broker.history.search.MessageTracer;
import io.epona.broker.runtime.RequestRejectedException;
import io.epona.broker.runtime.report.PagedSearchCache;
import io.epona.broker.runtime.report.Report;
import io.epona.broker.runtime.report.ReportPageBuilder;
import io.epona.broker.storage.archive.MessageHistoryMetadata;
import io.epona.broker.storage.index.IndexedJournal;
import io.epona.journal.JournalFailedException;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.TraceEventRow;

/** Reports the lifecycle of one message, as far as the log records it. Each page reads a bounded part of the log. */
final class MessageTraceReport implements Report<TraceEventRow> {

    private final DestinationRegistry destinations;
    private final DeliveryStatistics statistics;
    private final IndexedJournal journal;
    private final MessageHistoryMetadata history;
    private final boolean isDurable;
    private final PagedSearchCache<MessageTracer> searches = new PagedSearchCache<>();

    /** @param isDurable whether there is a log on disk */
    MessageTraceReport(
            DestinationRegistry destinations,
            DeliveryStatistics statistics,
            IndexedJournal journal,
            MessageHistoryMetadata history,
            boolean isDurable) {
        this.history = history;
        this.destinations = destinations;
        this.statistics = statistics;
        this.journal = journal;
        this.isDurable = isDurable;
    }

    @Override
    public void fill(ReportPageBuilder<TraceEventRow> page, String about, long after) throws RequestRejectedException {
        if (!isDurable) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "in-memory broker keeps no history");
        }
        MessageTracer trace = after == 0
                ? new MessageTracer(journal, history, destinations, statistics, about)
                : searches.take(after);
        read(page, about, trace);
    }

    private void read(ReportPageBuilder<TraceEventRow> page, String about, MessageTracer trace)
            throws RequestRejectedException {
        if (trace == null || trace.isLost()) {
            throw new RequestRejectedException(
                    ErrorCode.ILLEGAL_STATE, "search was interrupted, start it again: messageId=" + about);
        }
        try {
            trace.read(page);
        } catch (JournalFailedException e) {
            throw new RequestRejectedException(ErrorCode.ILLEGAL_STATE, "log cannot be read: cause=" + e.getMessage());
        }
        if (trace.isAwaitingRead()) {
            page.continueAfterRead(() -> read(page, about, trace));
        } else if (!trace.isAtEnd()) {
            page.continueAfter(searches.keep(trace));
        }
    }
}
