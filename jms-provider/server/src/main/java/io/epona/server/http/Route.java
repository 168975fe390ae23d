package io.epona.server.http;

/**
 * A page and where it is.
 *
 * @param method of HTTP
 * @param workload selects the threads that run the page
 */
public record Route(String method, String path, Page page, Workload workload) {
    public Route(String method, String path, Page page) {
        this(method, path, page, Workload.GENERAL);
    }
}
