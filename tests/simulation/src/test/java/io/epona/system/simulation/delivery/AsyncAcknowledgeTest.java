package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.protocol.EponaUri;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.SimulatedBroker;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The URI option under which {@code acknowledge} does not wait. */
class AsyncAcknowledgeTest {
    private static final String OPTION = "&asyncAcknowledge=1";

    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void stop() {
        world.close();
    }

    /** On the virtual clock, a round trip takes milliseconds. */
    private void acknowledgeAtOnce(Message message) throws JMSException {
        long startNs = world.scheduler().nowNs();
        message.acknowledge();
        assertEquals(0, TimeUnit.NANOSECONDS.toMillis(world.scheduler().nowNs() - startNs));
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE})
    void shouldRecoverOnlyWhatIsUnacknowledged(int mode) {
        world.run(() -> {
            Jobs.send(world, 4, 0);
            Session session = world.session(mode, OPTION);
            MessageConsumer consumer = Jobs.open(session);
            consumer.receive();
            acknowledgeAtOnce(consumer.receive());
            consumer.receive();
            session.recover();

            assertEquals(
                    mode == Session.CLIENT_ACKNOWLEDGE ? List.of("2#2", "3#1") : List.of("0#2", "2#2", "3#1"),
                    drain(consumer));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE})
    void shouldReturnDuringAnOutageAndBeDurableOnAllShardsAfterTheClose(int mode) {
        world.run(() -> {
            Jobs.spreadOverShards(world);
            Jobs.send(world, 8, 8);
            Session session = world.session(mode, OPTION);
            List<Message> received = new ArrayList<>();
            try (MessageConsumer consumer = Jobs.open(session)) {
                while (received.size() < 8) {
                    received.add(consumer.receive());
                }
            }
            world.broker().stop(SimulatedBroker.Stop.KILL);
            pass(100);
            for (Message message : received) {
                acknowledgeAtOnce(message);
            }
            world.broker().start();
            session.close();
            world.restartBroker();
            pass(5_000);

            assertEquals(0, world.admin().queue(Jobs.NAME).messages());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE})
    void shouldReportAnAcknowledgementTimeout(int mode) {
        world.run(() -> {
            world.fill(DeliveryFixture.QUEUE, 1);
            MessageConsumer consumer = DeliveryFixture.consumer(world.session(mode, OPTION));
            Message late = consumer.receive();
            pass(DeliveryFixture.LATEST_MS);

            JMSException e = assertThrows(JMSException.class, late::acknowledge);
            assertEquals("EPONA-4006", e.getErrorCode());
            acknowledgeAtOnce(consumer.receive());
            pass(DeliveryFixture.LATEST_MS);
            assertEquals(0, world.admin().queue(DeliveryFixture.QUEUE).messages());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE})
    void shouldPassOnTheGroupOfAnIdleConsumer(int mode) {
        world.run(() -> {
            Jobs.send(world, 3, 1);
            acknowledgeAtOnce(Jobs.open(world.session(mode, OPTION)).receive());

            assertNotNull(Jobs.open(world, "").receive(10_000));
        });
    }

    @Test
    void shouldNotAcknowledgeWhatAHigherPriorityHasOvertaken() {
        world.run(() -> {
            Session session = world.session(Session.CLIENT_ACKNOWLEDGE, OPTION);
            MessageConsumer consumer = Jobs.open(session);
            MessageProducer producer = session.createProducer(session.createQueue(Jobs.NAME));
            for (int priority : List.of(9, 1, 8)) {
                producer.setPriority(priority);
                producer.send(session.createTextMessage(Integer.toString(priority)));
            }
            pass(100);
            acknowledgeAtOnce(consumer.receive());
            acknowledgeAtOnce(consumer.receive());
            session.close();

            assertEquals(List.of(1), Jobs.takeAll(world, Jobs.NAME));
        });
    }

    @Test
    void shouldBeSuggestedForTheOptionOfArtemis() {
        IllegalArgumentException e = assertThrows(
                IllegalArgumentException.class, () -> EponaUri.parse("epona://127.0.0.1?blockOnAcknowledge=false"));

        assertTrue(e.getMessage().contains("replacement=\"asyncAcknowledge=true"), e.getMessage());
    }
}
