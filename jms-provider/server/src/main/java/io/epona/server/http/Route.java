package io.epona.server.http;

import java.util.List;

/**
 * Binds a handler to an HTTP method and path.
 *
 * @param method the HTTP method
 * @param workload selects the thread pool that runs the handler
 * @param parameters the accepted query parameters; not used for GET, which ignores unknown ones
 */
public record Route(String method, String path, Page page, Workload workload, List<String> parameters) {
    public Route(String method, String path, Page page) {
        this(method, path, page, Workload.GENERAL);
    }

    public Route(String method, String path, Page page, Workload workload) {
        this(method, path, page, workload, List.of());
    }

    /** A route that changes something. Its handler runs only if the request has no other parameters than these. */
    public static Route post(String path, Page page, String... parameters) {
        return new Route("POST", path, page, Workload.GENERAL, List.of(parameters));
    }

    /** Returns this route with a different thread pool. */
    public Route on(Workload other) {
        return new Route(method, path, page, other, parameters);
    }

    boolean isReadOnly() {
        return method.equals("GET");
    }
}
