package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.HandoverSteps;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.admin.Schedule;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.GroupHash;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Schedules, duplicate ids and queues that do not reach their new shard at the first attempt. */
@Extended
class ShardHandoverRepairTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final Schedule YEARLY = new Schedule("year", "0 9 1 1 *", ZoneOffset.UTC, "queue://orders", "");

    private final List<String> progress = new ArrayList<>();
    private final MoveOptions reporting = new MoveOptions(BOUNDED.timeout(), false, progress::add);
    private final MoveOptions forced = new MoveOptions(BOUNDED.timeout(), true, progress::add);

    @Override
    void beforeSharding() throws JMSException {
        admin.createQueue("orders");
    }

    /** Moves as a user who may administer the broker, but no destination. */
    private void moveWithoutPermission(MoveOptions options, Integer... shards) throws JMSException {
        try (EponaAdmin narrow = EponaAdmin.connect(uri(0), Login.BACKUP.user(), Login.PASSWORD)) {
            narrow.shards().move("queue://orders", List.of(shards), false, options);
        }
    }

    /** Gives two shards the schedule, as the restore of its former shard does. */
    private void createScheduleOn(int shard) throws JMSException {
        try (EponaAdmin local =
                EponaAdmin.connect(uri(shard) + "?shardRouting=0", Login.OPERATOR.user(), Login.PASSWORD)) {
            local.createSchedule(YEARLY);
        }
    }

    private List<Integer> scheduleCounts() throws JMSException {
        List<Integer> counts = new ArrayList<>();
        for (int shard : admin.shards().addresses().keySet()) {
            List<Map<String, Object>> rows = new ArrayList<>();
            admin.shards().forEachRow(shard, "schedules", "", rows::add);
            counts.add(rows.size());
        }
        return counts;
    }

    @Test
    void shouldHandOverAScheduleThatAForcedMoveHasLeftBehind() throws Exception {
        admin.createSchedule(YEARLY);
        moveWithoutPermission(forced, 1);
        assertEquals(List.of(1, 0), scheduleCounts());
        assertTrue(progress.toString().contains("shard 0 has postponed schedules"), progress.toString());

        admin.shards().resume(BOUNDED);

        assertEquals(List.of(0, 1), scheduleCounts());
    }

    @Test
    void shouldDropAScheduleThatTheTargetHasAlready() throws Exception {
        admin.createSchedule(YEARLY);
        moveWithoutPermission(forced, 1);
        createScheduleOn(1);
        assertEquals(List.of(1, 1), scheduleCounts());

        admin.shards().resume(BOUNDED);

        assertEquals(List.of(0, 1), scheduleCounts());
    }

    @Test
    void shouldNotHandOverAScheduleThatAnotherShardOfItsRuleHas() throws Exception {
        admin.shards().add(uri(2), BOUNDED);
        admin.createSchedule(YEARLY);
        moveWithoutPermission(forced, 2);
        createScheduleOn(2);
        moveWithoutPermission(forced, 1, 2);

        admin.shards().resume(reporting);

        assertEquals(List.of(1, 0, 1), scheduleCounts());
        assertTrue(progress.toString().contains("shard 2 has it too"), progress.toString());
    }

    /** Puts the queue's schedule on shard 1, and one of the same name on shard 0. */
    private void keepScheduleFromReturning() throws JMSException {
        admin.createSchedule(YEARLY);
        admin.createQueue("other");
        try (EponaAdmin first = directAdmin(0)) {
            first.createSchedule(new Schedule(YEARLY.name(), "0 9 1 1 *", ZoneOffset.UTC, "queue://other", ""));
        }
    }

    @Test
    void shouldEndADrainWhoseMoveIsRejected() throws Exception {
        place("queue://orders", 1);
        keepScheduleFromReturning();

        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "a schedule cannot move",
                () -> admin.shards().drain(1, BOUNDED));

        admin.shards().resume(BOUNDED);
        assertEquals(List.of(1, 1), scheduleCounts());
    }

    @Test
    void shouldEndACancelWhoseMoveBackIsRejected() throws Exception {
        HandoverSteps.assign(admin, "queue://orders", 1);
        keepScheduleFromReturning();

        assertFails(
                ErrorCode.ILLEGAL_STATE,
                "a schedule cannot move",
                () -> admin.shards().cancel(BOUNDED));

        place("queue://third", 1);
        assertEquals(List.of(1, 1), scheduleCounts());
    }

    @Test
    void shouldEndAHoldThatSplitsAConsumersBatchIfForced() throws Exception {
        Session session = connect(uri(0) + "?prefetchMessages=0").createSession(Session.SESSION_TRANSACTED);
        List<String> batch = List.of("first", "second", "third");
        for (String text : batch) {
            send(session, ORDERS, "g", text);
        }
        session.commit();
        MessageConsumer consumer = session.createConsumer(ORDERS);
        List<String> received = new ArrayList<>(receive(consumer, 1));
        await(
                () -> assertThrows(JMSException.class, () -> moveUntilAssigned("queue://orders"))
                        .getMessage()
                        .contains("a message is in flight"),
                "move waits for the consumer");
        assertEquals(List.of(1L, 2L), backlogs());

        admin.shards().resume(forced);
        received.addAll(receive(consumer, 2));
        session.commit();

        assertEquals(batch, received);
        assertEquals(List.of(0L, 0L), backlogs());
    }

    private static String groupOn(int shard) {
        ShardRule rule = ShardRule.onFirstShard("queue://orders").moveTo(ShardSets.of(List.of(0, 1)), false);
        return IntStream.range(0, ShardRule.SLOTS)
                .mapToObj(i -> "g" + i)
                .filter(group -> rule.targetOf(ShardRule.slotOfGroup(GroupHash.of(group))) == shard)
                .findFirst()
                .orElseThrow();
    }

    private static void sendItems(Session session, String group, int from, int to) throws JMSException {
        for (int number = from; number < to; number++) {
            Message message = session.createMessage();
            message.setStringProperty("JMSXGroupID", group);
            message.setStringProperty("item", group + " " + number);
            session.createProducer(ORDERS).send(message);
        }
    }

    @Test
    void shouldKeepTheLatestIdsOfEachSource() throws Exception {
        admin.shards().add(uri(2), BOUNDED);
        admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item", "duplicateWindow", "8"));
        place("queue://orders", 0, 1);
        Session session = connect(uri(0)).createSession();
        sendItems(session, groupOn(0), 0, 8);
        sendItems(session, groupOn(1), 0, 8);

        place("queue://orders", 2);
        sendItems(session, groupOn(0), 4, 8);
        sendItems(session, groupOn(1), 4, 8);

        assertEquals(List.of(0L, 0L, 16L), backlogs());
    }

    @Test
    void shouldKeepIdsPendingThatOneClientMayNotHandOver() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
        Session session = connect(uri(0)).createSession();
        sendItems(session, "g", 0, 1);
        MoveOptions brief = new MoveOptions(IMPATIENT.timeout(), false, progress::add);
        await(
                () -> assertThrows(JMSException.class, () -> moveWithoutPermission(brief, 1))
                        .getMessage()
                        .contains("may not administer"),
                "move waits for another user");
        assertEquals("closed", admin.shards().status().rules().getFirst().move());

        admin.shards().resume(BOUNDED);
        sendItems(session, "g", 0, 1);

        assertEquals(List.of(0L, 1L), backlogs());
    }

    private EponaAdmin directAdmin(int shard) throws JMSException {
        return EponaAdmin.connect(uri(shard) + "?shardRouting=0", Login.OPERATOR.user(), Login.PASSWORD);
    }

    /** Gives the queue duplicate detection on shard 0 alone, and one id. */
    private void detectDuplicatesOnlyOnShard0(Session session) throws JMSException {
        admin.setQueueProperties("orders", true, Map.of("duplicateWindow", "0"));
        try (EponaAdmin direct = directAdmin(0)) {
            direct.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item", "duplicateWindow", "8"));
        }
        sendItems(session, "g", 0, 1);
    }

    @Test
    void shouldWaitForATargetThatRefusesTheDuplicateIds() throws Exception {
        Session session = connect(uri(0)).createSession();
        detectDuplicatesOnlyOnShard0(session);
        await(
                () -> assertThrows(JMSException.class, () -> moveUntilAssigned("queue://orders"))
                        .getMessage()
                        .contains("duplicate detection is off on the target"),
                "move waits for the target");

        admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item", "duplicateWindow", "8"));
        admin.shards().resume(BOUNDED);
        sendItems(session, "g", 0, 1);

        assertEquals(List.of(0L, 1L), backlogs());
    }

    @Test
    void shouldOnlyWarnOfRefusedDuplicateIdsIfForced() throws Exception {
        detectDuplicatesOnlyOnShard0(connect(uri(0)).createSession());

        admin.shards().move("queue://orders", List.of(1), false, forced);

        assertTrue(progress.toString().contains("has not handed over duplicate ids"), progress.toString());
    }

    @ParameterizedTest
    @CsvSource({"fenced, 0", "assigned, 2"})
    void shouldCopyASubscriptionThatIsMissingOnTheTarget(String phase, int backlog) throws Exception {
        Session session = connect(uri(0)).createSession();
        Topic prices = session.createTopic("prices");
        session.createSharedDurableConsumer(prices, "billing").close();
        for (int i = 0; i < backlog; i++) {
            send(session, prices, null, "before");
        }
        MoveOptions dying = new MoveOptions(BOUNDED.timeout(), false, line -> {
            if (line.endsWith(phase)) {
                throw new CancellationException();
            }
        });
        assertThrows(
                CancellationException.class, () -> admin.shards().move("topic://prices", List.of(1), false, dying));
        HandoverSteps.deleteSubscription(admin, 1, "billing");

        admin.shards().resume(BOUNDED);
        send(session, prices, null, "after");

        assertEquals(List.of(0L, backlog + 1L), backlogs());
    }

    @Test
    void shouldHandOverAQueueThatIsCreatedOnTheSourceDuringTheMove() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "orders.failed"));
        send(connect(uri(0)).createSession(), ORDERS, null, "poison");
        Session failing = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        receive(failing.createConsumer(ORDERS), 1);
        send(failing, ORDERS, null, "rolled back");
        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders.#"));
        failing.close();
        await(() -> admin.queue("orders").messages() == 0, "message is dead-lettered");

        admin.shards().resume(BOUNDED);

        assertEquals(List.of(0L, 1L), backlogs());
    }

    /** The target lacks both queues, as while they are being deleted, but only the first has a backlog to hand over. */
    @ParameterizedTest
    @ValueSource(strings = {"eu.orders", "orders to ship", "target has no such subscription"})
    void shouldCopyOnlyTheMissingQueueThatBlocksTheMove(String name) throws Exception {
        Session session = connect(uri(0)).createSession();
        send(session, session.createQueue(name), null, "waiting");
        HandoverSteps.assign(admin, "queue://#", 1);
        HandoverSteps.deleteQueue(admin, 1, name);
        HandoverSteps.deleteQueue(admin, 1, "orders");

        admin.shards().resume(BOUNDED);

        assertEquals(List.of(0L, 1L), backlogs());
        assertFalse(HandoverSteps.hasQueue(admin, 1, "orders"));
    }
}
