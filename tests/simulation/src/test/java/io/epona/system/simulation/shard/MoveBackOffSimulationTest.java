package io.epona.system.simulation.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.ShardStatus;
import io.epona.jms.destination.EponaTopic;
import io.epona.system.simulation.world.Coroutine;
import io.epona.testing.Extended;
import jakarta.jms.JMSException;
import jakarta.jms.Topic;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** Moves that cannot go on while their senders are paused. */
@Extended
class MoveBackOffSimulationTest extends MoveScenario {
    private static final int SUBSCRIPTIONS = 30;

    private static void assertFails(String pattern, Executable change) {
        assertLinesMatch(
                List.of(pattern),
                List.of(assertThrows(JMSException.class, change).getMessage()));
    }

    private static void assertRestsOn(int shard, String rule, EponaAdmin admin) throws JMSException {
        assertEquals(
                List.of(shard),
                admin.shards().status().rules().stream()
                        .filter(each ->
                                each.destinations().equals(rule) && each.move().isEmpty())
                        .map(ShardStatus.Rule::shards)
                        .findFirst()
                        .orElseThrow());
        assertFails(".*no move is in progress", () -> admin.shards().cancel(BOUNDED));
    }

    /** Leaves an assigned move to shard 1, whose duplicate ids shard 0 will not take back. */
    private void assignWithoutAWayBack(EponaAdmin admin) throws JMSException {
        admin.setQueueProperties(NAME, true, Map.of("duplicateIdKey", "JMSXGroupID", "duplicateWindow", "8"));
        shards.adminOf(0).setQueueProperties(NAME, true, Map.of("duplicateWindow", "0"));
        HandoverSteps.assign(admin, RULE, 1);
        send(sender, ORDERS, "a:1");
    }

    @Test
    void shouldBackOffFromAMoveBackThatCannotHandOverTheDuplicateIds() {
        shards.run(admin -> {
            assignWithoutAWayBack(admin);

            assertFails(
                    ".*move has backed off.*duplicate detection is off on the target.*",
                    () -> admin.shards().cancel(BOUNDED));

            assertRestsOn(1, RULE, admin);
            List<String> orders = listen(ORDERS);
            send(sender, ORDERS, "a:repeated", "b:1");
            pass(SOON_MS);
            assertEquals(List.of("a:1", "b:1"), orders);
        });
    }

    @Test
    void shouldFailACancelWhoseMoveBackAnotherClientHasBackedOffFrom() {
        shards.run(admin -> {
            assignWithoutAWayBack(admin);
            shards.start(first ->
                    assertFails(".*move has backed off.*", () -> first.shards().cancel(BOUNDED)));
            pass(5_000);

            assertFails(
                    ".*cancel has ended without moving back.*",
                    () -> admin.shards().cancel(BOUNDED));

            assertRestsOn(1, RULE, admin);
        });
    }

    @Test
    void shouldBackOffIfTheMissingSubscriptionsKeepChanging() {
        shards.run(admin -> {
            String rule = "topic://prices";
            Topic prices = new EponaTopic("prices");
            admin.shards().move(rule, List.of(2), false, BOUNDED);
            for (int i = 0; i < SUBSCRIPTIONS; i++) {
                sender.createSharedDurableConsumer(prices, "s" + i).close();
            }
            HandoverSteps.moveUntil(admin, rule, 1, "fenced");
            Coroutine deletions = shards.start(other -> {
                for (int i = 0; i < SUBSCRIPTIONS; i++) {
                    HandoverSteps.deleteSubscription(other, 1, "s" + i);
                    pass(SOON_MS);
                }
            });
            pass(SOON_MS);

            assertFails(
                    ".*move has backed off.*shard 2 has new subscriptions.*missingOn=1.*",
                    () -> admin.shards().resume(BOUNDED));

            assertRestsOn(2, rule, admin);
            send(sender, prices, "after");
            Coroutine.await(deletions::isOver);
        });
    }
}
