package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaJms;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.protocol.Durability;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.IllegalStateException;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageListener;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import jakarta.jms.XASession;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * JMS objects can be closed in any order, repeatedly and concurrently. No test measures time: a close that waits for a
 * response that never comes logs {@code wait timed out:}, which fails the test.
 */
@Full
class CloseOrderTest extends JmsTest {
    private static final int MESSAGE_COUNT = 3;
    private static final int RACE_COUNT = 10;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    /** Keeps the shared event loop and socket alive, which would otherwise be set up again for every order. */
    private Connection bystander;

    private int queueCount;

    /** What the consumer has done by the time it is closed. */
    enum Usage {
        IDLE,
        IDLE_LISTENER,
        /** One message is received; the others are prefetched and unconsumed. */
        RECEIVED,
        LISTENED
    }

    private interface ListenerSetter {
        void set(MessageListener listener) throws JMSException;
    }

    private record BranchId(int number) implements Xid {
        @Override
        public int getFormatId() {
            return 1;
        }

        @Override
        public byte[] getGlobalTransactionId() {
            return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
        }

        @Override
        public byte[] getBranchQualifier() {
            return new byte[] {1};
        }
    }

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).durability(Durability.MEMORY);
    }

    @BeforeEach
    void connectBystander() throws Exception {
        bystander = connect();
    }

    @AfterEach
    void closeBystander() throws Exception {
        threads.shutdownNow();
        bystander.close();
    }

    static Stream<Arguments> modesAndUsages() {
        return IntStream.of(
                        Session.AUTO_ACKNOWLEDGE,
                        Session.CLIENT_ACKNOWLEDGE,
                        Session.DUPS_OK_ACKNOWLEDGE,
                        Session.SESSION_TRANSACTED,
                        EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                .boxed()
                .flatMap(mode -> Stream.of(Usage.values()).map(usage -> Arguments.of(mode, usage)));
    }

    /** A case takes every fourth of the 120 orders, such that each mode and each usage meets all of them. */
    @ParameterizedTest
    @MethodSource("modesAndUsages")
    void shouldCloseClassicObjectsInEveryOrder(int mode, Usage usage) throws Exception {
        List<List<String>> orders = permutations(List.of("connection", "session", "consumer", "producer", "browser"));
        int step = Usage.values().length;
        for (int i = (mode + usage.ordinal()) % step; i < orders.size(); i += step) {
            close(openClassic(mode, usage), orders.get(i));
        }
    }

    @ParameterizedTest
    @MethodSource("modesAndUsages")
    void shouldCloseContextObjectsInEveryOrder(int mode, Usage usage) throws Exception {
        closeInEveryOrder(() -> openContexts(mode, usage));
    }

    @ParameterizedTest
    @MethodSource("modesAndUsages")
    void shouldCloseAllObjectsConcurrently(int mode, Usage usage) throws Exception {
        for (int i = 0; i < RACE_COUNT; i++) {
            runConcurrently(openClassic(mode, usage).values().toArray(AutoCloseable[]::new));
            runConcurrently(openContexts(mode, usage).values().toArray(AutoCloseable[]::new));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCloseXaObjectsAndEndTheirBranchInEveryOrder(boolean isCommitted) throws Exception {
        closeInEveryOrder(() -> {
            XAConnection connection = new EponaXAConnectionFactory(uri()).createXAConnection();
            connection.start();
            XASession session = connection.createXASession();
            Queue queue = nextQueue(session, Usage.RECEIVED);
            MessageConsumer consumer = session.createConsumer(queue);
            XAResource resource = session.getXAResource();
            Xid xid = new BranchId(queueCount);
            resource.start(xid, XAResource.TMNOFLAGS);
            use(consumer, Usage.RECEIVED);
            resource.end(xid, XAResource.TMSUCCESS);
            AutoCloseable end = isCommitted ? () -> resource.commit(xid, true) : () -> resource.rollback(xid);
            return Map.of("connection", connection, "session", session, "consumer", consumer, "branch", once(end));
        });
    }

    @Test
    void shouldCloseConnectionConsumersAndDeleteTemporaryQueuesInEveryOrder() throws Exception {
        closeInEveryOrder(() -> {
            Connection connection = connect();
            Session session = connection.createSession();
            TemporaryQueue temporary = session.createTemporaryQueue();
            Queue queue = nextQueue(session, Usage.IDLE);
            AutoCloseable consumer = connection.createConnectionConsumer(queue, null, () -> null, 1)::close;
            return Map.of(
                    "connection", connection,
                    "session", session,
                    "connectionConsumer", consumer,
                    "temporaryQueue", unlessClosed(temporary::delete),
                    "stop", unlessClosed(connection::stop));
        });
    }

    @Test
    void shouldKeepTheConnectionWhenRequestsRaceWithTheCloseOfTheirSession() throws Exception {
        try (Connection connection = connect()) {
            for (int i = 0; i < 20 * RACE_COUNT; i++) {
                Session session = connection.createSession();
                Queue queue = session.createQueue("raced");
                runConcurrently(
                        session,
                        session.createConsumer(queue),
                        unlessClosed(() -> session.createConsumer(queue).close()),
                        unlessClosed(() -> session.createBrowser(queue).getEnumeration()));
            }

            assertNotNull(connection.createSession());
        }
    }

    @Test
    void shouldReleaseADurableSubscriptionWhenItsSessionIsClosedFirst() throws Exception {
        try (Connection connection = connect("closing")) {
            Session session = connection.createSession();
            Topic topic = session.createTopic("prices");
            MessageConsumer consumer = session.createDurableConsumer(topic, "all");

            session.close();
            consumer.close();

            assertThrows(IllegalStateException.class, () -> session.unsubscribe("all"));
            connection.createSession().unsubscribe("all");
        }
    }

    @Test
    void shouldRequeueUnacknowledgedMessagesInEveryOrder() throws Exception {
        for (List<String> order : permutations(List.of("connection", "session", "consumer"))) {
            Map<String, AutoCloseable> objects = openClassic(Session.CLIENT_ACKNOWLEDGE, Usage.RECEIVED);

            close(objects, order);

            try (Session session = bystander.createSession()) {
                MessageConsumer consumer = session.createConsumer(session.createQueue("close-" + queueCount));
                for (int i = 0; i < MESSAGE_COUNT; i++) {
                    assertEquals(i, consumer.receive(TIMEOUT_MS).getIntProperty("index"), "order=" + order);
                }
                assertNull(consumer.receiveNoWait(), "order=" + order);
            }
        }
    }

    private Map<String, AutoCloseable> openClassic(int mode, Usage usage) throws Exception {
        Connection connection = connect();
        Session session = connection.createSession(mode);
        Queue queue = nextQueue(session, usage);
        MessageProducer producer = session.createProducer(session.createTopic("unheard"));
        producer.send(session.createMessage());
        AutoCloseable browser = session.createBrowser(queue);
        MessageConsumer consumer = session.createConsumer(queue);
        use(consumer, usage);
        return Map.of(
                "connection", connection,
                "session", session,
                "consumer", consumer,
                "producer", producer,
                "browser", browser);
    }

    /** Two contexts share a connection: the first close ends a session, the second the connection. */
    private Map<String, AutoCloseable> openContexts(int mode, Usage usage) throws Exception {
        JMSContext context = new EponaConnectionFactory(uri()).createContext(mode);
        JMSContext sibling = context.createContext(mode);
        Queue queue;
        try (Session session = bystander.createSession()) {
            queue = nextQueue(session, usage);
        }
        AutoCloseable browser = context.createBrowser(queue);
        JMSConsumer consumer = context.createConsumer(queue);
        use(usage, () -> consumer.receive(TIMEOUT_MS), consumer::setMessageListener);
        return Map.of("context", context, "sibling", sibling, "consumer", consumer, "browser", browser);
    }

    /** A new queue, with messages if the usage needs them. */
    private Queue nextQueue(Session session, Usage usage) throws JMSException {
        Queue queue = session.createQueue("close-" + ++queueCount);
        if (usage == Usage.RECEIVED || usage == Usage.LISTENED) {
            try (Session sender = bystander.createSession(Session.SESSION_TRANSACTED)) {
                MessageProducer producer = sender.createProducer(queue);
                for (int i = 0; i < MESSAGE_COUNT; i++) {
                    Message message = sender.createMessage();
                    message.setIntProperty("index", i);
                    producer.send(message);
                }
                sender.commit();
            }
        }
        return queue;
    }

    private static void use(MessageConsumer consumer, Usage usage) throws Exception {
        use(usage, () -> consumer.receive(TIMEOUT_MS), consumer::setMessageListener);
    }

    private static void use(Usage usage, Callable<Message> receive, ListenerSetter setter) throws Exception {
        if (usage == Usage.RECEIVED) {
            assertNotNull(receive.call());
        } else if (usage != Usage.IDLE) {
            CountDownLatch called = new CountDownLatch(usage == Usage.LISTENED ? 1 : 0);
            setter.set(_ -> called.countDown());
            assertTrue(called.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    private static void closeInEveryOrder(Callable<Map<String, AutoCloseable>> opener) throws Exception {
        Map<String, AutoCloseable> objects = new TreeMap<>(opener.call());
        List<List<String>> orders = permutations(List.copyOf(objects.keySet()));
        close(objects, orders.getFirst());
        for (List<String> order : orders.subList(1, orders.size())) {
            close(opener.call(), order);
        }
    }

    /** Closes all objects in the given order, then all of them again. */
    private static void close(Map<String, AutoCloseable> objects, List<String> order) {
        for (int round = 1; round <= 2; round++) {
            for (String name : order) {
                try {
                    objects.get(name).close();
                } catch (Exception e) {
                    throw new AssertionError("close failed: object=" + name + " order=" + order + " round=" + round, e);
                }
            }
        }
    }

    private void runConcurrently(AutoCloseable... steps) throws Exception {
        CyclicBarrier start = new CyclicBarrier(steps.length);
        List<Future<?>> results = new ArrayList<>();
        for (AutoCloseable step : steps) {
            results.add(threads.submit(() -> {
                start.await();
                step.close();
                return null;
            }));
        }
        for (Future<?> result : results) {
            result.get();
        }
    }

    /** A step that may be rejected because its object is closed already. */
    private static AutoCloseable unlessClosed(AutoCloseable step) {
        return () -> {
            try {
                step.close();
            } catch (IllegalStateException e) {
                assertEquals("EPONA-5002", e.getErrorCode());
            }
        };
    }

    private static AutoCloseable once(AutoCloseable step) {
        List<AutoCloseable> pending = new ArrayList<>(List.of(step));
        return () -> {
            if (!pending.isEmpty()) {
                pending.removeFirst().close();
            }
        };
    }

    private static List<List<String>> permutations(List<String> names) {
        if (names.isEmpty()) {
            return List.of(List.of());
        }
        List<List<String>> all = new ArrayList<>();
        for (String first : names) {
            List<String> others = new ArrayList<>(names);
            others.remove(first);
            for (List<String> rest : permutations(others)) {
                all.add(Stream.concat(Stream.of(first), rest.stream()).toList());
            }
        }
        return all;
    }
}
