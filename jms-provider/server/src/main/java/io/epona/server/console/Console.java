package io.epona.server.console;

import io.epona.server.http.Route;
import io.epona.server.http.Workload;
import java.util.ArrayList;
import java.util.List;

/** The route table of the web console and its HTTP API. */
public final class Console {
    private static final String GET = "GET";

    private Console() {}

    /** Returns all routes. A route uses POST if and only if it changes something. */
    public static List<Route> routes() {
        BrokerPages broker = new BrokerPages();
        ClusterPages cluster = new ClusterPages();
        DestinationPages destinations = new DestinationPages();
        MessagePages messages = new MessagePages();
        TimePages time = new TimePages();
        SearchPages search = new SearchPages();
        TransactionPages transactions = new TransactionPages();
        List<Route> routes = new ArrayList<>(StaticFile.routes());
        routes.add(new Route(GET, "/api/overview", broker::overview, Workload.DESTINATIONS));
        routes.add(new Route(GET, "/api/cluster", cluster::status));
        routes.add(Route.post("/api/cluster/step-down", cluster::stepDown));
        routes.add(new Route(GET, "/api/syncs", broker::syncs));
        routes.add(new Route(GET, "/api/stages", broker::stages));
        routes.add(Route.post("/api/reload", broker::reload));
        routes.add(new Route(GET, "/api/connections", broker::connections));
        routes.add(Route.post("/api/connections/close", broker::close, "connection"));
        routes.add(new Route(GET, "/api/consumers", broker::consumers));
        routes.add(new Route(GET, "/api/destinations", destinations::list, Workload.DESTINATIONS));
        routes.add(new Route(GET, "/api/subscriptions", destinations::subscriptions));
        routes.add(Route.post("/api/destinations/create", destinations::create, "destination"));
        routes.add(Route.post("/api/destinations/delete", destinations::delete, "destination", "force"));
        routes.add(Route.post("/api/destinations/pause", destinations::pause, "destination", "who", "reason"));
        routes.add(Route.post("/api/destinations/resume", destinations::resume, "destination"));
        routes.add(Route.post("/api/destinations/set", destinations::set, "destination", "property", "value"));
        routes.add(new Route(GET, "/api/messages", messages::list, Workload.BROWSE));
        routes.add(Route.post("/api/messages/replay", messages::replay, "queue", "from", "to", "selector", "target"));
        routes.add(Route.post("/api/messages/purge", messages::purge, "queue", "selector", "id"));
        routes.add(Route.post("/api/messages/move", messages::move, "queue", "target", "selector", "id"));
        routes.add(Route.post("/api/messages/return", messages::sendBack, "queue", "selector", "id")
                .on(Workload.BROWSE));
        routes.add(new Route(GET, "/api/messages/find", search::find));
        routes.add(new Route(GET, "/api/messages/trace", search::trace));
        routes.add(new Route(GET, "/api/messages/delayed", time::delayed));
        routes.add(Route.post("/api/messages/reschedule", time::reschedule, "queue", "to", "selector", "id"));
        routes.add(Route.post("/api/messages/cancel", time::cancel, "queue", "selector", "id"));
        routes.add(new Route(GET, "/api/schedules", time::schedules));
        routes.add(Route.post(
                "/api/schedules/create", time::createSchedule, "name", "cron", "destination", "zone", "body"));
        routes.add(Route.post("/api/schedules/delete", time::deleteSchedule, "name"));
        routes.add(Route.post(
                "/api/subscriptions/create",
                time::createSubscription,
                "topic",
                "subscription",
                "from",
                "clientId",
                "shared",
                "selector"));
        routes.add(Route.post("/api/subscriptions/seek", time::seek, "subscription", "to", "clientId"));
        routes.add(new Route(GET, "/api/transactions", transactions::list));
        routes.add(Route.post("/api/transactions/decide", transactions::decide, "xid", "decision"));
        return routes;
    }
}
