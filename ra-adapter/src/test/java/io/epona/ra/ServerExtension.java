package io.epona.ra;

import org.jboss.arquillian.core.spi.LoadableExtension;

/** Registers the observer that gives Arquillian a server configured as in the guide. */
public final class ServerExtension implements LoadableExtension {
    @Override
    public void register(ExtensionBuilder builder) {
        builder.observer(ArquillianServerLifecycle.class);
    }
}
