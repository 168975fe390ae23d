package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.BranchXid;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.GroupHash;
import io.epona.protocol.shard.ShardRule;
import io.epona.system.simulation.DeliveryFixture;
import io.epona.system.simulation.world.Coroutine;
import io.epona.system.simulation.world.SimulatedBroker;
import io.epona.system.simulation.world.VirtualScheduler;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.XASession;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The applications beside a move that has to wait, and beside a drain. */
@Extended
class MoveHoldSimulationTest extends MoveScenario {
    @Test
    void shouldNotWaitForAnIdleCachedConsumer() {
        shards.run(_ -> {
            MessageConsumer idle = shards.connect().createSession().createConsumer(REPORTS);
            send(sender, REPORTS, "first", "second");
            idle.receive();

            assertTrue(startMove(RULE).isOver());

            assertEquals(List.of("second#1"), DeliveryFixture.drain(idle));
        });
    }

    @Test
    void shouldReleaseEachQueueOnItsOwnAlsoAfterARestartOfTheTarget() {
        shards.run(_ -> {
            startJob(REPORTS, "long");
            send(sender, ORDERS, "before");
            Coroutine move = startMove(RULE);
            send(sender, ORDERS, "during");
            List<String> orders = listen(ORDERS);
            pass(SOON_MS);
            assertEquals(List.of("before", "during"), orders);

            shards.broker(1).stop(SimulatedBroker.Stop.GRACEFUL);
            pass(1);
            shards.broker(1).start();
            send(sender, ORDERS, "restarted");
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("before", "during", "restarted"), orders);
            assertFalse(move.isOver());
        });
    }

    @Test
    void shouldReleaseOneSubscriberWhileAnotherIsIdle() {
        shards.run(_ -> {
            Topic news = new EponaTopic("news");
            MessageConsumer idle = shards.connect().createSession().createConsumer(news);
            List<String> texts = listen(news);
            send(sender, news, "first", "second");
            startMove("topic://news");
            send(sender, news, "third");
            pass(SOON_MS);

            assertEquals(List.of("first", "second", "third"), texts);
            List<String> late = listen(idle, 0);
            pass(SOON_MS);
            assertEquals(texts, late);
        });
    }

    @Test
    void shouldHoldOnlyTheGroupOfALongJobAfterTheDeadline() {
        shards.run(_ -> {
            Session worker = startJob(ORDERS, "a:1");
            List<String> orders = listen(ORDERS);
            Coroutine move = startMove(RULE);
            send(sender, ORDERS, "a:2", "b:1");
            // The worker may prefetch the other group first, and loses it once it counts as stalled.
            pass(2 * PAST_DEADLINE_MS);
            assertEquals(List.of("b:1"), orders);

            worker.close();
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("b:1", "a:1", "a:2"), orders);
            assertTrue(move.isOver());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"exclusive", "lastValueKey"})
    void shouldKeepHoldingAQueueWhoseOrderSpansItsKeys(String property) {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of(property, "exclusive".equals(property) ? "true" : "symbol"));
            Session open = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(open, ORDERS, "a:1");
            startMove(RULE);
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "b:1");
            pass(2 * PAST_DEADLINE_MS);
            assertEquals(List.of(), orders);

            open.commit();
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("a:1", "b:1"), orders);
        });
    }

    @Test
    void shouldLetOtherWorkersPassALongJobWithoutAGroup() {
        shards.run(_ -> {
            startJob(ORDERS, "long");
            List<String> orders = listen(ORDERS);
            startMove(RULE);
            sendExpiring("next");
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("next"), orders);
        });
    }

    @Test
    void shouldNotStartBehindATransactionThatWouldStallAConsumer() {
        shards.run(admin -> {
            List<String> orders = listen(ORDERS);
            Session open = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(open, ORDERS, "a:late");
            Coroutine move = startMove(RULE);
            send(sender, ORDERS, "a:early");
            pass(SOON_MS);
            assertEquals(List.of("a:early"), orders);
            assertEquals(List.of(), admin.shards().status().rules());

            open.commit();
            pass(SOON_MS);

            assertTrue(move.isOver());
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a:"})
    void shouldHoldOnlyTheKeysOfAnOpenTransactionAfterTheDeadline(String group) {
        shards.run(_ -> {
            Session open = shards.connect().createSession(Session.SESSION_TRANSACTED);
            send(open, ORDERS, group + "1");
            startMove(RULE);
            List<String> orders = listen(ORDERS);
            send(open, ORDERS, group + "2");
            send(sender, ORDERS, "other");
            pass(PAST_DEADLINE_MS);
            assertEquals(List.of("other"), orders);

            open.commit();
            pass(SOON_MS);

            assertEquals(List.of("other", group + "1", group + "2"), orders);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNeitherExpireNorEvictWhatItHolds(boolean isPartitioned) {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("maxMessages", "2", "atLimit", "dropOldest"));
            admin.shards().move(RULE, isPartitioned ? List.of(0, 1, 2) : List.of(0), false, BOUNDED);
            List<String> orders = listen(shards.connect().createSession().createConsumer(ORDERS), 200);
            HandoverSteps.assign(admin, RULE, 1);
            // Shard 0 keeps its lowest slots when the queue is partitioned.
            String group = IntStream.range(0, ShardRule.SLOTS)
                    .mapToObj(i -> "g" + i)
                    .filter(each -> ShardRule.slotOfGroup(GroupHash.of(each)) < ShardRule.SLOTS / 4)
                    .findFirst()
                    .orElseThrow();
            List<String> sent =
                    IntStream.range(0, 20).mapToObj(i -> group + ":" + i).toList();
            for (String text : sent) {
                sendExpiring(text);
                pass(300);
            }
            assertEquals(List.of(), orders, "the group is held");

            admin.shards().resume(BOUNDED);
            pass(5_000);

            assertEquals(sent, orders);
        });
    }

    @Test
    void shouldNotExpireAPausedSendThatReachesItsShardBeforeTheCancellation() {
        shards.run(admin -> {
            admin.shards().move(RULE, List.of(2), false, BOUNDED);
            pass(PAST_DEADLINE_MS);
            List<String> orders = listen(ORDERS);
            HandoverSteps.moveUntil(admin, RULE, 1, "fenced");
            shards.start(_ -> sendExpiring("paused"));
            pass(PAST_DEADLINE_MS);

            // The message arrives expired.
            shards.broker(2).pause(VirtualScheduler.ms(1_200));
            HandoverSteps.retreatOnFirstShard(admin);
            pass(PAST_DEADLINE_MS);

            assertEquals(List.of("paused"), orders);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotExpireAPausedSendWhoseShardHasMissedThePause(boolean isCancelled) {
        shards.run(admin -> {
            admin.shards().move(RULE, List.of(2), false, BOUNDED);
            pass(PAST_DEADLINE_MS);
            List<String> orders = listen(ORDERS);
            HandoverSteps.fenceOnFirstShard(admin, NAME, 1);
            pass(SOON_MS);
            shards.start(_ -> sendExpiring("paused"));
            pass(PAST_DEADLINE_MS);
            assertEquals(List.of(), orders);

            if (isCancelled) {
                admin.shards().cancel(BOUNDED);
            } else {
                admin.shards().resume(BOUNDED);
            }
            pass(SOON_MS);

            assertEquals(List.of("paused"), orders);
        });
    }

    @Test
    void shouldNotEvictForPausedSendsThatReachTheirShardBeforeTheCancellation() {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("maxMessages", "2", "atLimit", "dropOldest"));
            admin.shards().move(RULE, List.of(2), false, BOUNDED);
            pass(PAST_DEADLINE_MS);
            shards.connect().createSession().createConsumer(ORDERS).close();
            send(sender, ORDERS, "a");
            HandoverSteps.moveUntil(admin, RULE, 1, "fenced");
            shards.start(_ -> send(sender, ORDERS, "b", "c"));
            pass(SOON_MS);

            HandoverSteps.retreatOnFirstShard(admin);
            pass(SOON_MS);

            List<String> orders = listen(ORDERS);
            pass(SOON_MS);
            assertEquals(List.of("a", "b", "c"), orders);
        });
    }

    @Test
    void shouldExpireWhatABusyConsumerWouldHaveMissedAnyway() {
        shards.run(admin -> {
            List<String> orders = listen(shards.connect().createSession().createConsumer(ORDERS), 5_000);
            send(sender, ORDERS, "long");
            startMove(RULE);
            sendExpiring("stale");
            pass(10_000);

            assertEquals(List.of("long"), orders);
            assertEquals(0, admin.queue(NAME).messages());
        });
    }

    @Test
    void shouldNotEvictWhatItRecallsAndThenEnforceTheLimitAgain() {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("maxMessages", "1", "atLimit", "dropOldest"));
            MessageConsumer idle = shards.connect().createSession().createConsumer(ORDERS);
            send(sender, ORDERS, "a", "b", "c");

            admin.shards().move(RULE, List.of(1), false, BOUNDED);
            pass(20_000);

            assertEquals(List.of("a#1", "b#1", "c#1"), DeliveryFixture.drain(idle));
            idle.close();
            send(sender, ORDERS, "d", "e");
            pass(SOON_MS);
            assertEquals(1, admin.queue(NAME).messages());
        });
    }

    @Test
    void shouldBackOffIfSendersWaitForATargetThatCannotTakeTheDuplicateIds() {
        shards.run(admin -> {
            admin.setQueueProperties(NAME, true, Map.of("duplicateIdKey", "JMSXGroupID", "duplicateWindow", "0"));
            shards.adminOf(0).setQueueProperties(NAME, true, Map.of("duplicateWindow", "8"));
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "a:1");
            shards.start(_ -> {
                pass(SOON_MS);
                sendExpiring("fenced");
            });

            JMSException failure =
                    assertThrows(JMSException.class, () -> admin.shards().move(RULE, List.of(1), false, BOUNDED));
            pass(SOON_MS);

            assertTrue(failure.getMessage().contains("move has backed off"), failure.getMessage());
            assertEquals(List.of("a:1", "fenced"), orders);
        });
    }

    private void placeWithAckTimeout(EponaAdmin admin) throws JMSException {
        admin.setQueueProperties(NAME, true, Map.of("ackTimeoutMs", "3000"));
        admin.shards().move(RULE, List.of(1), false, BOUNDED);
        send(sender, ORDERS, "slow");
    }

    @ParameterizedTest
    @ValueSource(ints = {Session.SESSION_TRANSACTED, Session.CLIENT_ACKNOWLEDGE, EponaJms.INDIVIDUAL_ACKNOWLEDGE})
    void shouldFailOnlyTheWorkThatHasTimedOutOnADrainedShard(int mode) {
        shards.run(admin -> {
            placeWithAckTimeout(admin);
            Session worker = shards.connect().createSession(mode);
            MessageConsumer consumer = worker.createConsumer(ORDERS);
            Message first = consumer.receive();

            admin.shards().drain(1, BOUNDED);

            JMSException failure =
                    assertThrows(JMSException.class, worker.getTransacted() ? worker::commit : first::acknowledge);
            assertTrue(failure.getMessage().contains(ErrorCode.ACK_TIMED_OUT.label()), failure.getMessage());
            consumer.receive().acknowledge();
            if (worker.getTransacted()) {
                worker.commit();
            }
            assertEquals(0, admin.queue(NAME).messages());
        });
    }

    @Test
    void shouldKeepAListenerThatHasTimedOutOnADrainedShard() {
        shards.run(admin -> {
            placeWithAckTimeout(admin);
            List<String> orders = listen(shards.connect().createSession().createConsumer(ORDERS), 10_000);

            admin.shards().drain(1, BOUNDED);
            pass(10_000);

            assertEquals(List.of("slow", "slow"), orders);
        });
    }

    @Test
    void shouldRollBackOnlyTheBranchThatHasTimedOutOnADrainedShard() {
        shards.run(admin -> assertDoesNotThrow(() -> {
            placeWithAckTimeout(admin);
            XASession worker = shards.connect().createXASession();
            XAResource resource = worker.getXAResource();
            MessageConsumer consumer = worker.createConsumer(ORDERS);
            Xid late = BranchXid.of(1, new byte[] {'l'}, new byte[1]);
            resource.start(late, XAResource.TMNOFLAGS);
            consumer.receive();

            admin.shards().drain(1, BOUNDED);

            assertThrows(XAException.class, () -> resource.end(late, XAResource.TMSUCCESS));
            resource.rollback(late);
            Xid next = BranchXid.of(1, new byte[] {'n'}, new byte[1]);
            resource.start(next, XAResource.TMNOFLAGS);
            consumer.receive();
            resource.end(next, XAResource.TMSUCCESS);
            resource.commit(next, true);
            assertEquals(0, admin.queue(NAME).messages());
        }));
    }
}
