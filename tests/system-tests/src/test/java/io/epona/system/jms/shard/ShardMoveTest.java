package io.epona.system.jms.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.MoveOptions;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.HeartbeatDecoder;
import io.epona.protocol.wire.LookDecoder;
import io.epona.protocol.wire.ProducerCreditDecoder;
import io.epona.protocol.wire.SendConfirmedDecoder;
import io.epona.protocol.wire.SendDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.production.Login;
import jakarta.jms.CompletionListener;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Adds and drains shards, and moves slots between them. */
@Extended
class ShardMoveTest extends ShardedJmsTest {
    private static final Queue ORDERS = new EponaQueue("orders");
    private static final Topic NEWS = new EponaTopic("news.sport");

    private Session early;
    private MessageConsumer earlySubscriber;

    @Override
    void beforeSharding() throws JMSException {
        early = connect(uri(0)).createSession();
        earlySubscriber = early.createConsumer(new EponaTopic("news.#"));
    }

    @Test
    void shouldKeepTheOrderOfEachGroupAcrossProducersThroughMovesUnderLoad() throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        List<Session> producers =
                List.of(connect(uri(0)).createSession(), connect(uri(1)).createSession());
        Map<String, List<String>> received = new ConcurrentHashMap<>();
        connect(uri(1)).createSession().createConsumer(ORDERS).setMessageListener(message -> record(message, received));
        FutureTask<Integer> load = new FutureTask<>(() -> {
            int rounds = 0;
            for (; rounds == 0 || !isOver.get(); rounds++) {
                sendToGroups(producers.get(rounds % 2), ORDERS, Integer.toString(rounds));
            }
            return rounds;
        });
        new Thread(load).start();
        try {
            place("queue://orders", 0, 1);
            admin.shards().add(uri(2), MoveOptions.DEFAULT);
            place("queue://orders", 0, 1, 2);
            admin.shards().drain(1, MoveOptions.DEFAULT);
        } finally {
            isOver.set(true);
        }

        List<String> expected =
                IntStream.range(0, load.get()).mapToObj(Integer::toString).toList();
        await(() -> admin.queue("orders").messages() == 0, "all are consumed");
        assertEquals(Collections.nCopies(GROUPS, expected), List.copyOf(received.values()));
        assertEquals(Set.of(0, 2), admin.shards().addresses().keySet());
        send(connect(uri(1)).createSession(), ORDERS, "through the removed shard", "m");
    }

    @Test
    void shouldNotFailAPollThatWaitsForAShardWhileThatIsRemoved() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
            Session session = connect(uri(0) + "?prefetchMessages=0").createSession();
            MessageConsumer consumer = session.createConsumer(ORDERS);
            assertNull(consumer.receiveNoWait());
            proxy.rule((_, template, frame) -> {
                if (template == LookDecoder.TEMPLATE_ID) {
                    frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                }
                return frame.limit();
            });
            send(session, ORDERS, null, "m");
            assertEquals(List.of("m"), receive(consumer, 1));
            FutureTask<Message> poll = new FutureTask<>(consumer::receiveNoWait);
            new Thread(poll).start();

            admin.shards().drain(2, MoveOptions.DEFAULT);

            assertNull(poll.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void shouldRerouteASendThatWaitsForTheCreditOfAShardWhileThatIsRemoved() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
            place("queue://orders", 0, 2);
            Session session = connect(uri(0)).createSession();
            MessageProducer producer = session.createProducer(ORDERS);
            producer.setDeliveryMode(DeliveryMode.NON_PERSISTENT);
            CountDownLatch creditWithheld = new CountDownLatch(1);
            proxy.rule((_, template, frame) -> {
                if (template == ProducerCreditDecoder.TEMPLATE_ID) {
                    frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                    creditWithheld.countDown();
                }
                return frame.limit();
            });
            int count = 400;
            CountDownLatch received = new CountDownLatch(count);
            connect(uri(0)).createSession().createConsumer(ORDERS).setMessageListener(_ -> received.countDown());
            FutureTask<Void> sends = new FutureTask<>(() -> {
                for (int i = 0; i < count; i++) {
                    Message message = session.createTextMessage("x".repeat(30_000));
                    message.setStringProperty("JMSXGroupID", "g" + i);
                    producer.send(message);
                }
                return null;
            });
            new Thread(sends).start();
            assertTrue(creditWithheld.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));

            admin.shards().drain(2, MoveOptions.DEFAULT);

            sends.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertTrue(received.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void shouldReportUnconfirmedSendsToARemovedShardAsUnknown() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
            place("queue://orders", 2);
            Connection connection = connect(uri(0));
            Session blocking = connection.createSession();
            Session async = connection.createSession();
            MessageConsumer consumer = early.createConsumer(ORDERS);
            proxy.rule((_, template, frame) -> {
                if (template == SendConfirmedDecoder.TEMPLATE_ID) {
                    frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                }
                return frame.limit();
            });
            Completion completion = new Completion(new CompletableFuture<>());
            async.createProducer(ORDERS).send(async.createTextMessage("async"), completion);
            assertEquals(List.of("async"), receive(consumer, 1));
            FutureTask<Void> send = new FutureTask<>(
                    () -> assertFails(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "shard was removed",
                            () -> send(blocking, ORDERS, null, "blocking")),
                    null);
            new Thread(send).start();
            assertEquals(List.of("blocking"), receive(consumer, 1));

            admin.shards().drain(2, MoveOptions.DEFAULT);

            Exception failure = completion.failure().get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            assertNotNull(failure);
            assertFails(ErrorCode.OUTCOME_UNKNOWN, "shard was removed", () -> {
                throw failure;
            });
            send.get(TIMEOUT_MS, TimeUnit.MILLISECONDS);
            send(blocking, ORDERS, null, "next");
            assertEquals(List.of("next"), receive(consumer, 1));
        }
    }

    @Test
    void shouldNotCommitOnTheLastShardWithoutTheWorkOnARemovedOne() throws Exception {
        try (FrameProxy proxy = new FrameProxy(port(2))) {
            admin.shards().add(proxy.uri(), MoveOptions.DEFAULT);
            admin.shards().drain(1, MoveOptions.DEFAULT);
            place("queue://orders", 2);
            Connection connection = connect(uri(0));
            CompletableFuture<JMSException> failure = new CompletableFuture<>();
            connection.setExceptionListener(failure::complete);
            Session session = connection.createSession(Session.SESSION_TRANSACTED);
            proxy.rule((_, template, frame) -> {
                if (template == SendDecoder.TEMPLATE_ID) {
                    frame.putShort(Protocol.LENGTH_PREFIX + Short.BYTES, (short) HeartbeatDecoder.TEMPLATE_ID);
                }
                return frame.limit();
            });
            send(session, ORDERS, null, "still in transit");

            admin.shards().drain(2, MoveOptions.DEFAULT);

            // Shard 0 sends the map before this confirmation.
            send(connection.createSession(), ORDERS, null, "other session");

            assertFails(ErrorCode.TRANSACTION_ROLLED_BACK, "a shard was removed", session::commit);
            send(session, ORDERS, null, "next");
            session.commit();
            assertEquals(List.of("other session", "next"), receive(early.createConsumer(ORDERS), 2));
            assertFalse(failure.isDone());
        }
    }

    /** @param failure completed with null on success */
    private record Completion(CompletableFuture<Exception> failure) implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            failure.complete(null);
        }

        @Override
        public void onException(Message message, Exception exception) {
            failure.complete(exception);
        }
    }

    private static void record(Message message, Map<String, List<String>> received) {
        try {
            received.computeIfAbsent(message.getStringProperty("JMSXGroupID"), _ -> new CopyOnWriteArrayList<>())
                    .add(message.getBody(String.class));
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void shouldHoldNewMessagesUntilANonDurableSubscriberHasTheEarlierOnes() throws Exception {
        early.createSharedDurableConsumer(NEWS, "archive").close();
        send(early, NEWS, "g", "before");

        assertFails(ErrorCode.ILLEGAL_STATE, "not durable", () -> moveUntilAssigned("topic://news.#"));
        send(early, NEWS, "g", "during");
        stop(1);
        restart(1);
        assertEquals("assigned", admin.shards().status().rules().getFirst().move());
        assertTrue(admin.shards().status().blockers().toString().contains("topic://news.#"));
        MessageConsumer archive = connect(uri(1)).createSession().createSharedDurableConsumer(NEWS, "archive");
        assertEquals(List.of("before"), receive(earlySubscriber, 1));
        assertNull(archive.receiveNoWait());

        admin.shards().resume(MoveOptions.DEFAULT);

        assertEquals(List.of("before", "during"), receive(archive, 2));
        // The restart has ended its subscription on shard 1, which it renews by itself.
        await(
                () -> {
                    send(early, NEWS, "g", "after");
                    return earlySubscriber.receiveNoWait() != null;
                },
                "wildcard subscriber gets messages of the new shard");
    }

    @Test
    void shouldWaitForATransactionThatHasSentToTheSource() throws Exception {
        Session session = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        send(session, ORDERS, "g", "first");

        assertFails(ErrorCode.ILLEGAL_STATE, "transaction connection=", () -> moveUntilAssigned("queue://orders"));
        send(session, ORDERS, "g", "second");
        session.commit();

        assertEquals(List.of(1L, 1L), backlogs());
        MessageConsumer consumer = early.createConsumer(ORDERS);
        assertEquals(List.of("first"), receive(consumer, 1));
        admin.shards().resume(MoveOptions.DEFAULT);
        assertEquals(List.of("second"), receive(consumer, 1));
    }

    @Test
    void shouldForceAMoveButNeverRemoveAShardWithMessages() throws Exception {
        place("queue://orders", 1);
        send(early, ORDERS, null, "m");
        Session slow = connect(uri(0)).createSession(Session.SESSION_TRANSACTED);
        assertEquals(List.of("m"), receive(slow.createConsumer(ORDERS), 1));
        MoveOptions forced = new MoveOptions(Duration.ofSeconds(1), true, _ -> {});

        await(
                () -> assertThrows(JMSException.class, () -> admin.shards().drain(1, forced))
                        .getMessage()
                        .contains("shard 1 is not empty"),
                "drain is blocked by the message");

        assertEquals(List.of(), admin.shards().status().rules());
        slow.close();
        admin.shards().drain(1, MoveOptions.DEFAULT);
        assertEquals(Set.of(0), admin.shards().addresses().keySet());
        assertEquals(List.of("m"), receive(early.createConsumer(ORDERS), 1));
    }

    @Test
    void shouldEndTheConsumerOfAClientThatCannotRouteWhenItsQueueMoves() throws Exception {
        MessageConsumer consumer =
                connect(uri(0) + "?shardRouting=0").createSession().createConsumer(ORDERS);

        place("queue://orders", 1);

        assertFails(ErrorCode.NOT_SUPPORTED, "shard=1 address=" + uri(1), () -> consumer.receive(TIMEOUT_MS));
    }

    @Test
    void shouldAddOnlyAnEmptyBroker() throws Exception {
        try (Connection connection = new EponaConnectionFactory(uri(2)).createConnection(USER, Login.PASSWORD)) {
            send(connection.createSession(), ORDERS, null, "m");
        }

        assertFails(
                ErrorCode.ILLEGAL_STATE, "queue://orders", () -> admin.shards().add(uri(2), MoveOptions.DEFAULT));
        assertFails(ErrorCode.ILLEGAL_STATE, "shard 0", () -> admin.shards().add(uri(0), MoveOptions.DEFAULT));
        assertFails(ErrorCode.ILLEGAL_STATE, "shard 0", () -> admin.shards().drain(0, MoveOptions.DEFAULT));
        assertEquals(1, admin.shards().add(uri(1), MoveOptions.DEFAULT));
    }
}
