package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.system.simulation.world.SimulatedProcess;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The errors that the exception listener of a non-durable subscriber gets after an outage. */
class InterruptedSubscriptionTest {
    private static final String TOPIC = "changes";
    private static final long SETTLING_MS = 10_000;

    private final DeliveryFixture world = new DeliveryFixture();
    private final List<String> errors = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private Session connect(SimulatedProcess client) throws JMSException {
        Connection connection = world.connection(client, "");
        connection.setExceptionListener(e -> errors.add(e.getErrorCode()));
        return connection.createSession();
    }

    private static void publish(Session session, String text) throws JMSException {
        session.createProducer(session.createTopic(TOPIC)).send(session.createTextMessage(text));
    }

    @Test
    void shouldReportEachRestartOnceAndGoOn() {
        world.run(() -> {
            Session session = connect(world.process());
            MessageConsumer own = session.createConsumer(session.createTopic(TOPIC));
            MessageConsumer shared = session.createSharedConsumer(session.createTopic(TOPIC), "shared");

            for (int restart = 0; restart < 2; restart++) {
                world.restartBroker();
                pass(SETTLING_MS);
            }

            assertEquals(List.of("EPONA-3007", "EPONA-3007"), errors);
            publish(session, "later");
            assertEquals(List.of("later#1"), drain(own));
            assertEquals(List.of("later#1"), drain(shared));
        });
    }

    @Test
    void shouldNotRepeatTheHistoryAfterARestart() {
        world.run(() -> {
            world.admin().setTopicProperties(TOPIC, true, Map.of("retentionMs", "3600000"));
            Session session = connect(world.process());
            publish(session, "earlier");
            Topic history = session.createTopic(TOPIC + "?from=start");
            List<MessageConsumer> consumers =
                    List.of(session.createConsumer(history), session.createSharedConsumer(history, "shared"));
            for (MessageConsumer consumer : consumers) {
                assertEquals(List.of("earlier#1"), drain(consumer));
            }

            world.restartBroker();
            pass(SETTLING_MS);
            publish(session, "later");

            assertEquals(List.of("EPONA-3007"), errors);
            for (MessageConsumer consumer : consumers) {
                assertEquals(List.of("later#1"), drain(consumer));
            }
            assertEquals(List.of("earlier#1", "later#1"), drain(session.createConsumer(history)));
        });
    }

    @ParameterizedTest
    @CsvSource({"1000, false", "100000, true"})
    void shouldReportADisconnectOnlyIfItOutlastsTheGracePeriod(long durationMs, boolean isLost) {
        world.run(() -> {
            Session publisher = world.session(Session.AUTO_ACKNOWLEDGE, "");
            SimulatedProcess client = new SimulatedProcess(world.scheduler());
            Session session = connect(client);
            MessageConsumer consumer = session.createConsumer(session.createTopic(TOPIC));

            world.cutOff(client, durationMs);
            publish(publisher, "meanwhile");
            pass(durationMs + SETTLING_MS);
            publish(publisher, "later");

            assertEquals(isLost ? List.of("EPONA-3007") : List.of(), errors);
            assertEquals(isLost ? List.of("later#1") : List.of("meanwhile#1", "later#1"), drain(consumer));
        });
    }

    @Test
    void shouldReportNothingWithoutAnOpenNonDurableSubscriber() {
        world.run(() -> {
            Session session = connect(world.process());
            DeliveryFixture.consumer(session);
            session.createConsumer(session.createTemporaryQueue());
            session.createSharedDurableConsumer(session.createTopic(TOPIC), "durable");
            session.createConsumer(session.createTopic(TOPIC)).close();

            world.restartBroker();
            pass(SETTLING_MS);

            assertEquals(List.of(), errors);
        });
    }
}
