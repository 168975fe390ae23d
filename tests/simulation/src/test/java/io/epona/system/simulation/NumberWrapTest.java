package io.epona.system.simulation;

import static io.epona.system.simulation.DeliveryFixture.LATEST_MS;
import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.describe;
import static io.epona.system.simulation.DeliveryFixture.drain;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.storage.producer.DuplicateSendDetector;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture.GatewayClient;
import io.epona.system.simulation.gateway.ProtocolClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counters wrap while long-lived objects still have the low numbers. */
class NumberWrapTest {
    private static final int CALLS = 6;

    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void close() {
        world.close();
    }

    private static void send(Session session, String queue, String text) throws JMSException {
        session.createProducer(session.createQueue(queue)).send(session.createTextMessage(text));
    }

    /** Opens a session and a consumer for each message, as {@code JmsTemplate} does. */
    private static void callTemplate(Connection connection) throws JMSException {
        for (int i = 0; i < CALLS; i++) {
            try (Session session = connection.createSession()) {
                send(session, "calls", "call" + i);
                MessageConsumer consumer = session.createConsumer(session.createQueue("calls"));
                assertEquals("call" + i, consumer.receive(1_000).getBody(String.class));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepALongLivedSessionAndConsumer(boolean isRestart) {
        world.run(() -> {
            Connection connection = world.connection(world.process(), "");
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = consumer(session);
            world.fill(QUEUE, 2);
            assertEquals("0#1", describe(consumer.receive(1_000)));
            send(session, "replies", "reply");
            Counters counters = Counters.of("FrameRoutingTable", connection);

            counters.leave(2);
            callTemplate(connection);
            counters.leave(1);
            if (isRestart) {
                world.restartBroker();
            } else {
                world.cutOff(world.process(), 100);
            }
            callTemplate(connection);

            assertEquals(List.of("1#1"), drain(consumer));
            session.commit();
            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(1, world.admin().queue("replies").messages());
        });
    }

    @ParameterizedTest
    @CsvSource({"0x7FFFFFFD, 0x80000003", "0xFFFFFFFC, 4"})
    void shouldCommitEachXaBranchOnce(long lastPart, long highestSpent) {
        world.run(() -> {
            XASession session = world.xaSession();
            XAResource resource = session.getXAResource();
            Counters.of("SessionXaBranches", session).setLast(lastPart);

            for (int i = 0; i < CALLS; i++) {
                Xid xid = BranchXid.of(1, ("wrap" + lastPart + i).getBytes(), new byte[] {1});
                resource.start(xid, XAResource.TMNOFLAGS);
                send(session, QUEUE, Integer.toString(i));
                resource.end(xid, XAResource.TMSUCCESS);
                if (i == CALLS - 2) {
                    world.restartBroker();
                }
                resource.commit(xid, true);
            }

            assertEquals(IntStream.range(0, CALLS).mapToObj(i -> i + "#1").toList(), drain(world.competitor()));
            world.restartBroker();
            DuplicateSendDetector detector = Counters.nearest(DuplicateSendDetector.class, world.broker());
            assertTrue(
                    detector.producerIds().stream().anyMatch(id -> detector.lastSequence(id) >>> 31 == highestSpent),
                    "the anti-replay window is recovered");
        });
    }

    @Test
    void shouldKeepTheSessionsOfAGatewayApart() {
        world.run(() -> {
            world.fill(QUEUE, 1);
            GatewayClient worker = world.connect(GatewayProtocol.STOMP);
            Queue<ProtocolClient.Delivery> deliveries = worker.wire().newDeliveryQueue();
            worker.client().subscribe("/queue/" + QUEUE, null, ProtocolClient.AckMode.INDIVIDUAL, 10);
            worker.wire().await(() -> deliveries.size() == 1);
            reply(worker);
            for (String owner : List.of("CoreConnection", "CoreConsumers", "PendingRequests")) {
                Counters.of(owner, world.gateways()).leave(0);
            }

            // Each open transaction has a session. Only the last one is used.
            for (int i = 0; i < 3; i++) {
                worker.client().begin();
            }
            worker.client().settle(deliveries.peek(), deliveries.peek(), true, null);
            reply(worker);
            List<String> errors = new ArrayList<>();
            worker.client().end(true, errors::add);
            worker.wire().await(() -> !errors.isEmpty());
            reply(worker);

            assertNull(errors.getFirst());
            assertEquals(0, world.admin().queue(QUEUE).messages());
            assertEquals(3, world.admin().queue("replies").messages());
        });
    }

    private static void reply(GatewayClient worker) throws IOException {
        List<String> errors = new ArrayList<>();
        worker.client().send(new ProtocolClient.Message("/queue/replies", true, Map.of(), new byte[1]), errors::add);
        worker.wire().await(() -> !errors.isEmpty());
        assertNull(errors.getFirst());
    }

    @Test
    void shouldTimeOutConsumersOfConnectionsOnBothSidesOfTheWrap() {
        world.run(() -> {
            for (int i = 0; i < 3; i++) {
                String queue = "hung" + i;
                world.set(queue, "ackTimeoutMs", DeliveryFixture.TIMEOUT_MS);
                Session session = world.session(Session.CLIENT_ACKNOWLEDGE, "");
                send(session, queue, "hung");
                session.createConsumer(session.createQueue(queue)).receive(1_000);
                if (i == 0) {
                    Counters.of("ConnectionRegistry", world.broker()).leave(0);
                }
            }

            pass(LATEST_MS);

            for (int i = 0; i < 3; i++) {
                assertEquals(1, world.count("queue://hung" + i, "ackTimeouts"));
            }
        });
    }

    @Test
    void shouldNotGiveANewConsumerTheGroupOfAClosedOne() {
        world.run(() -> {
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer owner = consumer(session);
            world.fill(QUEUE, 2);
            assertEquals("0#1", describe(owner.receive(1_000)));
            owner.close();
            Counters.of("MessageGroupAssignments", world.broker()).leave(0);
            Session other = world.session(Session.AUTO_ACKNOWLEDGE, "");
            MessageConsumer competitor = consumer(other);
            Message message = other.createTextMessage("other");
            message.setStringProperty("JMSXGroupID", "other");
            other.createProducer(other.createQueue(QUEUE)).send(message);
            world.fill(QUEUE, 1);

            assertEquals(List.of("other#1"), drain(competitor));
            session.commit();
            assertEquals(List.of("1#1", "0#1"), drain(competitor));
        });
    }
}
