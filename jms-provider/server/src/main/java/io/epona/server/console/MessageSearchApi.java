package io.epona.server.console;

import static io.epona.protocol.row.Column.Omit.IF_NULL;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Column;
import io.epona.protocol.row.Row;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.message.HistorySearchArgument;
import jakarta.jms.JMSException;
import java.time.Instant;
import java.time.InstantSource;

/** The API handlers that search and trace messages in the journal. */
final class MessageSearchApi {
    private static final int DEFAULT_ROWS = 100;
    private static final int MAX_ROWS = 1_000;

    private record Summary(
            long total, @Column(omit = IF_NULL) Long completeFromMs) implements Row {}

    HttpHandlerResponse find(HttpHandlerRequest request) throws HttpException, JMSException {
        String destination = request.text("destination", "*");
        String from = request.text("from", "");
        Instant now = InstantSource.system().instant();
        String about;
        try {
            about = HistorySearchArgument.of(
                    destination, from, request.text("to", ""), MessageApi.selector(request), now);
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        int limit = request.number("limit", DEFAULT_ROWS, MAX_ROWS);
        EponaAdmin admin = request.connection().admin();
        return HttpHandlerResponse.rows(rows -> {
            long[] found = {0};
            admin.forEachRow(ReportType.PAST_MESSAGES.name(), about, row -> {
                if (found[0]++ < limit) {
                    rows.accept(row);
                }
            });
            Long completeFromMs = HistorySearchArgument.gapUntil(admin, destination, from, now)
                    .map(Instant::toEpochMilli)
                    .orElse(null);
            return new Summary(found[0], completeFromMs).toMap();
        });
    }

    HttpHandlerResponse trace(HttpHandlerRequest request) throws HttpException {
        return HttpHandlerResponse.report(request.connection(), ReportType.MESSAGE_TRACE, request.require("id"));
    }
}
