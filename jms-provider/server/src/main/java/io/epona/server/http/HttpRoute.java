package io.epona.server.http;

import java.util.List;

/**
 * Binds a handler to an HTTP method and path.
 *
 * @param method the HTTP method
 * @param category selects the thread pool that runs the handler
 * @param parameters the accepted query parameters; not used for GET, which ignores unknown ones
 * @param repeatable further accepted parameters, which may occur several times
 * @param readsBody whether the handler reads the request's body; otherwise a change with a body is rejected
 */
public record HttpRoute(
        String method,
        String path,
        HttpRequestHandler handler,
        HttpRouteCategory category,
        List<String> parameters,
        List<String> repeatable,
        boolean readsBody) {
    public HttpRoute(
            String method,
            String path,
            HttpRequestHandler handler,
            HttpRouteCategory category,
            List<String> parameters) {
        this(method, path, handler, category, parameters, List.of(), false);
    }

    public HttpRoute(String method, String path, HttpRequestHandler handler) {
        this(method, path, handler, HttpRouteCategory.GENERAL);
    }

    public HttpRoute(String method, String path, HttpRequestHandler handler, HttpRouteCategory category) {
        this(method, path, handler, category, List.of());
    }

    /** A route that changes something. Its handler runs only if the request has no other parameters than these. */
    public static HttpRoute post(String path, HttpRequestHandler handler, String... parameters) {
        return new HttpRoute("POST", path, handler, HttpRouteCategory.GENERAL, List.of(parameters));
    }

    /** Returns this route with a different thread pool. */
    public HttpRoute on(HttpRouteCategory other) {
        return new HttpRoute(method, path, handler, other, parameters, repeatable, readsBody);
    }

    /** Returns this route with parameters that may be repeated. */
    public HttpRoute withRepeatable(String... names) {
        return new HttpRoute(method, path, handler, category, parameters, List.of(names), readsBody);
    }

    /** Returns this route for a handler that reads the request's body. */
    public HttpRoute withBody() {
        return new HttpRoute(method, path, handler, category, parameters, repeatable, true);
    }

    boolean isReadOnly() {
        return method.equals("GET");
    }
}
