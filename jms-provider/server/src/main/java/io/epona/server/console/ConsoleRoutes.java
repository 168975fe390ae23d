package io.epona.server.console;

import io.epona.protocol.report.ReportType;
import io.epona.server.config.ServerConfiguration;
import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpRequestHandler;
import io.epona.server.http.HttpRoute;
import io.epona.server.http.HttpRouteCategory;
import java.util.ArrayList;
import java.util.List;

/** The route table of the web console and its HTTP API. */
public final class ConsoleRoutes {
    private static final String GET = "GET";

    private ConsoleRoutes() {}

    /** Returns all routes of a broker with the default configuration. */
    public static List<HttpRoute> routes() {
        return routes(ServerConfiguration.defaults());
    }

    /** Returns all routes. A route uses POST if and only if it changes something. */
    public static List<HttpRoute> routes(ServerConfiguration configuration) {
        List<HttpRoute> routes = new ArrayList<>(StaticFile.routes());
        routes.addAll(ChartLibrary.routes());
        routes.addAll(configurationRoutes(configuration));
        routes.addAll(brokerRoutes());
        return routes;
    }

    /** The routes for the broker's identity, its users and the settings of destinations. */
    private static List<HttpRoute> configurationRoutes(ServerConfiguration configuration) {
        UserApi users = new UserApi();
        DestinationSettingsApi settings = new DestinationSettingsApi(configuration);
        return List.of(
                new HttpRoute(GET, "/api/broker", new IdentityApi(configuration)::identity),
                new HttpRoute(GET, "/api/me", new CallerApi()::describe),
                new HttpRoute(GET, "/api/users", users::list),
                new HttpRoute(GET, "/api/users/permissions", users::permissions),
                new HttpRoute(GET, "/api/destinations/settings", settings::list),
                HttpRoute.post("/api/destinations/settings", settings::change, "destination")
                        .withRepeatable("set", "unset"));
    }

    /** Responds with all rows of one of the broker's reports. */
    private static HttpRequestHandler report(ReportType<?> type) {
        return request -> HttpHandlerResponse.report(request.connection(), type, "");
    }

    /** Like {@link #report}, for a report that the parameter {@code destination} may restrict. */
    private static HttpRequestHandler reportByDestination(ReportType<?> type) {
        return request -> HttpHandlerResponse.report(request.connection(), type, request.text("destination", ""));
    }

    private static HttpRoute sendRoute() {
        return HttpRoute.post(
                        "/api/messages/send",
                        new SendApi()::send,
                        "destination",
                        "bodyKind",
                        "priority",
                        "timeToLiveMs",
                        "delayMs",
                        "correlationId",
                        "type")
                .withRepeatable("property")
                .withBody();
    }

    private static List<HttpRoute> brokerRoutes() {
        BrokerApi broker = new BrokerApi();
        ClusterApi cluster = new ClusterApi();
        MessageApi messages = new MessageApi();
        SchedulingApi time = new SchedulingApi();
        MessageSearchApi search = new MessageSearchApi();
        XaTransactionApi transactions = new XaTransactionApi();
        List<HttpRoute> routes = new ArrayList<>(List.of(sendRoute()));
        routes.add(new HttpRoute(GET, "/api/overview", broker::overview, HttpRouteCategory.DESTINATIONS));
        routes.add(new HttpRoute(GET, "/api/shards", broker::shards));
        routes.add(new HttpRoute(GET, "/api/site", broker::site));
        routes.add(new HttpRoute(GET, "/api/cluster", cluster::status));
        routes.add(HttpRoute.post("/api/cluster/step-down", cluster::stepDown));
        routes.add(new HttpRoute(GET, "/api/history", reportByDestination(ReportType.METRICS_HISTORY)));
        routes.add(new HttpRoute(GET, "/api/syncs", report(ReportType.SYNCS)));
        routes.add(new HttpRoute(GET, "/api/stages", report(ReportType.STAGES)));
        routes.add(HttpRoute.post("/api/reload", broker::reload));
        routes.add(new HttpRoute(GET, "/api/connections", report(ReportType.CONNECTIONS)));
        routes.add(new HttpRoute(GET, "/api/connections/details", broker::connection));
        routes.add(HttpRoute.post("/api/connections/close", broker::close, "connection"));
        routes.add(new HttpRoute(GET, "/api/consumers", reportByDestination(ReportType.CONSUMERS)));
        routes.add(new HttpRoute(GET, "/api/quotas", report(ReportType.QUOTAS)));
        routes.addAll(destinationRoutes());
        routes.addAll(subscriptionRoutes(messages));
        routes.add(new HttpRoute(GET, "/api/messages", messages::list, HttpRouteCategory.BROWSE));
        routes.add(
                HttpRoute.post("/api/messages/replay", messages::replay, "queue", "from", "to", "selector", "target"));
        routes.add(HttpRoute.post(
                "/api/messages/purge", messages::purge, "queue", "selector", "id", "limit", "lastMessage"));
        routes.add(new HttpRoute(GET, "/api/messages/count", messages::count, HttpRouteCategory.BROWSE));
        routes.add(HttpRoute.post("/api/messages/move", messages::move, "queue", "target", "selector", "id"));
        routes.add(HttpRoute.post("/api/messages/return", messages::sendBack, "queue", "selector", "id")
                .on(HttpRouteCategory.BROWSE));
        routes.add(new HttpRoute(GET, "/api/messages/find", search::find));
        routes.add(new HttpRoute(GET, "/api/messages/trace", search::trace));
        routes.add(new HttpRoute(GET, "/api/messages/delayed", time::delayed));
        routes.add(HttpRoute.post("/api/messages/reschedule", time::reschedule, "queue", "to", "selector", "id"));
        routes.add(HttpRoute.post("/api/messages/cancel", time::cancel, "queue", "selector", "id"));
        routes.add(new HttpRoute(GET, "/api/schedules", report(ReportType.SCHEDULES)));
        routes.add(HttpRoute.post(
                "/api/schedules/create", time::createSchedule, "name", "cron", "destination", "zone", "body"));
        routes.add(HttpRoute.post("/api/schedules/delete", time::deleteSchedule, "name"));
        routes.add(HttpRoute.post(
                "/api/subscriptions/create",
                time::createSubscription,
                "topic",
                "subscription",
                "from",
                "clientId",
                "shared",
                "selector"));
        routes.add(HttpRoute.post("/api/subscriptions/seek", time::seek, "subscription", "to", "clientId"));
        routes.add(new HttpRoute(GET, "/api/transactions", transactions::list));
        routes.add(HttpRoute.post("/api/transactions/decide", transactions::decide, "xid", "decision"));
        return routes;
    }

    private static List<HttpRoute> destinationRoutes() {
        DestinationApi api = new DestinationApi();
        return List.of(
                new HttpRoute(GET, "/api/destinations", api::list, HttpRouteCategory.DESTINATIONS),
                new HttpRoute(GET, "/api/destinations/stats", api::stats, HttpRouteCategory.DESTINATIONS),
                HttpRoute.post("/api/destinations/create", api::create, "destination"),
                HttpRoute.post("/api/destinations/delete", api::delete, "destination", "force"),
                HttpRoute.post("/api/destinations/pause", api::pause, "destination", "who", "reason"),
                HttpRoute.post("/api/destinations/resume", api::resume, "destination"),
                HttpRoute.post("/api/destinations/set", api::set, "destination", "property", "value"));
    }

    private static List<HttpRoute> subscriptionRoutes(MessageApi messages) {
        SubscriptionApi api = new SubscriptionApi();
        return List.of(
                new HttpRoute(GET, "/api/subscriptions", api::list, HttpRouteCategory.DESTINATIONS),
                new HttpRoute(
                        GET, "/api/subscriptions/messages", messages::listOfSubscription, HttpRouteCategory.BROWSE),
                HttpRoute.post(
                        "/api/subscriptions/purge",
                        api::purge,
                        "subscription",
                        "clientId",
                        "selector",
                        "id",
                        "limit",
                        "lastMessage"),
                new HttpRoute(GET, "/api/subscriptions/count", api::count, HttpRouteCategory.BROWSE),
                HttpRoute.post("/api/subscriptions/unsubscribe", api::unsubscribe, "subscription", "clientId"),
                HttpRoute.post("/api/subscriptions/delete", api::delete, "subscription", "clientId", "force"));
    }
}
