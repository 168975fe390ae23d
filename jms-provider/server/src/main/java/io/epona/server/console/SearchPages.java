package io.epona.server.console;

import io.epona.jms.admin.EponaAdmin;
import io.epona.server.http.Answer;
import io.epona.server.http.HttpException;
import io.epona.server.http.Request;
import io.epona.server.message.PastSearch;
import jakarta.jms.JMSException;
import java.time.InstantSource;
import java.util.Map;

/** The API handlers that search and trace messages in the journal. */
final class SearchPages {
    private static final int DEFAULT_ROWS = 100;
    private static final int MAX_ROWS = 1_000;

    Answer find(Request request) throws HttpException, JMSException {
        String about;
        try {
            about = PastSearch.about(
                    request.text("destination", "*"),
                    request.text("from", ""),
                    request.text("to", ""),
                    MessagePages.selector(request),
                    InstantSource.system().instant());
        } catch (IllegalArgumentException e) {
            throw new HttpException(HttpException.BAD_REQUEST, e.getMessage());
        }
        int limit = request.number("limit", DEFAULT_ROWS, MAX_ROWS);
        EponaAdmin admin = request.login().admin();
        return Answer.rows(rows -> {
            long[] found = {0};
            admin.forEachRow(PastSearch.REPORT, about, row -> {
                if (found[0]++ < limit) {
                    rows.accept(row);
                }
            });
            return Map.of("total", found[0]);
        });
    }

    Answer trace(Request request) throws HttpException {
        return Answer.report(request.login(), "messageTrace", request.require("id"));
    }
}
