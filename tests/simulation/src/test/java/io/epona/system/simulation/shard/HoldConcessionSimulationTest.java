package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.destination.delivery.RemainingKeys;
import io.epona.jms.EponaJms;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.GroupHash;
import io.epona.protocol.shard.HoldResolution;
import io.epona.protocol.shard.ShardRule;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.testing.Extended;
import io.epona.testing.Full;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits of what a move's source gives up for an overdue hold. */
@Extended
class HoldConcessionSimulationTest extends MoveScenario {
    private static final long OVERDUE_MS = 17_500;
    private static final Queue INPUT = new EponaQueue("input");

    private static Xid xid(int number) {
        return BranchXid.of(1, new byte[] {(byte) number}, new byte[1]);
    }

    /** The first half of the slots stays on shard 0 when a queue is spread over two shards. */
    private static String group(boolean stays) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "g" + number)
                .filter(name -> ShardRule.slotOfGroup(GroupHash.of(name)) < ShardRule.SLOTS / 2 == stays)
                .findFirst()
                .orElseThrow();
    }

    @Full
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepATransactionWhoseKeysStay(boolean isOlderThanMove) {
        shards.run(_ -> assertDoesNotThrow(() -> {
            XASession inDoubt = shards.connect().createXASession();
            inDoubt.getXAResource().start(xid(1), XAResource.TMNOFLAGS);
            send(inDoubt, ORDERS, group(false) + ":1");
            inDoubt.getXAResource().end(xid(1), XAResource.TMSUCCESS);
            inDoubt.getXAResource().prepare(xid(1));
            Session bystander = shards.connect().createSession(Session.SESSION_TRANSACTED);
            if (isOlderThanMove) {
                send(bystander, ORDERS, group(true) + ":1");
            }
            shards.start(other -> other.shards().move(RULE, List.of(0, 1), false, BOUNDED));
            pass(SOON_MS);
            listen(ORDERS);
            Session bulk = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(bulk, ORDERS, Collections.nCopies(1_100, group(false) + ":2").toArray(String[]::new));
            bulk.commit();
            pass(OVERDUE_MS);

            // The broker does not list the keys of more than 10,000 spilled sends.
            List<String> texts = Collections.nCopies(isOlderThanMove ? 1 : 10_500, group(true) + ":" + "x".repeat(100));
            send(bystander, ORDERS, texts.toArray(String[]::new));
            pass(2 * SOON_MS);

            bystander.commit();
        }));
    }

    @ParameterizedTest
    @CsvSource({"false,false", "true,false", "false,true"})
    void shouldRedeliverFirstAfterALongBranchIsRolledBack(boolean pollsEarly, boolean takesSecond) {
        shards.run(admin -> assertDoesNotThrow(() -> {
            XASession session = shards.connect().createXASession();
            XAResource resource = session.getXAResource();
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            resource.start(xid(1), XAResource.TMNOFLAGS);
            consumer.receive();
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2", "a:3");
            if (pollsEarly) {
                assertNull(consumer.receiveNoWait());
            }
            pass(OVERDUE_MS);
            if (takesSecond) {
                assertNotNull(consumer.receive(PAST_DEADLINE_MS));
            }

            resource.end(xid(1), XAResource.TMSUCCESS);
            resource.rollback(xid(1));

            resource.start(xid(2), XAResource.TMNOFLAGS);
            for (String text : List.of("a:1", "a:2", "a:3")) {
                assertEquals(text, consumer.receive(OVERDUE_MS).getBody(String.class));
            }
        }));
    }

    @Test
    void shouldLetASoleConsumerThatPollsPassItsOwnMessage() {
        shards.run(admin -> {
            Session session = shards.connect().createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            consumer.receive();
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2");

            assertNull(consumer.receiveNoWait());
            pass(OVERDUE_MS);

            assertNotNull(consumer.receiveNoWait());
        });
    }

    @Test
    void shouldRedeliverFirstAfterALongListenerHasTimedOut() {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("ackTimeoutMs", "18000"));
            List<String> texts = new ArrayList<>();
            shards.connect().createSession().createConsumer(ORDERS).setMessageListener(message -> {
                texts.add(assertDoesNotThrow(() -> message.getBody(String.class)));
                if (texts.size() == 1) {
                    pass(OVERDUE_MS + 2 * PAST_DEADLINE_MS);
                }
            });
            send(sender, ORDERS, "a:1");
            startMove(RULE);

            send(sender, ORDERS, "a:2");
            pass(OVERDUE_MS + 4 * PAST_DEADLINE_MS);

            assertEquals(List.of("a:1", "a:1", "a:2"), texts);
        });
    }

    @Full
    @ParameterizedTest
    @CsvSource({"0,2,1,false", "2,0,1,false", "0,2,300000,false", "2,0,1,true", "2,2,1,true"})
    void shouldUndoAllOfATransactionWithoutCountingADelivery(int source, int input, int length, boolean restarts) {
        shards.run(admin -> {
            admin.shards().move(RULE, List.of(source), false, BOUNDED);
            admin.shards().move("queue://input", List.of(input), false, BOUNDED);
            admin.setQueueProperties("input", true, Map.of("maxDeliveries", "1"));
            Session open = startJob(INPUT, "request");
            send(open, ORDERS, "a:" + "x".repeat(length));
            Coroutine move = startMove(RULE);
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "a:2");
            pass(OVERDUE_MS);
            assertTrue(move.isOver());
            if (restarts) {
                shards.broker(source).stop(SimulatedBroker.Stop.POWER_LOSS);
                shards.broker(source).start();
                pass(PAST_DEADLINE_MS);
            }

            assertThrows(TransactionRolledBackException.class, open::commit);

            pass(SOON_MS);
            assertEquals(List.of("a:2"), orders);
            assertEquals(1, admin.queue("input").messages());
        });
    }

    @Full
    @ParameterizedTest
    @CsvSource({"0,true", "2,true", "2,false"})
    void shouldUndoAllOfABranchWithoutCountingADelivery(int input, boolean isEnded) {
        shards.run(admin -> assertDoesNotThrow(() -> {
            admin.shards().move("queue://input", List.of(input), false, BOUNDED);
            admin.setQueueProperties("input", true, Map.of("maxDeliveries", "1"));
            send(sender, INPUT, "request");
            XASession open = shards.connect().createXASession();
            XAResource resource = open.getXAResource();
            resource.start(xid(1), XAResource.TMNOFLAGS);
            open.createConsumer(INPUT).receive();
            send(open, ORDERS, "a:1");
            if (isEnded) {
                resource.end(xid(1), XAResource.TMSUCCESS);
            }
            Coroutine move = startMove(RULE);
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "a:2");
            pass(OVERDUE_MS);
            assertTrue(move.isOver());

            assertThrows(XAException.class, () -> {
                if (!isEnded) {
                    resource.end(xid(1), XAResource.TMSUCCESS);
                }
                resource.prepare(xid(1));
            });

            open.close();
            pass(SOON_MS);
            assertEquals(List.of("a:2"), orders);
            assertEquals(1, admin.queue("input").messages());
        }));
    }

    @Test
    void shouldIgnoreAQueryBeforeTheDeadline() {
        shards.run(admin -> {
            Session open = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(open, ORDERS, "a:1");
            HandoverSteps.assign(admin, RULE, 1);
            long id = GroupHash.of("queue://" + NAME + "\n\n");
            byte[] keys = new RemainingKeys(RemainingKeys.ALL, false, 0).encode(id);
            long version = admin.shards().status().version();

            HandoverSteps.relay(admin, new HoldResolution(0, 1, version, 0, 0, keys));
            pass(SOON_MS);

            open.commit();
        });
    }
}
