package io.epona.system.simulation.delivery;

import static io.epona.system.simulation.DeliveryFixture.QUEUE;
import static io.epona.system.simulation.DeliveryFixture.TIMEOUT_MS;
import static io.epona.system.simulation.DeliveryFixture.consumer;
import static io.epona.system.simulation.DeliveryFixture.pass;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.EponaJms;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The acknowledgement timeout of a batch that the delivery rate holds up. */
class ThrottledBatchTest {
    private static final int BATCH = 40;

    private final DeliveryFixture world = new DeliveryFixture();

    @AfterEach
    void close() {
        world.close();
    }

    private void fill(String queue, int count, double rate) throws JMSException {
        world.set(queue, "deliveryRate", rate);
        world.fill(queue, count);
    }

    @ParameterizedTest
    @CsvSource({"1, 1000", "0.8, 0", "1, 1", "0.03, 1000"})
    void shouldCommitABatch(double rate, int prefetch) {
        world.run(() -> {
            fill(QUEUE, BATCH, rate);
            Session session = world.session(Session.SESSION_TRANSACTED, "&prefetchMessages=" + prefetch);
            MessageConsumer consumer = consumer(session);
            for (int i = 0; i < BATCH; i++) {
                consumer.receive();
                pass(100);
            }
            session.commit();
            assertEquals(0, world.timeouts());
        });
    }

    @Test
    void shouldCommitTheBatchesOfTheOthersWhenACompetitorCloses() {
        world.run(() -> {
            world.set(Jobs.NAME, "ackTimeoutMs", 2_000);
            world.set(Jobs.NAME, "deliveryRate", 0.25);
            Jobs.send(world, BATCH, 0);
            List<Coroutine> workers = new ArrayList<>();

            for (int i = 0; i < 3; i++) {
                workers.add(Coroutine.start(world.process(), "worker" + i, () -> {
                    try (Session session = world.session(Session.SESSION_TRANSACTED, "")) {
                        MessageConsumer consumer = Jobs.open(session);
                        for (int left = 3; left > 0; left--) {
                            consumer.receive();
                        }
                        session.commit();
                    }
                }));
            }
            while (!workers.stream().allMatch(Coroutine::isOver)) {
                pass(1_000);
            }

            assertEquals(BATCH - 9, world.admin().queue(Jobs.NAME).messages());
        });
    }

    @Test
    void shouldCommitABatchThatWaitsForAnotherQueue() {
        world.run(() -> {
            world.fill(QUEUE, 1);
            fill("rows", BATCH, 1);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            consumer(session).receive();
            for (int i = 0; i < BATCH; i++) {
                try (MessageConsumer rows = session.createConsumer(session.createQueue("rows"))) {
                    rows.receive();
                }
            }
            session.commit();
            assertEquals(0, world.timeouts());
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, BATCH / 2})
    void shouldCommitABranchOfSeveralParts(int partSize) {
        world.run(() -> {
            fill(QUEUE, BATCH, 1);
            Xid xid = BranchXid.of(606, new byte[] {1}, new byte[] {(byte) partSize});
            XASession session = world.xaSession();
            XAResource xa = session.getXAResource();
            MessageConsumer consumer = consumer(session);
            for (int part = 0; part < BATCH / partSize; part++) {
                xa.start(xid, part == 0 ? XAResource.TMNOFLAGS : XAResource.TMJOIN);
                for (int i = 0; i < partSize; i++) {
                    consumer.receive();
                }
                xa.end(xid, XAResource.TMSUCCESS);
            }
            xa.commit(xid, true);
            assertEquals(0, world.timeouts());
        });
    }

    @Test
    void shouldTimeOutAHungConsumerWhileACompetitorKeepsTheQueueThrottled() {
        world.run(() -> {
            fill(QUEUE, 1, 2);
            consumer(world.session(Session.SESSION_TRANSACTED, "")).receive();
            Session other = world.session(Session.AUTO_ACKNOWLEDGE, "");
            for (int i = 0; i < 100; i++) {
                other.createProducer(other.createQueue(QUEUE)).send(other.createMessage());
            }
            consumer(other).setMessageListener(_ -> {});
            pass(2 * TIMEOUT_MS);
            assertEquals(1, world.timeouts());
        });
    }

    @Test
    void shouldTimeOutAForgottenMessageWhileLaterOnesAreAcknowledged() {
        world.run(() -> {
            fill(QUEUE, 100, 2);
            MessageConsumer consumer = consumer(world.session(EponaJms.INDIVIDUAL_ACKNOWLEDGE, ""));
            consumer.receive();
            for (int i = 0; i < 60 && world.timeouts() == 0; i++) {
                consumer.receive().acknowledge();
            }
            assertEquals(1, world.timeouts());
        });
    }

    @Test
    void shouldTimeOutABatchThatIsSlowerThanTheRate() {
        world.run(() -> {
            fill(QUEUE, BATCH, 10);
            Session session = world.session(Session.SESSION_TRANSACTED, "");
            MessageConsumer consumer = consumer(session);
            for (int i = 0; i < BATCH; i++) {
                consumer.receive();
                pass(1_000);
            }
            assertThrows(JMSException.class, session::commit);
        });
    }
}
