package io.epona.matrix;

import java.lang.annotation.Annotation;
import org.jboss.arquillian.container.spi.client.container.DeployableContainer;
import org.jboss.arquillian.core.api.Instance;
import org.jboss.arquillian.core.api.annotation.Inject;
import org.jboss.arquillian.core.spi.LoadableExtension;
import org.jboss.arquillian.test.api.ArquillianResource;
import org.jboss.arquillian.test.spi.enricher.resource.ResourceProvider;

/** Registers the container, and lets tests outside the server inject the {@link Testbed}. */
public final class MatrixExtension implements LoadableExtension, ResourceProvider {
    @Inject
    private Instance<Testbed> testbed;

    @Override
    public void register(ExtensionBuilder builder) {
        builder.service(DeployableContainer.class, MatrixContainer.class);
        builder.service(ResourceProvider.class, MatrixExtension.class);
    }

    @Override
    public boolean canProvide(Class<?> type) {
        return type == Testbed.class;
    }

    @Override
    public Object lookup(ArquillianResource resource, Annotation... qualifiers) {
        return testbed.get();
    }
}
