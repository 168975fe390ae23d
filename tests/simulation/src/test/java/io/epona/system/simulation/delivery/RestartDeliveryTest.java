package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.SimulatedProcess;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Full;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restart of the broker makes no message arrive twice, and keeps none out. */
class RestartDeliveryTest {
    private final DeliveryFixture fixture = new DeliveryFixture();

    @AfterEach
    void close() {
        fixture.close();
    }

    /** The text is also the duplicate id. */
    private static void send(Session session, Destination destination, int mode, String... texts) throws JMSException {
        for (String text : texts) {
            Message message = session.createTextMessage(text);
            message.setStringProperty("JMS_Epona_DuplicateId", text);
            session.createProducer(destination).send(message, mode, Message.DEFAULT_PRIORITY, 0);
        }
    }

    @Test
    void shouldStoreTheRepeatOfANonPersistentMessageThatACrashHasLost() {
        fixture.run(() -> {
            Session session = fixture.session(Session.AUTO_ACKNOWLEDGE, "");
            Destination queue = session.createQueue(QUEUE);
            send(session, queue, DeliveryMode.NON_PERSISTENT, "lost");
            send(session, queue, DeliveryMode.PERSISTENT, "kept");

            fixture.restartBroker();
            send(session, queue, DeliveryMode.PERSISTENT, "kept");
            send(session, queue, DeliveryMode.NON_PERSISTENT, "lost", "lost");

            assertEquals(List.of("kept#1", "lost#1"), drain(fixture.competitor()));
        });
    }

    private static MessageConsumer share(Session session) throws JMSException {
        return session.createSharedConsumer(session.createTopic("prices"), "all");
    }

    @ParameterizedTest
    @ValueSource(ints = {DeliveryMode.PERSISTENT, DeliveryMode.NON_PERSISTENT})
    void shouldFailOnlyTheLateCommitOfASharedNonDurableSubscriber(int mode) {
        commitAfterOutage(mode, 300_000);
    }

    @Test
    @Full
    void shouldFailALateCommitThoughTheBrokerHasForgottenItsConnection() {
        commitAfterOutage(DeliveryMode.PERSISTENT, 4_000_000);
    }

    private void commitAfterOutage(int mode, long outageMs) {
        fixture.run(() -> {
            SimulatedProcess stalled = new SimulatedProcess(fixture.scheduler());
            Session late = fixture.connection(stalled, "").createSession(Session.SESSION_TRANSACTED);
            MessageConsumer first = share(late);
            Session other = fixture.session(Session.AUTO_ACKNOWLEDGE, "");
            send(other, other.createTopic("prices"), mode, "received", "prefetched");
            assertNotNull(first.receive(1_000));
            pass(100);
            stalled.pause(VirtualScheduler.ms(outageMs));
            MessageConsumer second = share(other);
            pass(150_000);
            assertEquals(2, drain(second).size());
            second.close();

            fixture.restartBroker();
            pass(outageMs);

            assertThrows(TransactionRolledBackException.class, late::commit);
            send(other, other.createTopic("prices"), mode, "next");
            assertEquals(List.of("next#1"), drain(first));
            pass(outageMs / 2);
            fixture.restartBroker();
            assertDoesNotThrow(late::commit);
        });
    }
}
