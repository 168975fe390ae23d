package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TransactionRolledBackException;
import jakarta.jms.XASession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Holds that the reports of the sources do not end, and restarts of the target that holds. */
@Extended
class HoldDeadlineSimulationTest extends MoveScenario {
    private static final long OVERDUE_MS = 17_500;

    private static void configure(EponaAdmin admin, String property) throws JMSException {
        if (property != null) {
            admin.setQueueProperties(NAME, true, Map.of(property.split("=")[0], property.split("=")[1]));
        }
    }

    @ParameterizedTest
    @CsvSource({",a:2", "exclusive=true,b:1", "lastValueKey=symbol,b:1"})
    void shouldRollBackATransactionThatKeepsAConsumerWaiting(String property, String other) {
        shards.run(admin -> {
            configure(admin, property);
            admin.setQueueProperties("input", true, Map.of("maxDeliveries", "1"));
            Session open = startJob(new EponaQueue("input"), "request");
            send(open, ORDERS, "a:1");
            Coroutine move = startMove(RULE);
            List<String> orders = listen(ORDERS);
            send(open, ORDERS, "a:1b");
            sendExpiring(other);
            pass(OVERDUE_MS);

            assertEquals(List.of(other), orders);
            assertTrue(move.isOver());
            assertThrows(TransactionRolledBackException.class, open::commit);
            send(open, ORDERS, "a:again");
            open.commit();
            pass(SOON_MS);
            assertEquals(List.of(other, "a:again"), orders);
            assertEquals(1, admin.queue("input").messages());
        });
    }

    @Test
    void shouldKeepATransactionThatDelaysNobody() {
        shards.run(admin -> {
            Session open = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(open, ORDERS, "a:1");
            HandoverSteps.assign(admin, RULE, 1);
            List<String> orders = listen(ORDERS);
            send(open, ORDERS, "a:2");
            send(sender, ORDERS, "b:1");
            pass(OVERDUE_MS);

            open.commit();
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("b:1", "a:1", "a:2"), orders);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRollBackABranchOnlyBeforeItIsPrepared(boolean isPrepared) {
        shards.run(_ -> assertDoesNotThrow(() -> {
            XASession open = shards.connect().createXASession();
            XAResource resource = open.getXAResource();
            Xid xid = BranchXid.of(1, new byte[] {'h'}, new byte[1]);
            resource.start(xid, XAResource.TMNOFLAGS);
            send(open, ORDERS, "a:1");
            resource.end(xid, XAResource.TMSUCCESS);
            if (isPrepared) {
                resource.prepare(xid);
            }
            startMove(RULE);
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "a:2");
            pass(OVERDUE_MS);

            if (isPrepared) {
                resource.commit(xid, false);
            } else {
                assertThrows(XAException.class, () -> resource.prepare(xid));
            }
            pass(SOON_MS);
            assertEquals(isPrepared ? List.of("a:1", "a:2") : List.of("a:2"), orders);
        }));
    }

    @ParameterizedTest
    @CsvSource({",''", ",a:", "exclusive=true,a:", "lastValueKey=symbol,''"})
    void shouldLetASoleConsumerPassItsOwnMessageUntilItRecovers(String property, String group) {
        shards.run(admin -> {
            configure(admin, property);
            Session session = shards.connect().createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send(sender, ORDERS, group + "1");
            consumer.receive();
            startMove(RULE);
            send(sender, ORDERS, group + "2");

            consumer.receive(OVERDUE_MS).acknowledge();
            session.recover();
            send(sender, ORDERS, group + "3");
            pass(SOON_MS / 2);

            assertEquals(group + "1", consumer.receive(PAST_DEADLINE_MS).getBody(String.class));
            assertEquals(group + "3", consumer.receive(PAST_DEADLINE_MS).getBody(String.class));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetEachOfSeveralConsumersContinueItsOwnGroupUntilItRecovers(boolean shareConnection) {
        shards.run(_ -> {
            Connection shared = shards.connect();
            Map<String, Session> sessions = new TreeMap<>();
            Map<String, MessageConsumer> owners = new TreeMap<>();
            for (String group : List.of("a:", "b:")) {
                Session session =
                        (shareConnection ? shared : shards.connect()).createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
                sessions.put(group, session);
                owners.put(group, session.createConsumer(ORDERS, "JMSXGroupID = '" + group.charAt(0) + "'"));
                send(sender, ORDERS, group + "1");
                owners.get(group).receive();
            }
            List<String> others = listen(shared.createSession().createConsumer(ORDERS), 0);
            startMove(RULE);
            sendExpiring("a:2");
            send(sender, ORDERS, "b:2", "c:1");
            for (String group : owners.keySet()) {
                Message next = owners.get(group).receive(OVERDUE_MS + PAST_DEADLINE_MS);
                assertEquals(group + "2", next.getBody(String.class));
            }
            assertEquals(List.of("c:1"), others);

            owners.get("b:").close();
            sessions.get("b:").recover();
            send(sender, ORDERS, "b:3");
            pass(2 * PAST_DEADLINE_MS);
            assertEquals(List.of("c:1", "b:1", "b:2", "b:3"), others);
        });
    }

    @ParameterizedTest
    @CsvSource({
        "false,,0,3000",
        "true,,0,3000",
        "true,,0,1000",
        "true,maxAgeMs=3600000,0,3000",
        "true,maxAgeMs=3600000,65000,3000"
    })
    void shouldRecallAContinuedGroupFromAConsumerThatLosesTheSource(
            boolean isSole, String property, long workMs, long awayMs) {
        shards.run(admin -> {
            configure(admin, "atLimit=dropOldest");
            configure(admin, property);
            Session second = shards.connect().createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            MessageConsumer owner = shards.connect()
                    .createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            owner.receive();
            MessageConsumer early = isSole ? null : second.createConsumer(ORDERS);
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2", "a:3");
            owner.receive(OVERDUE_MS + PAST_DEADLINE_MS).acknowledge();

            pass(workMs);
            shards.cutNewestLink(0);
            pass(awayMs);
            MessageConsumer heir = isSole ? second.createConsumer(ORDERS) : early;
            Message redelivered = heir.receive(PAST_DEADLINE_MS);

            assertEquals("a:1", redelivered.getBody(String.class));
            assertNull(owner.receive(PAST_DEADLINE_MS));
            redelivered.acknowledge();
            assertEquals("a:3", owner.receive(2 * PAST_DEADLINE_MS).getBody(String.class));
        });
    }

    @Test
    void shouldLeaveTimeForARecallAfterARestartOfTheSource() {
        shards.run(admin -> {
            Connection owner = shards.connect();
            send(sender, ORDERS, "a:1");
            owner.createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS)
                    .receive();
            HandoverSteps.assign(admin, RULE, 1);
            shards.broker(0).stop(SimulatedBroker.Stop.GRACEFUL);
            pass(SOON_MS);
            owner.close();
            shards.broker(0).start();

            // The opening waits for the former consumer, so the times count from its beginning.
            List<List<String>> opened = new ArrayList<>();
            Coroutine.start(Coroutine.current().process(), "listener", () -> opened.add(listen(ORDERS)));

            pass(PAST_DEADLINE_MS - SOON_MS);
            assertEquals(List.of(), opened.isEmpty() ? List.of() : opened.getFirst());
            pass(2 * SOON_MS);
            assertEquals(List.of(List.of("a:1")), opened);
        });
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_000})
    void shouldNotForgetAConsumersWaitIfItIsBusyAtTheDeadline(long workMs) {
        shards.run(admin -> {
            MessageConsumer owner = shards.connect()
                    .createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            owner.receive();
            HandoverSteps.assign(admin, RULE, 1);
            sender.createProducer(ORDERS).send(messageOf(sender, "a:2"), DeliveryMode.PERSISTENT, 4, 1_000 + workMs);
            assertNull(owner.receive(14_500));
            pass(workMs);

            assertEquals("a:2", owner.receive(OVERDUE_MS).getBody(String.class));
        });
    }

    @Test
    void shouldNotBeginTheDeadlineAgainAfterARestartOfTheTarget() {
        shards.run(admin -> {
            MessageConsumer owner = shards.connect()
                    .createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            owner.receive();
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2");
            assertNull(owner.receive(14_000));

            shards.broker(1).stop(SimulatedBroker.Stop.POWER_LOSS);
            pass(SOON_MS);
            shards.broker(1).start();

            assertEquals("a:2", owner.receive(3 * PAST_DEADLINE_MS).getBody(String.class));

            // The next restart recalls this message from the prefetch buffer.
            send(sender, ORDERS, "a:3");
            pass(SOON_MS);
            shards.broker(1).stop(SimulatedBroker.Stop.POWER_LOSS);
            pass(SOON_MS);
            shards.broker(1).start();
            pass(PAST_DEADLINE_MS);
            assertEquals("a:3", owner.receive(2 * PAST_DEADLINE_MS).getBody(String.class));
        });
    }

    @Test
    void shouldRecallAContinuedGroupAfterARestartOfTheTarget() {
        shards.run(admin -> {
            Session second = shards.connect().createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            MessageConsumer owner = shards.connect()
                    .createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            owner.receive();
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2", "a:3");
            owner.receive(OVERDUE_MS + PAST_DEADLINE_MS).acknowledge();
            shards.broker(1).stop(SimulatedBroker.Stop.POWER_LOSS);
            pass(SOON_MS);
            shards.broker(1).start();
            pass(PAST_DEADLINE_MS);

            shards.cutNewestLink(0);

            assertEquals(
                    "a:1", second.createConsumer(ORDERS).receive(OVERDUE_MS).getBody(String.class));
            assertNull(owner.receive(PAST_DEADLINE_MS));
        });
    }

    @Test
    void shouldNotExpireWhatItHoldsAgain() {
        shards.run(admin -> {
            configure(admin, "ackTimeoutMs=600000");
            MessageConsumer owner = shards.connect()
                    .createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            owner.receive();
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2");
            sender.createProducer(ORDERS).send(messageOf(sender, "a:3"), DeliveryMode.PERSISTENT, 4, 5_000);
            owner.receive(OVERDUE_MS + PAST_DEADLINE_MS);

            MessageConsumer rival = shards.connect().createSession().createConsumer(ORDERS);
            pass(PAST_DEADLINE_MS);
            assertNull(owner.receive(OVERDUE_MS));
            rival.close();

            assertEquals("a:3", owner.receive(PAST_DEADLINE_MS).getBody(String.class));
        });
    }

    @Test
    void shouldKeepAGroupTogetherThatATimeoutGivesToAnotherConsumer() {
        shards.run(admin -> {
            configure(admin, "ackTimeoutMs=20000");
            MessageConsumer consumer = shards.connect()
                    .createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE)
                    .createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            consumer.receive();
            List<String> others = listen(ORDERS);
            startMove(RULE);
            send(sender, ORDERS, "a:2");
            assertNull(consumer.receive(OVERDUE_MS));
            consumer.close();
            pass(OVERDUE_MS);
            assertEquals(List.of("a:1", "a:2"), others);
        });
    }

    @Test
    void shouldGiveNoOtherConsumerAGroupThatASoleOneHasPassed() {
        shards.run(_ -> {
            Session session = shards.connect().createSession(EponaJms.INDIVIDUAL_ACKNOWLEDGE);
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            consumer.receive();
            startMove(RULE);
            send(sender, ORDERS, "a:2");
            consumer.receive(OVERDUE_MS).acknowledge();

            consumer.close();
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "a:3");
            pass(SOON_MS);
            session.close();
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("a:1", "a:3"), orders);
        });
    }

    @Test
    void shouldHandOverARecalledMessageThatItsConsumerHasPassed() {
        shards.run(admin -> {
            Session session = shards.connect().createSession(Session.SESSION_TRANSACTED);
            MessageConsumer consumer = session.createConsumer(ORDERS);
            send(sender, ORDERS, "a:1");
            consumer.receive();
            HandoverSteps.assign(admin, RULE, 1);
            send(sender, ORDERS, "a:2");
            assertNotNull(consumer.receive(OVERDUE_MS));

            Coroutine move = startMove(RULE);
            consumer.receive(OVERDUE_MS);
            assertThrows(TransactionRolledBackException.class, session::commit);
            session.close();
            List<String> orders = listen(ORDERS);
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("a:1", "a:2"), orders);
            assertTrue(move.isOver());
        });
    }

    @Test
    void shouldHoldOnlyTheLastValueThatIsInFlight() {
        shards.run(admin -> {
            configure(admin, "lastValueKey=symbol");
            sendValue("x", "x1");
            Session worker = shards.connect().createSession(Session.SESSION_TRANSACTED);
            try (MessageConsumer consumer = worker.createConsumer(ORDERS)) {
                consumer.receive();
            }
            List<String> orders = listen(ORDERS);
            startMove(RULE);
            sendValue("x", "x2");
            sendValue("y", "y1");
            pass(PAST_DEADLINE_MS);

            worker.commit();
            pass(SOON_MS);

            assertEquals(List.of("y1", "x2"), orders);
        });
    }

    private void sendValue(String symbol, String text) throws JMSException {
        Message message = sender.createTextMessage(text);
        message.setStringProperty("symbol", symbol);
        sender.createProducer(ORDERS).send(message);
    }

    @Test
    void shouldPassALongBacklogWithUnknownKeysThatNoSelectorMatchesWithoutACommand() {
        shards.run(admin -> {
            Session bulk = shards.connect().createSession(Session.SESSION_TRANSACTED);
            MessageProducer producer = bulk.createProducer(ORDERS);
            producer.setDisableMessageID(true);
            for (int i = 0; i < 1_500; i++) {
                producer.send(bulk.createTextMessage("old"));
            }
            bulk.commit();
            List<String> selected = listen(shards.connect().createSession().createConsumer(ORDERS, "symbol = 'x'"), 0);
            HandoverSteps.assign(admin, RULE, 1);
            sendValue("x", "wanted");
            send(bulk, ORDERS, "new");
            bulk.commit();
            pass(OVERDUE_MS);
            assertEquals(List.of("wanted"), selected);

            List<String> all = listen(ORDERS);
            pass(2 * PAST_DEADLINE_MS);
            assertEquals(1_500, all.indexOf("new"));
        });
    }

    @Test
    void shouldKeepHoldingWhileTheSourceIsDown() {
        shards.run(admin -> {
            admin.shards().move(RULE, List.of(2), false, BOUNDED);
            send(sender, ORDERS, "1");
            HandoverSteps.assign(admin, RULE, 1);
            shards.broker(2).stop(SimulatedBroker.Stop.GRACEFUL);
            send(sender, ORDERS, "2");
            List<String> orders = listen(ORDERS);
            pass(OVERDUE_MS);

            shards.broker(2).start();
            pass(2 * PAST_DEADLINE_MS);

            assertEquals(List.of("1", "2"), orders);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldSpareHeldMessagesAcrossARestartOfTheTarget(boolean hasMoveEnded) {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("maxMessages", "1", "atLimit", "dropOldest"));
            sender.createConsumer(ORDERS).close();
            HandoverSteps.assign(admin, RULE, 1);
            List<String> sent = List.of("1", "2", "3");
            for (String text : sent) {
                sendExpiring(text);
            }
            pass(PAST_DEADLINE_MS);
            if (hasMoveEnded) {
                admin.shards().resume(BOUNDED);
            }

            restartTarget();
            admin.shards().resume(BOUNDED);
            MessageConsumer consumer = shards.connect().createSession().createConsumer(ORDERS);
            List<String> orders = listen(consumer, 0);
            pass(SOON_MS);
            assertEquals(sent, orders);

            consumer.close();
            pass(62_000);
            sendExpiring("stale");
            restartTarget();
            assertEquals(0, admin.queue(NAME).messages());
        });
    }

    @Test
    void shouldNotReportAMoveForEverOnAConnectionThatHasFailed() {
        shards.run(admin -> {
            HandoverSteps.assign(admin, RULE, 1);

            IntStream.range(0, 3).forEach(shard -> shards.broker(shard).stop(SimulatedBroker.Stop.GRACEFUL));
            pass(130_000);

            assertThrows(JMSException.class, admin.shards()::status);
        });
    }

    private void restartTarget() {
        shards.broker(1).stop(SimulatedBroker.Stop.POWER_LOSS);
        pass(SOON_MS);
        shards.broker(1).start();
        pass(PAST_DEADLINE_MS);
    }
}
