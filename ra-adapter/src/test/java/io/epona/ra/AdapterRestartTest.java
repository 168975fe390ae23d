package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import com.sun.enterprise.connectors.inbound.FakeGlassFishBean;
import io.epona.matrix.Eventually;
import jakarta.resource.spi.endpoint.MessageEndpointFactory;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * When a property of the adapter changes, GlassFish and Payara deactivate its beans and replace it. The beans stay
 * deployed, but are not activated again.
 */
class AdapterRestartTest {
    private static final long TIMEOUT_MS = 30_000;
    private static final String WARNING = "bean gets no more messages";

    private final EponaActivationSpec spec = new EponaActivationSpec();
    private final LoggedWarnings warnings = new LoggedWarnings("io.epona.ra");
    private final FakeEndpointFactory container = new FakeEndpointFactory(null, 1, message -> {});
    private final FakeGlassFishBean bean = new FakeGlassFishBean(container);
    private LocalBroker broker;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(0);
        server = FakeApplicationServer.start(broker.uri());
        spec.setResourceAdapter(server.adapter());
        spec.setDestination("orders");
        spec.setMaxSessions(1);
    }

    @AfterEach
    void stop() {
        server.close();
        broker.close();
        warnings.close();
    }

    private void connect(MessageEndpointFactory endpoints) throws Exception {
        server.adapter().endpointActivation(endpoints, spec);
        Eventually.await("one instance", container::instances, count -> count == 1);
    }

    private void assertWarnsOnce() {
        assertLinesMatch(List.of(WARNING + ".*url.*restart the server.*bean=.*"), warnings.startingWith(WARNING));
        assertEquals(0, container.instances());
    }

    @Test
    void shouldWarnOfABeanThatStaysDeployed() throws Exception {
        connect(bean);

        server.adapter().endpointDeactivation(bean, spec);

        assertWarnsOnce();
    }

    @Test
    void shouldWarnOfABeanThatHasNeverConnectedToTheFormerUrl() throws Exception {
        server.adapter().setUrl("vm://mistyped?connectTimeoutMs=1");
        server.adapter().endpointActivation(bean, spec);

        server.adapter().endpointDeactivation(bean, spec);

        assertWarnsOnce();
    }

    @Test
    void shouldCauseNoWarningInAnUndeployment() throws Exception {
        connect(bean);

        bean.undeploy(server.adapter(), spec);

        assertEquals(List.of(), warnings.texts());
        assertEquals(0, bean.serverWarnings());
    }

    @Test
    void shouldNotWarnOfABeanWhoseUndeploymentWasNotReported() throws Exception {
        connect(bean);
        bean.undeploySilently();

        server.adapter().endpointDeactivation(bean, spec);

        assertEquals(List.of(), warnings.texts());
    }

    @Test
    void shouldNotWarnInOtherServers() throws Exception {
        connect(container);

        server.adapter().endpointDeactivation(container, spec);

        assertEquals(List.of(), warnings.texts());
    }
}
