package io.epona.server.console;

import io.epona.server.Version;
import io.epona.server.http.Answer;
import io.epona.server.http.HttpException;
import io.epona.server.http.Request;
import io.epona.server.monitor.BrokerView;
import io.epona.server.monitor.Finding;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The API handlers for the broker's status, connections and consumers. */
final class BrokerPages {
    Answer overview(Request request) throws HttpException, JMSException {
        return overview(BrokerView.of(request.login().admin()));
    }

    static Answer overview(BrokerView view) {
        Map<String, Object> overview = new LinkedHashMap<>();
        overview.put("version", Version.text());
        overview.put("status", view.status());
        overview.put("destinations", view.destinations().size());
        overview.put("messages", view.sum("messages"));
        overview.put("findings", Finding.in(view).stream().map(Finding::fields).toList());
        return Answer.json(overview);
    }

    Answer syncs(Request request) throws HttpException, JMSException {
        return Answer.report(request.login(), "syncs", "");
    }

    Answer stages(Request request) throws HttpException, JMSException {
        return Answer.report(request.login(), "stages", "");
    }

    Answer connections(Request request) throws HttpException, JMSException {
        return Answer.report(request.login(), "connections", "");
    }

    Answer consumers(Request request) throws HttpException, JMSException {
        return Answer.report(request.login(), "consumers", request.text("destination", ""));
    }

    Answer reload(Request request) throws HttpException, JMSException {
        request.login().admin().reload();
        return Answer.json(Map.of("reloaded", true));
    }

    Answer close(Request request) throws HttpException, JMSException {
        String connection = request.require("connection");
        request.login().admin().closeConnection(connection);
        return Answer.json(Map.of("closed", connection));
    }
}
