package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.ExpiredDecoder;
import io.epona.protocol.wire.MessageDecoder;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever happens in the middle of a batch of deliveries applies to the very next message. */
class ListenerBatchTest {
    private static final int AUTO = Session.AUTO_ACKNOWLEDGE;
    private static final int DUPS_OK = Session.DUPS_OK_ACKNOWLEDGE;
    private static final int CLIENT = Session.CLIENT_ACKNOWLEDGE;
    private static final int TRANSACTED = Session.SESSION_TRANSACTED;

    private final FakeBroker broker = new FakeBroker();
    private final List<String> received = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private Connection connection;
    private Session session;
    private MessageConsumer consumer;

    @AfterEach
    void close() throws Exception {
        released.complete(null);
        connection.close();
        broker.close();
    }

    private void open(int mode, String options) throws JMSException {
        connection = new EponaConnectionFactory(broker.uri(options)).createConnection();
        session = connection.createSession(mode);
        consumer = session.createConsumer(new EponaQueue("orders"));
        connection.start();
    }

    /** Opens a consumer that has prefetched five messages. */
    private void open(int mode) throws JMSException {
        open(mode, "prefetchMessages=1000");
        deliver(LongStream.rangeClosed(1, 5).mapToObj(ListenerBatchTest::plain).toList());
    }

    private static FakeBroker.FakeDelivery plain(long id) {
        return new FakeBroker.FakeDelivery(1, id, 100 + id, 1, true, FakeBroker.encoded("m" + id));
    }

    private static ByteBuffer block(FakeBroker.FakeDelivery delivery) {
        return ByteBuffer.wrap(delivery.message())
                .position(Protocol.HEADER_LENGTH)
                .slice()
                .order(ByteOrder.LITTLE_ENDIAN);
    }

    private void deliver(List<FakeBroker.FakeDelivery> deliveries) throws JMSException {
        broker.peer().deliverTogether(deliveries);
        roundTrip();
    }

    /** Frames that either side has written so far have arrived afterwards. */
    private void roundTrip() throws JMSException {
        connection.createSession().close();
    }

    /** Sets a listener that runs the action for the third message. */
    private void listen(Callable<?> onThird) throws JMSException {
        consumer.setMessageListener(message -> {
            received.add(text(message));
            if (received.size() == 3) {
                try {
                    onThird.call();
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }
        });
    }

    private static String text(Message message) {
        try {
            return message.getBody(String.class);
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    private void blockInThird() throws JMSException {
        listen(released::join);
        awaitReceived("m1", "m2", "m3");
    }

    private void awaitReceived(String... texts) {
        Await.await(() -> received.size() >= texts.length, texts.length + " messages");
        assertEquals(List.of(texts), received);
    }

    private void awaitAcknowledgedTo(long id) {
        Await.await(
                () -> broker.starting("Acknowledge").stream().anyMatch(frame -> frame.endsWith("-" + id)),
                "acknowledgement of " + id);
    }

    private void awaitRecoveredAfter(long id) throws JMSException {
        broker.awaitCount("Recover", 1);
        String recover = broker.starting("Recover").get(0);
        assertTrue(recover.endsWith("1:" + id), recover);
        roundTrip();
        connection.stop();
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO, DUPS_OK, CLIENT, TRANSACTED})
    void shouldStopAfterTheRunningListenerAndContinueAfterAStart(int mode) throws Exception {
        open(mode);
        blockInThird();

        CompletableFuture<Void> stop = Await.startBlocked(() -> {
            connection.stop();
            return null;
        });
        assertFalse(stop.isDone());
        released.complete(null);
        Await.result(stop);
        awaitReceived("m1", "m2", "m3");

        connection.start();
        awaitReceived("m1", "m2", "m3", "m4", "m5");
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO, DUPS_OK, CLIENT, TRANSACTED})
    void shouldReturnTheRestWhenTheListenerClosesItsConsumer(int mode) throws Exception {
        open(mode);

        listen(() -> {
            consumer.close();
            return null;
        });

        broker.await("CloseConsumer consumer=1 deliveredTo=3");
        session.close();
        awaitReceived("m1", "m2", "m3");
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO, DUPS_OK, CLIENT, TRANSACTED})
    void shouldDropTheRestWhenTheListenerRecoversOrRollsBack(int mode) throws Exception {
        open(mode);

        listen(() -> {
            if (mode == TRANSACTED) {
                session.rollback();
            } else {
                session.recover();
            }
            return null;
        });

        awaitRecoveredAfter(3);
        awaitReceived("m1", "m2", "m3");
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO, DUPS_OK})
    void shouldAcknowledgeOnlyTheMessagesBeforeAFailure(int mode) throws Exception {
        open(mode);

        listen(() -> {
            throw new IllegalArgumentException("planted");
        });

        awaitRecoveredAfter(3);
        awaitAcknowledgedTo(2);
        session.close();
        assertFalse(broker.starting("Acknowledge").stream().anyMatch(frame -> frame.matches(".*-[345]")));
        awaitReceived("m1", "m2", "m3");
    }

    @Test
    void shouldCommitOnlyWhatTheListenerHasReceived() throws Exception {
        open(TRANSACTED);

        listen(() -> {
            session.commit();
            return null;
        });

        awaitReceived("m1", "m2", "m3", "m4", "m5");
        String commit = broker.starting("Commit").get(0);
        assertTrue(commit.endsWith("1:1-3"), commit);
    }

    @Test
    void shouldAcknowledgeEarlierMessagesWhileTheListenerIsBusy() throws Exception {
        open(AUTO);

        blockInThird();

        awaitAcknowledgedTo(2);
    }

    @Test
    void shouldGrantCreditWhileTheListenerIsBusy() throws Exception {
        open(CLIENT, "prefetchMessages=6");
        deliver(LongStream.rangeClosed(1, 6).mapToObj(ListenerBatchTest::plain).toList());

        blockInThird();

        broker.awaitCount("ConsumerCredit consumer=1 messages=3 ", 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {AUTO, DUPS_OK, CLIENT, TRANSACTED})
    void shouldLetAHigherPriorityOvertakeTheRest(int mode) throws Exception {
        open(mode);
        blockInThird();

        FakeBroker.FakeDelivery urgent = plain(6);
        block(urgent).put(MessageDecoder.priorityEncodingOffset(), (byte) 9);
        deliver(List.of(urgent));
        released.complete(null);

        awaitReceived("m1", "m2", "m3", "m6", "m4", "m5");
    }

    @Test
    void shouldGiveAnotherConsumerItsTurn() throws Exception {
        open(CLIENT);
        session.createConsumer(new EponaQueue("other")).setMessageListener(message -> received.add("other"));
        blockInThird();

        broker.deliver(2, 1);
        roundTrip();
        released.complete(null);

        awaitReceived("m1", "m2", "m3", "m4", "other", "m5");
    }

    @Test
    void shouldSkipExpiredAndMalformedMessages() throws Exception {
        open(CLIENT, "prefetchMessages=1000");
        FakeBroker.FakeDelivery expired = plain(2);
        block(expired).putLong(MessageDecoder.expirationMsEncodingOffset(), 1);
        FakeBroker.FakeDelivery malformed = plain(4);
        block(malformed).put(MessageDecoder.bodyKindEncodingOffset(), (byte) 99);
        deliver(List.of(plain(1), expired, plain(3), malformed, plain(5)));

        listen(() -> null);

        awaitReceived("m1", "m3", "m5");
        broker.await("template=" + ExpiredDecoder.TEMPLATE_ID);
    }

    @Test
    void shouldNotPassAnInterruptToTheNextCall() throws Exception {
        open(CLIENT);

        consumer.setMessageListener(message -> {
            received.add(String.valueOf(Thread.currentThread().isInterrupted()));
            Thread.currentThread().interrupt();
        });

        awaitReceived("false", "false", "false", "false", "false");
    }
}
