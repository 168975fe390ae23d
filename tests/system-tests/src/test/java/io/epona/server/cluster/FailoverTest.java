package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.EponaBroker;
import io.epona.broker.replica.BatchId;
import io.epona.buffer.NioBuffer;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.jms.check.CheckSettings;
import io.epona.jms.check.CheckedTransaction;
import io.epona.jms.check.CheckedTransactions;
import io.epona.jms.check.TransactionChecker;
import io.epona.jms.check.TransactionChecker.Outcome;
import io.epona.protocol.Protocol;
import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.WelcomeDecoder;
import io.epona.system.proxy.FrameProxy;
import io.epona.testing.Extended;
import io.epona.testing.Seeds;
import jakarta.jms.BytesMessage;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSRuntimeException;
import jakarta.jms.Message;
import jakarta.jms.TextMessage;
import jakarta.jms.Topic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Failover between nodes that replicate in memory. Running applications notice only a pause. */
@Extended
class FailoverTest {
    private static final int SEGMENT_LENGTH = 65_536;
    private static final int ORDERS = 3_000;
    private static final int BODY_LENGTH = 300;
    private static final int ELECTIONS = 12;
    private static final int KEPT = 40;

    /** Number of batches that a leader commits before the next one is elected. */
    private static final int BATCHES = 30;

    @TempDir
    private Path directory;

    private final InMemoryConsensus cluster = new InMemoryConsensus(new Random(Seeds.fixed(7)));
    private InMemoryNodes nodes;
    private final ExecutorService applications = Executors.newCachedThreadPool();
    private ConnectionFactory factory;
    private String uri;

    @BeforeEach
    void startNodes() throws IOException {
        nodes = new InMemoryNodes(
                directory, cluster, builder -> builder.journal(journal -> journal.segmentLength(SEGMENT_LENGTH)));
        uri = nodes.uri();
        factory = new EponaConnectionFactory(uri);
        cluster.elect(0);
    }

    @AfterEach
    void stopNodes() {
        applications.shutdownNow();
        nodes.close();
    }

    @Test
    void shouldDeliverNothingOnceItsConsensusModuleHasSteppedDown() {
        try (JMSContext context = factory.createContext()) {
            context.createProducer().send(context.createQueue("orders"), "order");

            cluster.resign(0);

            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            Future<String> body = applications.submit(() -> consumer.receiveBody(String.class, 30_000));
            assertThrows(TimeoutException.class, () -> body.get(300, TimeUnit.MILLISECONDS));
            nodes.elect(1);
            assertEquals("order", assertDoesNotThrow(() -> body.get()));
        }
    }

    @Test
    void shouldNeitherLoseNorDuplicateAcrossFailovers() throws Exception {
        Future<?> producer = applications.submit(this::produce);
        List<Future<?>> movers = List.of(applications.submit(this::move), applications.submit(this::move));
        for (int i = 1; i <= ELECTIONS; i++) {
            BatchId next = new BatchId(i, BATCHES);
            InMemoryNodes.await(
                    () -> producer.isDone() || nodes.node(0).batchId().compareTo(next) > 0, "work done in term " + i);
            cluster.elect(i % InMemoryNodes.COUNT);
        }
        producer.get();
        List<Integer> moved = new ArrayList<>();
        try (JMSContext context = factory.createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("done"));
            while (moved.size() < ORDERS) {
                Message message = consumer.receive(30_000);
                assertTrue(message != null, () -> "missing: received=" + moved.size());
                moved.add(message.getIntProperty("number"));
            }
            assertEquals(null, consumer.receive(200));
        }
        assertEquals(
                IntStream.range(0, ORDERS).boxed().toList(),
                moved.stream().sorted().toList());
        for (Future<?> mover : movers) {
            mover.get();
        }
        assertEverybodyHasWhatIsLeft();
    }

    @Test
    void shouldLetClientsDetectADeadHostQuickly() throws Exception {
        AtomicLong heartbeatMs = new AtomicLong();
        InMemoryNodes.await(() -> nodes.node(0).serving().isPresent(), "node serves");
        try (FrameProxy proxy =
                new FrameProxy(nodes.node(0).serving().orElseThrow().port())) {
            proxy.rule((_, template, frame) -> {
                if (template == WelcomeDecoder.TEMPLATE_ID) {
                    NioBuffer buffer = new NioBuffer();
                    buffer.wrap(frame);
                    heartbeatMs.set(new WelcomeDecoder()
                            .wrapAndApplyHeader(buffer, Protocol.LENGTH_PREFIX, new MessageHeaderDecoder())
                            .heartbeatMs());
                }
                return frame.limit();
            });
            try (JMSContext context = new EponaConnectionFactory(proxy.uri()).createContext()) {
                context.createProducer().send(context.createQueue("any"), "");
            }
        }
        assertEquals(1_000, heartbeatMs.get());
    }

    /** The old leader does not know that a new one was elected and has delivered the message to another consumer. */
    @Test
    void shouldNotDeliverUntilLeadershipIsConfirmed() throws Exception {
        InMemoryNodes.await(() -> nodes.node(0).serving().isPresent(), "node serves");
        String former = nodes.node(0).serving().orElseThrow().uri();
        String options = "?prefetchMessages=0&resumeForever=0&resumeTimeoutMs=1000&requestTimeoutMs=1000";
        try (JMSContext context = new EponaConnectionFactory(former + options).createContext()) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("once"));
            context.createProducer().send(context.createQueue("once"), "1");
            cluster.cutOff(0);
            cluster.elect(1);
            InMemoryNodes.await(() -> nodes.node(1).serving().isPresent(), "another node serves");
            String next = nodes.node(1).serving().orElseThrow().uri();
            try (JMSContext other = new EponaConnectionFactory(next).createContext()) {
                assertEquals(
                        "1", other.createConsumer(other.createQueue("once")).receiveBody(String.class, 30_000));
            }

            assertNull(consumer.receive(1_000));
            // The node can no longer tell whether a message is available.
            assertThrows(JMSRuntimeException.class, consumer::receiveNoWait);
        } finally {
            cluster.cutOff(InMemoryConsensus.NOBODY);
        }
    }

    /** Log positions differ between nodes. */
    @Test
    void shouldContinueAReplayOnAnotherNode() throws Exception {
        int count = 200;
        try (JMSContext context = factory.createContext();
                EponaAdmin admin = EponaAdmin.connect(uri)) {
            Instant start = Instant.ofEpochMilli(Clock.systemUTC().millis());
            admin.setQueueProperties("orders", true, Map.of("retentionMs", "3600000"));
            admin.createQueue("again");
            for (int i = 0; i < count; i++) {
                context.createProducer().send(context.createQueue("orders"), "order " + i);
            }
            Replay replay = Replay.ofQueue("orders", start).into("again");
            long number = admin.beginReplay(replay);

            cluster.elect(1);
            assertEquals(count, admin.continueReplay(replay, number, _ -> {}));
            cluster.elect(2);
            assertEquals(0, admin.continueReplay(replay, number, _ -> {}));

            JMSConsumer consumer = context.createConsumer(context.createQueue("again"));
            for (int i = 0; i < count; i++) {
                assertEquals("order " + i, consumer.receiveBody(String.class, 30_000));
            }
            assertEquals(null, consumer.receive(200));
        }
    }

    @Test
    void shouldContinueASubscriptionThatStartedInHistory() throws Exception {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED);
                JMSContext reader = factory.createContext();
                EponaAdmin admin = EponaAdmin.connect(uri)) {
            admin.setTopicProperties("prices", true, Map.of("retentionMs", "3600000"));
            Topic prices = context.createTopic("prices");
            int half = ORDERS / 2;
            publish(context, prices, 0, half);

            JMSConsumer consumer = reader.createSharedDurableConsumer(reader.createTopic("prices?from=start"), "late");
            for (int i = 0; i < ORDERS; i++) {
                if (i % half == half / 2) {
                    cluster.elect(1 + i / half);
                    publish(context, prices, half + i / half * half / 2, half + (i / half + 1) * half / 2);
                }
                assertEquals("price " + i, consumer.receiveBody(String.class, 30_000));
            }
            assertEquals(null, consumer.receive(200));
        }
    }

    private static void publish(JMSContext context, Topic topic, int from, int to) {
        for (int i = from; i < to; i++) {
            context.createProducer().send(topic, "price " + i);
        }
        context.commit();
    }

    /** A quarter of the transactions are committed and a quarter rolled back; the nodes must check the others. */
    @Test
    void shouldCheckTransactionOutcomesAcrossFailovers() throws Exception {
        int count = 400;
        CheckSettings settings = CheckSettings.of(uri, "shop").askingAfter(1);
        TransactionChecker checker = id -> Integer.parseInt(id) % 2 == 0 ? Outcome.COMMITTED : Outcome.ROLLED_BACK;
        try (CheckedTransactions checked = CheckedTransactions.open(settings, checker);
                JMSContext context = factory.createContext()) {
            for (int i = 0; i < count; i++) {
                String id = String.valueOf(i);
                CheckedTransaction transaction = checked.prepare(
                        id,
                        session -> session.createProducer(session.createQueue("sold"))
                                .send(session.createTextMessage(id)));
                if (i % 4 == 0) {
                    transaction.commit();
                } else if (i % 4 == 1) {
                    transaction.rollBack();
                }
                if (i % 50 == 49) {
                    cluster.elect(i / 50 % InMemoryNodes.COUNT);
                }
            }
            JMSConsumer consumer = context.createConsumer(context.createQueue("sold"));
            Set<Integer> sold = new TreeSet<>();
            for (int i = 0; i < count / 2; i++) {
                sold.add(Integer.valueOf(consumer.receiveBody(String.class, 30_000)));
            }
            assertEquals(IntStream.range(0, count / 2).map(i -> 2 * i).boxed().toList(), List.copyOf(sold));
            assertEquals(null, consumer.receive(200));
        }
    }

    private void produce() {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            for (int i = 0; i < ORDERS; i++) {
                BytesMessage message = context.createBytesMessage();
                message.writeBytes(new byte[BODY_LENGTH]);
                message.setIntProperty("number", i);
                context.createProducer().send(context.createQueue("orders"), message);
                if (i % 3 == 2) {
                    context.commit();
                }
            }
            for (int i = 0; i < KEPT; i++) {
                context.createProducer().send(context.createQueue("kept"), "kept " + i);
            }
            context.commit();
        } catch (jakarta.jms.JMSException e) {
            throw new AssertionError(e);
        }
    }

    /** Returns when no more messages arrive. */
    private void move() {
        try (JMSContext context = factory.createContext(JMSContext.SESSION_TRANSACTED)) {
            JMSConsumer consumer = context.createConsumer(context.createQueue("orders"));
            for (Message order = consumer.receive(); order != null; order = consumer.receive(8_000)) {
                context.createProducer().send(context.createQueue("done"), order);
                context.commit();
            }
        }
    }

    /** Each node, started standalone on its own files, has the same messages and files not much larger than those. */
    private void assertEverybodyHasWhatIsLeft() throws Exception {
        nodes.closeAtSameBatch();
        for (int i = 0; i < InMemoryNodes.COUNT; i++) {
            Path data = nodes.directory(i);
            long length = nodes.journalLength(i);
            assertTrue(length <= 8 * SEGMENT_LENGTH, "node=" + i + " length=" + length);
            try (EponaBroker broker =
                            EponaBroker.builder().dataDirectory(data).port(0).start();
                    JMSContext context = new EponaConnectionFactory(broker.uri()).createContext()) {
                JMSConsumer consumer = context.createConsumer(context.createQueue("kept"));
                List<String> kept = new ArrayList<>();
                for (Message message = consumer.receive(10_000); message != null; message = consumer.receiveNoWait()) {
                    kept.add(((TextMessage) message).getText());
                }
                assertEquals(
                        IntStream.range(0, KEPT).mapToObj(n -> "kept " + n).collect(Collectors.toList()),
                        kept,
                        "node " + i);
                assertEquals(
                        null,
                        context.createConsumer(context.createQueue("done")).receiveNoWait());
                assertEquals(
                        null,
                        context.createConsumer(context.createQueue("orders")).receiveNoWait());
            }
        }
    }
}
