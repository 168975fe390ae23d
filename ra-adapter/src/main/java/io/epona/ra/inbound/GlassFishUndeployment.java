package io.epona.ra.inbound;

import io.epona.ra.config.GlassFishFamily;
import jakarta.resource.spi.UnavailableException;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;

/**
 * Detects an undeployment that GlassFish or Payara has not reported. Payara does not always deactivate a bean, for
 * example one that it loaded at startup, which would then keep taking messages.
 */
final class GlassFishUndeployment {
    /** The server does not translate this text. It has another for an exhausted pool. */
    private static final String CLOSED = "EndpointFactory is currently not available";

    private GlassFishUndeployment() {}

    /**
     * Whether the deactivation that the current thread runs leaves the bean deployed. The server then replaces the
     * adapter, as after any change of its configuration, and activates no bean on the new one.
     */
    static boolean leavesBeanDeployed(MessageEndpointFactory endpoints) {
        // In an undeployment, the factory itself deactivates. Asking it then would make the server log a warning.
        String factory = endpoints.getClass().getName();
        return GlassFishFamily.owns(endpoints)
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.noneMatch(frame -> frame.getClassName().equals(factory)))
                && !hasHappened(endpoints);
    }

    /** Only for a factory that has created an endpoint before, since it responds alike until the bean has started. */
    static boolean hasHappened(MessageEndpointFactory endpoints) {
        if (!GlassFishFamily.owns(endpoints)) {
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
