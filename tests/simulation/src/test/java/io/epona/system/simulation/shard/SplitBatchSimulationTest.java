package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.SimulatedShards;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.VirtualScheduler;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.XASession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A consumer has the start of its batch from a move's source, and the target holds the rest. */
class SplitBatchSimulationTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final List<String> BATCH = List.of("first", "second", "third");
    private static final MoveOptions BOUNDED = new MoveOptions(Duration.ofMinutes(2), false, _ -> {});

    private final SimulatedShards shards = new SimulatedShards(false);
    private final List<String> batch = new ArrayList<>();
    private final List<String> settled = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private Session sender;

    @AfterEach
    void close() {
        shards.close();
    }

    /** All texts have one key, since they come from one session. */
    private void send(String group, List<String> texts) throws JMSException {
        sender = sender == null ? shards.connect().createSession() : sender;
        for (String text : texts) {
            Message message = sender.createTextMessage(text);
            message.setStringProperty("JMSXGroupID", group);
            sender.createProducer(ORDERS).send(message);
        }
    }

    /** Any failed attempt would dead-letter a message. */
    private void splitBatch(EponaAdmin admin, String group) throws JMSException {
        admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1"));
        send(group, BATCH.subList(0, 1));
        Coroutine.await(() -> !batch.isEmpty());
        HandoverSteps.assign(admin, "queue://orders", 1);
        send(group, BATCH.subList(1, BATCH.size()));
    }

    private void add(Session session, Message message) {
        try {
            batch.add(message.getBody(String.class));
            if (batch.size() < BATCH.size()) {
                return;
            } else if (session.getTransacted()) {
                session.commit();
            } else {
                message.acknowledge();
            }
            settled.addAll(batch);
        } catch (JMSException e) {
            failures.add(e.getErrorCode() + " " + e.getMessage());
        }
        batch.clear();
    }

    private void consume(int mode, String style) throws JMSException {
        Session session = shards.connect().createSession(mode);
        MessageConsumer consumer = session.createConsumer(ORDERS);
        if (style.equals("listener")) {
            consumer.setMessageListener(message -> add(session, message));
            return;
        }
        while (settled.isEmpty()) {
            Message message = style.equals("blocking") ? consumer.receive() : consumer.receiveNoWait();
            if (message == null) {
                Coroutine.delay(VirtualScheduler.ms(300));
            } else {
                add(session, message);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, blocking, g", "0, blocking,", "0, polling, g", "0, listener, g", "2, blocking, g", "2, listener,"})
    void shouldRecallTheBatchAndRedeliverItInOrder(int mode, String style, String group) {
        shards.start(_ -> consume(mode, style));
        shards.run(admin -> {
            splitBatch(admin, group);

            admin.shards().resume(BOUNDED);

            Coroutine.delay(VirtualScheduler.ms(30_000));
            assertEquals(BATCH, settled, failures::toString);
            assertEquals(1, failures.size(), failures::toString);
            assertTrue(failures.getFirst().contains(ErrorCode.ACK_TIMED_OUT.label()), failures::toString);
            assertEquals(0, admin.queue("orders").messages());
        });
    }

    @Test
    void shouldNotLetHeldMessagesOvertakeTheRecalledOneDespiteARedeliveryDelay() {
        shards.start(_ -> {
            MessageConsumer consumer =
                    shards.connect().createSession(Session.SESSION_TRANSACTED).createConsumer(ORDERS);
            while (batch.size() <= BATCH.size()) {
                batch.add(consumer.receive().getBody(String.class));
            }
        });
        shards.run(admin -> {
            admin.setQueueProperties("orders", true, Map.of("redeliveryDelayMs", "20000"));
            splitBatch(admin, null);

            admin.shards().resume(BOUNDED);

            Coroutine.delay(VirtualScheduler.ms(30_000));
            assertEquals(List.of("first", "first", "second", "third"), batch);
        });
    }

    @Test
    void shouldRollBackAnXaBranchWhoseBatchIsRecalled() {
        shards.start(_ -> {
            XASession session = shards.connect().createXASession();
            MessageConsumer consumer = session.createConsumer(ORDERS);
            for (byte attempt = 1; settled.isEmpty(); attempt++) {
                consumeInBranch(session.getXAResource(), consumer, BranchXid.of(1, new byte[] {attempt}, new byte[1]));
            }
        });
        shards.run(admin -> {
            splitBatch(admin, "g");

            admin.shards().resume(BOUNDED);

            Coroutine.delay(VirtualScheduler.ms(30_000));
            assertEquals(BATCH, settled, failures::toString);
            assertEquals(1, failures.size(), failures::toString);
        });
    }

    private void consumeInBranch(XAResource resource, MessageConsumer consumer, Xid xid) throws JMSException {
        try {
            resource.start(xid, XAResource.TMNOFLAGS);
            while (batch.size() < BATCH.size()) {
                batch.add(consumer.receive().getBody(String.class));
            }
            resource.end(xid, XAResource.TMSUCCESS);
            resource.commit(xid, true);
            settled.addAll(batch);
        } catch (XAException e) {
            assertTrue(e.errorCode >= XAException.XA_RBBASE && e.errorCode <= XAException.XA_RBEND, e::toString);
            failures.add(e.toString());
            rollBack(resource, xid);
        }
        batch.clear();
    }

    private static void rollBack(XAResource resource, Xid xid) {
        try {
            resource.rollback(xid);
        } catch (XAException e) {
            assertEquals(XAException.XAER_NOTA, e.errorCode);
        }
    }

    @Test
    void shouldRecallABatchWhoseGroupsGoToDifferentShards() {
        shards.run(admin -> {
            Session session = shards.connect().createSession(Session.SESSION_TRANSACTED);
            session.createConsumer(ORDERS).setMessageListener(_ -> batch.add("received"));
            for (int group = 0; group < 10; group++) {
                send("g" + group, List.of("first"));
            }
            Coroutine.await(() -> batch.size() == 10);

            admin.shards().move("queue://orders", List.of(1, 2), false, BOUNDED);

            assertEquals(0, admin.shards().status().shards().getFirst().messages());
            assertEquals(10, admin.queue("orders").messages());
        });
    }

    @Test
    void shouldRecallWhatAnIdleConsumerHasPrefetched() {
        shards.run(admin -> {
            MessageConsumer idle = shards.connect().createSession().createConsumer(ORDERS);
            send("g", BATCH);
            HandoverSteps.assign(admin, "queue://orders", 1);

            admin.shards().resume(BOUNDED);

            assertEquals(List.of("first#1", "second#1", "third#1"), DeliveryFixture.drain(idle));
        });
    }

    @Test
    void shouldWaitForAConsumerThatWorksOnAnIncompleteBatch() {
        shards.run(admin -> {
            Session session = shards.connect().createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send("g", BATCH.subList(0, 1));
            add(session, consumer.receive());
            assertNull(consumer.receive(100));
            HandoverSteps.assign(admin, "queue://orders", 1);

            JMSException blocked =
                    assertThrows(JMSException.class, () -> admin.shards().resume(BOUNDED));

            assertTrue(blocked.getMessage().contains("a message is in flight"), blocked.getMessage());
            assertNull(consumer.receive(100));
            session.commit();
            admin.shards().resume(BOUNDED);
            assertEquals(0, admin.queue("orders").messages());
        });
    }
}
