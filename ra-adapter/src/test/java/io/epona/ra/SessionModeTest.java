package io.epona.ra;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.matrix.Eventually;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import jakarta.resource.spi.TransactionSupport.TransactionSupportLevel;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.jms.listener.SessionAwareMessageListener;

/** Local transactions and client acknowledgement on pooled connections, with and without {@code honorSessionMode}. */
class SessionModeTest {
    private static final int TIMEOUT_MS = 20_000;
    private static final EponaQueue IN = new EponaQueue("in");
    private static final EponaQueue OUT = new EponaQueue("out");

    private final LoggedWarnings warnings = new LoggedWarnings("io.epona.ra");
    private LocalBroker broker;
    private FakeApplicationServer server;
    private ServerConnectionFactory factory;
    private JMSContext outside;

    @BeforeEach
    void start() throws Exception {
        broker = LocalBroker.inMemory(0);
        server = FakeApplicationServer.start(broker.uri());
        EponaManagedConnectionFactory managed = server.newFactory();
        managed.setHonorSessionMode(true);
        factory = server.pool(managed, TransactionSupportLevel.XATransaction);
        outside = new EponaConnectionFactory(broker.uri()).createContext();
        outside.createProducer().send(IN, "1").send(IN, "2");
    }

    @AfterEach
    void stop() {
        outside.close();
        server.close();
        broker.close();
        warnings.close();
    }

    private static String next(JMSConsumer consumer) {
        return consumer.receiveBody(String.class, TIMEOUT_MS);
    }

    private void assertHolds(EponaQueue queue, String... texts) {
        outside.createProducer().send(queue, "end");
        try (JMSConsumer consumer = outside.createConsumer(queue)) {
            for (String text : texts) {
                assertEquals(text, next(consumer));
            }
            assertEquals("end", next(consumer));
        }
    }

    @Test
    void shouldCommitAndRollBackAndLeaveNothingToTheNextUser() {
        try (JMSContext context = factory.createContext(Session.SESSION_TRANSACTED)) {
            assertTrue(context.getTransacted());
            JMSConsumer consumer = context.createConsumer(IN);
            JMSProducer producer = context.createProducer().send(OUT, next(consumer));
            context.rollback();
            producer.send(OUT, next(consumer));
            context.commit();
            producer.send(OUT, next(consumer));
        }
        try (JMSContext context = factory.createContext(Session.SESSION_TRANSACTED)) {
            context.createProducer().send(OUT, "next");
            context.commit();
        }

        assertHolds(IN, "2");
        assertHolds(OUT, "1", "next");
        assertEquals(1, warnings.startingWith("transacted session was closed").size());
    }

    @Test
    void shouldRedeliverWhatWasNotAcknowledged() {
        try (JMSContext context = factory.createContext(Session.CLIENT_ACKNOWLEDGE)) {
            JMSConsumer consumer = context.createConsumer(IN);
            assertEquals("1", next(consumer));
            context.recover();
            assertEquals("1", next(consumer));
            context.acknowledge();
            context.createProducer().send(OUT, next(consumer));
        }

        assertHolds(IN, "2");
        assertHolds(OUT, "2");
    }

    @Test
    void shouldLetJtaTransactionsTakeOverACachedSession() throws Exception {
        try (JMSContext context = factory.createContext(Session.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(IN);
            JMSProducer producer = context.createProducer();
            server.transactions().begin();
            producer.send(OUT, next(consumer));
            assertThrows(JMSRuntimeException.class, context::commit);
            server.transactions().commit();
            producer.send(OUT, next(consumer));
            context.rollback();
        }

        assertHolds(IN, "2");
        assertHolds(OUT, "1");
    }

    @Test
    void shouldKeepASubscriptionThatCannotFollowIntoJta() throws Exception {
        try (Connection connection = factory.createConnection()) {
            connection.start();
            MessageConsumer consumer = connection.createSession(true, 0).createConsumer(new EponaTopic("news"));
            outside.createProducer().send(new EponaTopic("news"), "kept");
            server.transactions().begin();
            assertThrows(IllegalStateException.class, consumer::receiveNoWait);
            server.transactions().rollback();

            assertEquals("kept", consumer.receive(TIMEOUT_MS).getBody(String.class));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldMoveADurableConsumerIntoJtaAndBack(boolean isShared) throws Exception {
        EponaTopic news = new EponaTopic("news");
        EponaManagedConnectionFactory named = server.newFactory();
        named.setHonorSessionMode(true);
        named.setClientId("shop");
        factory = server.pool(named, TransactionSupportLevel.XATransaction);
        try (Connection connection = factory.createConnection()) {
            connection.start();
            Session session = connection.createSession(true, 0);
            MessageConsumer consumer = isShared
                    ? session.createSharedDurableConsumer(news, "all")
                    : session.createDurableConsumer(news, "all");
            outside.createProducer().send(news, "1").send(news, "2").send(news, "3");
            assertEquals("1", consumer.receive(TIMEOUT_MS).getBody(String.class));
            server.transactions().begin();
            try {
                assertEquals("2", consumer.receive(TIMEOUT_MS).getBody(String.class));
            } finally {
                server.transactions().commit();
            }
            session.rollback();

            assertEquals("1", consumer.receive(TIMEOUT_MS).getBody(String.class));
            assertEquals("3", consumer.receive(TIMEOUT_MS).getBody(String.class));
        }
    }

    /** Like a server's injected context, this one creates its delegate when it is used, and never commits. */
    @ParameterizedTest
    @ValueSource(ints = {Session.SESSION_TRANSACTED, Session.CLIENT_ACKNOWLEDGE})
    void shouldIgnoreTheModeOfAnInjectedContext(int mode) {
        List<JMSContext> scope = new ArrayList<>();
        JMSContext injected = (JMSContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {JMSContext.class}, (proxy, method, arguments) -> {
                    if (scope.isEmpty()) {
                        scope.add(factory.createContext(mode));
                    }
                    return method.invoke(scope.get(0), arguments);
                });

        injected.createProducer().send(OUT, next(injected.createConsumer(IN)));
        scope.forEach(JMSContext::close);

        assertHolds(OUT, "1");
        assertHolds(IN, "2");
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.SESSION_TRANSACTED, Session.CLIENT_ACKNOWLEDGE})
    void shouldHonorTheModeInATransactionThatDoesNotEnlistTheSession(int mode) throws Exception {
        EponaManagedConnectionFactory managed = server.newFactory();
        managed.setHonorSessionMode(true);
        server.transactions().begin();
        try (JMSContext context = ((ConnectionFactory) managed.createConnectionFactory()).createContext(mode)) {
            JMSConsumer consumer = context.createConsumer(IN);
            assertEquals("1", next(consumer));
            if (mode == Session.SESSION_TRANSACTED) {
                context.commit();
            } else {
                context.acknowledge();
            }
            assertEquals("2", next(consumer));
        } finally {
            server.transactions().rollback();
        }

        assertHolds(IN, "2");
    }

    @Test
    void shouldNotFallBackOnTheModeInATransactionThatIsMarkedForRollback() throws Exception {
        try (JMSContext context = factory.createContext(Session.SESSION_TRANSACTED)) {
            JMSProducer producer = context.createProducer();
            server.transactions().begin();
            server.transactions().setRollbackOnly();
            assertTrue(context.getTransacted());
            assertThrows(JMSRuntimeException.class, () -> producer.send(OUT, "rejected"));
            server.transactions().rollback();
            context.commit();
        }

        assertHolds(OUT);
    }

    @Test
    void shouldNotTakeAPlaceholderForATransaction() throws Exception {
        try (Connection connection = factory.createConnection()) {
            Session session = connection.createSession(false, 0);
            session.createProducer(OUT).send(session.createTextMessage("sent"));
        }

        assertHolds(OUT, "sent");
    }

    @Test
    void shouldWarnOnceWhereTheModeIsIgnored() throws Exception {
        try (JMSContext context = server.pool().createContext(Session.SESSION_TRANSACTED)) {
            server.transactions().begin();
            context.createProducer().send(OUT, "1");
            server.transactions().commit();
            assertEquals(List.of(), warnings.startingWith("session mode is ignored"));
            context.createProducer().send(OUT, "2").send(OUT, "3");
        }

        assertHolds(OUT, "1", "2", "3");
        assertEquals(1, warnings.startingWith("session mode is ignored").size());
    }

    @Extended
    @ParameterizedTest
    @CsvSource({"0, CACHE_NONE", "0, CACHE_CONSUMER", "2, CACHE_NONE", "2, CACHE_CONSUMER"})
    void shouldRedeliverWhatASpringListenerHasFailed(int mode, String cache) throws Exception {
        List<String> handled = new CopyOnWriteArrayList<>();
        Set<String> failed = ConcurrentHashMap.newKeySet();
        DefaultMessageListenerContainer container = new DefaultMessageListenerContainer();
        container.setConnectionFactory(factory);
        container.setDestination(IN);
        container.setSessionTransacted(mode == Session.SESSION_TRANSACTED);
        container.setSessionAcknowledgeMode(mode);
        container.setCacheLevelName(cache);
        container.setReceiveTimeout(100);
        container.setErrorHandler(expected -> {});
        container.setMessageListener((SessionAwareMessageListener<TextMessage>) (message, session) -> {
            if (failed.add(message.getText())) {
                throw new IllegalArgumentException("first attempt");
            }
            handled.add(message.getText());
        });
        container.afterPropertiesSet();
        container.start();
        try {
            Eventually.await("two messages", () -> handled, all -> all.size() >= 2);
        } finally {
            container.shutdown();
        }

        assertEquals(List.of("1", "2"), handled);
        assertHolds(IN);
    }
}
