package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedProcess;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A new consumer waits for a disconnected one only if it replaces the queue's only consumer. */
class RestartedConsumerTest {
    private static final String NO_PREFETCH = "&prefetchMessages=0";

    private final DeliveryFixture world = new DeliveryFixture();
    private final SimulatedProcess worker = new SimulatedProcess(world.scheduler());

    @AfterEach
    void stop() {
        world.close();
    }

    private void holdFirstJob() throws JMSException {
        Jobs.send(world, 3, 0);
        Coroutine.start(worker, "main", () -> {
            Jobs.open(world.connection(worker, NO_PREFETCH).createSession(Session.SESSION_TRANSACTED))
                    .receive();
        });
        pass(500);
    }

    private void killWorker() {
        world.network().kill(worker, false);
        pass(100);
    }

    @Test
    void shouldBeginWithTheMessageOfItsPredecessor() {
        world.run(() -> {
            holdFirstJob();
            killWorker();

            assertEquals("0#2", describe(Jobs.open(world, "").receive()));
        });
    }

    @Test
    void shouldStopWaitingWhenThePredecessorResumes() {
        world.run(() -> {
            holdFirstJob();
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            world.cutOff(worker, 500);
            pass(100);
            MessageConsumer consumer = Jobs.open(session);

            assertNull(consumer.receiveNoWait());
            assertEquals("1#1", describe(consumer.receive()));
        });
    }

    @Test
    void shouldNotWaitForOneOfSeveralConsumers() {
        world.run(() -> {
            holdFirstJob();
            MessageConsumer competitor = Jobs.open(world, NO_PREFETCH);
            killWorker();

            assertEquals("1#1", describe(Jobs.open(world, NO_PREFETCH).receiveNoWait()));
            assertEquals("2#1", describe(competitor.receiveNoWait()));
        });
    }

    @Test
    void shouldNotWaitForAConsumerWithAnotherSelector() {
        world.run(() -> {
            holdFirstJob();
            killWorker();
            Session session = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageConsumer consumer = session.createConsumer(session.createQueue(Jobs.NAME), "number = 2");

            assertEquals("2#1", describe(consumer.receiveNoWait()));
        });
    }
}
