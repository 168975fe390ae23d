package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaJms;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls that stop waiting for a reconnect, on a connection that survives the outage. */
@Extended
class SimulatedOutageTest {
    private static final String URI = "epona://127.0.0.1:" + Scenario.port(0);
    private static final long OUTAGE_MS = 200_000;

    private final DeliveryFixture world = new DeliveryFixture();
    private final List<String> errors = new ArrayList<>();
    private boolean hasOutageBegun;

    @AfterEach
    void close() {
        world.close();
    }

    private static void assertCode(String code, Executable call) {
        assertEquals(code, assertThrows(JMSException.class, call).getErrorCode());
    }

    private static void send(Session session, String text) throws JMSException {
        session.createProducer(session.createQueue(DeliveryFixture.QUEUE)).send(session.createTextMessage(text));
    }

    @Test
    void shouldFailCallsAndResumeConsumers() {
        world.run(() -> {
            Connection connection = world.connectTo(URI + "?reportWarnings=1");
            connection.setExceptionListener(e -> errors.add(e.getErrorCode()));
            Session session = connection.createSession();
            MessageConsumer consumer = consumer(session);
            world.restartBroker(OUTAGE_MS);

            assertCode("EPONA-4003", () -> send(session, "unknown"));
            assertCode("EPONA-2003", () -> send(session, "rejected"));
            assertCode("EPONA-4003", connection::createSession);
            assertFalse(EponaJms.isConnected(connection));

            assertEquals("unknown", consumer.receive().getBody(String.class));
            send(session, "later");
            assertEquals(List.of("later#1"), drain(consumer));
            assertEquals(List.of(), errors);
        });
    }

    @ParameterizedTest
    @CsvSource({"true, 1, EPONA-4003", "true, 1000, EPONA-4003", "false, 1, EPONA-4001", "false, 1000, EPONA-4001"})
    void shouldForwardEachMessageOnce(boolean isCommitSent, int prefetch, String code) {
        world.run(() -> {
            startForwarder("?prefetchMessages=" + prefetch, isCommitSent);

            assertAllForwarded();
            assertEquals(code, errors.getFirst());
        });
    }

    @ParameterizedTest
    @CsvSource({"true, EPONA-4003", "false, EPONA-4001"})
    void shouldStopDuringAnOutageAndStayUsable(boolean isCommitSent, String code) {
        world.run(() -> {
            Connection connection = startForwarder("?resumeTimeoutMs=0", isCommitSent);
            pass(1_000);

            connection.stop();

            assertFalse(EponaJms.isConnected(connection));
            assertEquals(code, errors.getFirst());
            connection.start();
            // Calls wait for the reconnect again.
            connection.createSession();
            assertAllForwarded();
        });
    }

    private Connection startForwarder(String options, boolean isCommitSent) throws JMSException {
        world.set(DeliveryFixture.QUEUE, "ackTimeoutMs", 0);
        world.fill(DeliveryFixture.QUEUE, 3);
        Connection connection = world.connectTo(URI + options);
        Session session = connection.createSession(Session.SESSION_TRANSACTED);
        consumer(session).setMessageListener(message -> {
            try {
                forward(session, message, isCommitSent);
            } catch (JMSException e) {
                errors.add(e.getErrorCode());
            }
        });
        return connection;
    }

    private void forward(Session session, Message message, boolean isCommitSent) throws JMSException {
        try {
            session.createProducer(session.createQueue("out")).send(message);
            if (!hasOutageBegun) {
                hasOutageBegun = true;
                pass(100);
                world.restartBroker(OUTAGE_MS);
                pass(isCommitSent ? 0 : 100);
            }
            session.commit();
        } catch (JMSException e) {
            errors.add(e.getErrorCode());
            session.rollback();
        }
    }

    private void assertAllForwarded() throws JMSException {
        pass(2 * OUTAGE_MS);
        Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
        assertEquals(List.of("0#1", "1#1", "2#1"), drain(session.createConsumer(session.createQueue("out"))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartAndStopAlthoughTheFirstHandshakeFails(boolean isStopped) {
        world.run(() -> {
            world.fill(DeliveryFixture.QUEUE, 1);
            Connection connection = world.factory().createConnection();
            world.restartBroker(20_000);
            assertThrows(JMSException.class, connection::start);
            if (isStopped) {
                assertThrows(JMSException.class, connection::stop);
            }
            pass(20_000);

            assertEquals(isStopped ? List.of() : List.of("0#1"), drain(consumer(connection.createSession())));
        });
    }
}
