package io.epona.server.http;

import io.epona.server.shell.CommandErrorReporter;
import io.epona.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.epona.shaded.io.netty.handler.codec.http.HttpMethod;
import io.epona.shaded.io.netty.handler.codec.http.HttpRequest;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes each request to its handler, and sends a one-line error if there is none or the handler fails. */
final class HttpRouter implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(HttpRouter.class);

    private final CrossSiteRequestGuard guard;
    private final HttpUserConnectionCache connections;
    /** By path, then by method. */
    private final Map<String, Map<String, HttpRoute>> routes = new TreeMap<>();

    private final Map<HttpRouteCategory, HttpHandlerPool> pools = new EnumMap<>(HttpRouteCategory.class);

    /** @param all the routes; a later one replaces an earlier one with the same method and path */
    HttpRouter(
            CrossSiteRequestGuard guard, HttpUserConnectionCache connections, List<HttpRoute> all, int messageLimit) {
        this.guard = guard;
        this.connections = connections;
        for (HttpRoute route : all) {
            routes.computeIfAbsent(route.path(), _ -> new TreeMap<>()).put(route.method(), route);
        }
        for (HttpRouteCategory category : HttpRouteCategory.values()) {
            pools.put(category, HttpHandlerPool.of(category, messageLimit));
        }
    }

    /** The pool that must run {@link #respond} for a request. Does not block. */
    HttpHandlerPool pool(HttpRequest request) {
        HttpRoute route = routes.getOrDefault(HttpHandlerRequest.pathOf(request.uri()), Map.of())
                .get(method(request));
        return pools.get(route == null ? HttpRouteCategory.GENERAL : route.category());
    }

    private static String method(HttpRequest request) {
        return (request.method().equals(HttpMethod.HEAD) ? HttpMethod.GET : request.method()).name();
    }

    /**
     * Runs the handler of a request and sends its response, or an error response if the handler fails before the
     * response is committed. After a later failure the response stays incomplete, and the caller must abort it. Blocks.
     */
    void respond(HttpRequest http, byte[] body, HttpPeer peer, HttpResponseWriter response)
            throws IOException, JMSException {
        String method = method(http);
        String path = HttpHandlerRequest.pathOf(http.uri());
        HttpException failure;
        try (HttpHandlerRequest request = new HttpHandlerRequest(http.uri(), http.headers(), peer, connections)) {
            guard.check(method, http.headers());
            HttpRoute route = route(method, path);
            if (!route.isReadOnly()) {
                request.requireStrict(route, body);
            }
            response.send(route.handler().handle(request), request.missingShards());
            return;
        } catch (HttpException e) {
            failure = e;
        } catch (JMSException e) {
            failure = HttpUserConnectionCache.toHttpException(
                    e,
                    http.headers().contains(HttpHeaderNames.AUTHORIZATION)
                            || !peer.certificateNames().isEmpty());
        } catch (HttpResponseWriter.CancelledException e) {
            failure = new HttpException(HttpException.UNAVAILABLE, e.getMessage());
        } catch (Throwable e) {
            LOGGER.error("request failed: method={} path={} cause={}", method, path, e.toString(), e);
            failure = new HttpException(HttpException.INTERNAL_ERROR, CommandErrorReporter.cause(e));
        }
        if (!response.isCommitted()) {
            response.send(errorResponse(failure, path));
        } else if (response.sent() == null) {
            LOGGER.info("response aborted: path={} peer={} cause={}", path, peer.address(), failure.getMessage());
        }
    }

    private HttpRoute route(String method, String path) throws HttpException {
        Map<String, HttpRoute> byMethod = routes.get(path);
        if (byMethod == null) {
            throw new HttpException(HttpException.NOT_FOUND, "no such page: path=" + path);
        }
        HttpRoute route = byMethod.get(method);
        if (route == null) {
            throw new HttpException(
                    HttpException.METHOD_NOT_ALLOWED,
                    "method not allowed: method=" + method + " allowed=" + byMethod.keySet());
        }
        return route;
    }

    private HttpHandlerResponse errorResponse(HttpException e, String path) {
        HttpHandlerResponse response = HttpHandlerResponse.error(e.status(), e.getMessage());
        return switch (e.status()) {
            case HttpException.UNAUTHORIZED ->
                response.with("WWW-Authenticate", "Basic realm=\"Epona\", charset=\"UTF-8\"");
            case HttpException.METHOD_NOT_ALLOWED ->
                response.with("Allow", String.join(", ", routes.get(path).keySet()));
            default -> response;
        };
    }

    /** Interrupts running handlers and drops queued requests. */
    @Override
    public void close() {
        pools.values().forEach(pool -> pool.threads().shutdownNow());
    }
}
