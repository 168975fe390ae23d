package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.HttpException;
import io.epona.server.http.HttpHandlerRequest;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.message.HistorySearchArgument;
import jakarta.jms.JMSException;
import java.time.InstantSource;
import java.util.Map;

/** The API handlers that search and trace messages in the journal. */
final class ConsoleMessageSearchApi {
    private static final int DEFAULT_ROWS = 100;
    private static final int MAX_ROWS = 1_000;

    HttpHandlerResponse find(HttpHandlerRequest request) throws HttpException, JMSException {
        String about;
        try {
            about = HistorySearchArgument.of(
                    request.text("destination", "*"),
                    request.text("from", ""),
                    request.text("to", ""),
                    ConsoleMessageApi.selector(request),
                    InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        int limit = request.number("limit", DEFAULT_ROWS, MAX_ROWS);
        EponaAdmin admin = request.login().admin();
        return HttpHandlerResponse.rows(rows -> {
            long[] found = {0};
            admin.forEachRow(HistorySearchArgument.REPORT, about, row -> {
                if (found[0]++ < limit) {
                    rows.accept(row);
                }
            });
            return Map.of("total", found[0]);
        });
    }

    HttpHandlerResponse trace(HttpHandlerRequest request) throws HttpException {
        return HttpHandlerResponse.report(request.login(), "messageTrace", request.require("id"));
    }
}
