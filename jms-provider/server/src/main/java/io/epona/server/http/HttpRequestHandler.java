package io.epona.server.http;

import jakarta.jms.JMSException;
import java.io.IOException;

/** Handles the requests of a route. Called on any thread; may block. */
@FunctionalInterface
public interface HttpRequestHandler {
    /** @throws JMSException if the broker rejects the request; the router turns it into an error response */
    HttpHandlerResponse handle(HttpHandlerRequest request) throws HttpException, JMSException, IOException;
}
