package io.epona.system.jvm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.testing.Extended;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Applications that open a session for each concurrent send, as Spring does. Each has a JVM of its own. */
class ManySessionsSystemTest {
    private static void run(Class<?> application) throws Exception {
        // With the default compilers, as users have them: the stacks of virtual threads take a third of this heap.
        List<String> options =
                List.of("-Xmx256m", "-XX:+ExitOnOutOfMemoryError", ProductionConditions.CLIENT_DIRECT_MEMORY);
        try (EponaBroker broker = EponaBroker.builder().inMemory().port(0).start();
                CliProcess process =
                        CliProcess.startJvm(options, application.getName(), "epona://127.0.0.1:" + broker.port())) {
            assertEquals(0, process.exitCode(), () -> process.out() + " " + process.err());
        }
    }

    @Test
    @Extended
    void shouldKeepNoBuffersInIdleSessions() throws Exception {
        run(IdleSessions.class);
    }

    @Test
    void shouldSendAndReceiveOnTenThousandVirtualThreads() throws Exception {
        run(VirtualThreads.class);
    }

    /** Measures the heap of sessions after bursts of every kind of send. */
    static final class IdleSessions {
        private static final int SESSION_COUNT = 500;
        private static final int LIMIT = 8 * 1024;

        public static void main(String[] uris) throws JMSException {
            try (Connection connection = new EponaConnectionFactory(uris[0]).createConnection()) {
                List<Session> sessions = new ArrayList<>(List.of(sendBurst(connection, 0), sendBurst(connection, 1)));
                long before = usedHeap();

                while (sessions.size() < SESSION_COUNT) {
                    sessions.add(sendBurst(connection, sessions.size()));
                }

                long each = (usedHeap() - before) / sessions.size();
                assertTrue(each <= LIMIT, "bytesPerSession=" + each);
            }
        }

        private static Session sendBurst(Connection connection, int number) throws JMSException {
            boolean isTransacted = number % 2 == 0;
            Session session = connection.createSession(isTransacted, Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createTopic("unread"));
            Message message = session.createTextMessage("x".repeat(10_000));
            for (int i = 0; i < 10; i++) {
                producer.send(message, i % 2 == 0 ? DeliveryMode.NON_PERSISTENT : DeliveryMode.PERSISTENT, 4, 0);
            }
            if (isTransacted) {
                session.commit();
            }
            return session;
        }

        private static long usedHeap() {
            System.gc();
            return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        }
    }

    /** All sessions send at once, and then some of them receive. */
    static final class VirtualThreads {
        private static final int THREAD_COUNT = 10_000;
        private static final int RECEIVER_COUNT = 100;

        public static void main(String[] uris) throws Exception {
            ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
            try (Connection connection = new EponaConnectionFactory(uris[0]).createConnection()) {
                connection.start();
                CountDownLatch opened = new CountDownLatch(THREAD_COUNT);
                Set<String> received = ConcurrentHashMap.newKeySet();
                List<Callable<Void>> tasks = IntStream.range(0, THREAD_COUNT)
                        .<Callable<Void>>mapToObj(number -> () -> exchange(connection, number, opened, received))
                        .toList();

                for (Future<Void> task : threads.invokeAll(tasks)) {
                    task.get();
                }

                assertEquals(THREAD_COUNT, received.size());
            }
        }

        private static Void exchange(Connection connection, int number, CountDownLatch opened, Set<String> received)
                throws JMSException, InterruptedException {
            try (Session session = connection.createSession()) {
                Queue queue = session.createQueue("burst" + number % RECEIVER_COUNT);
                opened.countDown();
                assertTrue(opened.await(1, TimeUnit.MINUTES));
                session.createProducer(queue).send(session.createTextMessage(number + "x".repeat(100)));
                if (number < RECEIVER_COUNT) {
                    MessageConsumer consumer = session.createConsumer(queue);
                    for (int i = 0; i < THREAD_COUNT / RECEIVER_COUNT; i++) {
                        assertTrue(received.add(consumer.receive(60_000).getBody(String.class)));
                    }
                }
            }
            return null;
        }
    }
}
