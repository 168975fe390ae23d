package io.epona.server.http;

import jakarta.jms.JMSException;
import java.io.IOException;

/** Handles the requests of a route. Called on any thread; may block. */
@FunctionalInterface
public interface Page {
    /** @throws JMSException if the broker rejects the request; the router turns it into an error response */
    Answer answer(Request request) throws HttpException, JMSException, IOException;
}
