package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.arjuna.ats.arjuna.common.Uid;
import com.arjuna.ats.internal.jta.recovery.arjunacore.RecoveryXids;
import com.arjuna.ats.internal.jta.recovery.arjunacore.XARecoveryModule;
import com.arjuna.ats.jta.common.jtaPropertyManager;
import com.arjuna.ats.jta.recovery.XAResourceOrphanFilter;
import com.arjuna.ats.jta.recovery.XAResourceRecoveryHelper;
import com.arjuna.ats.jta.xa.XidImple;
import io.epona.harness.Ports;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.ra.recovery.MdbXaResource;
import io.epona.testing.Extended;
import jakarta.jms.XAJMSContext;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.ManagedConnection;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.jboss.jca.core.recovery.DefaultRecoveryPlugin;
import org.jboss.jca.core.tx.jbossts.TransactionIntegrationImpl;
import org.jboss.jca.core.tx.jbossts.XAResourceRecoveryImpl;
import org.jboss.jca.core.tx.jbossts.XAResourceRecoveryInflowImpl;
import org.jboss.jca.core.tx.jbossts.XAResourceWrapperImpl;
import org.jboss.tm.XAResourceRecovery;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code isSameRM} is an equivalence relation on all XA resources that a server can see, as its recovery assumes. */
@Extended
class SameResourceManagerTest {
    private static final int SCAN = XAResource.TMSTARTRSCAN | XAResource.TMENDRSCAN;
    private static final long TIMEOUT_S = 20;
    private static final int SAFETY_INTERVAL_MS = 500;

    private final int port = Ports.next();
    private final List<ManagedConnection> connections = new ArrayList<>();
    private LocalBroker broker;
    private LocalBroker second;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(port);
        server = FakeApplicationServer.start(broker.uri());
    }

    @AfterEach
    void stop() throws Exception {
        for (ManagedConnection connection : connections) {
            connection.destroy();
        }
        server.close();
        broker.close();
        if (second != null) {
            second.close();
        }
    }

    private EponaActivationSpec spec(String url) throws Exception {
        EponaActivationSpec spec = new EponaActivationSpec();
        spec.setResourceAdapter(server.adapter());
        spec.setUrl(url);
        spec.setDestination("in");
        spec.setMaxSessions(1);
        return spec;
    }

    private XAResource recoveryResource(String url) throws Exception {
        return server.adapter().getXAResources(new ActivationSpec[] {spec(url)})[0];
    }

    private XAResource poolResource(String url) throws Exception {
        EponaManagedConnectionFactory factory = server.newFactory();
        factory.setUrl(url);
        ManagedConnection connection = factory.createManagedConnection(null, null);
        connections.add(connection);
        return connection.getXAResource();
    }

    private XAResource beanResource(String url) throws Exception {
        CountDownLatch delivered = new CountDownLatch(1);
        FakeEndpointFactory bean = new FakeEndpointFactory(server.transactions(), 1, message -> delivered.countDown());
        server.adapter().endpointActivation(bean, spec(url));
        try (XAJMSContext context = new EponaXAConnectionFactory(url).createXAContext()) {
            context.createProducer().send(context.createQueue("in"), "order");
        }
        assertTrue(delivered.await(TIMEOUT_S, TimeUnit.SECONDS));
        return bean.resource();
    }

    /** Every kind of resource that the adapter hands out for a broker, bare and as WildFly wraps it. */
    private Map<String, XAResource> adapterResources(String url) throws Exception {
        Map<String, XAResource> resources = new LinkedHashMap<>();
        resources.put("pool", poolResource(url));
        resources.put("WildFly's bean", beanResource(url));
        resources.put("bean", ((MdbXaResource) resources.get("WildFly's bean")).getResource());
        resources.put("recovery", recoveryResource(url));
        Map.copyOf(resources)
                .forEach((kind, resource) ->
                        resources.put("wrapped " + kind, new XAResourceWrapperImpl(resource, "Epona", "1")));
        return resources;
    }

    /** Asserts for every ordered pair that its resources are the same exactly if they are in one of the maps. */
    private static void assertEquivalenceClasses(List<Map<String, XAResource>> classes) throws XAException {
        for (Map<String, XAResource> left : classes) {
            for (Map<String, XAResource> right : classes) {
                for (String asked : left.keySet()) {
                    for (String other : right.keySet()) {
                        assertEquals(left == right, left.get(asked).isSameRM(right.get(other)), asked + ", " + other);
                    }
                }
            }
        }
    }

    @Test
    void shouldAgreeOnEveryPairOfResources() throws Exception {
        second = LocalBroker.inMemory(0);
        EponaXAConnectionFactory client = new EponaXAConnectionFactory(broker.uri());
        try (XAJMSContext one = client.createXAContext();
                XAJMSContext another = client.createXAContext()) {
            // The application's own client has another runtime, whose sessions cannot join the adapter's branches.
            Map<String, XAResource> clients = Map.of("client", one.getXAResource(), "other", another.getXAResource());

            assertEquivalenceClasses(List.of(adapterResources(broker.uri()), adapterResources(second.uri()), clients));
        }
    }

    @Test
    void shouldAgreeAgainOnceAllHaveReconnectedToARestartedBroker() throws Exception {
        Map<String, XAResource> resources = adapterResources(broker.uri());

        broker.close();
        broker = LocalBroker.inMemory(port);
        for (XAResource resource : resources.values()) {
            assertNotNull(resource.recover(SCAN));
        }
        resources.put("new pool", poolResource(broker.uri()));

        assertEquivalenceClasses(List.of(resources));
        assertSame(resources.get("recovery"), recoveryResource(broker.uri()));
    }

    @Test
    void shouldDifferFromNullAndFromAResourceThatFails() throws Exception {
        XAResource failing = (XAResource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {XAResource.class}, (self, method, arguments) -> {
                    throw new XAException(XAException.XAER_RMFAIL);
                });

        for (XAResource resource : adapterResources(broker.uri()).values()) {
            assertFalse(resource.isSameRM(null));
            assertFalse(resource.isSameRM(failing));
        }
    }

    /** Recovery passes follow each other much faster than the safety interval, and must not restart it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetNarayanaRollBackAnOrphanAfterTheSafetyInterval(boolean isPoolFirst) throws Exception {
        XAResourceRecoveryImpl pool = poolRecovery();
        XAResourceRecovery bean = new XAResourceRecoveryInflowImpl(server.adapter(), spec(broker.uri()), "Epona", "1");
        XARecoveryModule recovery = recoveryOf(isPoolFirst ? List.of(pool, bean) : List.of(bean, pool));
        RecoveryXids.setSafetyIntervalMillis(SAFETY_INTERVAL_MS);
        try (XAJMSContext context = new EponaXAConnectionFactory(broker.uri()).createXAContext()) {
            XAResource resource = context.getXAResource();
            Xid xid = new XidImple(new Uid(), true, 0);
            resource.start(xid, XAResource.TMNOFLAGS);
            context.createProducer().send(context.createQueue("answers"), "order");
            resource.end(xid, XAResource.TMSUCCESS);
            resource.prepare(xid);

            long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
            while (resource.recover(SCAN).length > 0) {
                assertTrue(System.nanoTime() - deadlineNs < 0, "branch stays in doubt");
                recovery.periodicWorkFirstPass();
                recovery.periodicWorkSecondPass();
            }
        } finally {
            RecoveryXids.setSafetyIntervalMillis(
                    jtaPropertyManager.getJTAEnvironmentBean().getOrphanSafetyInterval());
            pool.shutdown();
        }
    }

    private XAResourceRecoveryImpl poolRecovery() throws Exception {
        TransactionIntegrationImpl integration = new TransactionIntegrationImpl(
                server.transactions(), server.getTransactionSynchronizationRegistry(), null, null, null);
        XAResourceRecoveryImpl pool = new XAResourceRecoveryImpl(
                integration,
                server.newFactory(),
                false,
                null,
                true,
                "any",
                "any",
                null,
                null,
                new DefaultRecoveryPlugin(),
                null);
        pool.setJndiName("java:/jms/epona");
        return pool;
    }

    private static XARecoveryModule recoveryOf(List<XAResourceRecovery> sources) {
        XARecoveryModule recovery = new XARecoveryModule();
        recovery.addXAResourceOrphanFilter(xid -> XAResourceOrphanFilter.Vote.ROLLBACK);
        for (XAResourceRecovery source : sources) {
            recovery.addXAResourceRecoveryHelper(new XAResourceRecoveryHelper() {
                @Override
                public boolean initialise(String unused) {
                    return true;
                }

                @Override
                public XAResource[] getXAResources() {
                    return source.getXAResources();
                }
            });
        }
        return recovery;
    }
}
