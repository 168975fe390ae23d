package io.epona.system.simulation.shard;

import static io.epona.system.simulation.shard.MoveScenario.BOUNDED;
import static io.epona.system.simulation.shard.MoveScenario.NAME;
import static io.epona.system.simulation.shard.MoveScenario.ORDERS;
import static io.epona.system.simulation.shard.MoveScenario.PAST_DEADLINE_MS;
import static io.epona.system.simulation.shard.MoveScenario.REPORTS;
import static io.epona.system.simulation.shard.MoveScenario.SOON_MS;
import static io.epona.system.simulation.shard.MoveScenario.pass;
import static io.epona.system.simulation.shard.MoveScenario.send;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.BranchXid;
import io.epona.system.simulation.SimulatedShards;
import io.epona.testing.Extended;
import jakarta.jms.BytesMessage;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XASession;
import java.util.List;
import java.util.Map;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that could take the part of a shard's reserve without which compaction cannot free a full disk. */
@Extended
class ShardReserveSimulationTest {
    private static final int KIB = 1024;
    private static final BranchXid XID = BranchXid.of(1, new byte[] {1}, new byte[] {1});

    private SimulatedShards shards;
    private Session sender;

    private void connect(SimulatedShards started) {
        shards = started;
        shards.run(_ -> sender = shards.connect().createSession());
    }

    @AfterEach
    void close() {
        shards.close();
    }

    private void sendBytes(Queue queue, int length) throws JMSException {
        BytesMessage message = sender.createBytesMessage();
        message.writeBytes(new byte[length]);
        sender.createProducer(queue).send(message);
    }

    /** The bodies are admitted by their length, but their chunks do not fill the segments. */
    @Test
    void shouldKeepServingAfterBodiesThatAlmostFit() {
        connect(new SimulatedShards(false));
        shards.run(_ -> {
            MessageConsumer consumer = sender.createConsumer(ORDERS);
            shards.broker(0).setDiskSize(1_216 * KIB);
            for (int kib = 1_040; kib >= 960; kib -= 8) {
                int length = kib * KIB;
                assertThrows(ResourceAllocationException.class, () -> sendBytes(ORDERS, length));
                pass(PAST_DEADLINE_MS);

                send(sender, ORDERS, "small");
                assertEquals("small", consumer.receive(SOON_MS).getBody(String.class));
            }
        });
    }

    /** Each of these messages leaves almost half of its segment unused. */
    private void sendAwkwardMessages(int count) throws JMSException {
        for (int i = 0; i < count; i++) {
            sendBytes(ORDERS, 33 * KIB);
        }
    }

    private void receiveOrders(long count) throws JMSException {
        MessageConsumer consumer = sender.createConsumer(ORDERS);
        for (long i = 0; i < count; i++) {
            assertNotNull(consumer.receive(PAST_DEADLINE_MS));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 40})
    void shouldRollBackATransactionThatFitsOnlyByItsLength(int count) {
        connect(SimulatedShards.withDefaultLimits());
        shards.run(_ -> {
            shards.broker(0).setDiskSize((320L + 33 * count) * KIB);
            sender = shards.connect().createSession(Session.SESSION_TRANSACTED);
            sendAwkwardMessages(count);
            assertThrows(TransactionRolledBackException.class, sender::commit);

            pass(PAST_DEADLINE_MS);
            sendAwkwardMessages(1);
            sender.commit();
            receiveOrders(1);
        });
    }

    @Test
    void shouldRefuseATransferThatFitsOnlyByItsLength() {
        connect(new SimulatedShards(false));
        shards.run(admin -> {
            shards.broker(1).setDiskSize(448 * KIB);
            sendAwkwardMessages(7);
            JMSException e = assertThrows(
                    JMSException.class, () -> admin.shards().move("queue://" + NAME, List.of(1), false, BOUNDED));

            assertTrue(e.getMessage().contains("has earlier messages"), e.getMessage());
            receiveOrders(7);
            admin.shards().move("queue://" + NAME, List.of(1), false, BOUNDED);
        });
    }

    @Test
    void shouldRejectAMoveBetweenQueuesThatFitsOnlyByItsLength() {
        connect(new SimulatedShards(false));
        shards.run(admin -> {
            shards.broker(0).setDiskSize(2_304 * KIB);
            admin.createQueue("parked");
            sendAwkwardMessages(20);

            assertThrows(ResourceAllocationException.class, () -> admin.move(NAME, "parked", "", 20, _ -> {}));
            receiveOrders(20);
        });
    }

    private XAResource openXaSender() throws JMSException {
        XASession session = shards.connect().createXASession();
        sender = session;
        return session.getXAResource();
    }

    /** Prepares a branch whose parts have these numbers of messages. */
    private void prepare(XAResource resource, int... counts) throws JMSException, XAException {
        for (int part = 0; part < counts.length; part++) {
            resource.start(XID, part == 0 ? XAResource.TMNOFLAGS : XAResource.TMJOIN);
            sendAwkwardMessages(counts[part]);
            resource.end(XID, XAResource.TMSUCCESS);
        }
        resource.prepare(XID);
    }

    /** The larger second part is spilled when it ends. */
    @ParameterizedTest
    @ValueSource(ints = {10, 25})
    void shouldRollBackABranchThatFitsOnlyByItsLength(int secondCount) {
        connect(SimulatedShards.withDefaultLimits());
        shards.run(_ -> {
            shards.broker(0).setDiskSize(1_024 * KIB);
            XAException e = assertThrows(XAException.class, () -> prepare(openXaSender(), 10, secondCount));

            assertTrue(e.errorCode >= XAException.XA_RBBASE, e.toString());
            sender = shards.connect().createSession();
            sendAwkwardMessages(1);
            receiveOrders(1);
        });
    }

    @Test
    void shouldDeadLetterASpilledBranchOnlyOnceItsCopiesFit() {
        connect(SimulatedShards.withDefaultLimits());
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("deadLetterQueue", "dead"));
            shards.broker(0).setDiskSize(3_584 * KIB);
            assertDoesNotThrow(() -> prepare(openXaSender(), 40));

            assertEquals(
                    XAException.XAER_RMFAIL, assertThrows(XAException.class, () -> shards.deadLetter(XID)).errorCode);
            sender = shards.connect().createSession();
            sendAwkwardMessages(1);

            shards.broker(0).setDiskSize(8_192 * KIB);
            assertDoesNotThrow(() -> shards.deadLetter(XID));
            assertEquals(40, admin.queue("dead").messages());
        });
    }

    /** Other senders take all the room that the branch leaves them, and compaction may rewrite the branch meanwhile. */
    @ParameterizedTest
    @CsvSource({"1, 33000, false", "10, 33000, false", "10, 33000, true", "2000, 1, false", "2000, 1, true"})
    void shouldCommitAPreparedBranchOnAFullDisk(int count, int length, boolean isCompacted) {
        connect(SimulatedShards.withDefaultLimits());
        shards.run(admin -> {
            shards.broker(0).setDiskSize(4_096 * KIB);
            XAResource resource = openXaSender();
            assertDoesNotThrow(() -> {
                resource.start(XID, XAResource.TMNOFLAGS);
                for (int i = 0; i < count; i++) {
                    sendBytes(ORDERS, length);
                }
                resource.end(XID, XAResource.TMSUCCESS);
                resource.prepare(XID);
            });
            sender = shards.connect().createSession();
            if (isCompacted) {
                fillDisk();
                admin.purge(REPORTS.getQueueName(), "", Long.MAX_VALUE, _ -> {});
            }
            fillDisk();

            assertDoesNotThrow(() -> resource.commit(XID, false));

            assertEquals(count, admin.queue(NAME).messages());
            admin.purge(REPORTS.getQueueName(), "", Long.MAX_VALUE, _ -> {});
            pass(PAST_DEADLINE_MS);
            sendAwkwardMessages(1);
        });
    }

    private void fillDisk() {
        for (int round = 0; round < 3; round++) {
            pass(PAST_DEADLINE_MS);
            assertThrows(ResourceAllocationException.class, () -> {
                while (true) {
                    sendBytes(REPORTS, 20 * KIB);
                }
            });
        }
    }

    @Test
    void shouldNotPrepareABranchWhoseCommitWouldNotFit() {
        connect(SimulatedShards.withDefaultLimits());
        shards.run(_ -> {
            shards.broker(0).setDiskSize(1_024 * KIB);

            XAException e = assertThrows(XAException.class, () -> prepare(openXaSender(), 10));

            assertEquals(XAException.XA_RBOTHER, e.errorCode);
        });
    }

    /** Only a follower's disk is full, and each move writes several maps to its reserve. */
    @Test
    void shouldLeaveCompactionItsRoomDuringManyMoves() {
        connect(SimulatedShards.ofClusters());
        shards.run(admin -> {
            for (int rule = 0; rule < 12; rule++) {
                admin.shards().move("queue://other" + rule, List.of(1, 2), false, BOUNDED);
            }
            shards.broker(0).setDiskSize(2_048 * KIB);
            assertThrows(ResourceAllocationException.class, () -> {
                for (int sent = 1; true; sent++) {
                    sendBytes(sent % 6 == 0 ? ORDERS : REPORTS, 20 * KIB);
                }
            });
        });

        for (int move = 0; move < 20; move++) {
            List<Integer> target = List.of(1 + move % 2);
            shards.run(admin -> admin.shards().move("queue://other0", target, false, BOUNDED));
        }

        shards.run(admin -> {
            MessageConsumer consumer = sender.createConsumer(ORDERS);
            for (long left = admin.queue(NAME).messages(); left > 0; left--) {
                assertNotNull(consumer.receive(PAST_DEADLINE_MS));
            }
            // Only copying the reports frees the space of the orders.
            pass(120_000);
            sendBytes(ORDERS, 20 * KIB);
        });
    }
}
