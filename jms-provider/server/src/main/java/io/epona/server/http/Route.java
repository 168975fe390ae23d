package io.epona.server.http;

import java.util.List;

/**
 * A page and where it is.
 *
 * @param method of HTTP
 * @param workload selects the threads that run the page
 * @param parameters all that a route accepts unless its method is GET, which ignores unknown ones
 */
public record Route(String method, String path, Page page, Workload workload, List<String> parameters) {
    public Route(String method, String path, Page page) {
        this(method, path, page, Workload.GENERAL);
    }

    public Route(String method, String path, Page page, Workload workload) {
        this(method, path, page, workload, List.of());
    }

    /** A route that changes something. Its page runs only if the request has no parameters but these. */
    public static Route post(String path, Page page, String... parameters) {
        return new Route("POST", path, page, Workload.GENERAL, List.of(parameters));
    }

    /** This route on other threads. */
    public Route on(Workload other) {
        return new Route(method, path, page, other, parameters);
    }

    boolean isReadOnly() {
        return method.equals("GET");
    }
}
