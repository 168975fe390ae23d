package io.epona.server.console;

import io.epona.server.BuildVersion;
import io.epona.server.http.HandlerRequest;
import io.epona.server.http.HandlerResponse;
import io.epona.server.http.HttpException;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.server.monitor.HealthFinding;
import jakarta.jms.JMSException;
import java.util.LinkedHashMap;
import java.util.Map;

/** The API handlers for the broker's status, connections and consumers. */
final class BrokerApi {
    HandlerResponse overview(HandlerRequest request) throws HttpException, JMSException {
        return overview(BrokerStatusSnapshot.of(request.login().admin()));
    }

    static HandlerResponse overview(BrokerStatusSnapshot view) {
        Map<String, Object> overview = new LinkedHashMap<>();
        overview.put("version", BuildVersion.text());
        overview.put("status", view.status());
        overview.put("destinations", view.destinations().size());
        overview.put("messages", view.sum("messages"));
        overview.put(
                "findings",
                HealthFinding.in(view).stream().map(HealthFinding::fields).toList());
        return HandlerResponse.json(overview);
    }

    HandlerResponse syncs(HandlerRequest request) throws HttpException, JMSException {
        return HandlerResponse.report(request.login(), "syncs", "");
    }

    HandlerResponse stages(HandlerRequest request) throws HttpException, JMSException {
        return HandlerResponse.report(request.login(), "stages", "");
    }

    HandlerResponse connections(HandlerRequest request) throws HttpException, JMSException {
        return HandlerResponse.report(request.login(), "connections", "");
    }

    HandlerResponse consumers(HandlerRequest request) throws HttpException, JMSException {
        return HandlerResponse.report(request.login(), "consumers", request.text("destination", ""));
    }

    HandlerResponse reload(HandlerRequest request) throws HttpException, JMSException {
        request.login().admin().reload();
        return HandlerResponse.json(Map.of("reloaded", true));
    }

    HandlerResponse close(HandlerRequest request) throws HttpException, JMSException {
        String connection = request.require("connection");
        request.login().admin().closeConnection(connection);
        return HandlerResponse.json(Map.of("closed", connection));
    }
}
