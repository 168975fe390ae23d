package io.epona.ra.javax;

import org.jboss.msc.service.ServiceActivator;
import org.jboss.msc.service.ServiceActivatorContext;

/**
 * Fails the deployment in a WildFly that has the {@code jakarta} APIs. The adapter cannot report this itself, because
 * such a server cannot link its classes. Other servers do not load this class.
 */
public final class JakartaWildFlyRejector implements ServiceActivator {
    /** For the service loader. */
    public JakartaWildFlyRejector() {}

    @Override
    public void activate(ServiceActivatorContext context) {
        if (JakartaWildFlyRejector.class.getResource("/javax/resource/spi/ResourceAdapter.class") == null) {
            throw new IllegalStateException(
                    "epona-ra-javax needs a Java EE 8 server (javax.*), and this server has Jakarta EE"
                            + " 9 or later (jakarta.*): deploy epona-ra instead");
        }
    }
}
