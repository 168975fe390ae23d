package io.epona.spring;

import static io.epona.spring.TestApplication.TIMEOUT;
import static io.epona.spring.TestApplication.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.harness.Ports;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.jms.EponaRuntime;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.Session;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.messaginghub.pooled.jms.JmsPoolConnectionFactory;
import org.springframework.jms.connection.CachingConnectionFactory;
import org.springframework.jms.connection.DelegatingConnectionFactory;
import org.springframework.jms.core.JmsTemplate;
import org.springframework.jms.listener.SimpleMessageListenerContainer;

/** Frameworks that close a connection after any error keep it when a restart has interrupted a subscription. */
class InterruptedSubscriptionTest {
    private static final String TOPIC = "changes";

    private final int port = Ports.next();
    private final EponaRuntime runtime = new EponaRuntime();
    private final ConnectionFactory plain = new EponaConnectionFactory("epona://127.0.0.1:" + port).with(runtime);
    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final DelegatingConnectionFactory recording = new DelegatingConnectionFactory() {
        @Override
        public Connection createConnection() throws JMSException {
            Connection connection = plain.createConnection();
            connections.add(connection);
            return connection;
        }
    };
    private EponaBroker broker;

    @BeforeEach
    void startBroker() throws BrokerStartException {
        broker = EponaBroker.builder().inMemory().port(port).start();
    }

    @AfterEach
    void stop() throws JMSException {
        runtime.close();
        broker.close();
    }

    private void restartAndPublish() throws BrokerStartException {
        broker.close();
        startBroker();
        await("warning", () -> EponaJms.warningCount(connections.get(0)) == 1);
        JmsTemplate publisher = new JmsTemplate(plain);
        publisher.setPubSubDomain(true);
        publisher.convertAndSend(TOPIC, "later");
    }

    private void assertSubscriberGoesOn(ConnectionFactory factory) throws Exception {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession();
            MessageConsumer consumer = session.createConsumer(session.createTopic(TOPIC));
            connection.start();

            restartAndPublish();

            assertEquals("later", consumer.receive(TIMEOUT.toMillis()).getBody(String.class));
        }
    }

    @Test
    void shouldKeepACachedConnection() throws Exception {
        assertSubscriberGoesOn(new CachingConnectionFactory(recording));
    }

    @Test
    void shouldKeepAPooledConnection() throws Exception {
        JmsPoolConnectionFactory pool = new JmsPoolConnectionFactory();
        pool.setConnectionFactory(recording);
        try {
            assertSubscriberGoesOn(pool);
        } finally {
            pool.stop();
        }
    }

    @Test
    void shouldKeepTheConnectionOfAListenerContainer() throws Exception {
        BlockingQueue<Message> received = new LinkedBlockingQueue<>();
        SimpleMessageListenerContainer container = new SimpleMessageListenerContainer();
        container.setConnectionFactory(recording);
        container.setPubSubDomain(true);
        container.setDestinationName(TOPIC);
        container.setMessageListener((MessageListener) received::add);
        container.afterPropertiesSet();
        container.start();
        try {
            restartAndPublish();

            assertEquals(
                    "later",
                    received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS).getBody(String.class));
            assertEquals(1, connections.size());
        } finally {
            container.shutdown();
        }
    }
}
