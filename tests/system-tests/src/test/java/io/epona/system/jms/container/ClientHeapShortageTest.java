package io.epona.system.jms.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.jms.EponaConnectionFactory;
import io.epona.server.cli.CliProcess;
import io.epona.system.jms.JmsTest;
import io.epona.testing.ExpectsBackgroundFailure;
import io.epona.testing.Full;
import jakarta.jms.Connection;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Session;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

/** A client in a process of its own really runs out of heap. */
@Full
class ClientHeapShortageTest extends JmsTest {
    private static final int COUNT = 3_000;

    /**
     * Forwards in transactions, exhausts its heap three times, and replaces a connection only when told that it has
     * failed.
     */
    static final class Forwarder {
        private final Semaphore forwarded = new Semaphore(0);
        private final Semaphore failures = new Semaphore(0);
        private volatile Object ballast;

        public static void main(String[] arguments) throws Exception {
            new Forwarder().run(arguments[0]);
        }

        private void run(String uri) throws Exception {
            Connection connection = connect(uri);
            int shortages = 0;
            while (true) {
                if (failures.tryAcquire(5, TimeUnit.MILLISECONDS)) {
                    connection.close();
                    forwarded.drainPermits();
                    connection = connect(uri);
                } else if (forwarded.tryAcquire(200) && shortages++ < 3) {
                    exhaustHeap();
                    forwarded.drainPermits();
                }
            }
        }

        private void exhaustHeap() {
            long durationNs = TimeUnit.MILLISECONDS.toNanos(300);
            LockSupport.parkNanos(1);
            try {
                while (true) {
                    ballast = new Object[] {ballast, new byte[200]};
                }
            } catch (OutOfMemoryError _) {
                LockSupport.parkNanos(durationNs);
                ballast = null;
            }
        }

        private Connection connect(String uri) throws JMSException {
            Connection connection = new EponaConnectionFactory(uri + "?prefetchMessages=20").createConnection();
            connection.setExceptionListener(_ -> failures.release());
            for (int i = 0; i < 4; i++) {
                Session session = connection.createSession(Session.SESSION_TRANSACTED);
                session.createConsumer(session.createQueue("in")).setMessageListener(each -> forward(session, each));
            }
            connection.start();
            return connection;
        }

        private void forward(Session session, Message message) {
            try {
                try {
                    session.createProducer(session.createQueue("out")).send(message);
                    session.commit();
                    forwarded.release();
                } catch (JMSException | OutOfMemoryError _) {
                    session.rollback();
                }
            } catch (JMSException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** Ends with the failure that its connection reports. */
    static final class Receiver {
        private Receiver() {}

        public static void main(String[] arguments) throws Exception {
            CompletableFuture<JMSException> failure = new CompletableFuture<>();
            JMSContext context = new EponaConnectionFactory(arguments[0]).createContext();
            context.setExceptionListener(failure::complete);
            context.createConsumer(context.createQueue("in"));
            throw failure.get();
        }
    }

    private CliProcess start(Class<?> main, String heap) throws Exception {
        return CliProcess.startJvm(List.of(heap, "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1"), main.getName(), uri());
    }

    @Test
    void shouldForwardEachMessageOnce() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < COUNT; i++) {
                context.createProducer().send(context.createQueue("in"), Integer.toString(i));
            }
            context.commit();
            JMSConsumer out = context.createConsumer(context.createQueue("out"));
            BitSet seen = new BitSet();
            try (CliProcess client = start(Forwarder.class, "-Xmx24m")) {
                for (int i = 0; i < COUNT; i++) {
                    String text = out.receiveBody(String.class, TIMEOUT_MS);
                    if (text != null) {
                        seen.set(Integer.parseInt(text));
                    }
                    assertEquals(i + 1, seen.cardinality(), () -> "lost or doubled: " + text + " " + client.err());
                }
                assertNull(out.receiveNoWait());
            }
        }
    }

    @Test
    @ExpectsBackgroundFailure("EPONA-1031")
    void shouldReportAMessageThatNeverFits() throws Exception {
        try (JMSContext context = new EponaConnectionFactory(uri()).createContext()) {
            context.createProducer().send(context.createQueue("in"), new byte[15_000_000]);
            try (CliProcess client = start(Receiver.class, "-Xmx14m")) {
                client.awaitLog("JMSException: EPONA-1031 too little heap", 1);
            }
            JMSConsumer in = context.createConsumer(context.createQueue("in"));
            assertEquals(15_000_000, in.receiveBody(byte[].class, TIMEOUT_MS).length);
        }
    }
}
