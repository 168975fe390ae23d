package io.epona.system.jms.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.NamedReplay;
import io.epona.jms.admin.Replay;
import io.epona.system.jms.SmallSegmentsTest;
import io.epona.testing.Extended;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replay of retained messages. */
@Extended
class ReplayTest extends SmallSegmentsTest {
    private static final int TRANSACTION_MEMORY = 2_000;
    private static final int COUNT = 50;
    private static final String REPLAYED = "JMS_Epona_Replayed";

    private Instant start;
    private EponaAdmin admin;
    private Connection connection;
    private Session session;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder).limits(Limits.defaults().withTransaction(TRANSACTION_MEMORY));
    }

    @BeforeEach
    void open() throws Exception {
        start = Instant.ofEpochMilli(nowMs());
        admin = EponaAdmin.connect(uri());
        connection = connect();
        session = connection.createSession(Session.SESSION_TRANSACTED);
        admin.setQueueProperties("orders", true, Map.of("retentionMs", "3600000"));
        admin.createQueue("again");
    }

    @AfterEach
    void close() throws Exception {
        connection.close();
        admin.close();
    }

    private void restart() throws Exception {
        close();
        restartBroker();
        Instant first = start;
        open();
        start = first;
    }

    private void send(Destination destination, int from, int to) throws JMSException {
        try (MessageProducer producer = session.createProducer(destination)) {
            for (int i = from; i < to; i++) {
                TextMessage message = session.createTextMessage("message " + i);
                message.setIntProperty("index", i);
                producer.send(message);
            }
        }
    }

    private void send(int from, int to) throws JMSException {
        send(session.createQueue("orders"), from, to);
        session.commit();
    }

    private List<Message> drain(String queue) throws JMSException {
        List<Message> messages = new ArrayList<>();
        try (MessageConsumer consumer = session.createConsumer(session.createQueue(queue))) {
            for (Message message = consumer.receiveNoWait(); message != null; message = consumer.receiveNoWait()) {
                messages.add(message);
            }
        }
        session.commit();
        return messages;
    }

    @Test
    void shouldLeaveOutTheCopiesOfEarlierReplaysOfTheSameQueue() throws Exception {
        admin.setQueueProperties("again", false, Map.of("retentionMs", "3600000"));
        send(0, 3);
        drain("orders");

        for (int i = 0; i < 3; i++) {
            replay(Replay.ofQueue("orders", start));
            assertEquals(3, drain("orders").size());
            if (i == 1) {
                awaitDrops(session);
            }
        }
        replay(Replay.ofQueue("orders", start).into("again"));
        assertEquals(3, drain("again").size());

        // The copies from another queue are this queue's only record of those messages.
        for (int i = 0; i < 2; i++) {
            replay(Replay.ofQueue("again", start));
            assertEquals(3, drain("again").size());
        }
    }

    @Test
    void shouldNotPassTheFlagOnToACopyOrAForwardedMessage() throws Exception {
        send(0, 1);
        drain("orders");
        replay(Replay.ofQueue("orders", start));
        Message replayed = drain("orders").getFirst();
        assertEquals("queue://orders", replayed.getStringProperty(REPLAYED + "From"));
        Message copy = session.createMessage();
        copy.setObjectProperty("index", replayed.getObjectProperty("index"));
        copy.setObjectProperty(REPLAYED, replayed.getObjectProperty(REPLAYED));

        MessageProducer producer = session.createProducer(session.createQueue("next"));
        producer.send(copy);
        producer.send(replayed);
        session.commit();

        assertTrue(replayed.getBooleanProperty(REPLAYED));
        List<Message> next = drain("next");
        assertEquals(2, next.size());
        for (Message message : next) {
            assertEquals(0, message.getIntProperty("index"));
            assertFalse(message.propertyExists(REPLAYED));
        }
    }

    private List<Integer> indexes(String queue) throws JMSException {
        List<Integer> indexes = new ArrayList<>();
        for (Message message : drain(queue)) {
            indexes.add(message.getIntProperty("index"));
        }
        return indexes;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    private long replay(Replay replay) throws JMSException {
        return admin.replay(replay, _ -> {});
    }

    private void refuses(String reason, Replay replay) {
        JMSException e = assertThrows(JMSException.class, () -> replay(replay));
        assertTrue(e.getMessage().contains(reason), e.getMessage());
    }

    /** Waits until the wall clock advances, and returns the new time. */
    private static Instant later() {
        long before = nowMs();
        while (nowMs() <= before + 1) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return Instant.ofEpochMilli(nowMs());
    }

    @Test
    void shouldReplayMessagesConsumedLongAgo() throws Exception {
        send(0, COUNT);
        List<Message> first = drain("orders");
        restart();

        assertEquals(COUNT, replay(Replay.ofQueue("orders", start)));

        List<Message> again = drain("orders");
        assertEquals(COUNT, again.size());
        for (int i = 0; i < COUNT; i++) {
            assertEquals(first.get(i).getJMSMessageID(), again.get(i).getJMSMessageID());
            assertEquals(first.get(i).getJMSTimestamp(), again.get(i).getJMSTimestamp());
            assertEquals("message " + i, again.get(i).getBody(String.class));
            assertEquals(i, again.get(i).getIntProperty("index"));
            assertTrue(again.get(i).getBooleanProperty(REPLAYED));
            assertFalse(again.get(i).getJMSRedelivered());
            assertFalse(first.get(i).propertyExists(REPLAYED));
        }
        restart();
        assertEquals(List.of(), indexes("orders"), "they were consumed again");
    }

    @Test
    void shouldFilterByTimeRangeAndSelector() throws Exception {
        send(0, 10);
        Instant from = later();
        send(10, 20);
        Instant to = later();
        send(20, 30);

        long count = replay(Replay.ofQueue("orders", from)
                .until(to)
                .selecting("index <> 15")
                .into("again"));

        assertEquals(9, count);
        assertEquals(List.of(10, 11, 12, 13, 14, 16, 17, 18, 19), indexes("again"));
        assertEquals(range(0, 30), indexes("orders"), "what is there stays there");
    }

    @Test
    void shouldRetainMessagesOfATopicWithoutSubscribers() throws Exception {
        admin.setTopicProperties("prices", true, Map.of("retentionMs", "3600000"));
        send(session.createTopic("prices"), 0, 10);
        send(session.createTopic("others"), 10, 20);
        session.commit();
        MessageConsumer listener = session.createConsumer(session.createTopic("prices"));
        send(session.createTopic("prices"), 20, 30);
        session.commit();
        for (int i = 20; i < 30; i++) {
            assertEquals(i, listener.receive(TIMEOUT_MS).getIntProperty("index"));
        }
        session.commit();
        restart();

        assertEquals(20, replay(Replay.ofTopic("prices", start, "again")));

        List<Integer> expected = new ArrayList<>(range(0, 10));
        expected.addAll(range(20, 30));
        assertEquals(expected, indexes("again"));
    }

    @Test
    void shouldReplayTransactedSendsOnceCommitted() throws Exception {
        try (Session other = connection.createSession(Session.SESSION_TRANSACTED);
                MessageProducer producer = other.createProducer(other.createQueue("orders"))) {
            send(session.createQueue("orders"), 100, 200);
            Message between = other.createMessage();
            between.setIntProperty("index", 1);
            producer.send(between);
            other.commit();
            send(session.createQueue("orders"), 200, 300);
            session.rollback();
            send(session.createQueue("orders"), 300, 400);
            between.setIntProperty("index", 2);
            producer.send(between);
            other.commit();
            session.commit();
            between.setIntProperty("index", 3);
            producer.send(between);
            other.commit();
        }
        List<Integer> expected = new ArrayList<>(List.of(1, 2));
        expected.addAll(range(300, 400));
        expected.add(3);
        assertEquals(expected, indexes("orders"));

        assertEquals(expected.size(), replay(Replay.ofQueue("orders", start).into("again")));

        assertEquals(expected, indexes("again"));
    }

    @Test
    void shouldStopAtTheLogEndAsOfItsStart() throws Exception {
        send(0, COUNT);

        assertEquals(COUNT, replay(Replay.ofQueue("orders", start)));
        Replay later = Replay.ofQueue("orders", start);
        long number = admin.beginReplay(later);
        send(COUNT, 2 * COUNT);
        assertEquals(COUNT, admin.continueReplay(later, number, _ -> {}));

        assertEquals(4 * COUNT, drain("orders").size());
    }

    @Test
    void shouldSkipMessagesThatAreNotInTheLog() throws Exception {
        try (MessageProducer producer = session.createProducer(session.createQueue("orders"))) {
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            producer.send(session.createMessage());
            producer.setDeliveryMode(DeliveryMode.PERSISTENT);
            producer.setTimeToLive(1);
            producer.send(session.createTextMessage("short-lived"));
        }
        session.commit();
        later();

        assertEquals(1, replay(Replay.ofQueue("orders", start).into("again")));

        Message again = drain("again").getFirst();
        assertEquals("short-lived", again.getBody(String.class));
        assertEquals(0, again.getJMSExpiration());
    }

    /**
     * 1. The replay is interrupted after its first request. 2. The broker restarts. 3. Another administrator resumes
     * it.
     */
    @Test
    void shouldResumeWhereItWasInterrupted() throws Exception {
        int count = 1_500;
        try (MessageProducer producer = session.createProducer(session.createQueue("orders"))) {
            for (int i = 0; i < count; i++) {
                Message message = session.createTextMessage("x".repeat(32 * 1024));
                message.setIntProperty("index", i);
                producer.send(message);
                if (i % 50 == 49) {
                    session.commit();
                }
            }
        }
        Replay replay = Replay.ofQueue("orders", start).into("again");
        long number = admin.beginReplay(replay);
        long[] done = new long[1];
        assertThrows(
                IllegalStateException.class,
                () -> admin.continueReplay(replay, number, total -> {
                    done[0] = total;
                    throw new IllegalStateException("ended early");
                }));
        assertTrue(done[0] > 0 && done[0] < count, "done=" + done[0]);
        restart();

        long rest = admin.continueReplay(replay, number, _ -> {});

        assertEquals(count, done[0] + rest);
        assertEquals(range(0, count), indexes("again"));
        assertEquals(0, admin.continueReplay(replay, number, _ -> {}), "it was complete");
    }

    private List<Integer> drainIndexes(String queue) throws JMSException {
        List<Integer> indexes = new ArrayList<>();
        for (Message message : drain(queue)) {
            indexes.add(message.getIntProperty("index"));
        }
        return indexes;
    }

    /** Limits the target, gives it the live message -1, and returns a replay of the messages 0 to 2. */
    private Replay replayIntoLimit(String atLimit, String key, int limit) throws JMSException {
        admin.setQueueProperties("again", false, Map.of(key, "" + limit, "atLimit", atLimit));
        send(session.createQueue("again"), -1, 0);
        send(0, 3);
        return Replay.ofQueue("orders", start).into("again");
    }

    @ParameterizedTest
    @CsvSource({"dropOldest,4", "dropOldest,5", "deadLetter,4", "block,2", "refuse,2"})
    void shouldReplayAllIfNothingIsEvicted(String atLimit, int maxMessages) throws Exception {
        assertEquals(3, admin.replay(replayIntoLimit(atLimit, "maxMessages", maxMessages), _ -> {}));

        assertEquals(List.of(-1, 0, 1, 2), drainIndexes("again"));
    }

    @ParameterizedTest
    @CsvSource({
        "dropOldest,maxMessages,1,0",
        "dropOldest,maxMessages,3,2",
        "deadLetter,maxMessages,3,2",
        "dropOldest,maxBytes,1,0"
    })
    void shouldStopBeforeTheTargetEvicts(String atLimit, String key, int limit, int replayed) throws Exception {
        Replay replay = replayIntoLimit(atLimit, key, limit);

        JMSException stop = assertThrows(ResourceAllocationException.class, () -> admin.replay(replay, _ -> {}));

        assertEquals("EPONA-2004", stop.getErrorCode());
        assertTrue(stop.getMessage().endsWith(" replayed=" + replayed), stop.getMessage());
        assertEquals(IntStream.range(-1, replayed).boxed().toList(), drainIndexes("again"));
    }

    @Test
    void shouldResumeWithTheMessageThatDidNotFit() throws Exception {
        Replay replay = replayIntoLimit("dropOldest", "maxMessages", 2);
        long number = admin.beginReplay(replay);
        assertThrows(ResourceAllocationException.class, () -> admin.continueReplay(replay, number, _ -> {}));
        restart();
        assertEquals(List.of(-1, 0), drainIndexes("again"));

        assertEquals(2, admin.continueReplay(replay, number, _ -> {}));

        assertEquals(List.of(1, 2), drainIndexes("again"));
    }

    @Test
    void shouldRejectAnInvalidReplayAtOnce() throws Exception {
        Instant future = Instant.ofEpochMilli(nowMs()).plusSeconds(3_600);
        refuses("time is not in the past: from=", Replay.ofQueue("orders", future));
        refuses("time is not in the past: to=", Replay.ofQueue("orders", start).until(future));
        refuses("replay ends before it begins", Replay.ofQueue("orders", start).until(start.minusSeconds(1)));
        refuses("no such destination: name=queue://nobody", Replay.ofQueue("nobody", start));
        refuses("cannot replay a topic wildcard", Replay.ofTopic("prices.*", start, "again"));
        refuses("no such queue: name=nowhere", Replay.ofQueue("orders", start).into("nowhere"));
        refuses("EPONA-3004", Replay.ofQueue("orders", start).selecting("index ="));
        String temporary = session.createTemporaryQueue().getQueueName();
        refuses(
                "temporary destinations do not support replay",
                Replay.ofQueue("orders", start).into(temporary));
        JMSException unknown = assertThrows(
                JMSException.class, () -> admin.continueReplay(Replay.ofQueue("orders", start), 7, _ -> {}));
        assertTrue(unknown.getMessage().contains("no such replay"), unknown.getMessage());
        try (EponaBroker memory = EponaBroker.builder().inMemory().port(0).start();
                EponaAdmin other = EponaAdmin.connect(memory.uri())) {
            other.createQueue("orders");
            JMSException e =
                    assertThrows(JMSException.class, () -> other.replay(Replay.ofQueue("orders", start), _ -> {}));
            assertTrue(e.getMessage().contains("in-memory broker"), e.getMessage());
        }
        assertNull(session.createConsumer(session.createQueue("orders")).receiveNoWait());
    }

    /**
     * 1. A message stays in its queue. 2. Compaction copies it, and drops the messages sent with it. 3. Another one
     * arrives.
     */
    @Test
    void shouldSkipCopiesAndReportMissingHistory() throws Exception {
        admin.setQueueProperties("orders", false, Map.of("retentionMs", "0"));
        send(0, 1);
        awaitDrops(session);
        Instant from = later();
        awaitDrops(session);
        Instant kept = later();
        send(1, 2);

        refuses(
                "start time is before the retained history: from=" + start + " oldest=",
                Replay.ofQueue("orders", start));
        assertTrue(from.isBefore(kept));
        assertEquals(1, replay(Replay.ofQueue("orders", kept).into("again")));
        assertEquals(List.of(1), indexes("again"));
        assertEquals(List.of(0, 1), indexes("orders"));
    }

    private NamedReplay named(String name) throws JMSException {
        return admin.namedReplay(name, Replay.ofQueue("orders", start).into("again"));
    }

    @Test
    void shouldRememberANamedReplayUntilItsEndIsAcknowledged() throws Exception {
        send(0, COUNT);
        long number = named("repair").begin().number();
        assertThrows(
                CancellationException.class,
                () -> named("repair").finish(number, _ -> {
                    throw new CancellationException();
                }));
        send(COUNT, COUNT + 1);
        restart();

        assertEquals(new NamedReplay.Start(number, true), named("repair").begin());
        named("repair").finish(number, _ -> {});

        assertEquals(range(0, COUNT), indexes("again"));
        restart();
        assertFalse(named("repair").begin().isResumed());
    }

    @Test
    void shouldNotMistakeAnotherReplayForTheNamedOne() throws Exception {
        Replay all = Replay.ofQueue("orders", start).into("again");
        named("repair").begin();
        named("").begin();

        assertFalse(named("").begin().isResumed());
        assertFalse(named("audit").begin().isResumed());
        for (Replay other : List.of(all.selecting("index = 1"), all.into("orders"), Replay.ofQueue("again", start))) {
            assertFalse(admin.namedReplay("repair", other).begin().isResumed(), other::toString);
        }
        admin.deleteQueue("again", true);
        admin.createQueue("again");
        assertFalse(named("repair").begin().isResumed());
    }

    @Test
    void shouldKeepTheNameOfANewReplayWhenTheFormerOneIsFinished() throws Exception {
        long former = named("repair").begin().number();
        named("repair").forget();
        NamedReplay.Start second = named("repair").begin();

        named("repair").finish(former, _ -> {});

        assertFalse(second.isResumed());
        assertEquals(
                new NamedReplay.Start(second.number(), true), named("repair").begin());
    }
}
