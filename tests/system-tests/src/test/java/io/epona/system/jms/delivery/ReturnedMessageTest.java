package io.epona.system.jms.delivery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.Limits;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.protocol.BranchXid;
import io.epona.protocol.Durability;
import io.epona.protocol.Protocol;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationRuntimeException;
import jakarta.jms.Topic;
import jakarta.jms.XAJMSContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages with a duplicate id that are received and sent again. */
@Extended
class ReturnedMessageTest extends JmsTest {
    private static final String ID = "JMS_Epona_DuplicateId";
    private static final String TRAIL = "JMS_Epona_DuplicateTrail";
    private static final Queue WORK = new EponaQueue("work");
    private static final Queue OTHER = new EponaQueue("other");
    private static final int TRANSACTION_MEMORY = 64 * 1024;

    private JMSContext context;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .durability(Durability.OS)
                .resumeGraceMs(0)
                .limits(Limits.defaults().withTransaction(TRANSACTION_MEMORY));
    }

    @BeforeEach
    void open() {
        context = new EponaConnectionFactory(uri()).createContext();
    }

    @AfterEach
    void close() {
        context.close();
    }

    private void set(Queue queue, String key, String value) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties(queue.getQueueName(), true, Map.of(key, value));
        }
    }

    private void produce(Queue queue, String key) {
        context.createProducer().setProperty(key, "invoice-1").send(queue, "invoice");
    }

    private void produceInOwnSession(String key) {
        try (JMSContext own = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            own.createProducer().setProperty(key, "invoice-1").send(WORK, "repeat");
        }
    }

    private static Message receive(JMSContext receiver, Queue queue) {
        try (JMSConsumer consumer = receiver.createConsumer(queue)) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, queue::toString);
            return message;
        }
    }

    /** As a framework's header mapper does. */
    private Message copy(Message received) throws JMSException {
        Message copy = context.createTextMessage(received.getBody(String.class));
        for (Enumeration<?> names = received.getPropertyNames(); names.hasMoreElements(); ) {
            String name = (String) names.nextElement();
            copy.setObjectProperty(name, received.getObjectProperty(name));
        }
        return copy;
    }

    /** Consumes all messages, up to a marker. */
    private static void assertCount(int count, JMSContext receiver, Queue queue) {
        receiver.createProducer().send(queue, "end");
        List<String> bodies = new ArrayList<>();
        try (JMSConsumer consumer = receiver.createConsumer(queue)) {
            while (!bodies.contains("end")) {
                bodies.add(consumer.receiveBody(String.class, TIMEOUT_MS).strip());
            }
        }
        assertEquals(count, bodies.size() - 1, bodies::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {ID, "invoiceId"})
    void shouldKeepEachRetryAndStillDropTheProducersRepeat(String key) throws Exception {
        set(WORK, "duplicateIdKey", key);
        produce(WORK, key);

        try (JMSContext template = new EponaConnectionFactory(uri()).createContext()) {
            for (int attempt = 0; attempt < 4; attempt++) {
                Message received = receive(context, WORK);
                assertEquals("invoice-1", received.getStringProperty(key));
                CompletableFuture.runAsync(() -> produceInOwnSession(key)).get();
                template.createProducer().setDeliveryDelay(1).send(WORK, attempt < 2 ? received : copy(received));
            }
        }

        receive(context, WORK);
        assertCount(0, context, WORK);
    }

    @Test
    void shouldKeepARetryThatHasOnlyTheReceivedId() throws Exception {
        produce(WORK, ID);

        String id = receive(context, WORK).getStringProperty(ID);
        context.createProducer().setProperty(ID, id).send(WORK, "retry");

        assertCount(1, context, WORK);
    }

    private void produceIds(Queue queue, int count) {
        for (int id = 0; id < count; id++) {
            context.createProducer().setProperty(ID, "" + id).send(queue, "invoice");
        }
    }

    @Test
    void shouldKeepABatchWhoseIdsAreReadInAnotherThread() throws Exception {
        produceIds(WORK, 3);
        FutureTask<List<String>> reader = new FutureTask<>(() -> {
            try (JMSContext own = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
                List<String> ids = new ArrayList<>();
                while (ids.size() < 3) {
                    ids.add(receive(own, WORK).getStringProperty(ID));
                }
                return ids;
            }
        });
        new Thread(reader).start();

        reader.get().forEach(id -> context.createProducer().setProperty(ID, id).send(WORK, "retry"));
        produceIds(WORK, 3);

        assertCount(3, context, WORK);
    }

    @ParameterizedTest
    @ValueSource(ints = {JMSContext.SESSION_TRANSACTED, JMSContext.CLIENT_ACKNOWLEDGE})
    void shouldKeepRetriesWithEqualIdsUntilTheirOriginalsAreAcknowledged(int mode) throws Exception {
        produceIds(WORK, 3);
        produceIds(OTHER, 3);
        try (JMSContext worker = context.createContext(mode)) {
            for (Queue queue : List.of(WORK, OTHER)) {
                JMSConsumer consumer = worker.createConsumer(queue);
                for (int i = 0; i < 3; i++) {
                    assertNotNull(
                            i == 0 ? consumer.receiveBody(String.class, TIMEOUT_MS) : consumer.receive(TIMEOUT_MS));
                }
                consumer.close();
            }
            // The same session in another thread, and another session in the same thread.
            CompletableFuture.runAsync(
                            () -> worker.createProducer().setProperty(ID, 0).send(WORK, "retry"))
                    .get();
            produceIds(WORK, 2);
            // Neither of them: a producer's repeat.
            CompletableFuture.runAsync(() -> produceIds(WORK, 3)).get();
            if (worker.getTransacted()) {
                worker.commit();
            } else {
                worker.acknowledge();
            }
            produceIds(WORK, 3);

            assertCount(3, context, WORK);
        }
    }

    @Test
    void shouldKeepARetryWithAnEqualIdOfTheLastMessageOnly() throws Exception {
        produceIds(WORK, 2);
        receive(context, WORK).getLongProperty(ID);
        receive(context, WORK).getLongProperty(ID);

        produceIds(WORK, 2);

        assertEquals("1", receive(context, WORK).getStringProperty(ID));
        assertCount(0, context, WORK);
        produceIds(WORK, 2);
        assertCount(0, context, WORK);
    }

    @Test
    void shouldKeepAListenersRetryWithAnEqualId() throws Exception {
        produce(WORK, ID);
        CountDownLatch calls = new CountDownLatch(3);
        try (JMSContext worker = context.createContext(JMSContext.AUTO_ACKNOWLEDGE)) {
            worker.createConsumer(WORK).setMessageListener(_ -> {
                if (calls.getCount() > 1) {
                    produce(WORK, ID);
                }
                calls.countDown();
            });

            assertTrue(calls.await(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
    }

    @Test
    void shouldDropARepeatWithTheIdOfABrowsedMessage() throws Exception {
        produce(WORK, ID);
        Message browsed = (Message) context.createBrowser(WORK).getEnumeration().nextElement();

        context.createProducer().setProperty(ID, browsed.getStringProperty(ID)).send(WORK, "repeat");

        assertCount(1, context, WORK);
    }

    @Test
    void shouldKeepTheReturnOfEachSubscriberAfterTheIdHasLeftTheWindow() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setTopicProperties("news", true, Map.of("duplicateWindow", "1"));
        }
        Topic news = context.createTopic("news");
        JMSConsumer first = context.createConsumer(news);
        JMSConsumer second = context.createConsumer(news);
        context.createProducer()
                .setProperty(ID, 1)
                .send(news, "old")
                .setProperty(ID, 2)
                .send(news, "new");

        context.createProducer().send(news, first.receive(TIMEOUT_MS)).send(news, second.receive(TIMEOUT_MS));

        for (String body : List.of("new", "old", "old")) {
            assertEquals(body, first.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @Test
    void shouldGiveEachForwardedMessageOnePlaceInTheWindow(@TempDir Path data) throws Exception {
        produceIds(WORK, 3);
        List<Message> received = List.of(receive(context, WORK), receive(context, WORK), receive(context, WORK));

        try (EponaBroker central =
                        EponaBroker.builder().dataDirectory(data).port(0).start();
                EponaAdmin admin = EponaAdmin.connect(central.uri());
                JMSContext remote = new EponaConnectionFactory(central.uri()).createContext()) {
            admin.setQueueProperties("work", true, Map.of("duplicateWindow", "3"));
            for (int round = 0; round < 2; round++) {
                received.forEach(message -> remote.createProducer().send(WORK, message));
            }
            remote.createProducer().setProperty(ID, 0).send(WORK, "the producer's repeat");

            assertCount(3, remote, WORK);
        }
    }

    @Test
    void shouldForwardAndReturnAMessageOfTheLargestSize() throws Exception {
        for (int length = Protocol.MAX_MESSAGE_LENGTH - 100; ; length -= 8) {
            try {
                context.createProducer().setProperty(ID, "1").send(WORK, new byte[length]);
                break;
            } catch (ResourceAllocationRuntimeException e) {
                assertEquals("EPONA-2002", e.getErrorCode());
            }
        }

        for (int i = 0; i < 2; i++) {
            context.createProducer().send(WORK, receive(context, WORK));
        }
        context.createProducer().send(new EponaQueue("next"), receive(context, WORK));

        receive(context, new EponaQueue("next"));
    }

    @Test
    void shouldKeepAMessageThatReturnsThroughARetryQueue() throws Exception {
        produce(WORK, ID);

        for (int attempt = 0; attempt < 3; attempt++) {
            context.createProducer().send(OTHER, copy(receive(context, WORK)));
            context.createProducer().send(WORK, copy(receive(context, OTHER)));
        }

        assertCount(1, context, WORK);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReturnADeadLetterInATransaction(boolean hasTrail) throws Exception {
        set(WORK, "maxDeliveries", "1");
        produce(WORK, ID);

        try (JMSContext transacted = context.createContext(JMSContext.SESSION_TRANSACTED)) {
            receive(transacted, WORK);
            transacted.rollback();
            Message letter = copy(receive(transacted, new EponaQueue("DLQ.work")));
            if (!hasTrail) {
                letter.setStringProperty(TRAIL, null);
            }
            transacted.createProducer().send(WORK, letter);
            transacted.commit();
        }

        assertCount(1, context, WORK);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2 * TRANSACTION_MEMORY, 3 * 1024 * 1024})
    void shouldKeepARetryOfABranchThatWasPreparedBeforeARestart(int length) throws Exception {
        context.createProducer().setProperty(ID, 1).send(WORK, " ".repeat(length));
        Xid xid = BranchXid.of(126, Integer.toString(length).getBytes("UTF-8"), new byte[] {1});
        try (XAJMSContext branch = new EponaXAConnectionFactory(uri()).createXAContext()) {
            branch.getXAResource().start(xid, XAResource.TMNOFLAGS);
            branch.createProducer().setProperty(ID, 1).send(WORK, "repeat");
            branch.createProducer().send(WORK, receive(branch, WORK));
            branch.getXAResource().end(xid, XAResource.TMSUCCESS);
            branch.getXAResource().prepare(xid);
        }
        close();
        restartBroker();
        open();

        try (XAJMSContext branch = new EponaXAConnectionFactory(uri()).createXAContext()) {
            branch.getXAResource().commit(xid, false);
        }

        assertEquals(length, receive(context, WORK).getBody(String.class).length());
        assertCount(0, context, WORK);
    }

    @ParameterizedTest
    @ValueSource(strings = {"copy", "divert"})
    void shouldRouteAMessageThatReturnsToTheSourceOfItsRoute(String action) throws Exception {
        set(OTHER, "route.next", action + " queue://work");
        produce(OTHER, ID);

        for (Queue target : List.of(OTHER, WORK, WORK, OTHER)) {
            context.createProducer().send(target, receive(context, WORK));
            produce(OTHER, ID);
        }

        assertCount(1, context, WORK);
    }

    @Test
    void shouldDropTheRepeatOfAForwarder() throws Exception {
        produce(WORK, ID);
        Message received = receive(context, WORK);

        context.createProducer().send(OTHER, received).send(OTHER, received).send(OTHER, copy(received));

        assertCount(1, context, OTHER);
    }

    @Test
    void shouldDropTheRepeatOfACopyWithAnotherId() throws Exception {
        produce(WORK, ID);
        Message next = copy(receive(context, WORK));
        next.setStringProperty(ID, "invoice-2");

        context.createProducer().send(WORK, next).send(WORK, next);

        assertCount(1, context, WORK);
    }

    @Test
    void shouldDropTheRepeatOfAForwarderToTheSameNameOnAnotherBroker(@TempDir Path data) throws Exception {
        produce(WORK, ID);
        Message received = receive(context, WORK);

        try (EponaBroker central =
                        EponaBroker.builder().dataDirectory(data).port(0).start();
                JMSContext remote = new EponaConnectionFactory(central.uri()).createContext()) {
            remote.createProducer().send(WORK, received).send(WORK, received);
            remote.createProducer().send(WORK, receive(remote, WORK));

            assertCount(1, remote, WORK);
        }
    }

    @Test
    void shouldDropTheRepeatOfAForwarderToATopicOfTheSameNameOnAnotherBroker(@TempDir Path data) throws Exception {
        Topic news = context.createTopic("news");
        JMSConsumer forwarder = context.createConsumer(news);
        context.createProducer().setProperty(ID, 1).send(news, "forwarded");
        Message received = forwarder.receive(TIMEOUT_MS);

        try (EponaBroker central =
                        EponaBroker.builder().dataDirectory(data).port(0).start();
                JMSContext remote = new EponaConnectionFactory(central.uri()).createContext()) {
            JMSConsumer subscriber = remote.createConsumer(news);
            remote.createProducer().send(news, received).send(news, received).send(news, "last");

            assertEquals("forwarded", subscriber.receiveBody(String.class, TIMEOUT_MS));
            assertEquals("last", subscriber.receiveBody(String.class, TIMEOUT_MS));
        }
    }

    @Test
    void shouldKeepTwoReturnsToAQueueAfterTheIdHasLeftTheWindow() throws Exception {
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.setQueueProperties("work", true, Map.of("duplicateWindow", "1"));
        }
        produceIds(WORK, 2);
        Message oldest = receive(context, WORK);

        context.createProducer().send(WORK, oldest).send(WORK, oldest);

        assertCount(3, context, WORK);
    }

    @ParameterizedTest
    @CsvSource({"14,15", "15,16", "16,16"})
    void shouldRememberTheLastSixteenDestinations(int hops, int entries) throws Exception {
        produce(WORK, ID);
        Message message = receive(context, WORK);
        for (int hop = 0; hop < hops; hop++) {
            Queue next = new EponaQueue("hop" + hop);
            context.createProducer().send(next, message);
            message = receive(context, next);
        }

        assertEquals(entries, message.getStringProperty(TRAIL).split(" ").length);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "*", "a*b *-1 **"})
    void shouldDropARepeatWithAMalformedTrail(String trail) throws Exception {
        for (int i = 0; i < 2; i++) {
            context.createProducer()
                    .setProperty(ID, 1)
                    .setProperty(TRAIL, trail)
                    .send(WORK, "invoice");
        }

        assertCount(1, context, WORK);
    }
}
