package io.epona.server.console;

import io.epona.server.http.Answer;
import io.epona.server.http.Route;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A static resource of the web console. */
record StaticFile(String path, String name, String type) {
    private static final int OK = 200;
    private static final String SCRIPT = "text/javascript; charset=utf-8";

    /** Served without authentication: they contain no data, so an unauthorized user sees empty tables. */
    static final List<StaticFile> ALL = List.of(
            new StaticFile("/", "index.html", "text/html; charset=utf-8"),
            new StaticFile("/console.css", "console.css", "text/css; charset=utf-8"),
            new StaticFile("/console.js", "console.js", SCRIPT),
            new StaticFile("/cluster.js", "cluster.js", SCRIPT),
            new StaticFile("/page.js", "page.js", SCRIPT),
            new StaticFile("/queue.js", "queue.js", SCRIPT),
            new StaticFile("/time.js", "time.js", SCRIPT),
            new StaticFile("/icon.svg", "icon.svg", "image/svg+xml"),
            new StaticFile("/api/openapi.json", "openapi.json", "application/json"));

    static List<Route> routes() {
        return Stream.concat(ALL.stream(), Stream.of(ALL.get(ALL.size() - 2).at("/favicon.ico")))
                .map(file -> new Route("GET", file.path, request -> file.answer()))
                .toList();
    }

    private StaticFile at(String otherPath) {
        return new StaticFile(otherPath, name, type);
    }

    Answer answer() throws IOException {
        try (InputStream in = StaticFile.class.getResourceAsStream(name)) {
            return new Answer(OK, type, in.readAllBytes(), Map.of());
        }
    }
}
