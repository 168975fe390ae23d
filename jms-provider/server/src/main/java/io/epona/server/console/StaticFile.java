package io.epona.server.console;

import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpRoute;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A static resource of the web console. */
record StaticFile(String path, String name, String type) {
    static final String SCRIPT = "text/javascript; charset=utf-8";
    static final String STYLE = "text/css; charset=utf-8";

    private static final int OK = 200;

    /** Served without authentication: they contain no data, so an unauthorized user sees empty tables. */
    static final List<StaticFile> ALL = List.of(
            new StaticFile("/", "index.html", "text/html; charset=utf-8"),
            new StaticFile("/console.css", "console.css", STYLE),
            new StaticFile("/console.js", "console.js", SCRIPT),
            new StaticFile("/access.js", "access.js", SCRIPT),
            new StaticFile("/api.js", "api.js", SCRIPT),
            new StaticFile("/lists.js", "lists.js", SCRIPT),
            new StaticFile("/messages.js", "messages.js", SCRIPT),
            new StaticFile("/budgets.js", "budgets.js", SCRIPT),
            new StaticFile("/clients.js", "clients.js", SCRIPT),
            new StaticFile("/charts.js", "charts.js", SCRIPT),
            new StaticFile("/exact.js", "exact.js", SCRIPT),
            new StaticFile("/identity.js", "identity.js", SCRIPT),
            new StaticFile("/routes.js", "routes.js", SCRIPT),
            new StaticFile("/send.js", "send.js", SCRIPT),
            new StaticFile("/settings.js", "settings.js", SCRIPT),
            new StaticFile("/shards.js", "shards.js", SCRIPT),
            new StaticFile("/site.js", "site.js", SCRIPT),
            new StaticFile("/users.js", "users.js", SCRIPT),
            new StaticFile("/cluster.js", "cluster.js", SCRIPT),
            new StaticFile("/page.js", "page.js", SCRIPT),
            new StaticFile("/queue.js", "queue.js", SCRIPT),
            new StaticFile("/subscriptions.js", "subscriptions.js", SCRIPT),
            new StaticFile("/time.js", "time.js", SCRIPT),
            new StaticFile("/icon.svg", "icon.svg", "image/svg+xml"),
            new StaticFile("/api/openapi.json", "openapi.json", "application/json"));

    static List<HttpRoute> routes() {
        return Stream.concat(ALL.stream(), Stream.of(ALL.get(ALL.size() - 2).at("/favicon.ico")))
                .map(file -> new HttpRoute("GET", file.path, _ -> file.response()))
                .toList();
    }

    private StaticFile at(String otherPath) {
        return new StaticFile(otherPath, name, type);
    }

    HttpHandlerResponse response() throws IOException {
        try (InputStream in = StaticFile.class.getResourceAsStream(name)) {
            return new HttpHandlerResponse(OK, type, in.readAllBytes(), Map.of());
        }
    }
}
