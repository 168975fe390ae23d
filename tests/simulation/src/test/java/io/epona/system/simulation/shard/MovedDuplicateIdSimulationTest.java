package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A duplicate id is stored once during and after a move. */
class MovedDuplicateIdSimulationTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final String RULE = "queue://orders";
    private static final String ID = "JMS_Epona_DuplicateId";

    private final SimulatedShards shards = new SimulatedShards(false);

    @AfterEach
    void close() {
        shards.close();
    }

    private static void send(Session session, String key, String id) throws JMSException {
        Message message = session.createTextMessage(id);
        message.setStringProperty(key, id);
        session.createProducer(ORDERS).send(message);
    }

    private List<String> consume() throws JMSException {
        MessageConsumer consumer = shards.connect().createSession().createConsumer(ORDERS, ID + " IS NOT NULL");
        return consume(consumer);
    }

    private static List<String> consume(MessageConsumer consumer) throws JMSException {
        List<String> ids = new ArrayList<>();
        for (Message next = consumer.receive(2_000); next != null; next = consumer.receive(2_000)) {
            ids.add(next.getBody(String.class));
        }
        return ids;
    }

    private Coroutine repeat(String id, int mode) {
        return shards.start(_ -> {
            Session session = shards.connect().createSession(mode);
            send(session, ID, id);
            if (session.getTransacted()) {
                session.commit();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetOnlyTheRepeatsOfAnOpenTransactionWaitForItsOutcome(boolean commits) {
        shards.run(admin -> {
            Session first = shards.connect().createSession(Session.SESSION_TRANSACTED);
            Session other = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(first, ID, "a");
            send(other, ID, "b");
            HandoverSteps.assign(admin, RULE, 1);
            Coroutine move = shards.start(mover -> mover.shards().resume(MoveOptions.DEFAULT));
            Coroutine plain = repeat("a", Session.AUTO_ACKNOWLEDGE);
            Coroutine transacted = repeat("a", Session.SESSION_TRANSACTED);
            send(shards.connect().createSession(), ID, "c");
            Coroutine.delay(VirtualScheduler.ms(200));

            if (commits) {
                first.commit();
            } else {
                first.rollback();
            }
            Coroutine.await(() -> plain.isOver() && transacted.isOver());
            other.commit();
            Coroutine.await(move::isOver);

            assertEquals(List.of("a", "b", "c"), consume().stream().sorted().toList());
        });
    }

    @Extended
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetANonPersistentRepeatWaitToo(boolean isSessionOpen) {
        shards.run(admin -> {
            admin.shards().move("queue://other", List.of(1), false, MoveOptions.DEFAULT);
            Session first = shards.connect().createSession(Session.SESSION_TRANSACTED);
            Session session = shards.connect().createSession();
            if (isSessionOpen) {
                session.createProducer(new EponaQueue("other")).send(session.createMessage());
            }
            send(first, ID, "a");
            HandoverSteps.assign(admin, RULE, 1);
            Coroutine repeat = shards.start(_ -> {
                for (String id : List.of("b", "c", "a", "d")) {
                    Message message = session.createTextMessage(id);
                    message.setStringProperty(ID, id);
                    session.createProducer(ORDERS).send(message, DeliveryMode.NON_PERSISTENT, 4, 0);
                }
                session.close();
            });
            Coroutine.delay(VirtualScheduler.ms(200));

            first.commit();
            admin.shards().resume(MoveOptions.DEFAULT);
            Coroutine.await(repeat::isOver);

            assertEquals(List.of("a", "b", "c", "d"), consume());
        });
    }

    /** The larger branch is spilled to the journal. */
    @Extended
    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void shouldRememberTheIdsOfAPreparedBranchThroughRestarts(int paddingCount) {
        Xid xid = BranchXid.of(1, ("moved-id" + paddingCount).getBytes(StandardCharsets.UTF_8), new byte[0]);
        shards.run(admin -> {
            XASession session = shards.connect().createXASession();
            XAResource resource = session.getXAResource();
            assertDoesNotThrow(() -> resource.start(xid, XAResource.TMNOFLAGS));
            send(session, ID, "a");
            for (int i = 0; i < paddingCount; i++) {
                send(session, "padding", "x".repeat(20_000));
            }
            assertDoesNotThrow(() -> resource.end(xid, XAResource.TMSUCCESS));
            assertDoesNotThrow(() -> resource.prepare(xid));
            restart(0);
            HandoverSteps.assign(admin, RULE, 1);
            restart(1);
            Coroutine repeat = repeat("a", Session.AUTO_ACKNOWLEDGE);
            Coroutine.delay(VirtualScheduler.ms(200));

            assertDoesNotThrow(() -> resource.commit(xid, false));
            admin.shards().resume(MoveOptions.DEFAULT);
            Coroutine.await(repeat::isOver);

            assertEquals(List.of("a"), consume());
        });
    }

    private void restart(int shard) {
        shards.broker(shard).stop(SimulatedBroker.Stop.POWER_LOSS);
        shards.broker(shard).start();
        Coroutine.delay(VirtualScheduler.ms(10_000));
    }

    @Extended
    @ParameterizedTest
    @CsvSource({ID + "," + ID, "_AMQ_DUPL_ID,_AMQ_DUPL_ID", "_AMQ_DUPL_ID," + ID})
    void shouldKeepMessagesWithoutAGroupUniqueAndInOrderOnAnyPlacement(String key, String setting) {
        shards.run(admin -> {
            admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", setting));
            Connection connection = shards.connect();
            List<String> ids = new ArrayList<>();
            for (List<Integer> to : List.of(List.of(0), List.of(0, 1, 2), List.of(1, 2), List.of(0, 2))) {
                admin.shards().move(RULE, to, false, MoveOptions.DEFAULT);
                IntStream.range(0, 4).forEach(_ -> ids.add("id" + ids.size()));
                for (String id : ids) {
                    send(connection.createSession(), key, id);
                }
            }

            assertEquals(ids, consume(connection.createSession().createConsumer(ORDERS)));
        });
    }
}
