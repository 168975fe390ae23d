package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.SubscriptionInfo;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.testing.Extended;
import jakarta.ejb.ActivationConfigProperty;
import jakarta.ejb.MessageDriven;
import jakarta.jms.Destination;
import jakarta.jms.JMSContext;
import jakarta.resource.spi.ActivationSpec;
import jakarta.resource.spi.InvalidPropertyException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a bean's activation properties and the server's JNDI select its broker, destination and subscription. */
@Extended
class BeanActivationTest {
    private static final int TIMEOUT_S = 20;
    private static final EponaQueue ORDERS = new EponaQueue("orders");
    private static final EponaTopic NEWS = new EponaTopic("news");

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> logged = new LinkedBlockingQueue<>();
    private final Logger logger = Logger.getLogger("io.epona.ra");
    private final Handler log = new Handler() {
        @Override
        public void publish(LogRecord line) {
            logged.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };
    private final EponaActivationSpec spec = new EponaActivationSpec();
    private final FakeEndpointFactory bean =
            new FakeEndpointFactory(null, 100, message -> received.add(message.getBody(String.class)));
    private LocalBroker broker;
    private FakeApplicationServer server;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(0);
        server = FakeApplicationServer.start(broker.uri());
        spec.setResourceAdapter(server.adapter());
        spec.setMaxSession(1);
        FakeServerJndi.install();
        logger.addHandler(log);
    }

    @AfterEach
    void stop() {
        logger.removeHandler(log);
        server.close();
        broker.close();
        FakeServerJndi.uninstall();
    }

    private void activate() throws Exception {
        server.adapter().endpointActivation(bean, spec);
    }

    private void send(Destination destination) {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createProducer().send(destination, destination.toString());
        }
    }

    private void assertDelivers(Destination destination) throws InterruptedException {
        send(destination);
        assertEquals(destination.toString(), received.poll(TIMEOUT_S, TimeUnit.SECONDS));
    }

    private String awaitLogged(String start) throws InterruptedException {
        String line;
        do {
            line = logged.poll(TIMEOUT_S, TimeUnit.SECONDS);
            assertNotNull(line, start);
        } while (!line.startsWith(start));
        return line;
    }

    private List<Object> column(String table, String column) throws Exception {
        List<Object> values = new ArrayList<>();
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            admin.forEachRow(table, "", row -> values.add(row.get(column)));
        }
        return values;
    }

    private List<String> subscriptions() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(broker.uri())) {
            return admin.subscriptions("news").stream()
                    .map(SubscriptionInfo::name)
                    .toList();
        }
    }

    private void awaitConsumers(int count) throws Exception {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
        while (column("consumers", "destination").size() != count) {
            assertTrue(System.nanoTime() < deadlineNs, logged::toString);
        }
    }

    private void assertRejected(String text) {
        String message =
                assertThrows(InvalidPropertyException.class, this::activate).getMessage();
        assertTrue(message.contains(text), message);
    }

    private static void subscribeDurably(EponaActivationSpec durable) {
        durable.setDestination("news");
        durable.setDestinationType("jakarta.jms.Topic");
        durable.setSubscriptionDurability("Durable");
        durable.setSubscriptionName("desk");
    }

    @ParameterizedTest
    @ValueSource(strings = {"java:app/jms/in", "java:module/jms/in", "java:comp/env/jms/in"})
    void shouldResolveTheApplicationsOwnNames(String name) throws Exception {
        FakeServerJndi.bind(name, ORDERS);
        FakeServerJndi.bind("java:comp/DefaultJMSConnectionFactory", server.pool());
        spec.setDestinationLookup(name);
        spec.setConnectionFactoryLookup("java:comp/DefaultJMSConnectionFactory");

        activate();

        assertDelivers(ORDERS);
        FakeServerJndi.uninstall();
        assertEquals(1, server.adapter().getXAResources(new ActivationSpec[] {spec}).length);
    }

    @Test
    void shouldPreferTheDestinationThatIsBoundUnderTheName() throws Exception {
        FakeServerJndi.bind("queue/in", ORDERS);
        spec.setDestination("queue/in");

        activate();

        assertDelivers(ORDERS);
    }

    @Test
    void shouldIgnoreABindingIfJndiIsSwitchedOff() throws Exception {
        FakeServerJndi.bind("queue/in", ORDERS);
        spec.setDestination("queue/in");
        spec.setUseJNDI(false);

        activate();

        assertDelivers(new EponaQueue("queue/in"));
    }

    @Test
    void shouldUseTheBrokersQueueUntilTheNameIsBound() throws Exception {
        spec.setDestination("queue/in");
        activate();
        assertDelivers(new EponaQueue("queue/in"));

        FakeServerJndi.bind("queue/in", ORDERS);

        assertDelivers(ORDERS);
    }

    @Test
    void shouldKeepADurableSubscriptionWhoseTopicIsBoundLate() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
            context.createSharedDurableConsumer(NEWS, "desk").close();
        }
        send(NEWS);
        subscribeDurably(spec);
        spec.setDestination("topic/news");
        activate();

        assertNull(received.poll(300, TimeUnit.MILLISECONDS));
        FakeServerJndi.bind("topic/news", NEWS);

        assertEquals(NEWS.toString(), received.poll(TIMEOUT_S, TimeUnit.SECONDS));
    }

    @Test
    void shouldPreferTheLookupToTheDestination() throws Exception {
        FakeServerJndi.bind("queue/in", ORDERS);
        spec.setDestinationLookup("queue/in");
        spec.setDestination("other");

        activate();

        assertDelivers(ORDERS);
    }

    @Test
    void shouldKeepMessagesOfADurableSubscriptionWithoutClientId() throws Exception {
        subscribeDurably(spec);
        activate();
        awaitConsumers(1);
        server.adapter().endpointDeactivation(bean, spec);
        send(NEWS);

        activate();

        assertEquals(NEWS.toString(), received.poll(TIMEOUT_S, TimeUnit.SECONDS));
    }

    @Test
    void shouldShareASubscriptionAmongServersWithOneClientId() throws Exception {
        for (EponaActivationSpec node : List.of(spec, new EponaActivationSpec())) {
            subscribeDurably(node);
            node.setClientID("paper");
            node.setShareSubscriptions(true);
            node.setMaxSession(2);
            server.adapter().endpointActivation(bean, node);
        }

        awaitConsumers(4);

        assertEquals(List.of("paper.desk"), subscriptions());
        assertDelivers(NEWS);
    }

    @Test
    void shouldNameAClusterWideSubscriptionAfterTheBean() throws Exception {
        subscribeDurably(spec);
        spec.setSubscriptionName(null);
        spec.setSubscriptionScope("Cluster");

        activate();

        awaitConsumers(1);
        assertEquals(List.of("test"), subscriptions());
    }

    @Test
    void shouldReadTheAnnotationAndWarnOfWhatItIgnores() throws Exception {
        FakeServerJndi.bind("java:app/AppName", "shop");
        FakeServerJndi.bind("java:module/ModuleName", "billing");
        FakeServerJndi.bind("jms/in", ORDERS);
        bean.declare(Ported.class, "eponajakarta.jms.MessageListener");

        activate();

        assertDelivers(ORDERS);
        assertTrue(column("connections", "name").contains("shop/billing/Invoices"));
        assertEquals(
                "activation properties of another provider are ignored: bean=shop/billing/Invoices"
                        + " properties=[hA, maxMessagesPerSessions, addressList]",
                awaitLogged("activation properties"));
    }

    @Test
    void shouldFindAnApplicationsNameThatIsBoundAfterActivation() throws Exception {
        spec.setDestinationLookup("java:app/jms/in");
        activate();
        awaitLogged("bean gets no messages");

        FakeServerJndi.bind("java:app/jms/in", ORDERS);

        assertDelivers(ORDERS);
    }

    @Test
    void shouldRejectWhatWaitingCannotFix() {
        assertRejected("set destination or destinationLookup");

        FakeServerJndi.bind("jms/text", "text");
        spec.setDestinationLookup("jms/text");
        assertRejected("not a queue or topic of Epona");

        FakeServerJndi.bind("jms/in", ORDERS);
        spec.setDestinationLookup("jms/in");
        spec.setSubscriptionDurability("Durable");
        spec.setSubscriptionName("desk");
        assertRejected("a queue has no subscriptions");

        spec.setSubscriptionDurability(null);
        spec.setUrl("tcp://127.0.0.1:" + Ports.next());
        assertRejected("correct url");

        spec.setUrl(null);
        spec.setConnectionFactoryLookup("jms/text");
        assertRejected("not a connection factory of Epona");
    }

    @Test
    void shouldReportAnUnboundLookup() throws Exception {
        spec.setDestinationLookup("jms/missing");

        activate();

        assertTrue(awaitLogged("bean gets no messages")
                .endsWith("bind it in the server or correct the name: name=jms/missing"));
    }

    @Test
    void shouldReportAWrongAddressWithItsRemedy() throws Exception {
        spec.setDestination("orders");
        spec.setUrl("epona://127.0.0.1:" + Ports.next() + "?connectTimeoutMs=100");

        activate();

        assertTrue(awaitLogged("bean gets no messages").contains("start the broker, or correct url"));
    }

    @Test
    void shouldReportAWrongPasswordWithItsRemedy() throws Exception {
        spec.setDestination("orders");
        spec.setUser("alice");
        spec.setPassword("not-the-secret");

        activate();

        String line = awaitLogged("bean gets no messages");
        assertTrue(line.contains("correct userName and password") && !line.contains("not-the-secret"), line);
    }

    @MessageDriven(
            name = "Invoices",
            mappedName = "jms/in",
            activationConfig = {
                @ActivationConfigProperty(propertyName = "maxSession", propertyValue = "1"),
                @ActivationConfigProperty(propertyName = "hA", propertyValue = "true"),
                @ActivationConfigProperty(propertyName = "maxMessagesPerSessions", propertyValue = "1"),
                @ActivationConfigProperty(propertyName = "addressList", propertyValue = "mq://broker")
            })
    static final class Ported {}
}
