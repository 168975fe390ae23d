package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.inject.Inject;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.Topic;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.asset.StringAsset;
import org.jboss.shrinkwrap.api.spec.EnterpriseArchive;
import org.jboss.shrinkwrap.api.spec.JavaArchive;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * JMS definitions in a WildFly that the installer has set up. The broker has a random port, which no definition names.
 */
@ArquillianTest
@DisabledIfSystemProperty(
        named = "epona.server",
        matches = "(?!wildfly$).*",
        disabledReason = "tests the WildFly extension")
class DefinitionsIT {
    private static final int RECEIVE_LIMIT_MS = 30_000;
    private static final String WEB_XML = """
            <web-app xmlns="https://jakarta.ee/xml/ns/jakartaee" version="6.0">
                <jms-destination>
                    <name>java:app/jms/described</name>
                    <interface-name>jakarta.jms.Queue</interface-name>
                    <destination-name>described</destination-name>
                </jms-destination>
            </web-app>
            """;

    @Inject
    private ServerResources server;

    @Inject
    private DefinedResources defined;

    @Deployment
    static EnterpriseArchive application() {
        return ShrinkWrap.create(EnterpriseArchive.class, "definitions.ear")
                .addAsModule(ShrinkWrap.create(WebArchive.class, "web.war")
                        .addClasses(DefinitionsIT.class, ServerResources.class, DefinedResources.class, EchoBean.class)
                        .setWebXML(new StringAsset(WEB_XML))
                        .addAsWebInfResource(EmptyAsset.INSTANCE, "beans.xml"))
                .addAsModule(ShrinkWrap.create(JavaArchive.class, "client.jar")
                        .addClass(ClientMain.class)
                        .setManifest(new StringAsset("Main-Class: " + ClientMain.class.getName() + "\n")));
    }

    private String receive(String queue, long limitMs) {
        try (JMSContext context = server.factory.createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            return consumer.receiveBody(String.class, limitMs);
        }
    }

    private static void send(ConnectionFactory factory, String queue, String text) {
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(context.createQueue(queue), text);
        }
    }

    @Test
    void shouldDeliverToABeanThatDefinesItsDestinations() {
        String echo = null;
        // The bean subscribes in the background, and misses what is published before.
        for (int i = 0; i < 100 && echo == null; i++) {
            try (JMSContext context = server.factory.createContext()) {
                Topic calls = context.createTopic("calls");
                context.createProducer().send(calls, "hello");
            }
            echo = receive("echoes", RECEIVE_LIMIT_MS / 100);
        }

        assertEquals("hello", echo);
    }

    @Test
    void shouldBindTheDestinationsOfDescriptorsAndApplicationClients() throws Exception {
        assertEquals("described", defined.described.getQueueName());
        assertEquals("fromClient", defined.fromClient.getQueueName());
    }

    @Test
    void shouldNameAPrivateDestinationAfterItsModule() throws Exception {
        assertEquals("definitions/web/jms/unnamed", defined.unnamed.getQueueName());
    }

    @Test
    void shouldEnlistADefinedFactory() throws Exception {
        server.transaction.begin();
        send(defined.factory, "transactional", "rolled back");
        server.transaction.rollback();
        server.transaction.begin();
        send(defined.factory, "transactional", "committed");
        server.transaction.commit();

        assertEquals("committed", receive("transactional", RECEIVE_LIMIT_MS));
    }

    @Test
    void shouldNotEnlistAFactoryThatIsNotTransactional() throws Exception {
        server.transaction.begin();
        send(defined.local, "local", "sent at once");
        server.transaction.rollback();

        assertEquals("sent at once", receive("local", RECEIVE_LIMIT_MS));
    }

    @Test
    void shouldUseTheDefinedClientIdBesideAnotherFactoryInOneTransaction() throws Exception {
        server.transaction.begin();
        send(server.factory, "anonymous", "takes a connection without client id");
        try (JMSContext context = defined.identified.createContext()) {
            assertEquals("defined", context.getClientID());
            // The broker rejects this on a connection without client id.
            context.createDurableConsumer(context.createTopic("identified"), "subscription")
                    .close();
        } finally {
            server.transaction.commit();
        }
    }

    @Test
    void shouldEnlistAFactoryThatIsInjectedAsXaConnectionFactory() throws Exception {
        for (String text : new String[] {"rolled back", "committed"}) {
            server.transaction.begin();
            try (JMSContext context = defined.xa.createXAContext()) {
                context.createProducer().send(context.createQueue("xa"), text);
            }
            if (text.equals("committed")) {
                server.transaction.commit();
            } else {
                server.transaction.rollback();
            }
        }

        assertEquals("committed", receive("xa", RECEIVE_LIMIT_MS));
    }
}
