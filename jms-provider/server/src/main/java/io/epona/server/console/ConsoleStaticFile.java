package io.epona.server.console;

import io.epona.server.http.HttpHandlerResponse;
import io.epona.server.http.HttpRoute;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A static resource of the web console. */
record ConsoleStaticFile(String path, String name, String type) {
    static final String SCRIPT = "text/javascript; charset=utf-8";
    static final String STYLE = "text/css; charset=utf-8";

    private static final int OK = 200;

    /** Served without authentication: they contain no data, so an unauthorized user sees empty tables. */
    static final List<ConsoleStaticFile> ALL = List.of(
            new ConsoleStaticFile("/", "index.html", "text/html; charset=utf-8"),
            new ConsoleStaticFile("/console.css", "console.css", STYLE),
            new ConsoleStaticFile("/console.js", "console.js", SCRIPT),
            new ConsoleStaticFile("/access.js", "access.js", SCRIPT),
            new ConsoleStaticFile("/budgets.js", "budgets.js", SCRIPT),
            new ConsoleStaticFile("/clients.js", "clients.js", SCRIPT),
            new ConsoleStaticFile("/charts.js", "charts.js", SCRIPT),
            new ConsoleStaticFile("/exact.js", "exact.js", SCRIPT),
            new ConsoleStaticFile("/identity.js", "identity.js", SCRIPT),
            new ConsoleStaticFile("/send.js", "send.js", SCRIPT),
            new ConsoleStaticFile("/settings.js", "settings.js", SCRIPT),
            new ConsoleStaticFile("/users.js", "users.js", SCRIPT),
            new ConsoleStaticFile("/cluster.js", "cluster.js", SCRIPT),
            new ConsoleStaticFile("/page.js", "page.js", SCRIPT),
            new ConsoleStaticFile("/queue.js", "queue.js", SCRIPT),
            new ConsoleStaticFile("/subscriptions.js", "subscriptions.js", SCRIPT),
            new ConsoleStaticFile("/time.js", "time.js", SCRIPT),
            new ConsoleStaticFile("/icon.svg", "icon.svg", "image/svg+xml"),
            new ConsoleStaticFile("/api/openapi.json", "openapi.json", "application/json"));

    static List<HttpRoute> routes() {
        return Stream.concat(ALL.stream(), Stream.of(ALL.get(ALL.size() - 2).at("/favicon.ico")))
                .map(file -> new HttpRoute("GET", file.path, request -> file.answer()))
                .toList();
    }

    private ConsoleStaticFile at(String otherPath) {
        return new ConsoleStaticFile(otherPath, name, type);
    }

    HttpHandlerResponse answer() throws IOException {
        try (InputStream in = ConsoleStaticFile.class.getResourceAsStream(name)) {
            return new HttpHandlerResponse(OK, type, in.readAllBytes(), Map.of());
        }
    }
}
