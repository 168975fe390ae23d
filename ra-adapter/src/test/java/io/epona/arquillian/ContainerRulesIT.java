package io.epona.arquillian;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import jakarta.inject.Inject;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import org.jboss.arquillian.container.test.api.Deployment;
import org.jboss.arquillian.junit5.container.annotation.ArquillianTest;
import org.jboss.shrinkwrap.api.ShrinkWrap;
import org.jboss.shrinkwrap.api.asset.EmptyAsset;
import org.jboss.shrinkwrap.api.spec.WebArchive;
import org.junit.jupiter.api.Test;

/** Jakarta Messaging 3.1, 12.2 and 12.3: the rules for the web and EJB containers. */
@ArquillianTest
class ContainerRulesIT {
    private static final int RECEIVE_LIMIT_MS = 30_000;

    @Inject
    private ServerResources server;

    @Deployment
    static WebArchive application() {
        return ShrinkWrap.create(WebArchive.class, "rules.war")
                .addClass(ServerResources.class)
                .addAsWebInfResource(EmptyAsset.INSTANCE, "beans.xml");
    }

    private String receive(String queue) {
        try (JMSContext context = server.factory.createContext();
                JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            return consumer.receiveBody(String.class, RECEIVE_LIMIT_MS);
        }
    }

    @Test
    void shouldRejectTheForbiddenMethodsOfTheClassicApi() throws Exception {
        try (Connection connection = server.factory.createConnection()) {
            assertThrows(JMSException.class, () -> connection.setClientID("id"));
            Session session = connection.createSession();
            Queue queue = session.createQueue("forbidden");
            MessageProducer producer = session.createProducer(queue);

            assertThrows(JMSException.class, connection::createSession);
            assertThrows(JMSException.class, connection::stop);
            assertThrows(JMSException.class, () -> connection.setExceptionListener(failure -> {}));
            assertThrows(JMSException.class, () -> connection.createConnectionConsumer(queue, null, null, 1));
            assertThrows(JMSException.class, () -> session.setMessageListener(message -> {}));
            assertThrows(JMSException.class, () -> session.createConsumer(queue).setMessageListener(message -> {}));
            assertThrows(JMSException.class, () -> producer.send(session.createMessage(), new Ignoring()));
        }
    }

    @Test
    void shouldRejectTheForbiddenMethodsOfTheSimplifiedApi() {
        try (JMSContext context = server.factory.createContext()) {
            assertThrows(JMSRuntimeException.class, () -> context.setClientID("id"));
            Queue queue = context.createQueue("forbidden");

            assertThrows(JMSRuntimeException.class, () -> context.createContext(JMSContext.AUTO_ACKNOWLEDGE));
            assertThrows(JMSRuntimeException.class, context::stop);
            assertThrows(JMSRuntimeException.class, () -> context.setExceptionListener(failure -> {}));
            assertThrows(
                    JMSRuntimeException.class,
                    () -> context.createConsumer(queue).setMessageListener(message -> {}));
            assertThrows(
                    JMSRuntimeException.class,
                    () -> context.createProducer().setAsync(new Ignoring()).send(queue, "text"));
        }
    }

    @Test
    void shouldHonorTheSessionModeOutsideATransaction() {
        try (JMSContext context = server.factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            context.createProducer().send(context.createQueue("local"), "rolled back");
            context.rollback();
            context.createProducer().send(context.createQueue("local"), "committed");
            context.commit();
        }

        assertEquals("committed", receive("local"));
    }

    @Test
    void shouldLeaveCommitAndRollbackToTheServer() throws Exception {
        server.transaction.begin();
        try (JMSContext context = server.factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            context.createProducer().send(context.createQueue("enlisted"), "committed");

            assertThrows(JMSRuntimeException.class, context::commit);
            assertThrows(JMSRuntimeException.class, context::rollback);
        } finally {
            server.transaction.commit();
        }

        assertEquals("committed", receive("enlisted"));
    }

    @Test
    void shouldRedeliverWhatWasReceivedBeforeARollback() throws Exception {
        try (JMSContext context = server.factory.createContext()) {
            context.createProducer().send(context.createQueue("redelivered"), "twice");
        }

        server.transaction.begin();
        try {
            assertEquals("twice", receive("redelivered"));
        } finally {
            server.transaction.rollback();
        }

        assertEquals("twice", receive("redelivered"));
    }

    @Test
    void shouldEnlistAContextThatWasOpenedEarlier() throws Exception {
        try (JMSContext context = server.factory.createContext()) {
            Queue queue = context.createQueue("cached");

            server.transaction.begin();
            context.createProducer().send(queue, "rolled back");
            server.transaction.rollback();
            server.transaction.begin();
            context.createProducer().send(queue, "committed");
            server.transaction.commit();
        }

        assertEquals("committed", receive("cached"));
    }

    private static final class Ignoring implements CompletionListener {
        @Override
        public void onCompletion(Message message) {}

        @Override
        public void onException(Message message, Exception exception) {}
    }
}
