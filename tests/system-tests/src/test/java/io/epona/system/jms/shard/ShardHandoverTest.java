package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.GroupHash;
import io.epona.protocol.Protocol;
import io.epona.protocol.shard.ShardRule;
import io.epona.protocol.shard.ShardSets;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.BytesMessage;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A move hands its backlog over, and so ends without consumers. */
@Extended
class ShardHandoverTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final long HOUR_MS = 3_600_000;

    private Session session;

    @BeforeEach
    void openSession() throws JMSException {
        session = connect(uri(0)).createSession();
    }

    @Override
    Limits limits(int shard) {
        return Limits.defaults().withMessageSize(2 * Protocol.MAX_MESSAGE_LENGTH);
    }

    private void move(String destinations, Integer... shards) throws JMSException {
        admin.shards().move(destinations, List.of(shards), false, BOUNDED);
    }

    /** Each session sends to its own key, and to one group. The texts are {@code key number}. */
    private static void sendRounds(List<Session> senders, Destination destination, int from, int to)
            throws JMSException {
        for (int i = 0; i < senders.size(); i++) {
            for (int number = from; number < to; number++) {
                send(senders.get(i), destination, null, "s" + i + " " + number);
                send(senders.get(i), destination, "g" + i, "g" + i + " " + number);
            }
            senders.get(i).commit();
        }
    }

    private List<Session> senders() throws JMSException {
        XAConnection connection = connect(uri(0));
        List<Session> senders = new ArrayList<>();
        for (int i = 0; i < GROUPS; i++) {
            senders.add(connection.createSession(Session.SESSION_TRANSACTED));
        }
        return senders;
    }

    private static void assertRounds(MessageConsumer consumer, int count) throws JMSException {
        Map<String, List<Integer>> byKey = new TreeMap<>();
        for (String text : receive(consumer, 2 * GROUPS * count)) {
            String[] words = text.split(" ");
            byKey.computeIfAbsent(words[0], _ -> new ArrayList<>()).add(Integer.valueOf(words[1]));
        }
        assertEquals(
                Collections.nCopies(
                        2 * GROUPS, IntStream.range(0, count).boxed().toList()),
                List.copyOf(byKey.values()));
        assertNull(consumer.receiveNoWait());
    }

    @Test
    void shouldKeepEachKeyInOrderThroughMovesAndRestartsWithoutAConsumer() throws Exception {
        List<Session> senders = senders();
        admin.shards().add(uri(2), BOUNDED);
        sendRounds(senders, ORDERS, 0, 80);
        Session open = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(open, ORDERS, null, "rolled back");

        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders"));
        sendRounds(senders, ORDERS, 80, 85);
        stop(1);
        restart(1);
        open.rollback();
        admin.shards().resume(BOUNDED);
        assertEquals(List.of(0L, 2L * GROUPS * 85, 0L), backlogs());
        move("queue://orders", 0, 1, 2);
        sendRounds(senders, ORDERS, 85, 90);
        admin.shards().drain(1, BOUNDED);
        stop(2);
        restart(2);

        assertRounds(session.createConsumer(ORDERS), 90);
    }

    @Test
    void shouldHandEachMessageOverOnceIfTwoClientsDriveTheMove() throws Exception {
        sendRounds(senders(), ORDERS, 0, 100);
        Session open = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(open, ORDERS, null, "rolled back");
        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders"));
        try (EponaAdmin other = EponaAdmin.connect(uri(1), Login.OPERATOR.user(), Login.PASSWORD)) {
            FutureTask<Void> second = new FutureTask<>(() -> {
                other.shards().resume(BOUNDED);
                return null;
            });
            new Thread(second).start();
            open.rollback();

            admin.shards().resume(BOUNDED);

            second.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
        }
        assertEquals(List.of(0L, 2L * GROUPS * 100), backlogs());
        assertRounds(session.createConsumer(ORDERS), 100);
    }

    @Test
    void shouldKeepHeadersDeliveryCountsAndDelays() throws Exception {
        MessageProducer producer = session.createProducer(ORDERS);
        Message urgent = session.createTextMessage("urgent");
        producer.send(session.createTextMessage("volatile"), DeliveryMode.NON_PERSISTENT, 1, 0);
        producer.send(urgent, DeliveryMode.PERSISTENT, 7, HOUR_MS);
        Message later = session.createTextMessage("later");
        producer.setDeliveryDelay(HOUR_MS);
        producer.send(later);
        Session failing = connect(uri(0) + "?prefetchMessages=0").createSession(Session.SESSION_TRANSACTED);
        assertEquals(List.of("urgent"), receive(failing.createConsumer(ORDERS), 1));
        failing.close();

        move("queue://orders", 1);

        assertEquals(List.of(0L, 3L), backlogs());
        assertEquals(1, admin.queue("orders").delayed());
        MessageConsumer consumer = session.createConsumer(ORDERS);
        Message received = consumer.receive(TIMEOUT_MS);
        assertEquals(headersOf(urgent), headersOf(received));
        assertEquals(2, received.getIntProperty("JMSXDeliveryCount"));
        assertEquals(List.of("volatile"), receive(consumer, 1));
        assertNull(consumer.receiveNoWait());
        admin.delayed("orders").reschedule("", Instant.EPOCH, 1, _ -> {});
        assertEquals(headersOf(later), headersOf(consumer.receive(TIMEOUT_MS)));
    }

    private static List<Object> headersOf(Message message) throws JMSException {
        return List.of(
                message.getJMSMessageID(),
                message.getJMSTimestamp(),
                message.getJMSPriority(),
                message.getJMSExpiration(),
                message.getJMSDeliveryTime(),
                message.getJMSDestination(),
                message.getBody(String.class));
    }

    @Test
    void shouldHandOverLargeBodies() throws Exception {
        List<byte[]> bodies = List.of(new byte[1_000_000], new byte[Protocol.MAX_FRAME_LENGTH + 1], new byte[1]);
        for (byte[] body : bodies) {
            for (int i = 0; i < body.length; i++) {
                body[i] = (byte) (i % 251);
            }
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(body);
            session.createProducer(ORDERS).send(message);
        }

        move("queue://orders", 1);
        stop(1);
        restart(1);

        assertEquals(List.of(0L, 3L), backlogs());
        MessageConsumer consumer = session.createConsumer(ORDERS);
        for (byte[] body : bodies) {
            assertArrayEquals(body, consumer.receive(TIMEOUT_MS).getBody(byte[].class));
        }
    }

    @Test
    void shouldHandEachSubscriptionOnlyItsOwnMessagesOfTheMovingTopics() throws Exception {
        Topic sport = new EponaTopic("news.sport");
        Topic all = new EponaTopic("news.#");
        session.createSharedDurableConsumer(all, "all").close();
        send(session, sport, null, "first");
        send(session, new EponaTopic("news.local"), null, "stays");
        session.createSharedDurableConsumer(sport, "sport").close();
        send(session, sport, null, "second");

        move("topic://news.sport", 1);

        assertEquals(List.of(1L, 3L), backlogs());
        assertEquals(List.of("second"), receive(session.createSharedDurableConsumer(sport, "sport"), 1));
        List<String> texts = receive(session.createSharedDurableConsumer(all, "all"), 3);
        assertTrue(texts.remove("stays"));
        assertEquals(List.of("first", "second"), texts);
    }

    @Test
    void shouldHoldOnlyTheMovingKeysWhileAnEarlierMessageIsUnacknowledged() throws Exception {
        move("queue://orders", 0, 1);
        String moving = groupOn(0);
        String staying = groupOn(1);
        send(session, ORDERS, moving, "first");
        Session slow = connect(uri(0) + "?prefetchMessages=0").createSession(Session.SESSION_TRANSACTED);
        assertEquals(List.of("first"), receive(slow.createConsumer(ORDERS), 1));
        send(session, ORDERS, moving, "second");

        assertFails(ErrorCode.ILLEGAL_STATE, "", () -> moveUntilAssigned("queue://orders"));
        await(() -> isBlockedBy("a message is in flight"), "move waits for the consumer");
        send(session, ORDERS, moving, "third");
        send(session, ORDERS, staying, "other");

        MessageConsumer consumer = session.createConsumer(ORDERS);
        assertEquals(List.of("other"), receive(consumer, 1));
        assertNull(consumer.receiveNoWait());
        assertEquals(1, backlogs().getFirst());
        slow.close();
        assertEquals(List.of("first"), receive(consumer, 1));
        admin.shards().resume(BOUNDED);
        assertEquals(List.of("second", "third"), receive(consumer, 2));
    }

    private static String groupOn(int shard) {
        ShardRule rule = ShardRule.onFirstShard("queue://orders").moveTo(ShardSets.of(List.of(0, 1)), false);
        return IntStream.range(0, ShardRule.SLOTS)
                .mapToObj(i -> "g" + i)
                .filter(group -> rule.targetOf(ShardRule.slotOfGroup(GroupHash.of(group))) == shard)
                .findFirst()
                .orElseThrow();
    }

    private boolean isBlockedBy(String reason) {
        try {
            admin.shards().resume(IMPATIENT);
            return false;
        } catch (JMSException e) {
            return e.getMessage().contains(reason);
        }
    }

    @Test
    void shouldWaitInsteadOfEvictingAtTheLimitOfTheTarget() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxMessages", "2", "atLimit", "dropOldest"));
        move("queue://orders", 0, 1);
        send(session, ORDERS, groupOn(1), "own");
        send(session, ORDERS, groupOn(0), "ready");
        MessageProducer producer = session.createProducer(ORDERS);
        producer.setDeliveryDelay(HOUR_MS);
        Message later = session.createTextMessage("later");
        later.setStringProperty("JMSXGroupID", groupOn(0));
        producer.send(later);

        assertFails(ErrorCode.ILLEGAL_STATE, "", () -> moveUntilAssigned("queue://orders"));
        await(() -> isBlockedBy("would evict"), "move waits for room");
        assertEquals(List.of(2L, 1L), backlogs());
        assertEquals(1, admin.queue("orders").delayed());

        admin.setQueueProperties("orders", false, Map.of("maxMessages", "1", "atLimit", "block"));
        admin.shards().resume(BOUNDED);
        assertEquals(List.of(0L, 3L), backlogs());
        assertEquals(List.of("own", "ready"), receive(session.createConsumer(ORDERS), 2));
    }

    @Test
    void shouldReplaceALastValueOnlyByOneThatIsNewerAndDue() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("lastValueKey", "item"));
        sendValue("a", "old", 0);
        sendValue("b", "current", 0);
        sendValue("b", "future", HOUR_MS);
        Session open = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(open, ORDERS, null, "rolled back");
        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders"));
        sendValue("a", "new", 0);
        open.rollback();

        admin.shards().resume(BOUNDED);

        assertEquals(List.of("current", "new"), receive(session.createConsumer(ORDERS), 2));
        assertEquals(1, admin.queue("orders").delayed());
    }

    private void sendValue(String item, String text, long delayMs) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setStringProperty("item", item);
        MessageProducer producer = session.createProducer(ORDERS);
        producer.setDeliveryDelay(delayMs);
        producer.send(message);
    }

    @Test
    void shouldLeaveAMessageWithAnUnknownKeyToAConsumer() throws Exception {
        MessageProducer producer = session.createProducer(ORDERS);
        producer.setDisableMessageID(true);
        producer.send(session.createTextMessage("anonymous"));

        await(
                () -> assertThrows(
                                JMSException.class,
                                () -> admin.shards().move("queue://orders", List.of(0, 1), false, IMPATIENT))
                        .getMessage()
                        .contains("neither a group nor an id"),
                "move waits for the message");

        assertEquals(List.of("anonymous"), receive(session.createConsumer(ORDERS), 1));
        admin.shards().resume(BOUNDED);
    }

    @Test
    void shouldHandOverTheDeadLettersOfADrainedShard() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("maxDeliveries", "1", "deadLetterQueue", "failed"));
        move("queue://orders", 1);
        send(session, ORDERS, null, "first");
        send(session, ORDERS, null, "second");
        Session failing = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        receive(failing.createConsumer(ORDERS), 2);
        failing.close();
        await(() -> admin.queue("orders").messages() == 0, "messages are dead-lettered");

        admin.shards().drain(1, BOUNDED);

        assertEquals(Set.of(0), admin.shards().addresses().keySet());
        assertEquals(List.of("first", "second"), receive(session.createConsumer(new EponaQueue("failed")), 2));
    }

    @Test
    void shouldMoveAScheduleUnlessItsNameIsTaken() throws Exception {
        admin.createSchedule(new Schedule("day", "0 9 1 1 *", ZoneOffset.UTC, "queue://orders", "b", Map.of("k", "v")));
        List<Map<String, Object>> before = schedulesOn(0);

        move("queue://orders", 1);
        stop(1);
        restart(1);

        assertEquals(List.of(), schedulesOn(0));
        assertEquals(before, schedulesOn(1));
        try (EponaAdmin local = EponaAdmin.connect(uri(0) + "?shardRouting=0", Login.OPERATOR.user(), Login.PASSWORD)) {
            local.createSchedule(new Schedule("day", "0 9 1 1 *", ZoneOffset.UTC, "queue://home", "", Map.of()));
        }
        assertFails(ErrorCode.ILLEGAL_STATE, "a schedule cannot move", () -> move("queue://orders", 0));
    }

    private List<Map<String, Object>> schedulesOn(int shard) throws JMSException {
        List<Map<String, Object>> rows = new ArrayList<>();
        admin.shards().forEachRow(shard, "schedules", "", rows::add);
        return rows;
    }

    @Test
    void shouldDropARepeatOfAMessageFromBeforeTheMove() throws Exception {
        admin.setQueueProperties("orders", true, Map.of("duplicateIdKey", "item"));
        sendValue("early", "first", 0);
        Session open = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        Message late = open.createTextMessage("second");
        late.setStringProperty("item", "late");
        open.createProducer(ORDERS).send(late);

        assertFails(ErrorCode.ILLEGAL_STATE, "transaction", () -> moveUntilAssigned("queue://orders"));
        sendValue("early", "repeat", 0);
        open.commit();
        admin.shards().resume(BOUNDED);
        sendValue("late", "repeat", 0);
        sendValue("new", "third", 0);

        assertEquals(List.of("first", "second", "third"), receive(session.createConsumer(ORDERS), 3));
    }
}
