package io.epona.system.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ServerSession;
import jakarta.jms.ServerSessionPool;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Errors, not only exceptions, thrown by the code that an application server supplies to a connection consumer. */
class ServerSessionErrorTest extends JmsTest {
    private final BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> failures = new LinkedBlockingQueue<>();
    private final AtomicInteger failuresToCome = new AtomicInteger(1);
    private final BlockingQueue<Thread> serverThreads = new LinkedBlockingQueue<>();

    /** Where the first message hits the error. */
    private enum FailurePoint {
        POOL,
        SESSION,
        START,
        LISTENER
    }

    private void fail(FailurePoint here, FailurePoint planted) {
        if (here == planted && failuresToCome.getAndDecrement() > 0) {
            // As a pool might do that was itself interrupted.
            Thread.currentThread().interrupt();
            throw new OutOfMemoryError("planted: " + here);
        }
    }

    private ServerSessionPool pool(Session session, FailurePoint planted) {
        return () -> {
            fail(FailurePoint.POOL, planted);
            return new ServerSession() {
                @Override
                public Session getSession() {
                    fail(FailurePoint.SESSION, planted);
                    return session;
                }

                @Override
                public void start() {
                    fail(FailurePoint.START, planted);
                    Thread thread = new Thread(session);
                    serverThreads.add(thread);
                    thread.start();
                }
            };
        };
    }

    @ParameterizedTest
    @EnumSource
    void shouldHandleAllMessagesAndReportAnErrorOfTheServer(FailurePoint planted) throws Exception {
        try (Connection connection = connectWithWarnings()) {
            connection.setExceptionListener(e -> failures.add(e.getMessage()));
            Session session = connection.createSession();
            session.setMessageListener(message -> {
                fail(FailurePoint.LISTENER, planted);
                try {
                    handled.add(((TextMessage) message).getText());
                } catch (JMSException e) {
                    handled.add(e.toString());
                }
            });
            Session sending = connection.createSession();
            MessageProducer producer = sending.createProducer(sending.createQueue("errors"));
            connection.createConnectionConsumer(sending.createQueue("errors"), null, pool(session, planted), 10);
            Set<String> texts = new HashSet<>();

            for (String text : List.of("1", "2", "3")) {
                producer.send(sending.createTextMessage(text));
                texts.add(handled.poll(TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }

            // An earlier thread may have handled the message of a later one, which must not find the session closed.
            for (Thread thread : serverThreads) {
                thread.join(TIMEOUT_MS);
            }

            assertEquals(Set.of("1", "2", "3"), texts);
            assertEquals(
                    planted != FailurePoint.LISTENER,
                    failures.stream().anyMatch(failure -> failure.contains("planted: " + planted)));
        }
    }
}
