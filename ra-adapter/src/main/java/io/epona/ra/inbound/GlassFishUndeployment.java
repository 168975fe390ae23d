package io.epona.ra.inbound;

import jakarta.resource.spi.UnavailableException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;

/**
 * Detects an undeployment that GlassFish or Payara has not reported. They never deactivate a bean that has its adapter from
 * the JVM option {@code com.sun.enterprise.connectors.inbound.ramid}, so it would keep taking messages.
 */
final class GlassFishUndeployment {
    private static final String SERVER_PACKAGE = "com.sun.enterprise.connectors.";

    /** The server does not translate this text. It has another for an exhausted pool. */
    private static final String CLOSED = "EndpointFactory is currently not available";

    private GlassFishUndeployment() {}

    /** Only for a factory that has created an endpoint before, since it responds alike until the bean has started. */
    static boolean hasHappened(MessageEndpointFactory endpoints) {
        if (!endpoints.getClass().getName().startsWith(SERVER_PACKAGE)) {
            return false;
        }
        try {
            endpoints.createEndpoint(null).release();
            return false;
        } catch (UnavailableException | RuntimeException e) {
            return CLOSED.equals(e.getMessage());
        }
    }
}
