package io.epona.matrix;

import java.io.IOException;
import org.jboss.arquillian.container.spi.client.container.ContainerConfiguration;
import org.jboss.arquillian.container.spi.client.container.DeployableContainer;
import org.jboss.arquillian.container.spi.client.container.DeploymentException;
import org.jboss.arquillian.container.spi.client.container.LifecycleException;
import org.jboss.arquillian.container.spi.client.protocol.ProtocolDescription;
import org.jboss.arquillian.container.spi.client.protocol.metadata.HTTPContext;
import org.jboss.arquillian.container.spi.client.protocol.metadata.ProtocolMetaData;
import org.jboss.arquillian.container.spi.client.protocol.metadata.Servlet;
import org.jboss.arquillian.core.api.InstanceProducer;
import org.jboss.arquillian.core.api.annotation.ApplicationScoped;
import org.jboss.arquillian.core.api.annotation.Inject;
import org.jboss.shrinkwrap.api.Archive;
import org.jboss.shrinkwrap.api.Filters;

/**
 * Arquillian's view of the {@link Testbed}, which starts once for all test classes. Unlike the vendors' containers, it
 * holds no connection to the server, so tests can kill and restart that.
 */
public final class MatrixContainer implements DeployableContainer<MatrixContainer.Configuration> {
    @Inject
    @ApplicationScoped
    private InstanceProducer<Testbed> testbed;

    /** Empty, because system properties select the server. */
    public static final class Configuration implements ContainerConfiguration {
        @Override
        public void validate() {}
    }

    @Override
    public Class<Configuration> getConfigurationClass() {
        return Configuration.class;
    }

    @Override
    public ProtocolDescription getDefaultProtocol() {
        return new ProtocolDescription("Servlet 5.0");
    }

    @Override
    public void start() throws LifecycleException {
        testbed.set(new Testbed());
        try {
            testbed.get().start();
        } catch (Exception | AssertionError e) {
            stop();
            throw new LifecycleException("testbed did not start", e);
        }
    }

    @Override
    public void stop() throws LifecycleException {
        try {
            testbed.get().close();
        } catch (IOException e) {
            throw new LifecycleException("testbed did not stop", e);
        }
    }

    @Override
    public ProtocolMetaData deploy(Archive<?> archive) throws DeploymentException {
        InstalledServer server = testbed.get().server();
        try {
            server.deploy(archive);
        } catch (Exception e) {
            throw new DeploymentException("not deployed: archive=" + archive.getName(), e);
        }
        String webModule = archive.getContent(Filters.include("/\\w+\\.war")).keySet().stream()
                .map(path -> path.get())
                .findFirst()
                .orElse("/" + archive.getName());
        return new ProtocolMetaData()
                .addContext(new HTTPContext("127.0.0.1", server.httpPort())
                        .add(new Servlet("ArquillianServletRunnerEE9", webModule.replace(".war", ""))));
    }

    @Override
    public void undeploy(Archive<?> archive) throws DeploymentException {
        try {
            testbed.get().server().undeploy(archive);
        } catch (Exception e) {
            throw new DeploymentException("not undeployed: archive=" + archive.getName(), e);
        }
    }
}
