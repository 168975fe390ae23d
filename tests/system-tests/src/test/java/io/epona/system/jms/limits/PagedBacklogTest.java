package io.epona.system.jms.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.BrokerBuilder;
import io.epona.broker.settings.Budgets;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationLimits;
import io.epona.broker.settings.DestinationSettings;
import io.epona.demo.ConditionPoller;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.Durability;
import io.epona.server.monitor.BrokerStatusSnapshot;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Full;
import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.Message;
import jakarta.jms.QueueBrowser;
import jakarta.jms.ResourceAllocationException;
import java.util.Collections;
import java.util.Enumeration;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backlog whose entries would take several times the heap budget. */
@Full
class PagedBacklogTest extends JmsTest {
    private static final int BUDGET = 512 * 1024;
    private static final int COUNT = 60_000;
    private static final int BATCH = 500;
    private static final String QUEUE = "deep";
    private static final long HOUR_MS = 3_600_000;
    /** How long a consumer waits to see that nothing more comes. */
    private static final long QUIET_MS = 500;

    private DestinationSettings destinations = DestinationSettings.DEFAULT;

    @Override
    protected BrokerBuilder store(BrokerBuilder builder) {
        return super.store(builder)
                .journal(journal -> journal.segmentLength(256 * 1024))
                .durability(Durability.OS)
                .destinations(destinations)
                .resumeGraceMs(0)
                .budgets(Budgets.ofProcess().withHeap(BUDGET));
    }

    private JMSContext context() {
        return new EponaConnectionFactory(uri()).createContext(JMSContext.SESSION_TRANSACTED);
    }

    private void send(String queue, int count, BiConsumer<JMSProducer, Integer> options) {
        try (JMSContext context = context()) {
            for (int id = 0; id < count; id++) {
                JMSProducer producer = context.createProducer().setProperty("id", id);
                options.accept(producer, id);
                producer.send(context.createQueue(queue), context.createMessage());
                if (id % BATCH == BATCH - 1 || id == count - 1) {
                    context.commit();
                }
            }
        }
    }

    private void fill() {
        send(QUEUE, COUNT, (_, _) -> {});
    }

    private static void receive(JMSContext context, JMSConsumer consumer, IntStream ids) throws JMSException {
        int count = 0;
        for (int id : ids.toArray()) {
            Message message = consumer.receive(TIMEOUT_MS);
            assertNotNull(message, "id=" + id);
            assertEquals(id, message.getIntProperty("id"));
            if (++count % BATCH == 0) {
                context.commit();
            }
        }
        context.commit();
    }

    private void receive(String queue, String selector, IntStream ids) throws JMSException {
        try (JMSContext context = context()) {
            receive(context, context.createConsumer(context.createQueue(queue), selector), ids);
        }
    }

    private long status(String name) throws JMSException {
        try (EponaAdmin admin = EponaAdmin.connect(vmUri())) {
            return (Long) BrokerStatusSnapshot.status(admin).get(name);
        }
    }

    private long depth() {
        try (EponaAdmin admin = EponaAdmin.connect(vmUri())) {
            return admin.queue(QUEUE).messages();
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldKeepPrioritiesDelaysSelectorsAndBrowsingOverARestart() throws Exception {
        send(
                QUEUE,
                COUNT,
                (producer, id) -> producer.setPriority(id % 2 == 0 ? 9 : 1)
                        .setTimeToLive(2 * HOUR_MS)
                        .setDeliveryDelay(id == 1 ? HOUR_MS : 0)
                        .setProperty("JMSXGroupID", "g" + id % 7));

        restartBroker();

        assertTrue(status("queuePageBytes") > 0);
        assertTrue(status("queuePageReads") < COUNT / 512 / 10, "the restart read the backlog");
        try (JMSContext context = context();
                QueueBrowser browser = context.createBrowser(context.createQueue(QUEUE), "id = " + (COUNT - 1))) {
            Enumeration<?> messages = browser.getEnumeration();
            assertEquals(1, Collections.list(messages).size());
        }
        receive(QUEUE, "id = " + (COUNT - 1), IntStream.of(COUNT - 1));
        receive(QUEUE, null, IntStream.concat(every(0, COUNT, 2), every(3, COUNT - 1, 2)));
        assertEquals(1, depth());
        assertEquals(0, status("heapBudgetRejections"));
    }

    private static IntStream every(int from, int to, int step) {
        return IntStream.iterate(from, id -> id < to, id -> id + step);
    }

    @Test
    void shouldExpireAndCompactWhatIsPagedOut() throws Exception {
        send(QUEUE, COUNT, (producer, id) -> producer.setTimeToLive(id % 100 == 0 ? 0 : 2_000));
        long filledBytes = status("journalBytes");
        restartBroker();

        assertTrue(ConditionPoller.await(() -> depth() == COUNT / 100, TIMEOUT_MS));
        assertTrue(ConditionPoller.await(() -> journalBytes() < filledBytes / 4, TIMEOUT_MS));
        restartBroker();

        receive(QUEUE, null, every(0, COUNT, 100));
    }

    private long journalBytes() {
        try {
            return status("journalBytes");
        } catch (JMSException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void shouldPauseAConsumerThatNeverAcknowledgesAndServeTheOthers() throws Exception {
        fill();
        try (JMSContext greedy = context()) {
            JMSConsumer consumer = greedy.createConsumer(greedy.createQueue(QUEUE));
            int count = 0;
            while (consumer.receive(count < BUDGET / 48 ? TIMEOUT_MS : QUIET_MS) != null) {
                count++;
            }
            assertTrue(count >= BUDGET / 48 && count < BUDGET / 24, "count=" + count);

            send("other", 100, (_, _) -> {});
            receive("other", null, IntStream.range(0, 100));

            greedy.commit();
            receive(greedy, consumer, IntStream.range(count, COUNT));
        }
    }

    @Test
    void shouldNotPageInWhatAStarvedOwnerOfGroupsHolds() throws Exception {
        send(QUEUE, COUNT / 6, (producer, id) -> producer.setProperty("JMSXGroupID", "g" + id % 3));
        try (JMSContext owner = context();
                JMSContext other = context()) {
            JMSConsumer first = owner.createConsumer(owner.createQueue(QUEUE));
            for (int id = 0; id < COUNT / 6; id++) {
                assertNotNull(first.receive(TIMEOUT_MS));
            }
            other.createConsumer(other.createQueue(QUEUE), "id < 0");
            assertNull(first.receive(QUIET_MS));
            long reads = status("queuePageReads");

            for (int round = 0; round < 20; round++) {
                send(QUEUE, 1, (producer, _) -> producer.setProperty("JMSXGroupID", "g0"));
                assertNotNull(first.receive(TIMEOUT_MS));
                assertNull(first.receive(10));
            }

            assertTrue(status("queuePageReads") - reads < 20 * 3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "id >= 0"})
    void shouldLookPastABusyGroupOnlyAsFarAsTheBudgetAllows(String selector) throws Exception {
        send(QUEUE, COUNT, (producer, id) -> producer.setProperty("JMSXGroupID", id < COUNT - 1 ? "busy" : "last"));
        try (JMSContext owner = context();
                JMSContext other = context()) {
            JMSConsumer first = owner.createConsumer(owner.createQueue(QUEUE), "id < " + BATCH);
            assertEquals(0, first.receive(TIMEOUT_MS).getIntProperty("id"));
            JMSConsumer second = other.createConsumer(other.createQueue(QUEUE), selector);

            assertNull(second.receive(QUIET_MS));
            assertTrue(status("heapBudgetUsedBytes") < BUDGET * 3 / 2);

            receive(owner, first, IntStream.range(1, BATCH));
            receive(other, second, IntStream.range(BATCH, COUNT));
        }
    }

    @Test
    void shouldRejectAnEvictingLimitWhoseIndexDoesNotFit() throws Exception {
        fill();
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            Exception error = assertThrows(
                    ResourceAllocationException.class,
                    () -> admin.setQueueProperties(QUEUE, false, Map.of("maxAgeMs", "1")));

            assertTrue(error.getMessage().contains("backlog is too large"), error::getMessage);
            admin.setQueueProperties(QUEUE, false, Map.of("maxMessages", "1"));
        }
        assertEquals(COUNT, depth());
    }

    @Test
    void shouldRejectAnyLimitWhoseIndexOfAWildcardSubscriptionDoesNotFit() throws Exception {
        try (JMSContext context = context();
                EponaAdmin admin = EponaAdmin.connect(uri())) {
            context.createSharedDurableConsumer(context.createTopic("news.*"), "all")
                    .close();
            for (int id = 1; id <= COUNT / 2; id++) {
                context.createProducer().send(context.createTopic("news.a"), context.createMessage());
                if (id % BATCH == 0) {
                    context.commit();
                }
            }

            assertThrows(
                    ResourceAllocationException.class,
                    () -> admin.setTopicProperties("news.a", false, Map.of("maxMessages", "1")));
        }
    }

    @Test
    void shouldPostponeAConfiguredLimitUntilItsIndexFits() throws Exception {
        fill();
        destinations = destinations.with(
                QUEUE,
                DeliveryPolicy.DEFAULT,
                new DestinationLimits(BATCH, 0, 0, DestinationLimits.AtLimit.DROP_OLDEST));
        restartBroker();

        send("other", 1, (_, _) -> {});
        receive(QUEUE, null, IntStream.range(0, COUNT / 4));
        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            admin.purge(QUEUE, "", COUNT * 2 / 3, _ -> {});
        }

        assertTrue(ConditionPoller.await(() -> depth() <= BATCH, TIMEOUT_MS));
    }

    @Test
    void shouldFreeADeletedBacklog() throws Exception {
        fill();
        restartBroker();

        try (EponaAdmin admin = EponaAdmin.connect(uri())) {
            assertEquals(COUNT, admin.deleteQueue(QUEUE, true));
        }

        assertEquals(0, status("journalNeededBytes"));
    }
}
