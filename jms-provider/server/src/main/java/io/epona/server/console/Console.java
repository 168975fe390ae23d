package io.epona.server.console;

import io.epona.server.http.Route;
import io.epona.server.http.Workload;
import java.util.ArrayList;
import java.util.List;

/** All pages of the console and its interface. */
public final class Console {
    private static final String GET = "GET";
    private static final String POST = "POST";

    private Console() {}

    /** Those that change something take POST, and nothing else does. */
    public static List<Route> routes() {
        BrokerPages broker = new BrokerPages();
        DestinationPages destinations = new DestinationPages();
        MessagePages messages = new MessagePages();
        TimePages time = new TimePages();
        SearchPages search = new SearchPages();
        TransactionPages transactions = new TransactionPages();
        List<Route> routes = new ArrayList<>(StaticFile.routes());
        routes.add(new Route(GET, "/api/overview", broker::overview, Workload.DESTINATIONS));
        routes.add(new Route(GET, "/api/syncs", broker::syncs));
        routes.add(new Route(GET, "/api/stages", broker::stages));
        routes.add(new Route(POST, "/api/reload", broker::reload));
        routes.add(new Route(GET, "/api/connections", broker::connections));
        routes.add(new Route(POST, "/api/connections/close", broker::close));
        routes.add(new Route(GET, "/api/consumers", broker::consumers));
        routes.add(new Route(GET, "/api/destinations", destinations::list, Workload.DESTINATIONS));
        routes.add(new Route(GET, "/api/subscriptions", destinations::subscriptions));
        routes.add(new Route(POST, "/api/destinations/create", destinations::create));
        routes.add(new Route(POST, "/api/destinations/delete", destinations::delete));
        routes.add(new Route(POST, "/api/destinations/pause", destinations::pause));
        routes.add(new Route(POST, "/api/destinations/resume", destinations::resume));
        routes.add(new Route(POST, "/api/destinations/set", destinations::set));
        routes.add(new Route(GET, "/api/messages", messages::list, Workload.BROWSE));
        routes.add(new Route(POST, "/api/messages/replay", messages::replay));
        routes.add(new Route(POST, "/api/messages/purge", messages::purge));
        routes.add(new Route(POST, "/api/messages/move", messages::move));
        routes.add(new Route(POST, "/api/messages/return", messages::sendBack, Workload.BROWSE));
        routes.add(new Route(GET, "/api/messages/find", search::find));
        routes.add(new Route(GET, "/api/messages/trace", search::trace));
        routes.add(new Route(GET, "/api/messages/delayed", time::delayed));
        routes.add(new Route(POST, "/api/messages/reschedule", time::reschedule));
        routes.add(new Route(POST, "/api/messages/cancel", time::cancel));
        routes.add(new Route(GET, "/api/schedules", time::schedules));
        routes.add(new Route(POST, "/api/schedules/create", time::createSchedule));
        routes.add(new Route(POST, "/api/schedules/delete", time::deleteSchedule));
        routes.add(new Route(POST, "/api/subscriptions/create", time::createSubscription));
        routes.add(new Route(POST, "/api/subscriptions/seek", time::seek));
        routes.add(new Route(GET, "/api/transactions", transactions::list));
        routes.add(new Route(POST, "/api/transactions/decide", transactions::decide));
        return routes;
    }
}
