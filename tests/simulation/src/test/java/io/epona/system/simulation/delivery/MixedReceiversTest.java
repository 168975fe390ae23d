package io.epona.system.simulation.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.SimulatedStream;
import io.epona.testing.Extended;
import io.epona.testing.SeedTests;
import io.epona.testing.Seeds;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Random receives, rollbacks and reopened consumers on a backlog that is large enough for a slow start. Each receiver
 * has a selector of its own, so its next message is known exactly.
 */
class MixedReceiversTest {
    private static final int RECEIVERS = 3;
    private static final int STEPS = 300;

    @TestFactory
    @Extended
    Stream<DynamicTest> shouldReceiveEachMessageOnceAndInOrder() {
        return SeedTests.of(Seeds.soakOr(Seeds.series(2, 4)), seed -> {
            try (DeliveryFixture world = new DeliveryFixture(seed)) {
                world.run(() -> new Trial(world, seed).run());
            }
        });
    }

    private static final class Trial {
        private final DeliveryFixture world;
        private final Random random;
        private final List<Receiver> receivers = new ArrayList<>();
        private final Session sending;
        private final boolean hasGroups;
        private final boolean hasFaults;
        private int socketCount;

        Trial(DeliveryFixture world, long seed) throws JMSException {
            this.world = world;
            random = new Random(new SplittableRandom(seed).nextLong());
            hasGroups = random.nextInt(4) == 0;
            hasFaults = random.nextBoolean();
            sending = world.session(Session.SESSION_TRANSACTED, "");
        }

        void run() throws JMSException {
            world.set(Jobs.NAME, "maxDeliveries", 0);
            world.set(Jobs.NAME, "redeliveryDelayMs", 0);
            for (int store = 0; store < RECEIVERS; store++) {
                receivers.add(new Receiver(store));
                send();
            }
            world.network().onConnected(_ -> socketCount++);
            for (int step = 0; step < STEPS; step++) {
                act(pick(receivers), random.nextInt(100));
            }
            for (Receiver receiver : receivers) {
                receiver.receive(Integer.MAX_VALUE);
                receiver.settle();
                assertNull(receiver.consumer.receive(100));
                receiver.connection.close();
            }
            assertTrue(hasFaults || socketCount == 0, "reconnected without a fault");
            assertEquals(0, world.admin().queue(Jobs.NAME).messages());
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private void act(Receiver receiver, int action) throws JMSException {
            if (action < 40) {
                receiver.receive(1 + random.nextInt(6));
            } else if (action < 52) {
                receiver.settle();
            } else if (action < 72) {
                receiver.rollBack();
            } else if (action < 82) {
                for (int left = random.nextInt(4); left > 0; left--) {
                    receiver.reopen();
                    receiver.receive(1);
                }
            } else if (action < 87) {
                send();
            } else if (action < 90) {
                receiver.connection.stop();
                receiver.rollBack();
                receiver.connection.start();
            } else if (action < 94 && hasFaults) {
                SimulatedStream toClient = pick(world.sockets()).toClient();
                toClient.breakOffAfter(1 + random.nextInt(3_000), () -> toClient.reset(0));
            } else {
                DeliveryFixture.pass(pick(List.of(1, 2, 3, 200)));
            }
        }

        private void send() throws JMSException {
            MessageProducer producer = sending.createProducer(sending.createQueue(Jobs.NAME));
            for (int i = 0; i < 20; i++) {
                Receiver receiver = pick(receivers);
                Message job = sending.createTextMessage(receiver.store + "-" + receiver.sentCount++);
                job.setIntProperty("store", receiver.store);
                job.setStringProperty("padding", "x".repeat(1_024));
                if (hasGroups) {
                    job.setStringProperty("JMSXGroupID", "g" + receiver.store);
                }
                producer.send(job);
            }
            sending.commit();
        }

        private final class Receiver {
            private final int store;
            private final Connection connection;
            private final Session session;
            private MessageConsumer consumer;
            private Message last;
            private int sentCount;
            private int receivedCount;
            private int settledCount;

            Receiver(int store) throws JMSException {
                this.store = store;
                String prefetch = pick(List.of("", "", "&prefetchMessages=8", "&prefetchBytes=8000"));
                connection = world.connection(world.process(), prefetch + pick(List.of("", "&asyncAcknowledge=1")));
                int mode = pick(List.of(Session.SESSION_TRANSACTED, Session.CLIENT_ACKNOWLEDGE));
                session = connection.createSession(mode);
                open();
            }

            private void open() throws JMSException {
                consumer = session.createConsumer(session.createQueue(Jobs.NAME), "store = " + store);
            }

            void reopen() throws JMSException {
                consumer.close();
                if (random.nextBoolean()) {
                    settle();
                }
                open();
            }

            void receive(int limit) throws JMSException {
                for (int i = 0; i < limit && receivedCount < sentCount; i++) {
                    last = hasFaults || random.nextBoolean() ? consumer.receive(20_000) : consumer.receiveNoWait();
                    assertEquals(store + "-" + receivedCount++, last == null ? null : last.getBody(String.class));
                }
            }

            void settle() throws JMSException {
                if (session.getTransacted()) {
                    session.commit();
                } else if (last != null) {
                    last.acknowledge();
                }
                settledCount = receivedCount;
            }

            void rollBack() throws JMSException {
                if (session.getTransacted()) {
                    session.rollback();
                } else {
                    session.recover();
                }
                receivedCount = settledCount;
            }
        }
    }
}
